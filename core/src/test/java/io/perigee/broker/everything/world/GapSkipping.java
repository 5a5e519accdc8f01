package io.perigee.broker.everything.world;

import io.perigee.broker.LogAccess;
import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Stored;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.simulation.BrokerSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.client.Admin;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** The operator moves each group that reports a wait past the messages that are gone, as {@code groups skip} does. */
public final class GapSkipping
{
    /** A broker lists a wait within a second. */
    private static final long LISTING_NS = MILLISECONDS.toNanos(1_200);
    /** It lists it for so long after its end. */
    private static final long STALE_NS = SECONDS.toNanos(6);
    /** A replica that has returned answers all open repairs within this time. */
    private static final long REPAIR_NS = SECONDS.toNanos(3);
    private static final int MAX_LAST_RUNS = 30;

    private final World world;
    private final Map<String, Long> endedNs = new HashMap<>();
    private int skipCount;
    /** When a replica may last have been absent. */
    private long incompleteNs;

    public GapSkipping(final World world)
    {
        this.world = world;
    }

    /** Returns whether a group was moved. */
    public boolean run()
    {
        final int countBefore = skipCount;
        world.cluster.brokers.stream().map(world.checker::log).filter(BrokerLog::hasLostMessages).forEach((log) ->
            world.operator.attempt(log.broker, (admin) -> admin.listWaitingQueues().stream()
            .filter((wait) -> !wait.group().isEmpty() && WaitingQueue.isReason(wait.reason()))
            .forEach((wait) -> skip(admin, log, wait))));

        giveUpDamage();
        return skipCount > countBefore;
    }

    /** As {@code broker give-up} does, but never while a replica that may have a record is absent. */
    private void giveUpDamage()
    {
        final boolean areAllThere = world.isHealed &&
            world.cluster.set.replicas.stream().allMatch(SimulatedReplica::isReady);
        incompleteNs = areAllThere ? incompleteNs : world.simulation.nowNs();
        if (world.cluster.set instanceof BrokerSet || world.simulation.nowNs() - incompleteNs >= REPAIR_NS)
        {
            world.cluster.set.replicas.stream()
                .filter((replica) -> !replica.lostPositions.isEmpty() && replica.context().replica().awaitsRepair)
                .forEach((replica) ->
                {
                    LogAccess.of(replica.broker()).repairs().giveUp();
                    skipCount++;
                });
        }
    }

    /** End also the waits that hold up no message yet. */
    public void finish()
    {
        boolean mayWait = world.applications.stream().anyMatch(Application::hasReportedWait);
        for (int i = 0; mayWait; i++)
        {
            world.checker.require(i < MAX_LAST_RUNS, Verdict.STUCK, () -> "a wait returns after each skip: " + endedNs);
            world.pass(LISTING_NS);
            mayWait = run();
        }
    }

    private boolean isNewLoss(final BrokerLog log, final WaitingQueue wait)
    {
        return ErrorCode.WAITS_AFTER_LOSS == wait.reason() &&
            world.simulation.nowNs() - endedNs.getOrDefault(log.broker + wait, -STALE_NS) >= STALE_NS;
    }

    private void skip(final Admin admin, final BrokerLog log, final WaitingQueue wait)
    {
        final long committed = admin.committedOffset(wait.group(), wait.topic(), wait.queueId());
        final long minOffset = admin.queueOffsets(wait.topic(), wait.queueId()).minOffset();
        final List<Stored> queue = log.queue(wait.topic(), wait.queueId());
        final long from = committed < 0 ? minOffset : committed;
        final long start = Math.max(from, minOffset);
        final long to = start + queue.stream().skip(start).takeWhile(Stored::isGone).count();
        world.note(() -> wait.describe() + "; it has committed " + committed + ", and can continue at " + to);
        if (isNewLoss(log, wait) || from <= wait.queueOffset() && wait.queueOffset() < to)
        {
            final List<Reading> groups =
                world.checker.groups().stream().filter((group) -> wait.group().equals(group.name)).toList();
            groups.forEach((group) -> group.onSkipped(queue.stream().limit(to).skip(from).toList()));
            world.operator.move(groups, log,
                () -> admin.resetQueues(wait.group(), wait.topic(), new TreeMap<>(Map.of(wait.queueId(), to))));
            skipCount++;
            endedNs.put(log.broker + wait, world.simulation.nowNs());
        }
    }
}
