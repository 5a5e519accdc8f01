package io.perigee.client;

import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MQAdminMethodsTest
{
    private static final MessageQueue QUEUE = new MessageQueue("orders", "b0", 2);

    private final Fixture fixture = new Fixture();
    private final FakeBroker broker = fixture.broker;
    private final PerigeeClient client = fixture.client();
    private final MQAdminMethods admin = new MQAdminMethods()
    {
        @Override
        protected PerigeeClient client()
        {
            return client;
        }
    };

    @AfterEach
    void after()
    {
        client.close();
    }

    @Test
    void shouldShareASessionUntilTheClientCloses() throws MQClientException
    {
        for (int i = 0; i < 100; i++)
        {
            assertEquals(0, admin.maxOffset(QUEUE));
            assertThrows(MQClientException.class, () -> admin.minOffset(new MessageQueue("missing", "b0", 0)));
        }
        assertEquals(1, broker.links().size());

        client.close();

        assertTrue(broker.links().get(0).isClosed());
        assertEquals(0, fixture.datagrams.openPorts());
        assertThrows(MQClientException.class, () -> admin.maxOffset(QUEUE));
    }

    @Test
    void shouldNameASilentBrokerWithinTheTimeoutAndThenConnectAgain() throws MQClientException
    {
        admin.maxOffset(QUEUE);
        broker.silent(true);
        final long startMs = fixture.clock.time();

        final MQClientException failure = assertThrows(MQClientException.class, () -> admin.maxOffset(QUEUE));

        assertTrue(fixture.clock.time() - startMs <= admin.getMqClientApiTimeout() + 10);
        assertTrue(failure.getMessage().contains("asked b0 with an mqClientApiTimeout of 3000 ms"), failure::toString);
        broker.silent(false);
        assertEquals(0, admin.maxOffset(QUEUE));
        assertEquals(2, broker.links().size());
    }

    @Test
    void shouldSearchOnAfterABrokerHasFailed() throws MQClientException
    {
        fixture.datagrams.brokerCount(2);
        broker.name("b1");
        broker.delivery().prompt();
        broker.delivery().storeKeyed(1, 2, 1000, "order-0", "body");
        broker.search().locations.add(new MessageLocation(1, 2, 0, 1000, 1));

        assertEquals(1, admin.queryMessage("orders", "order-0", 10, 0, Long.MAX_VALUE).getMessageList().size());
        assertResponse(ClientErrorCode.CONNECT_BROKER_EXCEPTION,
            () -> admin.queryMessage("orders", "order-1", 10, 0, Long.MAX_VALUE));
        assertResponse(ClientErrorCode.CONNECT_BROKER_EXCEPTION, () -> admin.viewMessage("orders", "unknown"));
    }

    @Test
    void shouldReportNoMessageIfAllBrokersHaveAnswered()
    {
        assertResponse(ResponseCode.NO_MESSAGE, () -> admin.queryMessage("orders", "order-0", 10, 0, Long.MAX_VALUE));
        assertResponse(ResponseCode.NO_MESSAGE, () -> admin.viewMessage("orders", "unknown"));
    }

    @Test
    void shouldReportAnInterruptAndKeepTheFlag() throws MQClientException
    {
        admin.maxOffset(QUEUE);
        Thread.currentThread().interrupt();

        final MQClientException failure = assertThrows(MQClientException.class, () -> admin.maxOffset(QUEUE));

        assertTrue(Thread.interrupted());
        assertEquals(ErrorCode.INTERRUPTED, ((PerigeeException)failure.getCause()).code());
        assertInstanceOf(InterruptedException.class, failure.getCause().getCause());
        assertEquals(0, admin.maxOffset(QUEUE));
        assertEquals(1, broker.links().size());
    }

    private static void assertResponse(final int responseCode, final Executable call)
    {
        assertEquals(responseCode, assertThrows(MQClientException.class, call).getResponseCode());
    }
}
