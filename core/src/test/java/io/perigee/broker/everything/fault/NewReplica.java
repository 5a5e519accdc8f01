package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.client.Admin;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.ReplicaRole;

import java.util.function.Consumer;

/** A further slave starts, or a new member joins the group, becomes a voter and takes the lead. */
final class NewReplica extends Fault
{
    private SimulatedReplica added;

    NewReplica(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        if (null != added)
        {
            return false;
        }
        if (cluster.set instanceof RaftSet group)
        {
            added = group.add();
            final Consumer<Admin> join =
                (admin) -> admin.members(ReplicaAction.ADD_MEMBER, added.number, RaftSet.address(added));
            cluster.watch(added);
            world.operator.require("member", join);
            world.operator.attempt(cluster.nameOf(added), join);
            scene.later(() -> world.operator.attempt(cluster.nameOf(added), (admin) ->
            {
                admin.members(ReplicaAction.PROMOTE, added.number, "");
                admin.members(ReplicaAction.TRANSFER_LEADER, added.number, "");
            }));
        }
        else
        {
            added = ((ReplicaSet)cluster.set).add(ReplicaRole.SLAVE, (ctx) -> {});
            cluster.watch(added);
        }
        return true;
    }
}
