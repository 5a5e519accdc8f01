package io.perigee.faultlab.version;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.perf.process.Topology;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.JavaCommand;
import io.perigee.process.ProcessCluster;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import static io.perigee.faultlab.version.NumberedSender.STORED;
import static io.perigee.faultlab.version.NumberedSender.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Processes of a release and of this build, on the same ports and data. A sender writes numbered orders, a relay copies
 * them, and the matching example of the release, a service, fills them.
 */
final class UpgradeRig implements AutoCloseable
{
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final String COPIES = "copies";
    static final String FILLS = "matcher-fills";
    /** The messages that each part handles with each version, at least. */
    static final int LOAD = 500;

    private static final String BROKER = "b0";
    private static final int NUMBERS_PER_SENDER = 1_000_000;
    private static final List<String> FLAGS = List.of(
        "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
        "-Dperigee.broker.warm.up=0", "-Dperigee.broker.idle.strategy=backoff", "-Dperigee.journal.segment.length=16m",
        "-Dperigee.client.service.grace=2s", "-Dperigee.client.service.snapshot.interval=1s");

    enum Version
    {
        OLD, NEW
    }

    /** The brokers have the ids from 1 on. The master of a pair has the id 1. */
    enum Kind
    {
        ALONE(1), PAIR(2), GROUP(3);

        final int brokerCount;

        Kind(final int brokerCount)
        {
            this.brokerCount = brokerCount;
        }
    }

    private final List<ChildProcess> started = new ArrayList<>();
    private final List<ChildProcess> senders = new ArrayList<>();
    private final Release release;
    private final Path directory;
    private final Kind kind;
    private final Topology topology;
    private final ProcessCluster processes;

    UpgradeRig(final Release release, final Path directory, final Kind kind)
    {
        this.release = release;
        this.directory = directory;
        this.kind = kind;
        topology = new Topology(1, kind.brokerCount);
        processes = new ProcessCluster(directory);
    }

    /** Returns when it is ready. */
    ChildProcess startNameServer(final Version version)
    {
        return ProcessCluster.awaitReady(
            start(version, "nameserver", List.of(), Topology.MAIN_CLASS, topology.nameServer(0)));
    }

    /** It is not ready yet. */
    ChildProcess startBroker(final Version version, final int id, final String... flags)
    {
        final List<String> role = switch (kind)
        {
            case ALONE -> topology.broker(id, BROKER);
            case PAIR -> 1 == id ? topology.broker(id, BROKER) : topology.slave(id, BROKER);
            case GROUP -> topology.member(id, BROKER, "durable");
        };
        return start(version, "broker-" + id, List.of(flags), Topology.MAIN_CLASS,
            Topology.with(role, "--data", data(id).toString()));
    }

    Path data(final int id)
    {
        return directory.resolve("data-" + id);
    }

    /** Prepare the new brokers of the release. */
    void createTopics()
    {
        run(Version.OLD, "cluster", "health", "--wait", "1m");
        if (Kind.PAIR == kind)
        {
            run(Version.OLD, "broker", "require", BROKER, "--slaves", "1");
        }
        List.of(TOPIC, FILLS, COPIES).forEach((topic) -> run(Version.OLD, "topics", "create", topic, "--queues", "1"));
    }

    ChildProcess startSender(final Version version)
    {
        final ChildProcess sender = start(version, "sender", List.of(), NumberedSender.class.getName(),
            List.of(topology.nameServers(), Integer.toString(1 + senders.size() * NUMBERS_PER_SENDER)));
        senders.add(sender);
        return sender;
    }

    ChildProcess startRelay(final Version version)
    {
        return command(version, "relay", TOPIC + "=" + COPIES, "--name", COPIES, "--takeover", "1s");
    }

    ChildProcess startService(final Version version)
    {
        return start(version, "service", List.of("-Dperigee.namesrv.addr=" + topology.nameServers()),
            "io.perigee.example.matching.Matcher", List.of());
    }

    /** Start a subcommand that needs the NameServer. */
    ChildProcess command(final Version version, final String... arguments)
    {
        return start(version, arguments[0], List.of(), Topology.MAIN_CLASS,
            Topology.with(List.of(arguments), "--nameserver", topology.nameServers()));
    }

