package io.perigee.faultlab.process;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.perf.process.Topology;
import io.perigee.process.JavaCommand;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

import static io.perigee.transport.aeron.AeronClientContext.CHANNEL;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IDLE_STRATEGY;

/**
 * The command that starts a broker: {@code scripts/perigee dev} or {@code broker}, with small limits.
 */
public final class BrokerSettings
{
    /** Longest body. Other limits follow from it. */
    public static final int MAX_MESSAGE_LENGTH = 64 * 1024;

    private static final int MAX_ATTRIBUTES_LENGTH = 1024;
    private static final int MAX_IN_FLIGHT = 512;
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Map<String, String> properties = new TreeMap<>();
    private final List<String> prefix = new ArrayList<>();
    private final List<String> options = new ArrayList<>();
    private final Path directory;
    private final Topology topology;

    /** A broker with its own NameServer, on loopback. */
    public BrokerSettings(final Path directory)
    {
        this(directory, new Topology(1, 1), Topology::dev);
    }

    /**
     * A broker of a topology.
     *
     * @param directory of its data, as the broker sees it.
     * @param role      chooses its arguments.
     */
    public BrokerSettings(final Path directory, final Topology topology, final Function<Topology, List<String>> role)
    {
        this.directory = directory;
        this.topology = topology;
        options.addAll(Topology.with(role.apply(topology), "--data", directory.toString()));
        property("perigee.broker.max.message.length", MAX_MESSAGE_LENGTH);
        property("perigee.broker.max.attributes.length", MAX_ATTRIBUTES_LENGTH);
    }

    public BrokerSettings property(final String name, final Object value)
    {
        properties.put(name, value.toString());
        return this;
    }

    /** The value of a numeric property; 0 if it was not set. */
    public long number(final String name)
    {
        return Long.parseLong(properties.getOrDefault(name, "0"));
    }

    /** Put words before the command, such as one that enters a namespace. */
    public BrokerSettings prefix(final List<String> words)
    {
        prefix.addAll(words);
        return this;
    }

    public BrokerSettings option(final String... words)
    {
        options.addAll(List.of(words));
        return this;
    }

    /** Directory of the data, as the broker sees it. */
    public Path directory()
    {
        return directory;
    }

    /** Port of the NameServer; the broker uses the next two. */
    public int port()
    {
        return topology.firstPort();
    }

    /** Address of the NameServers for clients. */
    public String nameServer()
    {
        return topology.nameServers();
    }

    /** Connect a client to the broker. */
    public PerigeeClient connect(final ChannelPreference channel)
    {
        final AeronClientContext aeronContext = new AeronClientContext().set(CHANNEL, channel);
        aeronContext.driver().set(IDLE_STRATEGY, "backoff");
        return PerigeeClient.connect(new ClientContext().set(ClientContext.LOGS_FAULTS, false)
            .nameServers(nameServer())
            .clientId("faultlab-" + ProcessHandle.current().pid() + "-" + channel)
            .maxInFlight(MAX_IN_FLIGHT)
            .aeronContext(aeronContext));
    }

    /**
     * The whole command.
     *
     * @param errorFile  for faults of the JVM.
     * @param jvmOptions more options for this start.
     */
    List<String> command(final Path errorFile, final List<String> jvmOptions)
    {
        final List<String> flags = new ArrayList<>(List.of(
            "-Xms64m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
            "-XX:ErrorFile=" + errorFile, "-Dperigee.stack.traces=true", "-Dperigee.broker.warm.up=0"));
        flags.addAll(jvmOptions);
        properties.forEach((name, value) -> flags.add("-D" + name + "=" + value));
        return Stream.concat(prefix.stream(), JavaCommand.of(CLASS_PATH, flags, Topology.MAIN_CLASS, options).stream())
            .toList();
    }

    @Override
    public String toString()
    {
        return options + " " + properties;
    }
}
