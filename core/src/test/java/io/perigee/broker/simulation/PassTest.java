package io.perigee.broker.simulation;

import io.perigee.broker.TestIdentities;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.latency.Stage;
import io.perigee.broker.latency.StageHistogram;
import io.perigee.client.DirectReadState;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.WindowMapper;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.WindowLayout;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.DirectStartDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PassMarkDecoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.access.Quotas;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Subscribers with default settings, which get one pass through the log: from the window, or in their own stream. */
class PassTest extends PassFixture
{
    private enum Source
    {
        WINDOW, FRAMES
    }

    private final long[] nextOffsets = new long[QUEUES];
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RecordsDecoder records = new RecordsDecoder();
    private Member member;
    private Subscriber subscriber;
    private UnsafeBuffer mapping;
    private int mappingCount;
    private int pulledMessages;
    private int passedMessages;
    private int startCount;
    private int markCount;
    private Consumer<String> framesToMembers = (text) -> {};

    @BeforeEach
    void launch()
    {
        startBroker((ctx) -> ctx.set(BrokerContext.TRACE_INTERVAL, 10));
        network.tap(new JoinedBlocks((sender, receiver, buffer, offset, length) -> onFrame(buffer, offset, length)));
    }

    @ParameterizedTest
    @EnumSource
    void shouldHandOutTheSameBytesAsPulls(final Source source)
    {
        final List<String> pulled = new ArrayList<>();
        final List<String> passed = new ArrayList<>();
        for (int queueId = 0; queueId < QUEUES; queueId++)
        {
            final Subscription single = new Subscription().topic(TOPIC).queue(queueId).directRead(false);
            final Member puller = new Member(() -> single).connect(node);
            puller.handler = (message) -> pulled.add(bytesOf(message));
        }
        subscribe(source, UnaryOperator.identity());
        member.handler = (message) -> passed.add(bytesOf(message));

        flow(SETTLE_MS + 200, 12, (i) -> keyed(i).userFlag(i % 3).property("p", "x".repeat(i % 7 * 30)));
        await(() -> sent.size() == pulled.size() && sent.size() == passed.size());

        assertEquals(pulled.stream().sorted().toList(), passed.stream().sorted().toList());
        assertTrue(inPass(source) > sent.size() / 3, "in the pass: " + inPass(source));
    }

    @ParameterizedTest
    @EnumSource
    void shouldSendNoFrameOfAPullAndCountEachMessage(final Source source)
    {
        subscribeInPass(source, UnaryOperator.identity());
        final long before = inPass(source);

        flow(100, 8, this::keyed);

        assertReceived(sent);
        assertEquals(0, pulledMessages);
        assertEquals(800, inPass(source) - before);
        final List<Long> counts = new ArrayList<>();
        node.broker().monitor().sentMessages((group, topic, queueId, count) -> counts.add(count));
        assertEquals(sent.size(), counts.stream().mapToLong(Long::longValue).sum());
    }

