package io.perigee.client.internal.shared;

import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Field;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

class OfferResultsTest
{
    @Test
    void shouldHaveACodeForEachResultOfAnOffer() throws IllegalAccessException
    {
        for (final Field field : Publisher.class.getFields())
        {
            final long result = field.getLong(null);
            // No offer returns the results of unsupported features.
            if (Publisher.REFUSED != result && !field.getName().endsWith("_UNSUPPORTED"))
            {
                final ErrorCode code = OfferResults.codeOf(result, null);
                assertNotEquals(ErrorCode.INTERNAL, code, field.getName());
                assertEquals(OfferResults.isPending(result), ErrorCode.BROKER_UNREACHABLE == code, field.getName());
            }
        }
    }
}
