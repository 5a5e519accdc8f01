package io.perigee.faultlab.limits;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.perf.process.Topology;
import io.perigee.process.JavaCommand;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.process.TemporaryDirectory;
import io.perigee.server.HeapBudget;
import io.perigee.server.PerigeeServerContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

import static io.perigee.faultlab.limits.FullTables.TIMEOUT;

/** A NameServer and one master at a time, with the heap that {@code scripts/perigee} gives it. */
final class LimitsRig implements AutoCloseable
{
    static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    private static final List<String> JVM_OPTIONS =
        List.of("-Xms256m", "-Xmx1g", "-XX:TieredStopAtLevel=4", "-XX:+ExitOnOutOfMemoryError");
    /** Less than a full snapshot. */
    private static final String BACKUP_HEAP = "-Xmx64m";

    private final TemporaryDirectory directory = new TemporaryDirectory("limits");
    private final FullTables tables;
    private Topology topology;
    private BrokerCluster cluster;
    private BrokerSettings settings;
    private BrokerProcess master;

    LimitsRig(final FullTables tables)
    {
        this.tables = tables;
    }

    /** Start a new NameServer, and a master with the data directory of this name. Returns its ms until it is ready. */
    long startCluster(final String name)
    {
        CloseHelper.close(cluster);
        topology = new Topology(1, 2);
        cluster = new BrokerCluster(directory.path(), topology, JVM_OPTIONS);
        settings = settings(name, (all) -> all.broker(1, "b1"));
        return awaitMaster(cluster.add(settings));
    }

    /** Start the master, and return the ms until it is ready. */
    long start()
    {
        return awaitMaster(cluster.startBroker(0));
    }

    private long awaitMaster(final BrokerProcess started)
    {
        master = started;
        final long readyMs = TimeUnit.NANOSECONDS.toMillis(master.awaitReady(TIMEOUT));
        if (master.hasPrinted("-Xmx"))
        {
            throw new RunException("the broker asks for a larger heap" + master.tail());
        }
        return readyMs;
    }

    void kill()
    {
        master.checkAlive();
        master.close();
    }

    void stop()
    {
        master.terminate();
        if (0 != master.awaitExit(TIMEOUT))
        {
            throw new RunException("the stop has failed" + master.tail());
        }
    }

    void use(final Consumer<PerigeeClient> action)
    {
        try (PerigeeClient client = settings.connect(ChannelPreference.AUTO))
        {
            try (Admin admin = client.admin())
            {
                awaitAccepted(admin::isBrokerDrained);
            }
            action.accept(client);
        }
        finally
        {
            master.checkAlive();
        }
    }

    /** The live objects of the master. */
    long heapKib()
    {
        final String histogram =
            Shell.run(List.of(JCMD.toString(), Long.toString(master.pid()), "GC.class_histogram")).trim();
        final long bytes = Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
        if (bytes > HeapBudget.fullBytes(new PerigeeServerContext()))
        {
            throw new RunException("the broker uses " + bytes + " bytes of the heap, more than it has planned");
        }
        return bytes / 1024;
    }

    void backUp(final String name)
    {
        Shell.run(JavaCommand.of(List.of(BACKUP_HEAP, "-XX:+UseSerialGC"), Topology.MAIN_CLASS,
            List.of("journal", "backup", settings.directory().toString(), directory.resolve(name).toString())));
    }

    /** Start an empty slave, wait until it has the log, and promote it in the place of the master. */
    void replaceByReplica(final PerigeeClient client)
    {
        final BrokerProcess slave = cluster.add(settings("replica", (all) -> all.slave(2, "b1")));
        slave.awaitReady(TIMEOUT);
        try (Admin admin = client.admin().timeout(TIMEOUT))
        {
            slave.await(() -> admin.replicas("").size() > 1, TIMEOUT);
            final long endPosition = admin.describeReplica().appendPosition();
            final BrokerInfo replica =
                admin.replicas("").stream().filter((info) -> 0 != info.brokerId()).findAny().orElseThrow();
            try (Admin ofSlave = client.admin(replica).timeout(TIMEOUT))
            {
                slave.await(() -> ofSlave.describeReplica().dispatchPosition() >= endPosition, TIMEOUT);
                kill();
                master = slave;
                awaitAccepted(ofSlave::promote);
            }
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(cluster, directory);
    }

    private BrokerSettings settings(final String name, final Function<Topology, List<String>> role)
    {
        return tables.limit(new BrokerSettings(directory.resolve(name), topology, role))
            .option("--flush", "async", "--idle", "backoff");
    }

    /** A broker registers a moment after it is ready, and a slave takes a moment to notice the loss of its master. */
    private void awaitAccepted(final Runnable request)
    {
        master.await(() -> isAccepted(request), TIMEOUT);
    }

    private boolean isAccepted(final Runnable request)
    {
        try
        {
            request.run();
            return true;
        }
        catch (final PerigeeException refusal)
        {
            master.checkAlive();
            return false;
        }
    }
}
