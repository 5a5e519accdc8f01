package io.perigee.server.command.message;

import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

class TopicReaderTest
{
    @Test
    void shouldEndForAMissingRightButNotForCredentialsOrAQuota()
    {
        assertThrows(PerigeeException.class, () -> check(ErrorCode.ACCESS_DENIED));
        assertDoesNotThrow(() -> check(ErrorCode.CREDENTIALS_EXPIRED));
        assertDoesNotThrow(() -> check(ErrorCode.QUOTA_EXCEEDED));
    }

    private static void check(final ErrorCode refusal)
    {
        final Object subscriber = Proxy.newProxyInstance(Subscriber.class.getClassLoader(),
            new Class<?>[]{Subscriber.class}, (proxy, method, arguments) -> new PerigeeException(refusal, ""));
        TopicReader.checkAllowed((Subscriber)subscriber, "orders");
    }
}
