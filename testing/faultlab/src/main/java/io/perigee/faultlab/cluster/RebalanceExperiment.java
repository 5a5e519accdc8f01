package io.perigee.faultlab.cluster;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.exception.MQClientException;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.TemporaryDirectory;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import static io.perigee.faultlab.process.BrokerCluster.QUEUES;
import static io.perigee.faultlab.process.BrokerCluster.TOPIC;

/**
 * Members of a consumer group join, leave, are killed and are stopped, while producers send. Each run has its own
 * servers.
 */
final class RebalanceExperiment implements Experiment
{
    /** Events of a whole run. */
    static final int EVENTS = 100;

    private static final int BROKERS = 3;
    private static final Duration WARM_UP = Duration.ofSeconds(4);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MIN_PAUSE_MS = 100;
    private static final int MAX_PAUSE_MS = 500;
    /** Longer than the session timeout; some stops are also longer than the timeout of Aeron's clients. */
    private static final long MIN_STOP_NS = TimeUnit.MILLISECONDS.toNanos(5_500);
    private static final long MAX_STOP_NS = TimeUnit.SECONDS.toNanos(12);
    /** Time in which members connect and commit again at a broker that is back. */
    private static final long RECONNECT_NS = TimeUnit.SECONDS.toNanos(5);

    private enum Event
    {
        JOIN_OR_LEAVE, KILL, STOP, KILL_BROKER
    }

    private final long eventCount;
    private final long ratePerSecond;
    private final boolean isClean;
    private final Pauses pauses = new Pauses();

    /**
     * Create the experiment.
     *
     * @param eventCount    of all runs.
     * @param ratePerSecond of all producers together.
     * @param isClean       whether no process is killed or stopped.
     */
    RebalanceExperiment(final long eventCount, final long ratePerSecond, final boolean isClean)
    {
        this.isClean = isClean;
        this.eventCount = eventCount;
        this.ratePerSecond = ratePerSecond;
    }

    @Override
    public void run(final ExperimentRun run) throws MQClientException
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("rebalance"))
        {
            try (BrokerCluster cluster = new BrokerCluster(directory.path(), 1, BROKERS,
                (settings) -> settings.option("--idle", "backoff"));
                ClassicLoad load = new ClassicLoad(cluster, ratePerSecond, false, run.counts());
                MemberProcesses members =
                    new MemberProcesses(cluster.nameServers(), directory.path(), run.random()))
            {
                disturb(cluster, load, members, run);
                awaitConsumed(cluster);
                load.check();
                check(load, members, run.counts());
            }
            catch (final RuntimeException | AssertionError ex)
            {
                throw new RunException(ex.getMessage() + "; kept in " + directory.keep(), ex);
            }
        }
    }

    /** Print the pauses of all runs. */
    void print(final PrintWriter out)
    {
        pauses.print(out);
    }

    private void disturb(
        final BrokerCluster cluster, final ClassicLoad load, final MemberProcesses members, final ExperimentRun run)
    {
        load.drive(WARM_UP);
        for (final Event event : events(run))
        {
            load.drive(Duration.ofMillis(run.random().nextInt(MIN_PAUSE_MS, MAX_PAUSE_MS)));
            members.continueStopped();
            switch (event)
            {
                case JOIN_OR_LEAVE ->
                    run.counts().count(members.joinOrLeave() ? "members joined" : "members left");
                case KILL ->
                {
                    members.kill();
                    run.counts().count("processes with members killed");
                }
                case STOP ->
                {
                    members.stop(run.random().nextLong(MIN_STOP_NS, MAX_STOP_NS));
                    run.counts().count("processes with members stopped");
                }
                case KILL_BROKER ->
                {
                    killBroker(run.random().nextInt(BROKERS), cluster, load, members);
                    run.counts().count("brokers killed");
                }
            }
        }
        load.drive(TIMEOUT, members::continueStopped);
        load.awaitOutcomes();
    }

    private List<Event> events(final ExperimentRun run)
    {
        final int count = (int)Math.min(EVENTS, eventCount - run.number() * EVENTS);
        if (isClean)
        {
            return Collections.nCopies(count, Event.JOIN_OR_LEAVE);
        }

        final List<Event> events = new ArrayList<>();
        events.add(Event.KILL_BROKER);
        events.addAll(Collections.nCopies(1 + count / 80, Event.STOP));
        events.addAll(Collections.nCopies(1 + count / 9, Event.KILL));
        events.addAll(Collections.nCopies(Math.max(0, count - events.size()), Event.JOIN_OR_LEAVE));
        Collections.shuffle(events, new Random(run.random().nextLong()));

        return events;
    }

    private static void killBroker(
        final int broker, final BrokerCluster cluster, final ClassicLoad load, final MemberProcesses members)
    {
        final long startNs = System.nanoTime();
        load.onFault();
        cluster.broker(broker).kill();
        cluster.startBroker(broker);
        load.awaitReady(cluster.broker(broker));
        members.onBrokerKilled(broker, startNs, System.nanoTime() + RECONNECT_NS);
    }

    /** Wait until the group has committed the ends of all queues. */
    private static void awaitConsumed(final BrokerCluster cluster)
    {
        try (PerigeeClient client = cluster.connect())
        {
            for (int broker = 0; broker < BROKERS; broker++)
            {
                try (Admin admin = client.admin(BrokerCluster.brokerName(broker)))
                {
                    for (int queueId = 0; queueId < QUEUES; queueId++)
                    {
                        awaitConsumed(admin, broker, queueId);
                    }
                }
            }
        }
    }

    private static void awaitConsumed(final Admin admin, final int broker, final int queueId)
    {
        final long end = admin.queueOffsets(TOPIC, queueId).maxOffset();
        if (!Deadline.after(TIMEOUT).await(() ->
            end == admin.committedOffset(MemberProcess.GROUP, TOPIC, queueId)))
        {
            throw new AssertionError("without disturbances for " + TIMEOUT.toSeconds() + " s, the group is at offset " +
                admin.committedOffset(MemberProcess.GROUP, TOPIC, queueId) + " of queue " + queueId + " of " +
                BrokerCluster.brokerName(broker) + ", which ends at " + end);
        }
    }

    private void check(final ClassicLoad load, final MemberProcesses members, final Counts counts)
    {
        final List<ListenerCall> calls = members.end();
        final List<ConsumedQueue> queues = new ArrayList<>();
        for (int queue = 0; queue < BROKERS * QUEUES; queue++)
        {
            queues.add(new ConsumedQueue(
                queue, queue / QUEUES, load.history().queue(queue), members.disturbances(), pauses));
        }
        calls.forEach((call) -> queues.get(call.queue()).onCall(call));
        queues.forEach(ConsumedQueue::checkEnd);
        counts.add("messages consumed", calls.size());
        counts.add("messages consumed again", queues.stream().mapToLong(ConsumedQueue::repeatedCount).sum());
    }
}
