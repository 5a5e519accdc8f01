package io.perigee.faultlab.process;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.perf.process.Topology;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.JavaCommand;
import io.perigee.process.ProcessCluster;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.IoUtil;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * NameServers and brokers, each in its own JVM, which can be killed and started again. Indexes start at 0.
 */
public final class BrokerCluster implements AutoCloseable
{
    /** Topic of all brokers. */
    public static final String TOPIC = "orders";
    /** Queues of the topic at each broker. */
    public static final int QUEUES = 2;

    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final int MAX_SLAVES = 2;

    private final Path directory;
    private final Topology topology;
    private final List<String> jvmOptions;
    private final ProcessCluster processes;
    private final ChildProcess[] nameServers;
    private final List<BrokerSettings> settings = new ArrayList<>();
    private final List<BrokerProcess> brokers = new ArrayList<>();

    /**
     * Start the NameServers, and no broker yet.
     *
     * @param directory  of the servers' data and output.
     * @param jvmOptions of the brokers.
     */
    public BrokerCluster(final Path directory, final Topology topology, final List<String> jvmOptions)
    {
        this.directory = directory;
        this.topology = topology;
        this.jvmOptions = jvmOptions;
        IoUtil.ensureDirectoryExists(directory.toFile(), "work directory");
        processes = new ProcessCluster(directory);
        nameServers = new ChildProcess[topology.nameServerCount()];
        closeOnFailure(() -> IntStream.range(0, nameServers.length).forEach(this::startNameServer));
    }

    /** Start NameServers and brokers, and create the topic. The customizer adds settings of each broker. */
    public BrokerCluster(
        final Path directory,
        final int nameServerCount,
        final int brokerCount,
        final Consumer<BrokerSettings> customizer)
    {
        this(directory, new Topology(nameServerCount, brokerCount + MAX_SLAVES), List.of());
        closeOnFailure(() ->
        {
            IntStream.range(0, brokerCount).forEach((i) -> add((all) -> all.broker(i + 1, brokerName(i)), customizer));
            awaitReady();
            createTopic();
        });
    }

    public static String brokerName(final int index)
    {
        return "b" + (index + 1);
    }

    /** Index of the broker with a name. */
    public static int indexOf(final String brokerName)
    {
        return Integer.parseInt(brokerName.substring(1)) - 1;
    }

    /** Addresses of all NameServers, separated by commas. */
    public String nameServers()
    {
        return topology.nameServers();
    }

    public int brokerCount()
    {
        return brokers.size();
    }

    /** Connect a client over shared memory. */
    public PerigeeClient connect()
    {
        return settings.get(0).connect(ChannelPreference.IPC);
    }

    /** The process that was started last for a broker. */
    public BrokerProcess broker(final int index)
    {
        return brokers.get(index);
    }

    /** Start a broker with the next index. It is not ready yet. */
    public void add(final Function<Topology, List<String>> role, final Consumer<BrokerSettings> customizer)
    {
        final BrokerSettings ofBroker =
            new BrokerSettings(directory.resolve(brokerName(brokers.size())).resolve("data"), topology, role);
        customizer.accept(ofBroker);
        add(ofBroker);
    }

    public BrokerProcess add(final BrokerSettings ofBroker)
    {
        settings.add(ofBroker);
        brokers.add(null);
        return startBroker(brokers.size() - 1);
    }

    /** Start a slave of a broker, with the next index. It is not ready yet. */
    public void addSlave(final int master, final Consumer<BrokerSettings> customizer)
    {
        add((all) -> all.slave(brokers.size() + 1, brokerName(master)), customizer);
    }

    /** Start a broker with the data that it had. It is not ready yet. */
    public BrokerProcess startBroker(final int index)
    {
        processes.end(brokers.get(index));
        brokers.set(index, processes.add(new BrokerProcess(settings.get(index), data(index).getParent(), jvmOptions)));
        return brokers.get(index);
    }

    public void awaitReady()
    {
        brokers.forEach((broker) -> broker.awaitReady(TIMEOUT));
    }

    /** The data directory of a broker. */
    public Path data(final int index)
    {
        return settings.get(index).directory();
    }

    /** Kill the first NameServers. */
    public void killNameServers(final int count)
    {
        Stream.of(nameServers).limit(count).forEach(ChildProcess::kill);
    }

    /** Start a NameServer at the port that it had, and wait until it is ready. */
    public void startNameServer(final int index)
    {
        nameServers[index] = ProcessCluster.awaitReady(processes.start("NameServer " + index, Shell.inOwnSession(
            JavaCommand.of(List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"),
            Topology.MAIN_CLASS, topology.nameServer(index)))));
    }

    @Override
    public void close()
    {
        processes.close();
    }

    private void closeOnFailure(final Runnable start)
    {
        try
        {
            start.run();
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Brokers register a moment after they are ready. */
    private void createTopic()
    {
        try (PerigeeClient client = connect(); Admin admin = client.admin())
        {
            final boolean areRegistered = Deadline.after(TIMEOUT).await(() -> isKnown(admin, ""));
            for (int i = 0; i < brokers.size() && areRegistered; i++)
            {
                try (Admin ofBroker = client.admin(brokerName(i)))
                {
                    ofBroker.createTopic(TOPIC, QUEUES);
                }
            }
            if (!areRegistered || !Deadline.after(TIMEOUT).await(() -> isKnown(admin, TOPIC)))
            {
                throw new RunException("the NameServers do not know all brokers" + brokers.get(0).tail());
            }
        }
    }

    private boolean isKnown(final Admin admin, final String topic)
    {
        try
        {
            return admin.brokers(topic).size() == brokers.size();
        }
        catch (final PerigeeException ignored)
        {
            return false; // No broker is registered yet.
        }
    }
}
