package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.world.Topology;
import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedReplica;

import java.util.List;

/** One host or all of them lose their unforced data. */
final class PowerLoss extends Fault
{
    PowerLoss(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        if (Topology.RAFT_REPLICATED == cluster.topology)
        {
            return hitMinority();
        }

        final boolean forces = cluster.swarm.isSync() || cluster.set instanceof RaftSet ||
            cluster.set instanceof ReplicaSet pair && pair.requiredSlaves > 0;
        // A slave acknowledges before it forces, so a promotion after its power loss may lose messages.
        final List<SimulatedReplica> hit = (0 == random.nextInt(3) ? replicas : List.of(drawReplica())).stream()
            .filter((each) -> each.isReady() && (each.isMaster() || !scene.has(FaultKind.PROMOTION))).toList();
        for (final SimulatedReplica replica : hit)
        {
            if (!forces && cluster.isWriter(replica))
            {
                cluster.observer(replica).mayLoseFrom(replica.durablePosition());
            }
            if (forces && 0 == random.nextInt(3))
            {
                replica.dieInStorage(true);
            }
            else
            {
                replica.die(true, drawDurationNs());
            }
        }
        return !hit.isEmpty();
    }

    private boolean hitMinority()
    {
        final boolean isIntact = 0 == ((RaftSet)cluster.set).weakenedCount();
        if (isIntact)
        {
            drawReplica().die(true, drawDurationNs());
        }
        return isIntact;
    }
}
