package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedState;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A feed of keyed numbers in four queues, whose instances and brokers are killed, paused and cut off. */
class FeedFailoverTest
{
    private static final String TOPIC = "numbers";
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int FAULTS = 50;
    /** Every second number is missing in the source. */
    private static final int STEP = 2;

    private SimulatedCluster cluster;

    @PerigeeSimulation(topics = "numbers:4", replicas = 1)
    void shouldStoreEachNumberOnceAtOneBroker(final SimulatedCluster simulated)
    {
        cluster = simulated;
        killAndPause();
    }

    @PerigeeSimulation(topics = "numbers:4")
    void shouldStoreEachNumberOnceInARaftGroup(final SimulatedCluster simulated)
    {
        cluster = simulated;
        killAndPause();
    }

    @PerigeeSimulation(topics = "numbers:4")
    void shouldStayOpenThroughFailovers(final SimulatedCluster simulated)
    {
        cluster = simulated;
        final Instance feed = new Instance().awaitNumbers(100);
        for (int i = 0; i < 6; i++)
        {
            final Node leader = cluster.leader();
            if (0 == i % 2)
            {
                cluster.kill(leader);
                feed.awaitNumbers(100);
                cluster.restart(leader);
            }
            else
            {
                // The former leader has numbers that it cannot commit, and leads again later.
                cluster.isolate(leader);
                feed.awaitNumbers(100);
                cluster.heal();
            }
            cluster.advance(Duration.ofSeconds(2));
        }

        assertEquals(List.of(FeedState.OPEN), readAndCheck(feed.awaitNumbers(100)));
    }

    @PerigeeSimulation(topics = {"numbers:4", "filler:1"}, replicas = 1, settings = "perigee.journal.retention.time=2s")
    void shouldKeepThePositionBeyondRetention(final SimulatedCluster simulated)
    {
        cluster = simulated;
        final UnsafeBuffer filler = new UnsafeBuffer(new byte[300_000]);
        try (PerigeeClient client = connect();
            Admin admin = client.admin();
            Publisher other = client.addPublisher("filler", 0))
        {
            try (Feed feed = client.addFeed("counter", TOPIC))
            {
                feed.offer(77, filler, 0, 1);
            }
            other.awaitConnected(LIMIT);
            cluster.poll(client, other::poll);
            for (int i = 0; admin.queueOffsets(FeedStatus.TOPIC, 0).minOffset() < 2; i++)
            {
                assertTrue(i < 50, "retention removes nothing");
                assertTrue(other.offer(filler, 0, filler.capacity()) > 0);
                cluster.advance(Duration.ofSeconds(1));
            }
        }
        cluster.restart(cluster.leader());

        try (PerigeeClient client = connect())
        {
            assertEquals(FeedState.CLOSED,
                FeedStatus.of(client.lastValue(FeedStatus.TOPIC, "counter", LIMIT).record()).state());
            assertEquals(77, client.addFeed("counter", TOPIC).awaitPosition(LIMIT));
        }
    }

    /** The end of a link can overtake its last frames. */
    @PerigeeSimulation(topics = "numbers:4", replicas = 1)
    void shouldBeClosedWhenCloseReturns(final SimulatedCluster simulated)
    {
        cluster = simulated;
        try (PerigeeClient observer = connect(); Admin admin = observer.admin())
        {
            for (int i = 0; i < 20; i++)
            {
                new Instance().awaitNumbers(3).client.close();
                assertEquals(FeedState.CLOSED, admin.listFeeds().getFirst().state());
            }
        }
    }

