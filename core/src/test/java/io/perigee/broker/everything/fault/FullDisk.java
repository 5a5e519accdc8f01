package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.server.SimulatedServer;

/** Other files take the free space of a disk: all of it for a moment, or most of it while further faults happen. */
final class FullDisk extends Fault
{
    private final boolean isLasting;

    FullDisk(final Scene scene, final boolean isLasting)
    {
        super(scene);
        this.isLasting = isLasting;
        if (3 == world.simulation.seed() % 4)
        {
            cluster.allowEarlyRemoval();
        }
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica replica = drawReplica();
        final SimulatedStorageIo storage = replica.storage;
        final long usedBytes = storage.usedSpaceBytes(SimulatedServer.DIRECTORY);
        world.checker.explain(ErrorCode.STORAGE_FULL, ErrorCode.TOO_MUCH_WAITING, ErrorCode.TOO_MANY_TRANSACTIONS);
        cluster.onDiskFilled(replica);
        storage.capacityBytes(isLasting ? usedBytes * random.nextInt(100, 125) / 100 : usedBytes);
        final Runnable free = () -> storage.capacityBytes(Long.MAX_VALUE);
        if (isLasting)
        {
            scene.later(() -> scene.later(free));
        }
        else
        {
            world.simulation.queue().schedule(drawDurationNs(), free);
        }
        return true;
    }
}
