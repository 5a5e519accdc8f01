package io.perigee.faultlab.cluster;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.TemporaryDirectory;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

import static io.perigee.faultlab.process.BrokerCluster.QUEUES;
import static io.perigee.faultlab.process.BrokerCluster.TOPIC;

/**
 * Each run kills NameServers while producers run, and brings one back.
 */
final class NameServerExperiment implements Experiment
{
    static final int NAMESERVERS = 2;

    private static final int BROKERS = 3;
    /** The default. */
    private static final long MAX_BEAT_MS = 30_000;
    private static final Duration HEALTHY = Duration.ofSeconds(1);
    private static final Duration ERROR_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration HEAL_TIMEOUT = Duration.ofSeconds(40);
    private static final long PAUSE_NS = 1_000_000;

    private final int downCount;
    private final long ratePerSecond;
    private final Duration downDuration;

    NameServerExperiment(final int downCount, final long ratePerSecond, final Duration downDuration)
    {
        this.downCount = downCount;
        this.ratePerSecond = ratePerSecond;
        this.downDuration = downDuration;
    }

    @Override
    public void run(final ExperimentRun run) throws MQClientException
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("nameserver"))
        {
            try (BrokerCluster cluster = new BrokerCluster(directory.path(), NAMESERVERS, BROKERS,
                this::addSettings);
                ClassicLoad load = new ClassicLoad(cluster, ratePerSecond, false, run.counts()))
            {
                cycle(cluster, load, run);
            }
            catch (final RuntimeException | AssertionError ex)
            {
                throw new RunException(ex.getMessage() + "; kept in " + directory.keep(), ex);
            }
        }
    }

    /** A heartbeat is due while the NameServers are down, as in each longer outage. */
    private void addSettings(final BrokerSettings settings)
    {
        final long beatMs = Math.min(MAX_BEAT_MS, downDuration.toMillis());
        settings.option("--idle", "backoff").property("perigee.registration.beat.interval", beatMs + "ms");
    }

    private void cycle(final BrokerCluster cluster, final ClassicLoad load, final ExperimentRun run)
    {
        final long startNs = System.nanoTime();
        load.drive(HEALTHY);
        cluster.killNameServers(downCount);
        checkNewProducer(cluster, load);
        load.drive(downDuration);
        checkNewProducer(cluster, load);

        cluster.startNameServer(0);
        final long returnNs = System.nanoTime();
        while (!errorOfNewProducer(cluster, load).isEmpty())
        {
            if (System.nanoTime() - returnNs > HEAL_TIMEOUT.toNanos())
            {
                throw new AssertionError("new producers do not work " + HEAL_TIMEOUT.toSeconds() +
                    " s after the return of a NameServer");
            }
        }
        run.counts().add("ms until new producers worked again",
            Duration.ofNanos(System.nanoTime() - returnNs).toMillis());
        load.drive(HEALTHY);
        final long endNs = System.nanoTime();

        load.awaitOutcomes();
        load.checkAllStored(startNs, endNs);
        load.check();
    }

    private void checkNewProducer(final BrokerCluster cluster, final ClassicLoad load)
    {
        final long startNs = System.nanoTime();
        final String error = errorOfNewProducer(cluster, load);
        final long elapsedMs = Duration.ofNanos(System.nanoTime() - startNs).toMillis();
        final boolean isExpected = downCount < NAMESERVERS ? error.isEmpty() :
            error.contains(ErrorCode.NAMESERVER_UNREACHABLE.label()) && elapsedMs <= ERROR_TIMEOUT.toMillis();
        if (!isExpected)
        {
            throw new AssertionError("with " + downCount + " of " + NAMESERVERS +
                " NameServers down, a new producer reported after " + elapsedMs + " ms: '" + error + "'");
        }
    }

    /** Start a producer that needs all queues, while the load goes on. Returns its error, or an empty text. */
    private static String errorOfNewProducer(final BrokerCluster cluster, final ClassicLoad load)
    {
        final CompletableFuture<String> error = CompletableFuture.supplyAsync(() ->
        {
            final DefaultMQProducer producer = new DefaultMQProducer("new");
            producer.setNamesrvAddr(cluster.nameServers());
            producer.setMaxMessageSize(producer.getMaxMessageSize() - 1); // otherwise it shares the others' routes
            try
            {
                producer.start();
                final Deadline deadline = Deadline.after(ERROR_TIMEOUT);
                int queues = producer.fetchPublishMessageQueues(TOPIC).size();
                while (queues < BROKERS * QUEUES && !deadline.isOver())
                {
                    LockSupport.parkNanos(PAUSE_NS);
                    queues = producer.fetchPublishMessageQueues(TOPIC).size();
                }
                return queues < BROKERS * QUEUES ? "only " + queues + " queues are known" : "";
            }
            catch (final MQClientException ex)
            {
                return ex.getMessage();
            }
            finally
            {
                producer.shutdown();
            }
        });
        load.drive(HEAL_TIMEOUT, error::isDone);
        return error.join();
    }
}
