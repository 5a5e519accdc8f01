package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.body.BatchAck;
import org.apache.rocketmq.remoting.protocol.body.BatchAckMessageRequestBody;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;

import static io.perigee.gateway.RawConsumer.messages;
import static io.perigee.gateway.RawConsumer.tags;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
        assertEquals(ResultCode.INVALID_PARAMETER, raw.call(pop().with("queueId", 1)).code());
        assertEquals(ResultCode.SYSTEM_ERROR, raw.call(pop().with("consumerGroup", "a b")).code());
        assertEquals(ResultCode.SUBSCRIPTION_PARSE_FAILED,
            raw.call(pop().with("expType", "SQL92").with("exp", "= =")).code());
        assertEquals(ResultCode.MESSAGE_ILLEGAL,
            raw.call(consumer.request(RequestCode.ACK_MESSAGE).with("offset", 0).with("extraInfo", "x")).code());
        assertEquals(List.of("a"), tags(raw.call(pop())));
    }

    @Test
    void shouldPopFromNewOffsetOnceResetIsAnswered() throws Exception
    {
        consumer.produce("a", "b", "c", "d", "e", "f");
        raw.call(pop());
        for (final int offset : new int[]{ 3, 1, 4, 0 })
        {
            resetAtGateway(offset);
            assertEquals(offset, messages(raw.call(pop())).get(0).getQueueOffset());
        }
    }

    @Test
    void shouldLeaveResetToPullsOfGroupThatHasPopped() throws Exception
    {
        consumer.produce("a", "b", "c");
        acknowledge(raw.call(pop()), 0);
        acknowledge(raw.call(pop()), 1);
        consumer.join("CONSUME_PASSIVELY");
        Await.until(() -> 2 == consumer.committed());
        assertEquals(List.of("c"), tags(raw.call(consumer.pull(2))));

        resetAtGateway(0);
        assertNothingVisible(pop().with("consumerGroup", consumer.topic).with("exp", "none"));
        assertEquals(0, raw.call(consumer.pull(3)).longValue("nextBeginOffset"));
        assertEquals(List.of("a", "b", "c"), tags(raw.call(consumer.pull(0))));
        assertEquals(List.of("a"), tags(raw.call(pop())));
    }

    @Test
    void shouldRepeatOrderlyPopOfSameAttemptWithoutCountingIt() throws Exception
    {
        consumer.produce("a", "b");
        final Command orderly = pop().with("order", true).with("attemptId", "one").with("pollTime", 5000);
        raw.call(orderly);
        final MessageExt again = messages(raw.call(orderly)).get(0);

        assertEquals("a", again.getTags());
        assertEquals(0, again.getReconsumeTimes());
        assertNothingVisible(orderly.with("attemptId", "two"));
        assertEquals(ResultCode.SYSTEM_ERROR, raw.call(orderly.with("attemptId", "x".repeat(256))).code());
    }

    @Test
    void shouldRepeatOrderlyBatchFromItsFirstOpenMessage() throws Exception
    {
        consumer.produce("a", "b", "c", "d", "e");
        final Command first = raw.call(pop().with("order", true).with("maxMsgNums", 4));
        assertEquals(List.of("a", "b", "c", "d"), tags(first));
        acknowledge(first, 0);
        acknowledge(first, 2);
        reveal(first, 1);
        assertNothingVisible(pop().with("order", true));
        reveal(first, 3);

        final Command second = raw.call(pop().with("order", true));
        assertEquals(List.of("b"), tags(second));
        acknowledge(second, 1);
        final Command third = raw.call(pop().with("order", true).with("maxMsgNums", 4));
        assertEquals(List.of("c", "d", "e"), tags(third));
        List.of(4, 3, 2).forEach((offset) -> acknowledge(third, offset));
        Await.until(() -> 5 == consumer.committed());
    }

    @Test
    void shouldContinueInOrderAfterDeadLetter() throws Exception
    {
        consumer.produce("a", "b");
        for (int retries = 0; retries <= 16; retries++)
        {
            assertEquals(List.of("a"), tags(raw.call(pop().with("order", true).with("invisibleTime", 0))));
        }
        assertEquals(List.of("b"), tags(raw.call(pop().with("order", true))));
        assertEquals("a", consumer.awaitDeadLetter().getTags());
    }

    @Test
    void shouldAcknowledgeBatchesAndRepeatTheRestByOffset() throws Exception
    {
        consumer.produce("a", "b", "c", "d");
        final Command first = raw.call(pop().with("maxMsgNums", 4));
        assertEquals(ResultCode.SUCCESS, acknowledgeBatch(first, 0, 0b0101));
        reveal(first, 3);
        reveal(first, 1);

        final Command second = raw.call(pop().with("maxMsgNums", 4));
        assertEquals(List.of("b", "d"), tags(second));
        assertTrue(Long.parseLong(messages(second).get(0).getProperty("1ST_POP_TIME")) <= first.longValue("popTime"));
        assertEquals(ResultCode.SUCCESS, acknowledgeBatch(second, 1, 0b101));
        assertEquals(ResultCode.NO_MESSAGE, acknowledgeBatch(second, 4, 1));
        assertEquals(ResultCode.SYSTEM_ERROR,
            acknowledgeBatch(second, 0, LongStream.generate(() -> -1).limit(65).toArray()));
        Await.until(() -> 4 == consumer.committed());
    }

    @Test
    void shouldNotifyOfMessagesWithoutTakingThem() throws Exception
    {
        final Command notification = consumer.request(RequestCode.NOTIFICATION).with("pollTime", 20_000);
        consumer.produce("a");
        assertTrue(raw.call(notification).isTrue("hasMsg"));
        assertEquals(-1, consumer.committed());
        assertEquals(List.of("a"), tags(raw.call(pop())));

        raw.send(notification);
        assertEquals(0, raw.call(consumer.request(RequestCode.POLLING_INFO)).intValue("pollingNum"));
        consumer.produce("b");
        assertTrue(raw.nextResponse().isTrue("hasMsg"));
        assertEquals("false", raw.call(notification.with("order", true).with("pollTime", 0)).text("hasMsg"));
        assertEquals(List.of("b"), tags(raw.call(pop())));

        raw.send(pop().with("queueId", 0));
        assertEquals(1, raw.call(consumer.request(RequestCode.POLLING_INFO)).intValue("pollingNum"));
    }

    private int acknowledgeBatch(final Command popped, final long startOffset, final long... bits)
    {
        final BatchAck ack = new BatchAck();
        ack.setConsumerGroup(consumer.group);
        ack.setTopic(consumer.topic);
        ack.setStartOffset(startOffset);
        ack.setPopTime(popped.longValue("popTime"));
        ack.setBitSet(BitSet.valueOf(bits));
        final BatchAckMessageRequestBody body = new BatchAckMessageRequestBody();
        body.setAcks(List.of(ack));
        return raw.call(Command.request(RequestCode.BATCH_ACK_MESSAGE).body(body.encode())).code();
    }

    private void resetAtGateway(final long offset)
    {
        assertEquals(ResultCode.SUCCESS, raw.call(consumer.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
            .with("group", consumer.group).with("timestamp", -1).with("offset", offset)).code());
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
