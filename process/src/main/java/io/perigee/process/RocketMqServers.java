package io.perigee.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The NameServer and one broker of Apache RocketMQ 5, as child processes that listen at one address only, by
 * default that of loopback.
 */
public final class RocketMqServers implements AutoCloseable
{
    /** The number of TCP ports in a row that the servers need. */
    public static final int PORTS = 4;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SERVICE_FILE = "META-INF/service/org.apache.rocketmq.store.ha.HAService";
    /** By name, because this JVM need not have its superclass. */
    private static final String SERVICE = "io.perigee.process.RocketMqWithoutReplication";

    private final Path lib;
    private final Path home;
    private final int nameServerPort;
    private final int brokerPort;
    private final List<String> brokerSettings;
    private final Launcher launcher;
    private String host = "127.0.0.1";
    private ChildProcess nameServer;
    private ChildProcess broker;

    /** Builds the command line of a server. */
    @FunctionalInterface
    public interface Launcher
    {
        /** The class path must be {@code jars}, followed by one that has this module. */
        List<String> command(boolean isBroker, String jars, List<String> flags, String mainClass, List<String> args);
    }

    /**
     * Describe the servers, without starting them.
     *
     * @param lib            directory with the jars of RocketMQ.
     * @param home           directory for their data, settings and logs.
     * @param firstPort      of {@link #PORTS} free ones.
     * @param brokerSettings lines of {@code broker.conf}; later ones win.
     */
    public RocketMqServers(
        final Path lib,
        final Path home,
        final int firstPort,
        final List<String> brokerSettings,
        final Launcher launcher)
    {
        this.lib = lib.toAbsolutePath();
        this.home = home.toAbsolutePath();
        this.brokerSettings = brokerSettings;
        this.launcher = launcher;
        nameServerPort = firstPort;
        // The broker also listens two ports below.
        brokerPort = firstPort + PORTS - 1;
    }

    /** Before the start: listen at the address of the network namespace into which the launcher leads. */
    public RocketMqServers at(final String address)
    {
        host = address;
        return this;
    }

    /** Start both, and wait until the broker has registered. A failure ends both. */
    public RocketMqServers start()
    {
        try
        {
            write(home.resolve("services").resolve(SERVICE_FILE), Stream.of(SERVICE));
            // The scan would connect to the external address of this host.
            nameServer = launch(false, "namesrv.NamesrvStartup", Stream.of("scanAvailableNameSrv=false"));
            nameServer.awaitLine("The Name Server boot success", TIMEOUT);
            startBroker();
            return this;
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Start the broker again, with the same ports and data. Its routes can follow 10 s later. */
    public void startBroker()
    {
        // The replication port is one in use, so a version that ignores the replaced service fails to start.
        broker = launch(true, "broker.BrokerStartup", Stream.concat(brokerSettings.stream(), Stream.of(
            "namesrvAddr=" + address(), "brokerIP1=" + host, "brokerIP2=" + host, "haListenPort=" + nameServerPort)));
        broker.awaitLine("The broker[", TIMEOUT);
    }

    /** Let the broker store its offsets and end, which takes many seconds. */
    public void stopBroker()
    {
        broker.terminate();
        broker.awaitExit(TIMEOUT);
        broker.close();
    }

    /** Of the NameServer. */
    public String address()
    {
        return host + ":" + nameServerPort;
    }

    public String brokerAddress()
    {
        return host + ":" + brokerPort;
    }

    /** The broker, then the NameServer. */
    public List<ChildProcess> processes()
    {
        return Stream.of(broker, nameServer).filter(Objects::nonNull).toList();
    }

    /** Kill both. */
    @Override
    public void close()
    {
        processes().forEach(ChildProcess::kill);
    }

    private ChildProcess launch(final boolean isBroker, final String mainClass, final Stream<String> settings)
    {
        final String name = isBroker ? "broker" : "NameServer";
        final Path file = home.resolve(name + ".conf");
        write(file, Stream.concat(
            settings, Stream.of("bindAddress=" + host, "listenPort=" + (isBroker ? brokerPort : nameServerPort))));

        final String jars = home.resolve("services") + File.pathSeparator + lib + File.separator + "*";
        final List<String> flags = List.of("-Duser.home=" + home, "-Drocketmq.home.dir=" + home,
            "--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED");
        return new ChildProcess("RocketMQ's " + name,
            launcher.command(isBroker, jars, flags, "org.apache.rocketmq." + mainClass, List.of("-c", file.toString())),
            home.resolve(name + ".log")).guarded();
    }

    private static void write(final Path file, final Stream<String> lines)
    {
        try
        {
            Files.createDirectories(file.getParent());
            Files.write(file, lines.toList());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