    void run(final Version version, final String... arguments)
    {
        assertSucceeds(command(version, arguments));
    }

    /** Wait until a sender has {@link #LOAD} more acknowledgements. */
    void awaitLoad(final ChildProcess sender)
    {
        final int count = acknowledged(sender).size() + LOAD;
        await("acknowledgements", () -> acknowledged(sender).size() >= count);
    }

    /** A failure shows the last lines of each process that runs. */
    void await(final String what, final BooleanSupplier condition)
    {
        assertTrue(Deadline.after(TIMEOUT).await(condition), () -> "no " + what +
            started.stream().filter(ChildProcess::isAlive).map((process) -> "\n" + process.tail()).toList());
    }

    /**
     * Each acknowledged order is stored, no order is stored twice, and each stored one is copied and filled once. The
     * senders have ended, and a relay and a service run.
     */
    void assertEachMessageOnce()
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(topology.nameServers()));
            Admin admin = client.admin().timeout(TIMEOUT))
        {
            await("copy and fill for each order",
                () -> end(admin, COPIES) >= end(admin, TOPIC) && end(admin, FILLS) >= end(admin, TOPIC) - 1);
            final List<String> orders = read(client, TOPIC, end(admin, TOPIC));
            final List<Integer> numbers =
                orders.stream().map((order) -> Integer.parseInt(order.substring(order.lastIndexOf(' ') + 1))).toList();
            assertEquals(numbers.stream().sorted().distinct().toList(), numbers, "doubled or out of order");
            final Set<String> stored = new HashSet<>(orders);
            assertEquals(List.of(), senders.stream().flatMap((sender) -> acknowledged(sender).stream())
                .filter((order) -> !stored.contains(order)).toList(), "lost");

            assertEquals(orders, read(client, COPIES, end(admin, COPIES)));
            final List<String> fills = IntStream.rangeClosed(2, orders.size())
                .mapToObj((id) -> "orders 1 and " + id + " trade 1 at 1").toList();
            assertEquals(fills, read(client, FILLS, end(admin, FILLS)));
        }
    }

    /** The broker has ended. */
    void assertIntact(final int id)
    {
        assertSucceeds(start(Version.NEW, "verify", List.of(), Topology.MAIN_CLASS,
            List.of("journal", "verify", "--deep", data(id).toString())));
    }

    @Override
    public void close()
    {
        processes.close();
    }

    private ChildProcess start(
        final Version version,
        final String name,
        final List<String> flags,
        final String mainClass,
        final List<String> arguments)
    {
        final String classPath = String.join(File.pathSeparator, release.examples().toString(), Version.OLD == version ?
            "target/test-classes" + File.pathSeparator + release.libraries() : System.getProperty("java.class.path"));
        final ChildProcess process = processes.start(started.size() + " " + version + " " + name,
            JavaCommand.of(classPath, Topology.with(flags, FLAGS.toArray(String[]::new)), mainClass, arguments));
        started.add(process);
        return process;
    }

    private List<String> read(final PerigeeClient client, final String topic, final long count)
    {
        final List<String> bodies = new ArrayList<>();
        try (Subscriber reader = client.addSubscriber(new Subscription().topic(topic).fromEarliest()))
        {
            await("messages of " + topic, () ->
            {
                reader.poll((message) -> bodies.add(
                    message.buffer().getStringWithoutLengthAscii(message.bodyOffset(), message.bodyLength())), 10_000);
                return bodies.size() >= count;
            });
        }
        return bodies;
    }

    private static long end(final Admin admin, final String topic)
    {
        return admin.queueOffsets(topic, 0).maxOffset();
    }

    private static void assertSucceeds(final ChildProcess command)
    {
        assertEquals(0, command.awaitExit(TIMEOUT), command::tail);
    }

    private static List<String> acknowledged(final ChildProcess sender)
    {
        return sender.lines().stream().filter((line) -> line.startsWith(STORED))
            .map((line) -> line.substring(STORED.length())).toList();
    }
}
