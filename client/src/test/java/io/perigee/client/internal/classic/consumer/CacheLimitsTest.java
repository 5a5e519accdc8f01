package io.perigee.client.internal.classic.consumer;

import io.perigee.client.MQAdmin;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.TestOptions;
import io.perigee.client.internal.classic.consumer.dispatch.CachedMessage;
import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.PollDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.compression.CompressionType;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

class CacheLimitsTest
{
    private static final int KIB = 1024;

    private record Cached(QueueWindow window, CachedMessage message)
    {
    }

    private final DefaultMQPushConsumer push = new DefaultMQPushConsumer("group");
    private final FakeSubscriber subscriber = new FakeSubscriber();
    private final List<Cached> cached = new ArrayList<>();
    private BrokerConsumer broker;
    private long nowNs;

    @Test
    void shouldHoldRecordsBeyondTheCountAndKeepTheirOrder()
    {
        push.setPullThresholdForQueue(3);
        openPush();
        send(0, 0, 10);
        send(1, 0, 1);
        assertEquals(List.of(0L, 1L, 2L), offsets(0));
        assertEquals(List.of(0L), offsets(1));

        final List<Long> consumed = new ArrayList<>();
        while (!offsets(0).isEmpty())
        {
            consumed.addAll(offsets(0));
            consume(0);
        }
        assertEquals(LongStream.range(0, 10).boxed().toList(), consumed);
        assertEquals(10 * TestRecords.record(0, 0, "x").length(), subscriber.credits.get(0));
    }

    @Test
    void shouldNotCommitPastRecordsThatWait()
    {
        push.setPullThresholdForQueue(2);
        openPush();
        send(0, 0, 10);
        cached.forEach((one) -> one.window.done(List.of(one.message)));
        subscriber.listener.onQueueWanted(FakeSubscriber.TOPIC, 0);
        broker.doWork();

        assertEquals(2, subscriber.commits.get(0));
        assertEquals(2, cached.size());
        assertEquals(10 * TestRecords.record(0, 0, "x").length(), subscriber.credits.get(0));
    }

    @Test
    void shouldReturnCreditAlthoughTheDispatcherFails()
    {
        open(push, (window, messages) ->
        {
            window.done(messages);
            throw new IllegalStateException("no thread");
        });
        subscriber.records.add(TestRecords.record(0, 0, "x"));

        assertThrows(IllegalStateException.class, broker::doWork);
        assertEquals(TestRecords.record(0, 0, "x").length(), subscriber.credits.get(0));
    }

    @Test
    void shouldCountDecompressedBodies()
    {
        push.setPullThresholdSizeForQueue(1);
        openPush();
        sendCompressed(0);

        assertEquals(4, cached.size());
        assertEquals(256 * KIB, cached.get(3).message.message().getBody().length);
    }

    @Test
    void shouldShareTheLengthOfATopicAmongItsQueues()
    {
        push.setPullThresholdSizeForTopic(1);
        openPush();
        subscriber.listener.onQueueAcquired(FakeSubscriber.TOPIC, 1);
        sendCompressed(0);
        sendCompressed(1);

        assertEquals(2, offsets(0).size());
        assertEquals(2, offsets(1).size());
    }

    @Test
    void shouldKeepTheCountOfATopicWhenQueuesAreAdded()
    {
        push.setPullThresholdForTopic(8);
        openPush();
        send(0, 0, 30);
        send(1, 0, 30);
        assertEquals(8, offsets(0).size());
        assertEquals(1, offsets(1).size());

        consume(0);
        broker.doWork();
        assertEquals(4, offsets(0).size());
        assertEquals(4, offsets(1).size());
    }

    @Test
    void shouldPassOneBatchOfEachQueueInAPullInterval()
    {
        push.setPullInterval(100);
        push.setPullBatchSize(2);
        openPush();
        send(0, 0, 5);
        send(1, 0, 1);
        assertEquals(List.of(0L, 1L), offsets(0));
        assertEquals(List.of(0L), offsets(1));
        nowNs += TimeUnit.MILLISECONDS.toNanos(99);
        consume(0);
        assertEquals(List.of(), offsets(0));
        nowNs += TimeUnit.MILLISECONDS.toNanos(1);
        push.setPullBatchSizeInBytes(1);
        broker.doWork();
        assertEquals(List.of(2L), offsets(0));

        push.setPullInterval(0);
        broker.doWork();
        assertEquals(List.of(2L, 3L, 4L), offsets(0));
    }

