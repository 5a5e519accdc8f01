package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.storage.SimulatedStorageIo;

/** A slave, or a member whose group is intact, restarts with an empty disk. */
final class Wipe extends Fault
{
    Wipe(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        if (cluster.set instanceof RaftSet group)
        {
            if (group.weakenedCount() > 0)
            {
                return false;
            }
            group.replaceDisk(drawReplica());
            return true;
        }

        // The first master would return as a master, because its role is a file.
        final SimulatedReplica slave = world.any(((ReplicaSet)cluster.set).slaves());
        if (1 == slave.number)
        {
            return false;
        }
        slave.die(false, drawDurationNs());
        slave.storage = new SimulatedStorageIo();
        return true;
    }
}
