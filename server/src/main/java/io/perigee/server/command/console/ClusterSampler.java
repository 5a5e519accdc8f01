package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.print.ClusterTable;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.JsonText;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Keeps a sampler for each registered broker, and adds their samples to the history each second. A broker that is
 * away keeps its last topics and groups, so that sums do not fall.
 */
final class ClusterSampler implements Agent, AutoCloseable
{
    private static final long PAUSE_MS = 1_000;
    /** Shorter than the keep-alive interval of a session. */
    private static final long BROKER_PAUSE_MS = 100;
    private static final long NEW_SAMPLE_WAIT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long NEW_SAMPLE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long TREND_MS = 10_000;
    private static final List<String> TOTALS = List.of("inPerSecond", "outPerSecond", "lag");

    private final PerigeeClient client;
    private final ConcurrentSkipListMap<String, BrokerSampler> samplers = new ConcurrentSkipListMap<>();
    private final Map<String, AgentRunner> runners = new HashMap<>();
    private final Map<String, BrokerSample> away = new ConcurrentSkipListMap<>();
    private final History totals = new History();
    private final History lags = new History();
    private final AgentRunner runner;
    private volatile List<String> routeFaults;

    /** Starts its threads, or throws if there is no broker. */
    ClusterSampler(final PerigeeClient client)
    {
        this.client = client;
        BrokerAdmins.names(client, "");
        publish(List.of("connecting"));
        runner = new AgentRunner(new SleepingMillisIdleStrategy(PAUSE_MS),
            (error) -> publish(List.of(Failures.translate(error).getMessage())), null, this);
        AgentRunner.startOnThread(runner);
    }

    /** Made by the caller's thread, because the thread of this sampler can wait for a NameServer for seconds. */
    ClusterSample snapshot()
    {
        final long nowMs = System.currentTimeMillis();
        final Map<String, BrokerSample> brokers = new TreeMap<>();
        samplers.forEach((name, sampler) -> brokers.put(name, sampler.sample()));
        brokers.putAll(away);

        return new ClusterSample(List.copyOf(brokers.values()), routeFaults, nowMs, lags.since(nowMs - TREND_MS));
    }

    /** Wait for a few seconds at most, until each broker that answers has been read again. */
    void awaitNewSamples()
    {
        final long startNs = System.nanoTime();
        final long startMs = System.currentTimeMillis();
        samplers.values().forEach((sampler) -> sampler.onChange(startMs));
        while (System.nanoTime() - startNs < NEW_SAMPLE_WAIT_NS && !Thread.currentThread().isInterrupted() &&
            samplers.values().stream().map(BrokerSampler::sample)
                .anyMatch((sample) -> !sample.isStale() && sample.content().asOfMs() <= startMs))
        {
            LockSupport.parkNanos(NEW_SAMPLE_PAUSE_NS);
        }
    }

    /** The lag of a group, or with null the totals of the cluster. */
    String history(final String group, final int rangeS)
    {
        final long nowMs = System.currentTimeMillis();

        return (null == group ? totals.addTo(new JsonText(), TOTALS, nowMs, rangeS) :
            lags.addTo(new JsonText(), List.of(group), nowMs, rangeS)).toString();
    }

    /** The latencies of a broker, or with null of the first one. */
    LatencyHistory latency(final String broker)
    {
        return samplers.entrySet().stream().filter((entry) -> null == broker || broker.equals(entry.getKey()))
            .map((entry) -> entry.getValue().latency()).findFirst().orElseThrow(() ->
                new CommandException(ErrorCode.NO_BROKER, "the console has no such broker", "See its list."));
    }

    @Override
    public int doWork()
    {
        final Map<String, List<BrokerInfo>> routes;
        try (Admin admin = client.admin())
        {
            routes = BrokerAdmins.replicasAndAway(admin).stream().sorted(Comparator.comparingInt(BrokerInfo::brokerId))
                .collect(Collectors.groupingBy(BrokerInfo::name));
        }
        catch (final RuntimeException ex)
        {
            // The known brokers remain: they serve without a NameServer.
            publish(List.of(Failures.translate(ex).getMessage()));
            return 0;
        }

        away.keySet().removeIf((name) -> !routes.containsKey(name));
        routes.values().stream().map((replicas) -> replicas.get(0)).filter(BrokerInfo::isAway)
            .forEach((broker) -> away.computeIfAbsent(broker.name(), (name) -> lastSample(broker)));
        routes.values().removeIf((replicas) -> replicas.get(0).isAway());
        routes.forEach((name, replicas) -> samplers.computeIfAbsent(name, (key) -> start(replicas)).onRoute(replicas));
        // Only now, so that a snapshot of another thread never lacks a broker that returns.
        away.keySet().removeAll(routes.keySet());
        samplers.keySet().stream().filter((name) -> !routes.containsKey(name)).forEach((name) ->
        {
            samplers.remove(name);
            runners.remove(name).close();
        });
        publish(List.of());

        return 0;
    }

    @Override
    public String roleName()
    {
        return "perigee-console-cluster";
    }

    @Override
    public void close()
    {
        runner.close();
        CloseHelper.closeAll(runners.values());
    }

    private BrokerSample lastSample(final BrokerInfo broker)
    {
        final ClusterTable table = new ClusterTable();
        table.addAway(broker);
        final BrokerSampler sampler = samplers.get(broker.name());

        return new BrokerSample(broker.name(), table, Map.of(), List.of(BrokerAdmins.awayText(broker.name())),
            null == sampler ? BrokerSample.Content.NONE : sampler.sample().content(), true);
    }

    private BrokerSampler start(final List<BrokerInfo> replicas)
    {
        final BrokerSampler sampler = new BrokerSampler(client, replicas);
        final AgentRunner brokerRunner =
            new AgentRunner(new SleepingMillisIdleStrategy(BROKER_PAUSE_MS), sampler::onError, null, sampler);
        runners.put(replicas.get(0).name(), brokerRunner);
        AgentRunner.startOnThread(brokerRunner);

        return sampler;
    }

    private void publish(final List<String> faults)
    {
        routeFaults = faults;
        final long nowMs = System.currentTimeMillis();
        final ClusterSample next = snapshot();
        if (next.isCurrent() && !next.isWhole())
        {
            totals.add(nowMs, Map.of("inPerSecond", next.inPerSecond(), "outPerSecond", next.outPerSecond()));
        }
        else if (next.isCurrent())
        {
            totals.add(nowMs, Map.of("inPerSecond", next.inPerSecond(), "outPerSecond", next.outPerSecond(),
                "lag", next.lag()));
            lags.add(nowMs, next.lags());
        }
    }
}
