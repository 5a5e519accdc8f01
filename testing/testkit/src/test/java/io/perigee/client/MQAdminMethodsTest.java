package io.perigee.client;

import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.net.InetSocketAddress;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MQAdminMethodsTest extends ClientFixture
{
    private static final MessageQueue QUEUE = new MessageQueue("orders", "b0", 2);

    private final PerigeeClient client = client();
    private final MQAdminMethods admin = new MQAdminMethods()
    {
        @Override
        protected PerigeeClient client()
        {
            return client;
        }
    };

    @Test
    void shouldShareASessionUntilTheClientCloses() throws MQClientException
    {
        for (int i = 0; i < 100; i++)
        {
            assertEquals(0, admin.maxOffset(QUEUE));
            assertThrows(MQClientException.class, () -> admin.minOffset(new MessageQueue("missing", "b0", 0)));
        }
        assertEquals(1, links.size());

        client.close();

        assertTrue(links.get(0).isClosed());
        // The ephemeral ports of the simulator are free.
        IntStream.range(40_000, 40_200)
            .forEach((port) -> context.datagrams().bind(new InetSocketAddress(port)).close());
        assertThrows(MQClientException.class, () -> admin.maxOffset(QUEUE));
    }

    @Test
    void shouldNameASilentBrokerWithinTheTimeoutAndThenConnectAgain() throws MQClientException
    {
        admin.maxOffset(QUEUE);
        broker.isSilent = true;
        final long startMs = clock.time();

        final MQClientException failure = assertThrows(MQClientException.class, () -> admin.maxOffset(QUEUE));

        assertTrue(clock.time() - startMs <= admin.getMqClientApiTimeout() + 10);
        assertTrue(failure.getMessage().contains("asked b0 with an mqClientApiTimeout of 3000 ms"), failure::toString);
        broker.isSilent = false;
        assertEquals(0, admin.maxOffset(QUEUE));
        assertEquals(2, links.size());
    }

    @Test
    void shouldNotReturnThePartThatTheOtherBrokersHave() throws MQClientException
    {
        new Server(1).store("orders", new OutgoingMessage().keys(bytes("order-0"), 0, 7).body(bytes("a"), 0, 1));
        final MessageExt found = admin.queryMessage("orders", "order-0", 10, 0, Long.MAX_VALUE).getMessageList().get(0);
        broker.isSilent = true;

        assertEquals("order-0", admin.viewMessage("orders", found.getMsgId()).getKeys());
        assertResponse(ClientErrorCode.CONNECT_BROKER_EXCEPTION,
            () -> admin.queryMessage("orders", "order-0", 10, 0, Long.MAX_VALUE));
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
        assertEquals(1, links.size());
    }

    private static void assertResponse(final int responseCode, final Executable call)
    {
        assertEquals(responseCode, assertThrows(MQClientException.class, call).getResponseCode());
    }
}
