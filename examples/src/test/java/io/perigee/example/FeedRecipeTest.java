package io.perigee.example;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;

import static io.perigee.example.FeedRecipe.FENCED;
import static io.perigee.example.FeedRecipe.KILLS;
import static io.perigee.example.FeedRecipe.NUMBERS;
import static io.perigee.example.FeedRecipe.STARTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the feed of docs/recipes.md in a simulated cluster. {@link FeedRecipeSystemTest} kills real processes. */
class FeedRecipeTest
{
    private static final String FENCE = ".expectEnd(publisher.topic(), 0, generation)";
    private static final String END_CONDITION = ".expectEnd(numbers, 0, end + ahead)";
    private static final List<String> TOPICS = List.of(NUMBERS + ":1", STARTS + ":1");
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration OUTAGE = Duration.ofMillis(500);
    private static final int MAX_BURST = 8;

    private static ReleasedPrograms page;

    @BeforeAll
    static void compile(@TempDir final Path directory) throws IOException
    {
        page = FeedRecipe.compile(directory, UnaryOperator.identity());
    }

    @AfterAll
    static void close() throws IOException
    {
        page.close();
    }

    @PerigeeSimulation(topics = {"numbers:1", "numbers-starts:1"}, replicas = 1)
    void shouldResumeAfterEachKillOnOneBroker(final SimulatedCluster cluster)
    {
        killRepeatedly(cluster);
    }

    @PerigeeSimulation(topics = {"numbers:1", "numbers-starts:1"})
    void shouldResumeAfterEachKillInRaftGroup(final SimulatedCluster cluster)
    {
        killRepeatedly(cluster);
    }

    @PerigeeSimulation(topics = {"numbers:1", "numbers-starts:1"}, replicas = 1)
    void shouldFenceFormerInstanceOnOneBroker(final SimulatedCluster cluster)
    {
        wakeFormerInstances(cluster, page);
    }

    @PerigeeSimulation(topics = {"numbers:1", "numbers-starts:1"})
    void shouldFenceFormerInstanceInRaftGroup(final SimulatedCluster cluster)
    {
        wakeFormerInstances(cluster, page);
    }

    @Test
    void shouldLoseToFormerInstanceWithoutTheFence(@TempDir final Path directory) throws IOException
    {
        assertFails("the successor has stopped", directory, (text) -> text.replace(FENCE, ""));
    }

    @Test
    void shouldStoreDuplicatesWithoutAnyCondition(@TempDir final Path directory) throws IOException
    {
        assertFails("the next number", directory, (text) -> text.replace(FENCE, "").replace(END_CONDITION, ""));
    }

    @PerigeeSimulation(topics = {"numbers:1", "numbers-starts:1"}, replicas = 1)
    void shouldStopWhenItsQueueEndsElsewhere(final SimulatedCluster cluster)
    {
        final Instance feed = new Instance(cluster, page).awaitPolls(100);
        try (PerigeeClient client = connect(cluster); Publisher other = client.addPublisher(NUMBERS, 0))
        {
            other.awaitConnected(LIMIT);
            assertTrue(other.offer(new UnsafeBuffer(new byte[Long.BYTES]), 0, Long.BYTES) > 0);
            assertTrue(other.awaitAnswers(LIMIT));
        }

        assertEquals(FENCED, feed.awaitFailure());
        assertEquals("the last message is not from this feed", new Instance(cluster, page).awaitFailure());
    }

    @PerigeeSimulation(topics = {"numbers:1", "numbers-starts:1"}, brokers = 2, replicas = 1)
    void shouldWaitForItsBrokerWhileAnotherOneHasTheTopics(final SimulatedCluster cluster)
    {
        final Instance former = new Instance(cluster, page).awaitPolls(100);
        final Node broker = cluster.leader();
        cluster.kill(broker);
        cluster.schedule(Duration.ofSeconds(10), () -> cluster.restart(broker));

        new Instance(cluster, page).awaitPolls(100).kill();

        try (PerigeeClient client = connect(cluster); Admin other = client.admin("b1"))
        {
            assertEquals(0, FeedRecipe.end(other, NUMBERS));
        }
        assertEquals(FENCED, former.awaitFailure());
    }

