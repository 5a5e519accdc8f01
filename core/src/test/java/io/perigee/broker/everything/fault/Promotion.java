package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.workload.Feature;
import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.sim.server.SimulatedServer;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

import static java.util.concurrent.TimeUnit.SECONDS;

/** The master dies, the slave with the longest log takes its place, and the old master returns. */
final class Promotion extends Fault
{
    private static final long TIMEOUT_NS = SECONDS.toNanos(3);

    private final ReplicaSet set;

    Promotion(final Scene scene)
    {
        super(scene);
        set = (ReplicaSet)cluster.set;
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica old = set.master;
        final List<SimulatedReplica> slaves = set.slaves();
        if (!old.isReady() || !replicas.stream().allMatch(Promotion::hasSpace) || !slaves.stream().allMatch(
            (slave) -> slave.isFollowing() && slave.endPosition() >= Math.max(1, slave.highestPosition())))
        {
            return false;
        }

        old.isHeld = true;
        old.die(false, 0);
        final boolean isLost = world.await(() -> slaves.stream().allMatch(
            (slave) -> slave.isReady() && !slave.isFollowing() && slave.context().replica().isMasterLost), TIMEOUT_NS);
        if (isLost)
        {
            promote(Collections.max(slaves, Comparator.comparing(SimulatedReplica::endPosition)), slaves);
        }
        old.isHeld = false;
        return isLost;
    }

    /** A slow link ends only after this fault. If it is slower than the writers, retention overtakes each copy. */
    private boolean endSlowLinks(final List<SimulatedReplica> slaves)
    {
        final List<String> slow = slaves.stream().map(SimulatedReplica::address).filter(world.network::hasRateLimit)
            .toList();
        slow.forEach((address) -> world.network.limitRate(address, 0));
        return !slow.isEmpty();
    }

    private void promote(final SimulatedReplica chosen, final List<SimulatedReplica> slaves)
    {
        world.note(() -> "of " + chosen);
        set.master = chosen;
        if (0 == set.requiredSlaves)
        {
            cluster.observer(chosen).mayLoseFrom(chosen.endPosition());
        }
        final BooleanSupplier isDone = () ->
        {
            chosen.context().replica().isPromoted = !chosen.isMaster();
            return chosen.isMaster() && chosen.isReady() &&
                slaves.stream().allMatch((slave) -> slave.isReady() && slave.logId() == chosen.logId());
        };
        world.checker.require(
            world.await(isDone, 5 * TIMEOUT_NS) || endSlowLinks(slaves) && world.await(isDone, 5 * TIMEOUT_NS),
            Verdict.STUCK, () -> "the promotion does not end: " + replicas);
        if (chosen.hasBadDisk)
        {
            // Readers meet the damage while the old master is away for longer than slaves need to connect.
            final Workload reader = Feature.SUBSCRIBE.create(world).get(0);
            reader.start();
            advanceTimers();
            world.pass(MAX_DURATION_NS);
            reader.process.kill();
        }
        // The NameServers must have seen it before the old master returns.
        world.pass(MAX_DURATION_NS / 3);
    }

    private static boolean hasSpace(final SimulatedReplica replica)
    {
        return replica.storage.usableSpaceBytes(SimulatedServer.DIRECTORY) > Integer.MAX_VALUE;
    }
}