    @ParameterizedTest
    @EnumSource
    void shouldContinueAPollWithinARecord(final Source source)
    {
        subscribeInPass(source, UnaryOperator.identity());
        member.limit = 1;

        flow(20, 12, this::keyed);

        assertReceived(sent);
        assertEquals(0, pulledMessages);
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveSparseAndFilteredSubscribersTheirPulls(final Source source)
    {
        subscribe(source, UnaryOperator.identity());
        flow(SETTLE_MS, 8, (i) -> 0 == i % 5 ? keyed(i) : foreign(i));
        member.stop();
        subscribe(source, (subscription) -> subscription.fromLatest().keys("k0", "k1", "k2", "k3"));
        member.handler = (message) -> {};
        flow(SETTLE_MS, 8, this::keyed);

        assertReceived(sent);
        assertEquals(0, startCount + mappingCount + markCount);
        assertEquals(DirectReadState.NOT_OFFERED, subscriber.directReadState());
    }

    @ParameterizedTest
    @EnumSource
    void shouldReturnToPullsWhenTheShareFallsAndComeBack(final Source source)
    {
        subscribeInPass(source, UnaryOperator.identity());

        flow(SETTLE_MS, 8, (i) -> 0 == i % 9 ? keyed(i) : foreign(i));
        final long before = inPass(source);
        flow(50, 8, (i) -> 0 == i % 9 ? keyed(i) : foreign(i));
        assertEquals(before, inPass(source));
        assertEquals(DirectReadState.NOT_OFFERED, subscriber.directReadState());
        flow(SETTLE_MS, 8, this::keyed);

        assertReceived(sent);
        assertTrue(inPass(source) > before);
        assertEquals(Source.WINDOW == source ? 1 : 0, mappingCount);
        assertEquals(List.of(), member.events);
    }

    @ParameterizedTest
    @EnumSource
    void shouldWaitInLongPollsAfterASilenceAndComeBack(final Source source)
    {
        subscribeInPass(source, UnaryOperator.identity());

        for (int i = 0; i < 50; i++)
        {
            passMs(100);
            publisher.poll();
        }

        assertEquals(0, startCount);
        settle(source);
    }

    @ParameterizedTest
    @EnumSource
    void shouldSelectAtTheBrokerAgainWhenAWatchListHasSettled(final Source source)
    {
        subscribe(source, (subscription) -> subscription.keys("none"));
        for (int i = 0; i < 8; i++)
        {
            subscriber.watch(TOPIC, "none" + i);
            subscriber.poll((message) -> {}, 1);
        }
        flow(100, 8, this::keyed);
        assertEquals(800, pulledMessages);
        flow(1_000, 8, this::keyed);
        final long before = pulledMessages;

        flow(20, 8, this::keyed);

        assertEquals(before, pulledMessages);
        assertEquals(0, startCount + mappingCount);
    }

    @Test
    void shouldNotMapTheWindowIfTheSubscriptionForbidsIt()
    {
        subscribe(Source.WINDOW, (subscription) -> subscription.directRead(false));

        flow(SETTLE_MS, 8, this::keyed);

        assertReceived(sent);
        assertEquals(0, mappingCount);
        assertEquals(DirectReadState.OFF, subscriber.directReadState());
        assertTrue(passedMessages > 0);
    }

    @ParameterizedTest
    @EnumSource
    void shouldStopOnlyTheQueueWithoutCredit(final Source source)
    {
        final List<Integer> kept = new ArrayList<>();
        final MessageHandler returning =
            (message) -> subscriber.returnCredit(message.topicId(), message.queueId(), message.length());
        subscribe(source, (subscription) -> subscription.returnsCredit(true).creditBytes(4096));
        member.handler = returning;
        settle(source);
        final int before = received.size();

        member.handler = (message) ->
        {
            if (0 == message.queueId())
            {
                kept.add(message.length());
            }
            else
            {
                returning.onMessage(message);
            }
        };
        flow(100, 8, this::keyed);

        assertEquals(600 + kept.size(), received.size() - before);
        final int keptLength = kept.stream().mapToInt(Integer::intValue).sum();
        assertTrue(keptLength - kept.get(kept.size() - 1) < 4096, "kept " + keptLength);
        member.handler = returning;
        subscriber.returnCredit(subscriber.topicId(TOPIC), 0, keptLength);
        assertReceived(sent);
    }

    @ParameterizedTest
    @EnumSource
    void shouldBringMessagesThatAreLongerThanAFrame(final Source source)
    {
        subscribeInPass(source, UnaryOperator.identity());

        flow(SETTLE_MS, 8, (i) -> 0 == i % 501 ? own(i % QUEUES, i + "x".repeat(1_500)) : keyed(i));

        assertReceived(sent);
        assertTrue(pulledMessages < sent.size() / 3, "pulled: " + pulledMessages);
    }

    @ParameterizedTest
    @EnumSource
    void shouldCatchUpInItsStreamWhenTheWindowWasOverwritten(final Source source)
    {
        subscribeInPass(source, UnaryOperator.identity());
        member.limit = 0;
        final long position = node.broker().commitPosition();
        flow(200, 8, (i) -> own(i % QUEUES, i + "x".repeat(300)));
        assertTrue(node.broker().commitPosition() - position > 8 * ReplicationFixture.SEGMENT_LENGTH);

        member.limit = 10;

        assertReceived(sent);
        assertTrue(pulledMessages < 400, "pulled: " + pulledMessages);
        settle(source);
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldGetFramesIfTheWindowWasDeletedBeforeItsOffer()
    {
        network.shareMemory("10.0.1.3");
        member = new Member(() -> new Subscription().topic(TOPIC)
            .windowMapper(new SimulatedWindowMapper(SimulatedStorageIo::new))).connect(node);
        subscriber = member.subscribers.get(0);

        settle(Source.FRAMES);

        assertEquals(DirectReadState.NO_ACCESS, subscriber.directReadState());
    }

    @Test
    void shouldGetFramesIfAnotherProgramOverwritesTheHeaderOfTheWindow()
    {
        subscribeInPass(Source.WINDOW, UnaryOperator.identity());

        mapping.setMemory(ReplicationFixture.SEGMENT_LENGTH, WindowLayout.HEADER_LENGTH, (byte)0x5A);

        settle(Source.FRAMES);
        assertEquals(DirectReadState.NO_ACCESS, subscriber.directReadState());
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldSendAUserNoByteOfATopicThatItMayNotRead()
    {
        node.administer((admin) -> admin.applyPolicy(TestIdentities.policy("read:" + TOPIC, Quotas.NONE)));
        network.identify("10.0.1.3", TestIdentities.ANN);
        subscribe(Source.FRAMES, (subscription) -> subscription.directRead(true));
        framesToMembers = (text) -> assertFalse(text.contains("secret"), text);

        flow(SETTLE_MS + 200, 12, (i) -> i % 7 < 3 ? foreign(i) : keyed(i));

        assertReceived(sent);
        assertTrue(passedMessages > sent.size() / 3, "in the pass: " + passedMessages);
        assertEquals(0, mappingCount);
    }

    @Test
    void shouldSendNothingThatFollowsTheLossOfTheRight()
    {
        node.administer((admin) -> admin.applyPolicy(TestIdentities.policy("read:" + TOPIC, Quotas.NONE)));
        network.identify("10.0.1.3", TestIdentities.ANN);
        subscribeInPass(Source.FRAMES, UnaryOperator.identity());
        final List<String> before = List.copyOf(sent);

        node.administer((admin) -> admin.applyPolicy(TestIdentities.policy("read:" + OTHER, Quotas.NONE)));
        flow(20, 8, this::keyed);

        assertReceived(before);
    }

    @Test
    void shouldHoldThePassToTheRateOfItsUser()
    {
        node.administer((admin) -> admin.applyPolicy(TestIdentities.policy("read:" + TOPIC, Quotas.NONE)));
        network.identify("10.0.1.3", TestIdentities.ANN);
        subscribeInPass(Source.FRAMES, UnaryOperator.identity());
        final Quotas quotas = new Quotas(Quotas.UNSET, Quotas.MIN_BYTES_PER_SECOND, Quotas.UNSET);
        node.administer((admin) -> admin.applyPolicy(TestIdentities.policy("read:" + TOPIC, quotas)));

        final int receivedCount = received.size();
        final long startNs = simulation.nowNs();
        flow(200, 8, (i) -> own(i % QUEUES, i + "x".repeat(100)));
        // The pause follows a block, and the rate may be exceeded by a quarter of a second.
        final long allowedBytes = BlockLayout.MAX_LENGTH +
            Quotas.MIN_BYTES_PER_SECOND * (simulation.nowNs() - startNs + 250_000_000) / 1_000_000_000;
        assertTrue(100L * (received.size() - receivedCount) < allowedBytes, "received: " + received.size());
        assertReceived(sent);
    }

    @ParameterizedTest
    @EnumSource
    void shouldReadNothingThatFollowsTheLossOfThePermission(final Source source)
    {
        subscribeInPass(source, UnaryOperator.identity());
        final List<String> before = List.copyOf(sent);

        node.administer((admin) -> admin.alterTopic(TOPIC, QUEUES, QUEUES, Permission.WRITE));
        flow(10, 8, this::keyed);

        assertReceived(before);
        node.administer((admin) -> admin.alterTopic(TOPIC, QUEUES, QUEUES, Permission.READ | Permission.WRITE));
        assertReceived(sent);
    }

    @ParameterizedTest
    @EnumSource
    void shouldStayInThePassWhileOtherGroupsAndTopicsChange(final Source source)
    {
        subscribeInPass(source, (subscription) -> subscription.group("mine"));

        final Member stranger = new Member(() -> new Subscription().group("theirs").topic(OTHER)).meet(node);
        flow(100, 8, this::keyed);
        assertTrue(stranger.subscribers.get(0).isConnected());
        node.administer((admin) -> admin.alterTopic(OTHER, QUEUES, QUEUES, Permission.READ));
        flow(20, 8, this::keyed);

        assertEquals(sent.size(), received.size());
        assertEquals(0, pulledMessages + startCount);
    }

    @ParameterizedTest
    @EnumSource
    void shouldFollowASeekOfItsHandler(final Source source)
    {
        subscribeInPass(source, UnaryOperator.identity());
        final long first = nextOffsets[0];
        final List<Long> offsets = new ArrayList<>();
        member.handler = (message) ->
        {
            if (0 == message.queueId() && offsets.add(message.queueOffset() - first) && 2 == offsets.size())
            {
                subscriber.seek(message.topicId(), 0, first);
            }
        };

        flow(1, 16, this::keyed);
        passMs(20);

        assertEquals(List.of(0L, 1L, 0L, 1L, 2L, 3L), offsets);
    }

    @Test
    void shouldSendAFrameForEachGrowthSoThatASleepingReaderOfTheWindowWakes()
    {
        subscribeInPass(Source.WINDOW, UnaryOperator.identity());
        member.limit = 0;
        final int topicId = subscriber.topicId(TOPIC);

        for (int i = 1; i <= 5; i++)
        {
            assertTrue(publisher.offer(own(0, "m")) > 0);
            await(() -> publisher.poll() >= 0 && 0 == publisher.inFlight());
        }
        passMs(5);

        assertEquals(subscriber.nextOffset(topicId, 0) + 5, subscriber.maxOffset(topicId, 0));
        assertEquals(0, pulledMessages);
        final int before = markCount;
        passMs(50);
        assertEquals(before, markCount);
    }

    @Test
    void shouldNotHoldAMarkBackForLongerThanAClientPolls()
    {
        subscribeInPass(Source.WINDOW, UnaryOperator.identity());
        node.actor().idleMaxNs(WaitPlan.ANSWER_NS).wake();

        for (int i = 0; i < 20; i++)
        {
            final long position = node.broker().commitPosition();
            final int before = markCount;
            assertTrue(publisher.offer(own(0, "m")) > 0);
            await(() -> node.broker().commitPosition() > position);
            assertTrue(simulation.runUntil(() -> markCount > before, WaitPlan.POLL_NS), "message " + i);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldMeasureTheLatencyOfAllStages(final Source source)
    {
        subscribeInPass(source, UnaryOperator.identity());
        final List<Stage> stages = List.of(Stage.DISPATCHED, Stage.SENT, Stage.DELIVERED, Stage.HANDLED);
        final List<Long> before = stages.stream().map(this::samples).toList();

        flow(200, 4, this::keyed);

        final long dispatched = samples(Stage.DISPATCHED) - before.get(0);
        assertTrue(dispatched > 10, "samples: " + dispatched);
        for (int i = 1; i < stages.size(); i++)
        {
            final long count = samples(stages.get(i)) - before.get(i);
            assertTrue(count > dispatched / 4 && count <= dispatched, stages.get(i) + ": " + count + "/" + dispatched);
        }
    }

    private void subscribe(final Source source, final UnaryOperator<Subscription> options)
    {
        if (Source.WINDOW == source)
        {
            IntStream.range(3, 10).forEach((host) -> network.shareMemory("10.0.1." + host));
        }
        final SimulatedWindowMapper simulated = new SimulatedWindowMapper(() -> node.storage);
        final WindowMapper mapper = new WindowMapper()
        {
            @Override
            public UnsafeBuffer map(final String path, final int lengthBytes)
            {
                mappingCount++;
                mapping = simulated.map(path, lengthBytes);
                return mapping;
            }

            @Override
            public void unmap(final UnsafeBuffer unmapped)
            {
                simulated.unmap(unmapped);
            }
        };
        member = new Member(() -> options.apply(new Subscription().topic(TOPIC).windowMapper(mapper))).connect(node);
        member.handler = (message) -> assertEquals(nextOffsets[message.queueId()]++, message.queueOffset());
        subscriber = member.subscribers.get(0);
    }

    private void subscribeInPass(final Source source, final UnaryOperator<Subscription> options)
    {
        subscribe(source, options);
        settle(source);
    }

    /** Send until all pulls are in the pass. */
    private void settle(final Source source)
    {
        flow(SETTLE_MS, 8, this::keyed);
        final long before = inPass(source);
        pulledMessages = 0;
        startCount = 0;
        flow(5, 8, this::keyed);
        assertEquals(40, inPass(source) - before);
        assertEquals(sent.size(), received.size());
    }

    private long inPass(final Source source)
    {
        return Source.WINDOW == source ? subscriber.directMessages() : passedMessages;
    }

    private long samples(final Stage stage)
    {
        final StageHistogram histogram = node.broker().monitor().histogram(stage);
        long count = 0;
        for (long latencyNs = 0; !histogram.isPastEnd(latencyNs); latencyNs = histogram.next(latencyNs))
        {
            count += histogram.samples(latencyNs);
        }
        return count;
    }

    private void onFrame(final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = header.wrap(buffer, offset).templateId();
        startCount += DirectStartDecoder.TEMPLATE_ID == templateId ? 1 : 0;
        markCount += PassMarkDecoder.TEMPLATE_ID == templateId ? 1 : 0;
        if (RecordsDecoder.TEMPLATE_ID == templateId)
        {
            final boolean isOfPass =
                JoinedBlocks.PULL_ID == records.wrapAndApplyHeader(buffer, offset, header).pullId();
            passedMessages += isOfPass ? records.recordCount() : 0;
            pulledMessages += isOfPass ? 0 : records.recordCount();
            framesToMembers.accept(buffer.getStringWithoutLengthAscii(offset, length));
        }
    }

    private static String bytesOf(final RecordView message)
    {
        final byte[] bytes = new byte[message.length()];
        message.buffer().getBytes(message.offset(), bytes);
        return BitUtil.toHex(bytes);
    }
}
