package io.perigee.example;

import io.perigee.classic.RealCluster;
import io.perigee.classic.TestCluster.Topology;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.FeedStatus;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.process.Await;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.ProcessCluster;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.IoUtil;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the feed of docs/recipes.md in processes, which get SIGKILL, SIGSTOP and SIGCONT. */
@Tag("system")
@Timeout(900)
class FeedRecipeSystemTest
{
    private static final Pattern PROGRAM = Pattern.compile("```java\n([^`]*\npublic class Numbers [^`]*)```");
    private static final String TOPIC = "numbers";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_LINES = 20;
    private static final int MAX_NUMBERS_BEFORE_FAULT = 5_000;

    private final Random random = new Random(1);
    @TempDir
    private Path directory;
    private ProcessCluster feeds;
    private Admin admin;
    private int startCount;

    @Test
    void shouldResumeAfterAKillAndFenceAPausedInstance() throws IOException
    {
        run(Topology.ONE_BROKER, ChannelPreference.IPC, 2);
    }

    @Test
    @Tag("long")
    void shouldResumeAfterEachFaultOnOneBroker() throws IOException
    {
        run(Topology.ONE_BROKER, ChannelPreference.IPC, 50);
    }

    @Test
    @Tag("long")
    void shouldResumeAfterEachFaultInRaftGroup() throws IOException
    {
        run(Topology.RAFT_GROUP, ChannelPreference.UDP, 50);
    }

    /** Of each three instances, one is killed, one is paused, and one still runs when its successor starts. */
    private void run(final Topology topology, final ChannelPreference channel, final int faults) throws IOException
    {
        try (RealCluster cluster = new RealCluster(topology, channel, directory);
            PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServers()));
            Admin openAdmin = client.admin();
            ProcessCluster processes = new ProcessCluster(directory))
        {
            feeds = processes;
            admin = openAdmin.timeout(TIMEOUT);
            admin.createTopic(TOPIC, 4);
            compile(cluster.nameServers());
            ChildProcess former = start();
            for (int i = 0; i < faults; i++)
            {
                final Path driver = driverDirectory();
                former = 0 == i % 3 ? replaceKilled(former) : replaceLiving(former, 1 == i % 3);
                IoUtil.delete(driver.toFile(), true);
            }
            former.kill();
            assertEachNumberOnceInOrder(client, status().position());
        }
    }

    private void compile(final String nameServers) throws IOException
    {
        final Matcher program = PROGRAM.matcher(Files.readString(Path.of("../docs/recipes.md")));
        assertTrue(program.find(), "the page has no class Numbers");
        assertTrue(program.group(1).lines().count() <= MAX_LINES);
        final Path source = Files.writeString(
            directory.resolve("Numbers.java"), program.group(1).replace("127.0.0.1:9876", nameServers));
        ReleasedPrograms.compile(List.of(source), directory).close();
    }

    private ChildProcess replaceKilled(final ChildProcess former)
    {
        former.checkAlive();
        former.kill();
        return start();
    }

    private ChildProcess replaceLiving(final ChildProcess former, final boolean isPaused)
    {
        former.suspend(isPaused);
        final ChildProcess successor = start();
        // One that was not paused may have ended already.
        if (isPaused)
        {
            former.suspend(false);
        }
        assertEquals(1, former.awaitExit(TIMEOUT));
        assertTrue(former.errors().contains(ErrorCode.PRODUCER_REPLACED.label()), former::errors);
        return successor;
    }

    /** Returns when the instance has stored some numbers. */
    private ChildProcess start()
    {
        final String channel = AeronClientContext.CHANNEL.name();
        startCount++;
        final ChildProcess feed = feeds.start("feed " + startCount, JavaCommand.of(
            directory + File.pathSeparator + System.getProperty("java.class.path"),
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx128m",
                "-D" + channel + "=" + System.getProperty(channel), "-Dperigee.driver.directory=" + driverDirectory()),
            "Numbers", List.of())).guarded();
        await(feed, () -> admin.listFeeds().stream().anyMatch((status) -> startCount == status.epoch()));
        final long end = status().position() + random.nextInt(MAX_NUMBERS_BEFORE_FAULT);
        await(feed, () -> status().position() >= end);
        return feed;
    }

    /** The media driver of the newest instance, over UDP. A killed process does not delete this directory. */
    private Path driverDirectory()
    {
        return directory.resolve("driver-" + startCount);
    }

    private FeedStatus status()
    {
        return admin.listFeeds().getFirst();
    }

    private static void await(final ChildProcess feed, final BooleanSupplier condition)
    {
        Await.until(() ->
        {
            feed.checkAlive();
            return condition.getAsBoolean();
        });
    }

    private static void assertEachNumberOnceInOrder(final PerigeeClient client, final long end)
    {
        final IdleStrategy idle = client.context().idleStrategy().get();
        final MutableLong count = new MutableLong();
        final BitSet queues = new BitSet();
        final MessageHandler check = (message) ->
        {
            assertEquals(count.incrementAndGet(), message.buffer().getLong(message.bodyOffset()), "the next number");
            queues.set(message.queueId());
        };
        try (Subscriber numbers = client.addSubscriber(new Subscription().topic(TOPIC).inLogOrder()))
        {
            while (count.get() < end)
            {
                assertFalse(Thread.currentThread().isInterrupted(), "the numbers have not arrived");
                idle.idle(numbers.poll(check, 1024));
            }
        }
        assertEquals(4, queues.cardinality());
    }
}