    @Test
    void shouldStopAtTheSpanButPassABatchOfARareTag()
    {
        push.setConsumeConcurrentlyMaxSpan(5);
        push.setPullBatchSize(3);
        openPush();
        send(0, 0, 10);
        LongStream.range(0, 5).forEach((i) -> subscriber.records.add(TestRecords.record(1, 100 * i, "x")));
        drain();

        assertEquals(6, offsets(0).size());
        assertEquals(List.of(0L, 100L, 200L), offsets(1));
    }

    @Test
    void shouldNotKeepConsumedMessagesBecauseOfASlowOne()
    {
        openPush();
        send(0, 0, 3);
        final QueueWindow window = cached.get(0).window;
        final WeakReference<MessageExt> second = new WeakReference<>(cached.get(1).message.message());
        window.done(List.of(cached.remove(1).message));
        System.gc();

        assertNull(second.get());
        assertEquals(0, window.commitOffset(3));
    }

    @Test
    void shouldPollOtherQueuesWhilePausedOnesAreFull()
    {
        final DefaultLitePullConsumer lite = new DefaultLitePullConsumer("group");
        final PollDispatcher messages = new PollDispatcher();
        lite.setPullThresholdForAll(8);
        open(lite, messages);
        messages.pause(Set.of(new MessageQueue(FakeSubscriber.TOPIC, "broker-a", 0)));
        subscriber.listener.onQueueAcquired(FakeSubscriber.TOPIC, 1);
        send(0, 0, 50);
        send(1, 0, 50);

        assertEquals(List.of(1, 1, 1, 1), messages.poll(100, true, 0).stream().map(MessageExt::getQueueId).toList());
    }

    @Test
    void shouldGiveLessCreditForLowerLimits()
    {
        final CacheLimits limits = new CacheLimits(TestOptions.of(push));
        assertEquals(1000 * KIB, limits.creditBytes(List.of(8)));
        push.setPullThresholdSizeForQueue(1);
        assertEquals(512 * KIB, limits.creditBytes(List.of(8)));
        push.setPullThresholdForTopic(800);
        assertEquals(100 * KIB, limits.creditBytes(List.of(2, 8)));
        push.setPullThresholdSizeForTopic(1);
        assertEquals(8 * KIB, limits.creditBytes(List.of(64)));
    }

    private void openPush()
    {
        open(push, (window, messages) -> messages.forEach((message) -> cached.add(new Cached(window, message))));
    }

    private void open(final MQAdmin consumer, final MessageDispatcher dispatcher)
    {
        final ConsumerOptions settings = TestOptions.of(consumer);
        broker = new BrokerConsumer(settings, Map.of(FakeSubscriber.TOPIC, SubscriptionExpression.ALL_MESSAGES),
            subscriber::reportTo,
            Assertions::fail,
            dispatcher, new CacheLimits(settings), null, () -> nowNs);
    }

    private void send(final int queueId, final long firstOffset, final int count)
    {
        LongStream.range(firstOffset, firstOffset + count)
            .forEach((offset) -> subscriber.records.add(TestRecords.record(queueId, offset, "x")));
        drain();
    }

    private void sendCompressed(final int queueId)
    {
        final byte[] body = BodyCompression.compress(new byte[256 * KIB], CompressionType.ZLIB, 5);
        final Map<String, String> properties =
            Map.of(MessageConst.PROPERTY_COMPRESSED, BodyCompression.mark(CompressionType.ZLIB, 256 * KIB));
        LongStream.range(0, 40)
            .forEach((offset) -> subscriber.records.add(TestRecords.record(queueId, offset, body, "", properties, 0)));
        drain();
    }

    private void drain()
    {
        while (!subscriber.records.isEmpty())
        {
            broker.doWork();
        }
    }

    private void consume(final int queueId)
    {
        final List<Cached> ofQueue = ofQueue(queueId);
        ofQueue.forEach((one) -> one.window.done(List.of(one.message)));
        cached.removeAll(ofQueue);
        broker.doWork();
    }

    private List<Long> offsets(final int queueId)
    {
        return ofQueue(queueId).stream().map((one) -> one.message.queueOffset()).toList();
    }

    private List<Cached> ofQueue(final int queueId)
    {
        return cached.stream().filter((one) -> queueId == one.window.queue().getQueueId()).toList();
    }
}
