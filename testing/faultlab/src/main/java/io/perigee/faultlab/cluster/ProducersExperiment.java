package io.perigee.faultlab.cluster;

import io.perigee.client.exception.MQClientException;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.process.RunException;
import io.perigee.process.TemporaryDirectory;
import org.HdrHistogram.Histogram;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Each run kills or stops brokers under load from classic producers, and brings them back.
 */
final class ProducersExperiment implements Experiment
{
    private static final int NAMESERVERS = 2;
    private static final Duration WARM_UP = Duration.ofSeconds(4);
    private static final Duration HEALTHY = Duration.ofSeconds(2);
    private static final int MIN_DOWN_MS = 1_500;
    private static final int MAX_DOWN_MS = 4_000;
    private static final double NS_PER_MS = 1e6;
    private static final double P50 = 50;
    private static final double P99 = 99;

    private final BrokerShare lost;
    private final long ratePerSecond;
    private final Duration stopDuration;
    private final Histogram healthy = LatencyRecorder.newHistogram();
    private final Histogram faulty = LatencyRecorder.newHistogram();

    /**
     * Create the experiment.
     *
     * @param lost          which brokers are lost.
     * @param ratePerSecond of all producers together.
     * @param stopDuration  time for which they are stopped; null to kill them.
     */
    ProducersExperiment(final BrokerShare lost, final long ratePerSecond, final Duration stopDuration)
    {
        this.lost = lost;
        this.ratePerSecond = ratePerSecond;
        this.stopDuration = stopDuration;
    }

    @Override
    public void run(final ExperimentRun run) throws MQClientException
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("producers"))
        {
            try (BrokerCluster cluster = new BrokerCluster(directory.path(), NAMESERVERS, lost.of(),
                (settings) -> settings.option("--idle", "backoff"));
                ClassicLoad load = new ClassicLoad(cluster, ratePerSecond, null != stopDuration, run.counts()))
            {
                cycle(cluster, load, run);
            }
            catch (final RuntimeException | AssertionError ex)
            {
                throw new RunException(ex.getMessage() + "; kept in " + directory.keep(), ex);
            }
        }
    }

    /** Print the latencies of all runs. */
    void print(final PrintWriter out)
    {
        print(out, healthy, "with all brokers");
        print(out, faulty, "later than a second after the loss of a broker");
    }

    private void cycle(final BrokerCluster cluster, final ClassicLoad load, final ExperimentRun run)
    {
        load.drive(WARM_UP);
        final long startNs = System.nanoTime();
        load.drive(HEALTHY);

        final List<Integer> brokers = choose(cluster.brokerCount(), run.random());
        final long faultNs = System.nanoTime();
        load.onFault();
        if (null == stopDuration)
        {
            brokers.forEach((broker) -> cluster.broker(broker).kill());
            load.drive(Duration.ofMillis(run.random().nextInt(MIN_DOWN_MS, MAX_DOWN_MS)));
            brokers.forEach(cluster::startBroker);
            brokers.forEach((broker) -> load.awaitReady(cluster.broker(broker)));
        }
        else
        {
            brokers.forEach((broker) -> cluster.broker(broker).suspend(true));
            load.drive(stopDuration);
            brokers.forEach((broker) -> cluster.broker(broker).suspend(false));
        }
        load.drive(HEALTHY);
        final long endNs = System.nanoTime();

        load.awaitOutcomes();
        load.checkAllStored(faultNs + ClassicLoad.ELSEWHERE_NS, endNs);
        load.check();
        healthy.add(load.latencies(startNs, faultNs));
        faulty.add(load.latencies(faultNs + ClassicLoad.ELSEWHERE_NS, endNs));
        run.counts().add(null == stopDuration ? "brokers killed" : "brokers stopped", brokers.size());
    }

    private List<Integer> choose(final int brokerCount, final RandomGenerator random)
    {
        final int first = random.nextInt(brokerCount);
        return IntStream.range(first, first + lost.count()).map((i) -> i % brokerCount).boxed()
            .collect(Collectors.toList());
    }

    private static void print(final PrintWriter out, final Histogram latencies, final String when)
    {
        out.printf(Locale.ROOT, "  sends %s: %,d, half within %.2f ms, 99 %% within %.1f ms, all within %.0f ms%n",
            when, latencies.getTotalCount(), latencies.getValueAtPercentile(P50) / NS_PER_MS,
            latencies.getValueAtPercentile(P99) / NS_PER_MS, latencies.getMaxValue() / NS_PER_MS);
    }
}