    /** A paused instance wakes beside its successor. If it was cut off before, it repeats unanswered sends. */
    private void killAndPause()
    {
        Instance former = new Instance().awaitNumbers(10);
        for (int i = 0; i < FAULTS; i++)
        {
            final boolean isKilled = cluster.random().nextBoolean();
            if (0 == i % 10)
            {
                cluster.restart(cluster.leader());
                former.awaitNumbers(10);
            }
            if (cluster.random().nextBoolean())
            {
                cluster.isolate(former.node);
                cluster.advance(Duration.ofMillis(20));
            }
            if (isKilled)
            {
                cluster.kill(former.node);
            }
            else
            {
                cluster.pause(former.node);
            }
            cluster.heal();
            cluster.advance(Duration.ofMillis(0 == i % 7 ? 6_000 : cluster.random().nextInt(20)));

            final Instance successor = new Instance().awaitNumbers(cluster.random().nextInt(50));
            if (!isKilled)
            {
                cluster.resume(former.node);
                assertEquals(ErrorCode.PRODUCER_REPLACED, former.awaitFailure());
            }
            former = successor.awaitNumbers(10);
        }

        final List<FeedState> states = readAndCheck(former);
        assertEquals(FAULTS + 1, Collections.frequency(states, FeedState.OPEN));
        assertEquals(FAULTS, Collections.frequency(states, FeedState.LOST));
    }

    /** Each number must follow the one before it, while its instance is open. Returns the states in between. */
    private List<FeedState> readAndCheck(final Instance last)
    {
        final long end = last.feed.position();
        final List<FeedStatus> statuses = new ArrayList<>();
        final MutableLong number = new MutableLong();
        final MessageHandler check = (record) ->
        {
            if (null != FeedStatus.of(record))
            {
                statuses.add(FeedStatus.of(record));
                assertEquals(number.get(), statuses.getLast().position());
                return;
            }
            assertEquals(number.addAndGet(STEP), record.buffer().getLong(record.bodyOffset()));
            assertTrue(statuses.getLast().isOpen());
            assertEquals(statuses.getLast().epoch(), FeedStatus.epochOf(record));
        };
        try (PerigeeClient client = connect();
            Subscriber reader =
                client.addSubscriber(new Subscription().topic(TOPIC).topic(FeedStatus.TOPIC).inLogOrder()))
        {
            cluster.poll(client, () -> reader.poll(check, 1_000));
            cluster.await(LIMIT, () -> number.get() >= end);
        }
        last.client.close();
        return statuses.stream().map(FeedStatus::state).toList();
    }

    private PerigeeClient connect()
    {
        return PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServer()));
    }

    /** One process of the feed, which offers one burst in each virtual millisecond. */
    private final class Instance
    {
        private final UnsafeBuffer key = new UnsafeBuffer(new byte[1]);
        private final UnsafeBuffer body = new UnsafeBuffer(new byte[Long.BYTES]);
        private final OutgoingMessage message =
            new OutgoingMessage().keys(key, 0, 1).body(body, 0, Long.BYTES).queueByKey();
        private final PerigeeClient client = connect();
        private final Node node = cluster.node(client);
        private final Feed feed = client.addFeed("counter", TOPIC);
        private ErrorCode failure;
        private long lastBurstMs;
        private long offered;

        Instance()
        {
            cluster.poll(client, this::poll);
        }

        /** Wait until it has stored so many numbers more than it has offered by now. */
        Instance awaitNumbers(final int count)
        {
            cluster.await(LIMIT, () -> null != failure || feed.position() >= 0);
            final long end = Math.max(offered, feed.position()) + (long)count * STEP;
            cluster.await(LIMIT, () -> null != failure || feed.position() >= end);
            assertNull(failure);
            return this;
        }

        ErrorCode awaitFailure()
        {
            cluster.await(LIMIT, () -> null != failure);
            cluster.kill(node);
            return failure;
        }

        private int poll()
        {
            try
            {
                feed.poll();
                if (feed.position() >= 0 && cluster.now().toEpochMilli() != lastBurstMs)
                {
                    lastBurstMs = cluster.now().toEpochMilli();
                    burst();
                }
                return 1;
            }
            catch (final PerigeeException ex)
            {
                failure = ex.code();
                return 0;
            }
        }

        private void burst()
        {
            offered = Math.max(offered, feed.position());
            for (int i = cluster.random().nextInt(4); i > 0 && offered - feed.position() < 200; i--)
            {
                key.putByte(0, (byte)('A' + offered / STEP % 26));
                body.putLong(0, offered + STEP);
                offered = Math.max(offered, feed.tryOffer(offered + STEP, message));
            }
        }
    }
}
