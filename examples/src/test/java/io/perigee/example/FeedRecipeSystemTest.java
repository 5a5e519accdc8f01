package io.perigee.example;

import io.perigee.classic.RealCluster;
import io.perigee.classic.TestCluster.Topology;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.process.Await;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.ProcessCluster;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.IoUtil;
import org.agrona.collections.MutableBoolean;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

import static io.perigee.example.FeedRecipe.FENCED;
import static io.perigee.example.FeedRecipe.KILLS;
import static io.perigee.example.FeedRecipe.NUMBERS;
import static io.perigee.example.FeedRecipe.STARTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the main method of the feed of docs/recipes.md in processes, which get SIGKILL, SIGSTOP and SIGCONT. */
@Tag("system")
@Tag("long")
@Timeout(900)
class FeedRecipeSystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int KILLS_PER_PAUSE = 10;
    private static final int MAX_NUMBERS_BEFORE_KILL = 5_000;

    private final Random random = new Random(1);

    @TempDir
    private Path directory;
    private ProcessCluster feeds;
    private Admin admin;
    private int startCount;

    @Test
    void shouldResumeAfterEachKillOnOneBroker() throws IOException
    {
        run(Topology.ONE_BROKER, ChannelPreference.IPC);
    }

    @Test
    void shouldResumeAfterEachKillInRaftGroup() throws IOException
    {
        run(Topology.RAFT_GROUP, ChannelPreference.UDP);
    }

    private void run(final Topology topology, final ChannelPreference channel) throws IOException
    {
        try (RealCluster cluster = new RealCluster(topology, channel, directory);
            PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServers()));
            Admin openAdmin = client.admin();
            ProcessCluster processes = new ProcessCluster(directory))
        {
            feeds = processes;
            admin = openAdmin.timeout(TIMEOUT);
            admin.createTopic(NUMBERS, 1);
            admin.createTopic(STARTS, 1);
            FeedRecipe.compile(directory, (text) -> text.replace("127.0.0.1:9876", cluster.nameServers())).close();
            awaitSteps(client);

            for (int i = 0; i < KILLS; i++)
            {
                final ChildProcess feed = 0 == i % KILLS_PER_PAUSE ? takeOverFromPausedInstance() : start();
                if (0 != random.nextInt(4)) // otherwise the kill closely follows the start message
                {
                    awaitNumbers(feed);
                }
                feed.checkAlive();
                feed.kill();
                IoUtil.delete(driverDirectory().toFile(), true);
            }
            final ChildProcess last = start();
            awaitNumbers(last);
            last.kill();

            FeedRecipe.assertEachNumberOnceInOrder(client, FeedRecipe.end(admin, NUMBERS));
        }
    }

    /** A new Raft group refuses steps until its version gate has opened. */
    private static void awaitSteps(final PerigeeClient client)
    {
        final MutableBoolean isStored = new MutableBoolean();
        try (Publisher probe = client.addIdempotentPublisher(STARTS, "", 0))
        {
            probe.ackHandler((sequence, count, status, queueId, offset, position, length) -> isStored.set(0 == status));
            final Step step = new Step().send(probe.topic(), 0, new UnsafeBuffer(new byte[1]), 0, 1);
            Await.until(() ->
            {
                probe.poll();
                probe.rewind();
                return probe.offer(step) > 0 && probe.awaitAnswers(TIMEOUT) && isStored.get();
            });
        }
    }

    private ChildProcess takeOverFromPausedInstance()
    {
        final ChildProcess former = start();
        awaitNumbers(former);
        former.suspend(true);
        final ChildProcess successor = start();
        awaitNumbers(successor);
        former.suspend(false);

        assertEquals(1, former.awaitExit(TIMEOUT));
        assertTrue(former.errors().contains(FENCED), former::errors);
        awaitNumbers(successor);
        return successor;
    }

    /** Returns when the start message of the instance is stored. */
    private ChildProcess start()
    {
        final long starts = FeedRecipe.end(admin, STARTS);
        final String channel = AeronClientContext.CHANNEL.name();
        startCount++;
        final ChildProcess feed = feeds.start("feed " + startCount, JavaCommand.of(
            directory + File.pathSeparator + System.getProperty("java.class.path"),
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx128m",
                "-D" + channel + "=" + System.getProperty(channel), "-Dperigee.driver.directory=" + driverDirectory()),
            "Feed", List.of())).guarded();
        awaitEnd(feed, STARTS, starts + 1);
        return feed;
    }

    /** The media driver of the newest instance, over UDP. A killed process does not delete this directory. */
    private Path driverDirectory()
    {
        return directory.resolve("driver-" + startCount);
    }

    private void awaitNumbers(final ChildProcess feed)
    {
        awaitEnd(feed, NUMBERS, FeedRecipe.end(admin, NUMBERS) + 1 + random.nextInt(MAX_NUMBERS_BEFORE_KILL));
    }

    private void awaitEnd(final ChildProcess feed, final String topic, final long end)
    {
        Await.until(() ->
        {
            feed.checkAlive();
            return FeedRecipe.end(admin, topic) >= end;
        });
    }
}
