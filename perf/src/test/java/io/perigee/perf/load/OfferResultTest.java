package io.perigee.perf.load;

import io.perigee.client.Publisher;
import io.perigee.process.RunException;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OfferResultTest
{
    @Test
    void shouldRepeatAnOfferWhileTheSessionLasts()
    {
        assertFalse(PerigeeTarget.isSent(Publisher.NOT_CONNECTED, publisher(ErrorCode.OK)));
    }

    @Test
    void shouldNameTheEndOfTheSession()
    {
        final RunException failure = assertThrows(RunException.class,
            () -> PerigeeTarget.isSent(Publisher.NOT_CONNECTED, publisher(ErrorCode.BROKER_UNREACHABLE)));

        assertTrue(failure.getMessage().contains(ErrorCode.BROKER_UNREACHABLE.label()), failure::getMessage);
    }

    private static Publisher publisher(final ErrorCode lastSessionEnd)
    {
        return (Publisher)Proxy.newProxyInstance(Publisher.class.getClassLoader(), new Class<?>[]{Publisher.class},
            (proxy, method, arguments) -> "lastSessionEnd".equals(method.getName()) ? lastSessionEnd : ErrorCode.OK);
    }
}
