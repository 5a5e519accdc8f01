package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.client.DirectReadState;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.Permission;
import io.perigee.sim.NetworkSettings;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The messages of a subscriber that may read the window are at most twice as old as in frames, plus 10 ms. */
class TimedPollsTest extends SubscriberCluster
{
    private static final int[] INTERVALS_MS = {0, 3, 9, 30, 100, 300, 1000};
    private static final int WINDOW_LENGTH = 1024 * 1024;
    private static final int HIGH_LIMIT = 100_000;
    private static final int QUEUES = 4;
    private static final int OWN_PER_MS = 3;
    /** Long enough for the reviews of the broker. */
    private static final int SETTLE_MS = 300;
    private static final String OTHER = "other";
    private static final String TAGGED = "tagged";

    /** The messages of another topic in each millisecond. */
    private enum Share
    {
        ALL(0, (ms) -> 0),
        FEW_BYTES(2_000, (ms) -> 2),
        FEW_MESSAGES(8, (ms) -> 8),
        CHANGING_BYTES(2_000, (ms) -> ms % 700 < 150 ? 5 : 0),
        CHANGING_MESSAGES(8, (ms) -> ms % 600 < 300 ? 8 : 0);

        private final int length;
        private final IntUnaryOperator count;

        Share(final int length, final IntUnaryOperator count)
        {
            this.length = length;
            this.count = count;
        }
    }

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[2_000]);
    private final List<Reader> readers = new ArrayList<>();
    private Node node;
    private Publisher publisher;
    private PublishedTopic other;
    private PublishedTopic tagged;
    private int sentCount;
    /** Whether a message with a tag is sent from time to time. */
    private boolean sendsTags;

    @BeforeEach
    void launch()
    {
        final NetworkSettings calm = network.settings();
        network.settings(new NetworkSettings(calm.delayMinNs(), calm.delayMeanNs(), calm.maxFrameLengthBytes(),
            512 * 1024, 0, 0, calm.connectTimeoutNs(), calm.endSeenMaxNs(), 0, Long.MAX_VALUE, 0, 0, 0, 0));
        sessionTimeoutMs = 10_000;
        settings = (ctx) -> ctx.set(BrokerContext.MAX_MESSAGE_LENGTH, 2048)
            .set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC)
            .set(BrokerContext.SESSION_TIMEOUT, MILLISECONDS.toNanos(sessionTimeoutMs))
            .set(BrokerContext.SLOW_CLIENT_TIMEOUT, MILLISECONDS.toNanos(sessionTimeoutMs))
            .set(BrokerContext.MAX_LONG_POLL, MILLISECONDS.toNanos(sessionTimeoutMs))
            .set(BrokerContext.CHECKPOINT_LENGTH, (long)WINDOW_LENGTH)
            .journal().set(JournalContext.SEGMENT_LENGTH, WINDOW_LENGTH)
            .set(JournalContext.QUEUE_FILE_ENTRIES, 20_000);
        IntStream.range(2, 30).forEach((host) -> network.shareMemory("10.0.1." + host));
        node = new Node("b1");
        node.administer((admin) -> admin.alterTopic(TOPIC, QUEUES, QUEUES, Permission.READ | Permission.WRITE));
        node.administer((admin) -> admin.createTopic(OTHER, 1));
        node.administer((admin) -> admin.createTopic(TAGGED, 1));
        publisher = node.client.addPublisher(TOPIC, node.name, 0);
        other = publisher.addTopic(OTHER);
        tagged = publisher.addTopic(TAGGED);
        await(() -> publisher.poll() >= 0 && other.isResolved() && tagged.isResolved());
    }

    @ParameterizedTest
    @CsvSource({
        "ALL, false", "FEW_BYTES, false", "FEW_BYTES, true", "FEW_MESSAGES, true", "CHANGING_BYTES, true",
        "CHANGING_MESSAGES, true"})
    void shouldKeepUpAtAnyIntervalAndShare(final Share share, final boolean startsInWindow)
    {
        for (int i = 0; i < INTERVALS_MS.length; i++)
        {
            addPair(UnaryOperator.identity());
        }
        flow(startsInWindow ? SETTLE_MS : 0, Share.ALL);
        IntStream.range(0, readers.size()).forEach((i) -> readers.get(i).pollEvery(INTERVALS_MS[i / 2], HIGH_LIMIT));

        flow(startsInWindow ? 3_100 : 2_100, share);

        assertPairsKeepUp();
        assertTrue(readers.get(0).subscriber.directMessages() > 0);
    }

    @Test
    void shouldKeepUpWithSmallLimits()
    {
        for (final int intervalMs : new int[]{1, 5, 20, 100})
        {
            addPair(UnaryOperator.identity());
            flow(SETTLE_MS, Share.ALL);
            readers.subList(readers.size() - 2, readers.size())
                .forEach((reader) -> reader.pollEvery(intervalMs, (intervalMs + 1) * (OWN_PER_MS + 1)));
        }

        flow(1_000, Share.FEW_BYTES);

        assertPairsKeepUp();
    }

    @Test
    void shouldNotHoldUpFilteredMessagesBehindMarks()
    {
        addPair((subscription) -> subscription.topic(TAGGED).tags("a"));
        flow(SETTLE_MS, Share.ALL);
        readers.forEach((reader) -> reader.pollEvery(1_000, HIGH_LIMIT));
        sendsTags = true;

        flow(4_000, Share.ALL);

        awaitAll();
        assertTrue(readers.get(0).worstAgeMs < 1_010, "age: " + readers.get(0).worstAgeMs);
    }

    @Test
    void shouldReadAllThatHasArrivedInOnePollIfItInsistsOnTheWindow()
    {
        final Reader reader = new Reader(new Subscription().topic(TOPIC).directRead(true));
        reader.pollEvery(200, HIGH_LIMIT);

        flow(1_000, Share.FEW_BYTES);

        awaitAll();
        assertTrue(reader.worstAgeMs < 210, "age: " + reader.worstAgeMs);
        assertTrue(reader.subscriber.directMessages() > sentCount / 2);
    }

    @Test
    void shouldTakeTheWindowOnlyWhileItPollsOften()
    {
        final Reader reader = new Reader(new Subscription().topic(TOPIC));
        for (int i = 0; i < 2; i++)
        {
            reader.pollEvery(300, HIGH_LIMIT);
            flow(700, Share.FEW_BYTES);
            assertEquals(DirectReadState.NOT_OFFERED, reader.subscriber.directReadState());

            reader.pollEvery(0, HIGH_LIMIT);
            flow(500, Share.ALL);
            assertEquals(DirectReadState.ACTIVE, reader.subscriber.directReadState());
        }
        awaitAll();
    }

    /** A default subscriber, and one that reads only frames. */
    private void addPair(final UnaryOperator<Subscription> options)
    {
        new Reader(options.apply(new Subscription().topic(TOPIC).fromLatest()));
        new Reader(options.apply(new Subscription().topic(TOPIC).fromLatest().directRead(false)));
    }

    private void assertPairsKeepUp()
    {
        awaitAll();
        for (int i = 0; i < readers.size(); i += 2)
        {
            final Reader byDefault = readers.get(i);
            final Reader inFrames = readers.get(i + 1);
            assertTrue(byDefault.worstAgeMs <= 2 * inFrames.worstAgeMs + 10, "a poll every " +
                byDefault.member.intervalMs + " ms: " + byDefault.worstAgeMs + " ms against " + inFrames.worstAgeMs);
        }
    }

    private void awaitAll()
    {
        assertTrue(publisher.awaitAnswers(Duration.ofSeconds(20)));
        await(() -> readers.stream().allMatch((reader) -> sentCount == reader.receivedCount));
        readers.forEach((reader) -> assertEquals(List.of(), reader.member.events));
    }

    private void flow(final int durationMs, final Share share)
    {
        for (int ms = 0; ms < durationMs; ms++)
        {
            for (int i = 0; i < OWN_PER_MS; i++)
            {
                offer(new OutgoingMessage().queueId(sentCount++ % QUEUES), Long.BYTES);
                // Each message grows the log by itself.
                simulation.runUntil(() -> false, sendsTags ? MILLISECONDS.toNanos(1) / OWN_PER_MS : 0);
            }
            if (sendsTags && 0 == ms % 50)
            {
                sentCount++;
                offer(new OutgoingMessage().topic(tagged).queueId(0).tagHash("a".hashCode()), Long.BYTES);
            }
            for (int i = share.count.applyAsInt(ms); i > 0; i--)
            {
                offer(new OutgoingMessage().topic(other).queueId(0), share.length);
            }
            passMs(sendsTags ? 0 : 1);
            publisher.poll();
            received.clear();
        }
    }

    private void offer(final OutgoingMessage message, final int length)
    {
        body.putLong(0, simulation.nowNs());
        await(() -> publisher.offer(message.body(body, 0, length)) > 0 || publisher.poll() < 0);
    }

    private final class Reader
    {
        final Member member;
        final Subscriber subscriber;
        int receivedCount = sentCount;
        long worstAgeMs;

        Reader(final Subscription subscription)
        {
            subscription.windowMapper(new SimulatedWindowMapper(() -> node.storage));
            member = new Member(() -> subscription).connect(node);
            subscriber = member.subscribers.get(0);
            member.handler = (message) ->
            {
                receivedCount++;
                final long ageNs = simulation.nowNs() - message.buffer().getLong(message.bodyOffset());
                worstAgeMs = Math.max(worstAgeMs, NANOSECONDS.toMillis(ageNs));
            };
            readers.add(this);
        }

        void pollEvery(final int intervalMs, final int limit)
        {
            member.intervalMs = intervalMs;
            member.limit = limit;
        }
    }
}
