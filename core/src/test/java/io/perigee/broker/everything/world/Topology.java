package io.perigee.broker.everything.world;

import io.perigee.broker.simulation.BrokerSet;
import io.perigee.broker.simulation.BrokerSwarm;
import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedSet;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ReplicaRole;
import io.perigee.sim.Simulation;

import java.util.random.RandomGenerator;

/** The brokers of a run. */
public enum Topology
{
    ONE_BROKER, THREE_BROKERS, SLAVES, RAFT, RAFT_REPLICATED, RAFT_LEADER;

    /** The levels of a Raft group share their runs. */
    public double weight()
    {
        return RAFT == this ? 0.65 : RAFT_REPLICATED == this || RAFT_LEADER == this ? 0.3 : 1;
    }

    SimulatedSet create(final Simulation simulation, final BrokerSwarm swarm, final RandomGenerator random)
    {
        return switch (this)
        {
            case ONE_BROKER -> new BrokerSet(simulation, swarm, 1);
            case THREE_BROKERS -> new BrokerSet(simulation, swarm, 3);
            case SLAVES -> withSlaves(simulation, swarm, random);
            case RAFT -> new RaftSet(simulation, swarm, 3, AckLevel.DURABLE);
            case RAFT_REPLICATED -> new RaftSet(simulation, swarm, 3, AckLevel.REPLICATED);
            case RAFT_LEADER -> new RaftSet(simulation, swarm, 3, AckLevel.LEADER);
        };
    }

    private static ReplicaSet withSlaves(
        final Simulation simulation, final BrokerSwarm swarm, final RandomGenerator random)
    {
        final int count = random.nextInt(1, 3);
        final ReplicaSet set = new ReplicaSet(simulation, swarm, random.nextInt(count + 1));
        for (int i = 0; i < count; i++)
        {
            final boolean isMirror = i > 0 && i >= set.requiredSlaves && random.nextBoolean();
            set.add(isMirror ? ReplicaRole.MIRROR : ReplicaRole.SLAVE, (ctx) -> {});
        }
        return set;
    }
}
