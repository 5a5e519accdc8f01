package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.journal.JournalContext;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import static io.perigee.gateway.RawConsumer.messages;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class DamagedMessageTest
{
    @Test
    void shouldWaitAtDamagedMessageUntilTheGroupIsReset(@TempDir final Path data) throws Exception
    {
        final List<String> notices = new CopyOnWriteArrayList<>();
        try (GatewayFixture fixture = new GatewayFixture((server) -> server.set(JournalContext.DIRECTORY, data)
            .set(JournalContext.SEGMENT_LENGTH, 1 << 20).set(BrokerContext.MAX_MESSAGE_LENGTH, 256 << 10),
            (gateway) -> gateway.noticeHandler(notices::add));
            RawConsumer consumer = new RawConsumer(fixture))
        {
            // The first messages leave the tail window, and the damage hits the second.
            for (int i = 0; i < 40; i++)
            {
                consumer.raw.call(consumer.request(RequestCode.SEND_MESSAGE).body(new byte[100_000]));
            }
            try (FileChannel segment = FileChannel.open(data.resolve("commitlog/" + "0".repeat(20)), WRITE))
            {
                segment.write(ByteBuffer.wrap(new byte[]{ 1 }), 150_000);
            }

            final Command refused = consumer.raw.call(consumer.pull(1));
            assertTrue(refused.remark().contains("PG-2120"), refused.remark());
            final Command pop = consumer.request(RequestCode.POP_MESSAGE)
                .with("maxMsgNums", 1).with("invisibleTime", 60_000).with("pollTime", 20_000);
            assertEquals(0, messages(consumer.raw.call(pop)).get(0).getQueueOffset());
            assertEquals(ResultCode.POLLING_TIMEOUT, consumer.raw.call(consumer.request(RequestCode.POP_MESSAGE)
                .with("maxMsgNums", 1).with("invisibleTime", 60_000).with("pollTime", 1_500)).code());
            assertTrue(fixture.admin(Admin::listWaitingQueues)
                .contains(new WaitingQueue(consumer.group, consumer.topic, 0, 1, ErrorCode.WAITS_AT_DAMAGE)));
            assertEquals(1, notices.stream().filter((notice) -> notice.contains("skip " + consumer.group)).count());

            consumer.reset(2);
            assertEquals(2, messages(consumer.raw.call(pop)).get(0).getQueueOffset());
        }
    }

    @Test
    void shouldLetOnlyAnOrderlyConsumerWaitAtRemovedMessages(@TempDir final Path data) throws Exception
    {
        final List<String> notices = new CopyOnWriteArrayList<>();
        try (GatewayFixture fixture = keepLittle(data, (gateway) -> gateway.noticeHandler(notices::add));
            RawConsumer consumer = new RawConsumer(fixture))
        {
            missMessages(fixture, consumer, 1);
            consumer.raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET));
            final Map<String, Object> lock = Map.of("consumerGroup", consumer.group, "clientId", "raw",
                "mqSet", List.of(Map.of("topic", consumer.topic, "queueId", 0)));

            consumer.raw.call(Command.request(RequestCode.LOCK_BATCH_MQ).json(lock));
            final Command refused = consumer.raw.call(consumer.pull(1));
            assertTrue(refused.remark().contains("perigee groups skip " + consumer.group), refused.remark());

            consumer.raw.call(Command.request(RequestCode.UNLOCK_BATCH_MQ).json(lock));
            assertEquals(ResultCode.PULL_OFFSET_MOVED, consumer.raw.call(consumer.pull(1)).code());
            assertEquals(1, notices.stream().filter((notice) -> notice.contains("skips the offsets 1 to")).count());
        }
    }

    @Test
    void shouldWaitAtRemovedMessagesWhileAConsumerMayHaveAFormerLock(@TempDir final Path data) throws Exception
    {
        final AtomicLong aheadNs = new AtomicLong();
        try (GatewayFixture fixture =
            keepLittle(data, (gateway) -> gateway.client().nanoClock(() -> System.nanoTime() + aheadNs.get()));
            RawConsumer consumer = new RawConsumer(fixture))
        {
            missMessages(fixture, consumer, 1);
            fixture.restartGateway();
            consumer.raw.close();
            consumer.raw = fixture.rawBroker();
            consumer.join("CONSUME_PASSIVELY");

            final Command refused = consumer.raw.call(consumer.pull(1));
            assertTrue(refused.remark().contains("PG-2121"), refused.remark());

            // A consumer that takes no lock is not orderly.
            Await.until(() ->
            {
                aheadNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(500));
                return ResultCode.PULL_OFFSET_MOVED == consumer.raw.call(consumer.pull(1)).code();
            });
        }
    }

    /** A consumer that has finished no message commits nothing with its pulls, and its heartbeat can be 30 s late. */
    @Test
    void shouldWaitAtRemovedMessagesBeforeTheFirstHeartbeat(@TempDir final Path data) throws Exception
    {
        try (GatewayFixture fixture = keepLittle(data, (gateway) -> {});
            RawConsumer consumer = new RawConsumer(fixture))
        {
            missMessages(fixture, consumer, 0);
            fixture.restartGateway();
            consumer.raw.close();
            consumer.raw = fixture.rawBroker();

            final Command refused = consumer.raw.call(consumer.pull(0));
            assertTrue(refused.remark().contains("perigee groups skip " + consumer.group), refused.remark());
            assertEquals(
                ResultCode.PULL_OFFSET_MOVED, consumer.raw.call(consumer.pull(0).with("consumerGroup", "new")).code());
        }
    }

    private static GatewayFixture keepLittle(final Path data, final Consumer<GatewayContext> gatewaySetup)
    {
        return new GatewayFixture((server) -> server.set(JournalContext.DIRECTORY, data)
            .set(JournalContext.SEGMENT_LENGTH, 1 << 20).set(BrokerContext.MAX_MESSAGE_LENGTH, 256 << 10)
            .set(BrokerContext.CHECKPOINT_LENGTH, 1L << 20).set(JournalContext.RETENTION_LENGTH, 4L << 20),
            gatewaySetup);
    }

    /** The group commits an offset, and retention removes the first two messages. */
    private static void missMessages(final GatewayFixture fixture, final RawConsumer consumer, final long committed)
        throws Exception
    {
        consumer.join("CONSUME_PASSIVELY");
        consumer.produce("a", "a");
        assertEquals(ResultCode.SUCCESS, consumer.commit(committed));
        Await.until(() ->
        {
            consumer.raw.call(consumer.request(RequestCode.SEND_MESSAGE).body(new byte[200_000]));
            return fixture.admin((admin) -> admin.queueOffsets(consumer.topic, 0)).minOffset() > 1;
        });
    }
}