    @PerigeeSimulation(topics = {"numbers:1", "numbers-starts:1"}, replicas = 1)
    void shouldStopWhenItsTopicIsRecreated(final SimulatedCluster cluster)
    {
        final Instance feed = new Instance(cluster, page).awaitPolls(100);
        try (PerigeeClient client = connect(cluster); Admin admin = client.admin())
        {
            admin.deleteTopic(NUMBERS);
            cluster.advance(OUTAGE);
            assertNull(feed.failure);
            admin.createTopic(NUMBERS, 1);
        }

        assertEquals(FENCED, feed.awaitFailure());
    }

    @PerigeeSimulation(topics = {"numbers:1", "numbers-starts:1", "filler:1"}, replicas = 1,
        settings = "perigee.journal.retention.time=2s")
    void shouldNotStartOnceRetentionHasRemovedItsLastMessage(final SimulatedCluster cluster)
    {
        new Instance(cluster, page).awaitPolls(100).kill();
        final byte[] filler = new byte[300_000];
        try (PerigeeClient client = connect(cluster); Admin admin = client.admin();
            Publisher other = client.addPublisher("filler", 0))
        {
            other.awaitConnected(LIMIT);
            cluster.poll(client, other::poll);
            for (int i = 0; admin.queueOffsets(NUMBERS, 0).minOffset() < FeedRecipe.end(admin, NUMBERS); i++)
            {
                assertTrue(i < 50, "retention removes nothing");
                assertTrue(other.offer(new UnsafeBuffer(filler), 0, filler.length) > 0);
                cluster.advance(Duration.ofSeconds(1));
            }
        }

        assertEquals("retention has removed the last message", new Instance(cluster, page).awaitFailure());
    }

    @PerigeeSimulation(topics = {"numbers:1", "numbers-starts:1"}, replicas = 1)
    void shouldWaitWhileItsBrokerIsDrained(final SimulatedCluster cluster)
    {
        drainAtStartAndLater(cluster, page);
    }

    @Test
    void shouldStopAtADrainedBrokerWithoutTheKindOfTheError(@TempDir final Path directory) throws IOException
    {
        try (ReleasedPrograms edited = FeedRecipe.compile(
            directory, (text) -> text.replace("code.kind().stopsClient()", "code != ErrorCode.OK")))
        {
            final AssertionError error = assertThrows(AssertionError.class,
                () -> SimulatedCluster.run(1, TOPICS, (cluster) -> drainAtStartAndLater(cluster, edited)));
            assertTrue(error.getMessage().contains("BROKER_DRAINED"), error::getMessage);
        }
    }

    @PerigeeSimulation(topics = "numbers-starts:1", replicas = 1)
    void shouldStopWhenItsTopicIsMissing(final SimulatedCluster cluster)
    {
        final String failure = new Instance(cluster, page).awaitFailure();

        assertTrue(failure.contains(NUMBERS), failure);
    }

    /** A third of the kills come at a random time from the start on. Every tenth instance also sees a broker die. */
    private static void killRepeatedly(final SimulatedCluster cluster)
    {
        int killsDuringStart = 0;
        long startNs = 0;
        for (int i = 0; i < KILLS; i++)
        {
            final Instance feed = new Instance(cluster, page);
            if (1 == i % 3)
            {
                cluster.schedule(Duration.ofNanos(cluster.random().nextLong(startNs)), feed::kill);
                cluster.await(LIMIT, () -> !feed.node.isRunning());
                killsDuringStart += null == feed.program ? 1 : 0;
            }
            else
            {
                feed.awaitPolls(1 + cluster.random().nextInt(200));
                startNs = feed.startNs;
                if (0 == i % 10)
                {
                    cluster.restart(cluster.leader());
                    cluster.advance(Duration.ofMillis(cluster.random().nextInt(50)));
                    feed.awaitPolls(200);
                }
                feed.kill();
            }
            assertNull(feed.failure);
        }

        assertTrue(killsDuringStart > 0);
        assertTrue(assertEachNumberOnceInOrder(cluster) > KILLS * 10);
    }

    /**
     * The former instance wakes before or after the first send of its successor. If it was cut off before its pause, it
     * has sends that have not reached the broker, and repeats them.
     */
    private static void wakeFormerInstances(final SimulatedCluster cluster, final ReleasedPrograms programs)
    {
        Instance former = new Instance(cluster, programs).awaitPolls(100);
        for (int i = 0; i < 8; i++)
        {
            if (0 != (i & 1))
            {
                cluster.isolate(former.node);
                former.awaitPolls(20);
            }
            cluster.pause(former.node);
            cluster.heal();
            if (0 != (i & 2))
            {
                cluster.advance(Duration.ofSeconds(6)); // longer than the session timeout
            }

            final Instance successor = new Instance(cluster, programs);
            successor.isHeld = 0 == (i & 4);
            successor.awaitPolls(successor.isHeld ? 0 : 100);
            cluster.resume(former.node);
            former.awaitPollsOrFailure(2_000);
            successor.isHeld = false;
            successor.awaitPollsOrFailure(200);

            assertEachNumberOnceInOrder(cluster);
            assertNull(successor.failure, "the successor has stopped");
            assertEquals(FENCED, former.awaitFailure());
            former = successor;
        }
        former.kill();
    }

