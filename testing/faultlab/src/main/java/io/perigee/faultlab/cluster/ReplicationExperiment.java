package io.perigee.faultlab.cluster;

import io.perigee.broker.history.History;
import io.perigee.broker.history.LogComparison;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.load.LoadClient;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A master and its slave are killed and stopped, while clients send and read. Each run has its own servers.
 */
final class ReplicationExperiment implements Experiment
{
    /** Cycles of a whole run. */
    static final int CYCLES = 10;

    private static final int SEGMENT_LENGTH = 1024 * 1024;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** In each step of two milliseconds. */
    private static final int SENDS_PER_STEP = 10;
    private static final int MESSAGES_PER_CYCLE = 1_000;
    /** Some stops outlast the slave timeout, and a few the sessions of clients. */
    private static final int MAX_STOP_MS = 6_000;
    private static final int MAX_DOWN_MS = 1_000;
    private static final int MASTER = 0;
    private static final int SLAVE = 1;

    private final long cycleCount;

    ReplicationExperiment(final long cycleCount)
    {
        this.cycleCount = cycleCount;
    }

    @Override
    public void run(final ExperimentRun run)
    {
        final int requiredSlaves = 0 == run.number() % 2 ? 1 : 0;
        final String transport = run.random().nextInt(4) > 0 ? "udp" : "auto";
        final Consumer<BrokerSettings> customizer = (settings) -> settings.option("--idle", "backoff")
            .property("perigee.broker.required.slaves", requiredSlaves)
            .property("perigee.broker.slave.read.lag", SEGMENT_LENGTH)
            .property("perigee.journal.segment.length", SEGMENT_LENGTH)
            .property("perigee.client.transport", transport);
        final LoadSetup setup = new LoadSetup(
            new History(true, LoadSetup.QUEUE_COUNT), run.counts(), LoadSetup.ALL, BrokerSettings.MAX_MESSAGE_LENGTH);

        try (TemporaryDirectory directory = new TemporaryDirectory("replication"))
        {
            try (BrokerCluster cluster = new BrokerCluster(directory.path(), 1, 1, customizer);
                PerigeeClient client = cluster.connect();
                Admin admin = client.admin();
                LoadClient load = new LoadClient(List.of(cluster.connect()), setup, run.random()))
            {
                admin.createTopic(LoadSetup.TOPIC, LoadSetup.QUEUE_COUNT);
                cluster.addSlave(MASTER, customizer);
                awaitHealthy(cluster, load);
                for (long left = Math.min(CYCLES, cycleCount - run.number() * CYCLES); left > 0; left--)
                {
                    if (1 == left && requiredSlaves > 0)
                    {
                        promote(cluster, client, load);
                        run.counts().count("masters killed and replaced");
                    }
                    else
                    {
                        disturb(cluster, load, run);
                    }
                    awaitHealthy(cluster, load);
                }

                load.check((isDone) -> Deadline.after(TIMEOUT).await(() -> load.poll() >= 0 && isDone.getAsBoolean()));
                run.counts().add("bytes equal in both logs", compare(cluster));
            }
            catch (final RuntimeException | AssertionError ex)
            {
                throw new RunException(ex.getMessage() + "; kept in " + directory.keep(), ex);
            }
        }
    }

    private static void disturb(final BrokerCluster cluster, final LoadClient load, final ExperimentRun run)
    {
        final int target = run.random().nextBoolean() ? MASTER : SLAVE;
        final boolean isKilled = run.random().nextBoolean();
        if (isKilled)
        {
            cluster.broker(target).kill();
            drive(load, Duration.ofMillis(run.random().nextInt(MAX_DOWN_MS)), () -> false);
            cluster.startBroker(target);
        }
        else
        {
            cluster.broker(target).suspend(true);
            drive(load, Duration.ofMillis(run.random().nextInt(MAX_STOP_MS)), () -> false);
            cluster.broker(target).suspend(false);
        }
        run.counts().count((MASTER == target ? "masters " : "slaves ") + (isKilled ? "killed" : "stopped"));
    }

    private static void promote(final BrokerCluster cluster, final PerigeeClient client, final LoadClient load)
    {
        cluster.broker(MASTER).kill();
        try (Admin any = client.admin();
            Admin slave = client.admin(any.replicas("").get(SLAVE)))
        {
            await(load, () -> tryPromote(slave), "the slave refuses its promotion");
        }
        await(load, () -> cluster.broker(SLAVE).hasPrinted("flush sync"), "the slave does not become the master");
        cluster.startBroker(MASTER);
    }

    private static boolean tryPromote(final Admin slave)
    {
        try
        {
            slave.promote();
            return true;
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.MASTER_ALIVE != ex.code())
            {
                throw ex;
            }
            return false;
        }
    }

    private static void awaitHealthy(final BrokerCluster cluster, final LoadClient load)
    {
        await(load, () -> cluster.broker(MASTER).isReady() && cluster.broker(SLAVE).isReady(), "a broker is not ready");
        final long count = load.storedCount() + MESSAGES_PER_CYCLE;
        await(load, () -> load.storedCount() >= count, "messages are not acknowledged");
        cluster.broker(MASTER).checkAlive();
        cluster.broker(SLAVE).checkAlive();
    }

    private static long compare(final BrokerCluster cluster)
    {
        final List<String> durable = List.of("durable position");
        final long end = Math.max(cluster.broker(MASTER).counters(durable), cluster.broker(SLAVE).counters(durable));
        if (!Deadline.after(TIMEOUT).await(() ->
            cluster.broker(MASTER).counters(durable) >= end && cluster.broker(SLAVE).counters(durable) >= end))
        {
            throw new AssertionError("the slave does not reach position " + end);
        }

        final long equal = new LogComparison(new FileStorageIo(), cluster.data(MASTER), SEGMENT_LENGTH)
            .compare(new LogComparison(new FileStorageIo(), cluster.data(SLAVE), SEGMENT_LENGTH), end);
        if (equal != end)
        {
            throw new AssertionError(equal < 0 ? "the logs differ at position " + ~equal : "a segment is missing");
        }
        return equal;
    }

    private static void await(final LoadClient load, final BooleanSupplier isDone, final String complaint)
    {
        if (!drive(load, TIMEOUT, isDone))
        {
            throw new AssertionError(complaint + " after " + TIMEOUT.toSeconds() + " s");
        }
    }

    private static boolean drive(final LoadClient load, final Duration duration, final BooleanSupplier isDone)
    {
        return Deadline.after(duration).await(() ->
        {
            Shutdown.check();
            for (int i = 0; i < SENDS_PER_STEP; i++)
            {
                load.send();
            }
            load.poll();
            return isDone.getAsBoolean();
        });
    }
}
