package io.perigee.client.internal.classic.consumer;

import io.perigee.client.ClientContext;
import io.perigee.client.Subscriber;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.TestOptions;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.consumer.dispatch.CachedMessage;
import io.perigee.client.internal.classic.consumer.dispatch.FailedMessage;
import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.logging.Filter;
import java.util.logging.Logger;
import java.util.stream.IntStream;

import static io.perigee.client.internal.shared.SharedDefaults.OFFSETS_DIRECTORY_PROPERTY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BrokerConsumerTest
{
    private final DefaultMQPushConsumer settings = new DefaultMQPushConsumer("group");
    private final FakeSubscriber subscriber = new FakeSubscriber();
    private final Dispatched dispatched = new Dispatched();
    private LocalOffsets localOffsets;
    private long nowNs;

    @Test
    void shouldCopyMessages() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.records.add(TestRecords.record(2, 17, TestRecords.bytes("Hello"), "k1 k2",
            Map.of("TAGS", "TagA", "UNIQ_KEY", "7F0000010C4018B4AAC2000000010000"), "TagA".hashCode()));
        agent.doWork();

        final MessageExt message = dispatched.batches.get(0).get(0).message();
        assertEquals("TopicTest", message.getTopic());
        assertEquals("Hello", new String(message.getBody()));
        assertEquals("TagA", message.getTags());
        assertEquals("k1 k2", message.getKeys());
        assertEquals(2, message.getQueueId());
        assertEquals(17, message.getQueueOffset());
        assertEquals(Long.toString(FakeSubscriber.MAX_OFFSET), message.getProperty("MAX_OFFSET"));
        assertEquals("3", message.getProperty("MIN_OFFSET"));
        assertEquals(7, message.getFlag());
        assertEquals(1999, message.getBornTimestamp());
        assertEquals(2000, message.getStoreTimestamp());
        assertEquals(1017, message.getCommitLogOffset());
        assertEquals("7F0000010C4018B4AAC2000000010000", message.getMsgId());
        assertEquals("127.0.0.1", message.getBornHostString());
        assertTrue(message.toString().startsWith("MessageExt [brokerName=broker-a, queueId=2, storeSize="));
        assertTrue(message.toString().matches(".*msgId=[0-9A-F]+00000000000003F9.*"));
        assertEquals(new MessageQueue("TopicTest", "broker-a", 2), dispatched.windows.get(0).queue());
    }

    @Test
    void shouldGatherMessagesOfOneQueueUpToTheBatchSize() throws Exception
    {
        settings.setConsumeMessageBatchMaxSize(2);
        final BrokerConsumer agent = agent();
        for (int i = 0; i < 3; i++)
        {
            subscriber.records.add(TestRecords.record(0, i, "x"));
        }
        subscriber.records.add(TestRecords.record(1, 0, "x"));
        agent.doWork();

        assertEquals(List.of(2, 1, 1), dispatched.batches.stream().map(List::size).toList());
    }

    @Test
    void shouldFillBatchesFromQueuesThatArriveInTurn() throws Exception
    {
        settings.setConsumeMessageBatchMaxSize(3);
        final BrokerConsumer agent = agent();
        for (int i = 0; i < 8; i++)
        {
            subscriber.records.add(TestRecords.record(i % 2, i / 2, "x"));
        }
        agent.doWork();

        assertEquals(List.of(3, 1, 3, 1), dispatched.batches.stream().map(List::size).toList());
    }

    @Test
    void shouldCommitFirstUnfinishedOffset() throws Exception
    {
        final BrokerConsumer agent = agent();
        agent.doWork();
        for (int i = 0; i < 3; i++)
        {
            subscriber.records.add(TestRecords.record(0, 10 + i, "x"));
        }
        agent.doWork();
        dispatched.done(1);
        nextCommit(agent);
        assertEquals(10, subscriber.commits.get(0));

        dispatched.done(0);
        agent.doWork();
        assertEquals(10, subscriber.commits.get(0));
        nextCommit(agent);
        assertEquals(12, subscriber.commits.get(0));

        IntStream.range(13, 45).forEach((offset) -> subscriber.records.add(TestRecords.record(0, offset, "x")));
        agent.doWork();
        IntStream.range(2, 34).forEach(dispatched::done);
        agent.doWork();
        assertEquals(44, subscriber.commits.get(0), "a batch is committed before the interval is over");

        dispatched.done(34);
        assertTrue(agent.tryClose(0));
        assertEquals(45, subscriber.commits.get(0));
        assertTrue(subscriber.isClosed);
    }

    @Test
    void shouldCommitStartOffset() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.nextOffsets.put(3, 42L);
        subscriber.listener.onQueueAcquired(FakeSubscriber.TOPIC, 3);
        nextCommit(agent);

        assertEquals(Map.of(3, 42L), subscriber.commits);
    }

    @Test
    void shouldSendBackMessagesOfOtherQueuesWhileOneCannot() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.refusingQueueId = 0;
        subscriber.records.add(TestRecords.record(0, 10, "x"));
        subscriber.records.add(TestRecords.record(1, 20, "x"));
        agent.doWork();
        for (int i = 0; i < 2; i++)
        {
            final QueueWindow window = dispatched.windows.get(i);
            window.sendBack(new FailedMessage(window, dispatched.batches.get(i).get(0), 0, (isStored) -> {}));
        }
        agent.doWork();

        assertEquals(List.of("1010 0 16", "1020 0 16"), subscriber.sentBack);
    }

    @Test
    void shouldCommitNoMessageThatArrivesWhileItCloses() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.areCommitsStored = false;
        assertFalse(agent.tryClose(5));
        subscriber.listener.onQueueAcquired(FakeSubscriber.TOPIC, 0);
        subscriber.records.add(TestRecords.record(0, 10, "x"));
        agent.doWork();
        assertTrue(subscriber.listener.onQueueWanted(FakeSubscriber.TOPIC, 0));
        nowNs += 5;

        assertEquals(1, warnings(() -> assertTrue(agent.tryClose(5))).size());
        assertEquals(Map.of(), subscriber.commits);
        assertEquals(List.of(), dispatched.batches);
    }

    @Test
    void shouldStopOnlyTheQueueOfAMessageThatCannotBeDecoded()
    {
        final BrokerConsumer agent = agent();
        subscriber.records.add(
            TestRecords.record(0, 10, new byte[1], "", Map.of(MessageConst.PROPERTY_COMPRESSED, "LZ4:9"), 0));
        subscriber.records.add(TestRecords.record(1, 20, "x"));

        final List<String> warnings = warnings(() ->
        {
            // The warning about the body is logged during its decoding, so it can inject an error there.
            final Logger logger = Logger.getLogger("io.perigee.client");
            final Filter collector = logger.getFilter();
            logger.setFilter((record) ->
            {
                logger.setFilter(collector);
                throw new NoClassDefFoundError("as the test wants");
            });
            agent.doWork();
        });

        assertTrue(warnings.get(0).matches(".*offset 10 in queue 0 .*PG-1044.*"), warnings.get(0));
        assertEquals(List.of(20L), dispatched.offsets());
        assertEquals(10, subscriber.commits.get(0));
        nextCommit(agent);
        assertEquals(List.of(20L, 10L), dispatched.offsets());
    }

    @Test
    void shouldTakeNothingWhileSuspended() throws Exception
    {
        final BrokerConsumer agent = agent();
        agent.suspend(true);
        subscriber.records.add(TestRecords.record(0, 0, "x"));
        agent.doWork();
        assertEquals(1, subscriber.records.size());

        agent.suspend(false);
        agent.doWork();
        assertEquals(0, subscriber.records.size());
    }

    @Test
    void shouldReadUnfinishedMessagesBeforeACutAgain() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.records.add(TestRecords.record(0, 10, "x"));
        subscriber.records.add(TestRecords.record(0, 11, "x"));
        agent.doWork();
        subscriber.nextOffsets.put(0, 11L);
        subscriber.listener.onOffsetMoved("TopicTest", 0, 12, 11, ErrorCode.OFFSET_MOVED);

        assertEquals(Map.of(dispatched.windows.get(0).queue(), 10L), agent.positions());
    }

    @Test
    void shouldDropMessagesThatACrashTookBack() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.records.add(TestRecords.record(0, 10, "x"));
        subscriber.records.add(TestRecords.record(0, 11, "x"));
        agent.doWork();
        subscriber.listener.onOffsetMoved("TopicTest", 0, 12, 11, ErrorCode.OFFSET_MOVED);
        assertTrue(dispatched.windows.get(0).isDropped());
        subscriber.records.add(TestRecords.record(0, 11, "y"));
        agent.doWork();
        nextCommit(agent);
        assertEquals(11, subscriber.commits.get(0));

        dispatched.done(0);
        dispatched.done(1);
        agent.doWork();
        assertEquals(2 * TestRecords.record(0, 0, "x").length(), subscriber.credits.get(0));
        nextCommit(agent);
        assertEquals(11, subscriber.commits.get(0));
    }

    @Test
    void shouldStillReadAQueueWhoseOffsetWasReset() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.records.add(TestRecords.record(0, 10, "x"));
        agent.doWork();
        subscriber.nextOffsets.put(0, 3L);
        subscriber.listener.onOffsetMoved(FakeSubscriber.TOPIC, 0, 11, 3, ErrorCode.OFFSETS_RESET);

        assertEquals(Map.of(dispatched.windows.get(0).queue(), 3L), agent.positions());
        assertEquals(List.of(dispatched.windows.get(0).queue()), dispatched.moved);
    }

    @Test
    void shouldNameNoEarlierOffsetOfAQueueThatHadNone() throws Exception
    {
        agent().doWork();

        final List<String> warnings =
            warnings(() -> subscriber.listener.onOffsetMoved(FakeSubscriber.TOPIC, 0, -1, 3, ErrorCode.OFFSETS_RESET));

        assertTrue(warnings.get(0).contains("continues at offset 3 in "), warnings.get(0));
    }

    @Test
    void shouldHandAQueueOverAtItsFirstUnfinishedMessage() throws Exception
    {
        final BrokerConsumer agent = agent();
        for (int i = 0; i < 3; i++)
        {
            subscriber.records.add(TestRecords.record(0, 10 + i, "x"));
        }
        agent.doWork();
        final QueueWindow window = dispatched.windows.get(0);
        assertTrue(window.tryBeginCall());
        assertFalse(subscriber.listener.onQueueWanted(FakeSubscriber.TOPIC, 0));
        assertFalse(window.tryBeginCall());
        window.abandon(dispatched.batches.get(1));
        dispatched.done(0);
        dispatched.done(2);
        window.endCall();

        assertTrue(subscriber.listener.onQueueWanted(FakeSubscriber.TOPIC, 0));
        assertEquals(11, subscriber.commits.get(0));
    }

    @Test
    void shouldNotHoldAQueueForAListenerThatBlocks() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.records.add(TestRecords.record(0, 10, "x"));
        agent.doWork();
        assertTrue(dispatched.windows.get(0).tryBeginCall());
        assertFalse(subscriber.listener.onQueueWanted(FakeSubscriber.TOPIC, 0));
        nowNs += TimeUnit.MILLISECONDS.toNanos(settings.getAwaitTerminationMillisWhenShutdown());

        assertTrue(subscriber.listener.onQueueWanted(FakeSubscriber.TOPIC, 0));
        assertEquals(10, subscriber.commits.get(0));
    }

    @Test
    void shouldCommitPastAMessageThatTheBrokerHasTakenBack() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.records.add(TestRecords.record(0, 10, "x"));
        subscriber.records.add(TestRecords.record(0, 11, "x"));
        agent.doWork();
        dispatched.done(1);
        final List<Boolean> answers = new ArrayList<>();
        final QueueWindow window = dispatched.windows.get(0);
        final FailedMessage failed = new FailedMessage(window, dispatched.batches.get(0).get(0), 0, answers::add);
        window.sendBack(failed);
        subscriber.isAccepting = false;
        agent.doWork();
        subscriber.isAccepting = true;
        agent.doWork();
        assertEquals(List.of("1010 0 16", "1010 0 16"), subscriber.sentBack);
        subscriber.listener.onSentBack(1010, ErrorCode.LIMIT_REACHED);
        assertEquals(List.of(false), answers);
        nextCommit(agent);
        assertEquals(10, subscriber.commits.get(0));

        window.sendBack(failed);
        agent.doWork();
        subscriber.listener.onSentBack(1010, ErrorCode.OK);
        assertEquals(List.of(false, true), answers);
        nextCommit(agent);
        assertEquals(12, subscriber.commits.get(0));
    }

    @Test
    void shouldSendAMessageBackThatFailsAgainBeforeTheAnswer() throws Exception
    {
        final BrokerConsumer agent = agent();
        final List<Integer> answers = new ArrayList<>();
        for (int i = 0; i < 2; i++)
        {
            subscriber.listener.onOffsetMoved(FakeSubscriber.TOPIC, 0, 11, 10, ErrorCode.OFFSETS_RESET);
            subscriber.records.add(TestRecords.record(0, 10, "x"));
            agent.doWork();
            final int index = i;
            final QueueWindow window = dispatched.windows.get(i);
            window.sendBack(new FailedMessage(
                window, dispatched.batches.get(i).get(0), 0, (isStored) -> answers.add(index)));
            agent.doWork();
        }
        subscriber.listener.onSentBack(1010, ErrorCode.OK);
        agent.doWork();
        subscriber.listener.onSentBack(1010, ErrorCode.OK);

        assertEquals(List.of(0, 1), answers);
    }

    @Test
    void shouldNotSendBackMessagesOfAQueueThatIsLost() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.records.add(TestRecords.record(0, 10, "x"));
        agent.doWork();
        final List<Boolean> answers = new ArrayList<>();
        final QueueWindow window = dispatched.windows.get(0);
        window.sendBack(new FailedMessage(window, dispatched.batches.get(0).get(0), 0, answers::add));
        subscriber.listener.onQueueLost(FakeSubscriber.TOPIC, 0);
        agent.doWork();

        assertEquals(List.of(false), answers);
        assertEquals(List.of(), subscriber.sentBack);
    }

    @Test
    void shouldStoreTheOffsetsOfABroadcastingConsumer(@TempDir final Path directory) throws Exception
    {
        System.setProperty(OFFSETS_DIRECTORY_PROPERTY, directory.toString());
        settings.setMessageModel(MessageModel.BROADCASTING);
        settings.setMaxReconsumeTimes(0);
        try
        {
            final List<String> warnings = warnings(this::consumeAsBroadcasting);
            assertEquals(1, warnings.stream().filter((text) -> text.contains("lost for this consumer")).count());
        }
        finally
        {
            System.clearProperty(OFFSETS_DIRECTORY_PROPERTY);
        }
    }

    private void consumeAsBroadcasting()
    {
        try
        {
            localOffsets = LocalOffsets.open(new ClientContext(), "client", "group");
            final BrokerConsumer first = agent();
            subscriber.records.add(TestRecords.record(0, 10, "x"));
            subscriber.records.add(TestRecords.record(0, 11, "x"));
            first.doWork();
            assertEquals(List.of(), dispatched.batches);
            subscriber.listener.onConnected();
            first.doWork();
            final QueueWindow window = dispatched.windows.get(0);
            window.sendBack(new FailedMessage(window, dispatched.batches.get(0).get(0), 0, (isStored) -> {}));
            first.doWork();
            first.tryClose(0);
            localOffsets.close();
            assertEquals(Map.of(), subscriber.commits);

            localOffsets = LocalOffsets.open(new ClientContext(), "client", "group");
            agent();
            subscriber.listener.onConnected();
            localOffsets.close();
            assertEquals(new Subscriber.Position(11, FakeSubscriber.LOG_ID, FakeSubscriber.TERM),
                subscriber.sought.get(0));
        }
        catch (final MQClientException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Test
    void shouldWarnOfAnotherSubscriptionAfterTheStart() throws Exception
    {
        final BrokerConsumer agent = agent();
        final List<String> warnings = warnings(() ->
        {
            subscriber.fault = ErrorCode.SUBSCRIPTION_DIFFERS;
            nextCommit(agent);
            nextCommit(agent);
            subscriber.fault = ErrorCode.OK;
            nextCommit(agent);
        });

        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("PG-1020"));
    }

    @Test
    void shouldLogTheOffsetOfAStartAfterRemovedMessages() throws Exception
    {
        agent();
        final List<String> texts = warnings(() -> subscriber.listener.onGroupStarted(FakeSubscriber.TOPIC, 0, 20, 0));

        assertTrue(texts.toString().contains("starts at offset 20 in queue 0 of TopicTest"), texts::toString);
    }

    @Test
    void shouldLogOnceWhereANewGroupStarts() throws Exception
    {
        agent();
        final List<String> texts = warnings(() ->
        {
            subscriber.listener.onGroupStarted(FakeSubscriber.TOPIC, 0, 10, 3);
            subscriber.listener.onGroupStarted(FakeSubscriber.TOPIC, 1, 10, 4);
            subscriber.listener.onConnected();
        });

        assertEquals(List.of("group group is new in TopicTest at broker-a (2 queues): " +
            "it starts after 7 messages that are stored there"), texts);
    }

    @Test
    void shouldWarnOfALostConnectionToABrokerFoundAfterTheStart() throws Exception
    {
        agent();

        assertEquals(1, warnings(() -> subscriber.listener.onDisconnected(ErrorCode.SESSION_EXPIRED, "")).size());
    }

    @Test
    void shouldWarnOnceOfARefusedLease() throws Exception
    {
        final BrokerConsumer agent = agent();
        subscriber.fault = ErrorCode.STORAGE_FULL;

        assertEquals(1, warnings(() -> nextCommit(agent)).size());
        assertEquals(List.of(), warnings(() -> nextCommit(agent)));
    }

    private static List<String> warnings(final Runnable action)
    {
        final List<String> warnings = new ArrayList<>();
        final Logger logger = Logger.getLogger("io.perigee.client");
        final Filter filter = logger.getFilter();
        logger.setFilter((record) -> warnings.add(record.getMessage()));
        try
        {
            action.run();
        }
        finally
        {
            logger.setFilter(filter);
        }
        return warnings;
    }

    private void nextCommit(final BrokerConsumer agent)
    {
        nowNs += TimeUnit.MILLISECONDS.toNanos(settings.getPersistConsumerOffsetInterval());
        agent.doWork();
    }

    private BrokerConsumer agent()
    {
        return new BrokerConsumer(
            TestOptions.of(settings),
            Map.of("TopicTest", SubscriptionExpression.ALL_MESSAGES),
            subscriber::reportTo,
            Assertions::fail,
            dispatched,
            new CacheLimits(TestOptions.of(settings)),
            localOffsets,
            () -> nowNs);
    }

    private static final class Dispatched implements MessageDispatcher
    {
        private final List<List<CachedMessage>> batches = new ArrayList<>();
        private final List<QueueWindow> windows = new ArrayList<>();
        private final List<MessageQueue> moved = new ArrayList<>();

        @Override
        public void submit(final QueueWindow window, final List<CachedMessage> messages)
        {
            windows.add(window);
            batches.add(messages);
        }

        @Override
        public void onMoved(final MessageQueue queue)
        {
            moved.add(queue);
        }

        void done(final int index)
        {
            windows.get(index).done(batches.get(index));
        }

        List<Long> offsets()
        {
            return batches.stream().flatMap(List::stream).map(CachedMessage::queueOffset).toList();
        }
    }
}
