package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.testkit.process.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.function.Supplier;

import static io.perigee.gateway.RawConsumer.messages;
import static io.perigee.gateway.RawConsumer.tags;
import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("system")
@Timeout(60)
class PopTest
{
    private final RawConsumer consumer = new RawConsumer(GatewayFixture.shared());
    private final RawClient raw = consumer.raw;

    @AfterEach
    void close()
    {
        consumer.close();
    }

    @Test
    void shouldCommitOnlyUpToFirstMessageWithoutAcknowledgement() throws Exception
    {
        consumer.produce("a", "b", "c");
        acknowledge(raw.call(pop()), 0);
        final Command second = raw.call(pop());
        acknowledge(raw.call(pop()), 2);
        assertNothingVisible(pop());
        Await.until(() -> 1 == consumer.committed());

        assertEquals(ResultCode.SUCCESS, reveal(second, 1));
        final Command again = raw.call(pop());
        assertEquals(List.of("b"), tags(again));
        assertEquals(ResultCode.NO_MESSAGE, reveal(second, 1));
        acknowledge(again, 1);
        Await.until(() -> 3 == consumer.committed());
    }

    @Test
    void shouldHoldBackLaterMessagesInOrder() throws Exception
    {
        consumer.produce("a", "x", "b");
        final Supplier<Command> orderly = () -> pop().with("order", true).with("exp", "a||b");
        final Command first = raw.call(orderly.get());
        assertNothingVisible(orderly.get());

        reveal(first, 0);
        assertEquals(List.of("a"), tags(raw.call(orderly.get())));
        acknowledge(first, 0);
        assertEquals(List.of("b"), tags(raw.call(orderly.get())));
    }

    @Test
    void shouldStoreDeadLetterAfterLastDelivery() throws Exception
    {
        consumer.produce("a");
        for (int retries = 0; retries <= 16; retries++)
        {
            assertEquals(retries, messages(raw.call(pop().with("invisibleTime", 0))).get(0).getReconsumeTimes());
        }

        assertNothingVisible(pop());
        assertEquals("a", consumer.awaitDeadLetter().getTags());
        Await.until(() -> 1 == consumer.committed());
    }

    @Test
    void shouldStoreStartOfNewGroupBeforeFirstDelivery() throws Exception
    {
        consumer.produce("a");
        try (Admin admin = GatewayFixture.shared().client().admin())
        {
            // A periodic commit can come in between, but not each time.
            for (int i = 0; i < 5; i++)
            {
                final String group = GatewayFixture.newName("group");
                assertEquals(List.of("a"), tags(raw.call(pop().with("consumerGroup", group))));
                assertEquals(0, admin.committedOffset(group, consumer.topic, 0));
            }
        }
    }

    @Test
    void shouldRefuseAcknowledgementWithoutEffect() throws Exception
    {
        consumer.produce("a", "b");
        final Command first = raw.call(pop());
        // The clock of a former gateway may be ahead.
        assertEquals(ResultCode.NO_MESSAGE, raw.call(withReceipt(RequestCode.ACK_MESSAGE, first, 1)).code());
        acknowledge(first, 0);
        acknowledge(first, 0);
    }

    @Test
    void shouldFollowReset() throws Exception
    {
        consumer.produce("a");
        acknowledge(raw.call(pop()), 0);
        consumer.reset(0);

        assertEquals(List.of("a"), tags(raw.call(pop())));
        assertEquals(0, consumer.committed());
    }

    @Test
    void shouldRefuseBadRequestsAndServeTheNext() throws Exception
    {
        consumer.produce("a");

        assertEquals(ResultCode.TOPIC_NOT_EXIST, raw.call(pop().with("topic", "missing")).code());
        assertEquals(ResultCode.SYSTEM_ERROR, raw.call(pop().with("queueId", 1)).code());
        assertEquals(ResultCode.SYSTEM_ERROR, raw.call(pop().with("consumerGroup", "a b")).code());
        assertEquals(ResultCode.SUBSCRIPTION_PARSE_FAILED,
            raw.call(pop().with("expType", "SQL92").with("exp", "= =")).code());
        assertEquals(ResultCode.MESSAGE_ILLEGAL,
            raw.call(consumer.request(RequestCode.ACK_MESSAGE).with("offset", 0).with("extraInfo", "x")).code());
        assertEquals(List.of("a"), tags(raw.call(pop())));
    }

    private Command pop()
    {
        return consumer.request(RequestCode.POP_MESSAGE)
            .with("queueId", -1).with("maxMsgNums", 1).with("invisibleTime", 60_000).with("pollTime", 20_000);
    }

    private void assertNothingVisible(final Command pop)
    {
        assertEquals(ResultCode.POLLING_TIMEOUT, raw.call(pop.with("pollTime", 0)).code());
    }

    private void acknowledge(final Command popped, final long offset)
    {
        assertEquals(ResultCode.SUCCESS, raw.call(withReceipt(RequestCode.ACK_MESSAGE, popped, offset)).code());
    }

    private int reveal(final Command popped, final long offset)
    {
        return raw.call(withReceipt(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, popped, offset).with("invisibleTime", 0))
            .code();
    }

    private Command withReceipt(final int code, final Command popped, final long offset)
    {
        return consumer.request(code).with("offset", offset).with("extraInfo", "0 " + popped.text("popTime") + " 0");
    }
}
