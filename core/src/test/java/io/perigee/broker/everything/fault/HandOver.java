package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.protocol.ReplicaAction;

/** The operator moves the lead to another member. */
final class HandOver extends Fault
{
    HandOver(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica member = world.any(replicas.stream().filter((each) -> !each.isLeader()).toList());
        return world.operator.attempt(
            cluster.nameOf(member), (admin) -> admin.members(ReplicaAction.TRANSFER_LEADER, member.number, ""));
    }
}