    private static void drainAtStartAndLater(final SimulatedCluster cluster, final ReleasedPrograms programs)
    {
        try (PerigeeClient client = connect(cluster); Admin admin = client.admin())
        {
            admin.drainBroker();
            cluster.schedule(OUTAGE, admin::resumeBroker);
            final Instance feed = new Instance(cluster, programs).awaitPolls(100);

            admin.drainBroker();
            cluster.advance(OUTAGE);
            final long end = FeedRecipe.end(admin, NUMBERS);
            admin.resumeBroker();
            feed.awaitPolls(100).kill();
            assertTrue(assertEachNumberOnceInOrder(cluster) > end);
        }
    }

    private static void assertFails(final String message, final Path directory, final UnaryOperator<String> edit)
        throws IOException
    {
        try (ReleasedPrograms edited = FeedRecipe.compile(directory, edit))
        {
            final AssertionError error = assertThrows(AssertionError.class,
                () -> SimulatedCluster.run(1, TOPICS, (cluster) -> wakeFormerInstances(cluster, edited)));
            assertTrue(error.getMessage().contains(message), error::getMessage);
        }
    }

    /** Returns how many numbers are stored. */
    private static long assertEachNumberOnceInOrder(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = connect(cluster); Admin admin = client.admin())
        {
            final long end = FeedRecipe.end(admin, NUMBERS);
            FeedRecipe.assertEachNumberOnceInOrder(client, end);
            return end;
        }
    }

    private static PerigeeClient connect(final SimulatedCluster cluster)
    {
        return PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServer()));
    }

    /** One process of the feed. The cluster runs the loop of its main method, in one burst per virtual millisecond. */
    private static final class Instance
    {
        private final SimulatedCluster cluster;
        private final ReleasedPrograms programs;
        private final PerigeeClient client;
        private final Node node;
        /** Null until its constructor has returned. */
        private Object program;
        private String failure;
        private Instant lastBurst;
        private long startNs;
        private long busyPolls;
        private boolean isHeld;

        Instance(final SimulatedCluster cluster, final ReleasedPrograms programs)
        {
            this.cluster = cluster;
            this.programs = programs;
            client = connect(cluster);
            node = cluster.node(client);
            cluster.poll(client, this::run);
        }

        /** Wait for more polls that have done work. */
        Instance awaitPolls(final int count)
        {
            awaitPollsOrFailure(count);
            assertNull(failure);
            return this;
        }

        void awaitPollsOrFailure(final int count)
        {
            final long target = busyPolls + count;
            cluster.await(LIMIT, () -> null != failure || null != program && busyPolls >= target);
        }

        String awaitFailure()
        {
            cluster.await(LIMIT, () -> null != failure);
            kill();
            return failure;
        }

        void kill()
        {
            cluster.kill(node);
        }

        private int run()
        {
            try
            {
                return null == failure ? startOrPoll() : 0;
            }
            catch (final InvocationTargetException ex)
            {
                if (ex.getCause() instanceof final Error kill)
                {
                    throw kill;
                }
                failure = ex.getCause().getMessage();
                return 0;
            }
            catch (final ReflectiveOperationException ex)
            {
                throw new AssertionError(ex);
            }
        }

        private int startOrPoll() throws ReflectiveOperationException
        {
            final Instant now = cluster.now();
            if (null == program)
            {
                program = programs.loadClass("Feed").getConstructor(PerigeeClient.class).newInstance(client);
                startNs = Duration.between(now, cluster.now()).toNanos();
            }
            else if (!isHeld && !now.equals(lastBurst))
            {
                lastBurst = now;
                for (int i = cluster.random().nextInt(MAX_BURST); i >= 0; i--)
                {
                    busyPolls += Math.min(1, (int)program.getClass().getMethod("poll").invoke(program));
                }
            }
            return 1;
        }
    }
}
