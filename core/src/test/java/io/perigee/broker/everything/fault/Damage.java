package io.perigee.broker.everything.fault;

import io.perigee.broker.LogAccess;
import io.perigee.broker.everything.check.Stored;
import io.perigee.broker.simulation.BrokerSet;
import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.record.RecordLayout;

import java.util.List;
import java.util.stream.Stream;

/** A bit flips in the record of a message, before the checkpoint. Of several replicas only one has a bad disk. */
final class Damage extends Fault
{
    private SimulatedReplica victim;

    Damage(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        // A promotion sets the files of the old master aside, which may have the only intact copy.
        if (scene.has(FaultKind.PROMOTION))
        {
            return false;
        }
        if (null == victim || cluster.set instanceof BrokerSet)
        {
            victim =
                cluster.set instanceof ReplicaSet pair && mayLoseCopies() ? world.any(pair.slaves()) : drawReplica();
        }
        final List<Stored> records = candidates();
        if (records.isEmpty())
        {
            return false;
        }

        final List<Stored> waiting = records.stream().filter(Stored::isWaiting).toList();
        final Stored record = world.any(waiting.isEmpty() || 0 == random.nextInt(3) ? records : waiting);
        world.note(() -> "at " + victim.address() + " in " + record);
        flip(record.position);
        record.wasHit = true;
        if (cluster.set instanceof BrokerSet)
        {
            cluster.observer(victim).onDamaged(record.position);
            victim.lostPositions.add(record.position);
        }
        else if (0 == random.nextInt(3))
        {
            // Without snapshots the start reads the whole log, and finds the damage.
            final boolean isWhole = 0 == LogAccess.of(victim.broker()).minPosition();
            victim.die(false, 0);
            if (isWhole && (cluster.set instanceof RaftSet || !victim.isMaster() && !mayLoseCopies()))
            {
                victim.deleteSnapshots();
            }
        }
        return true;
    }

    private boolean mayLoseCopies()
    {
        return Stream.of(FaultKind.WIPE, FaultKind.RETENTION, FaultKind.FULL_DISK, FaultKind.SMALL_DISK,
            FaultKind.UNEQUAL_DISKS).anyMatch(scene::has);
    }

    private List<Stored> candidates()
    {
        if (!victim.isReady() || !replicas.stream().allMatch(SimulatedReplica::isReady))
        {
            return List.of();
        }
        final long start = LogAccess.of(victim.broker()).minPosition();
        final long end = replicas.stream().filter((each) -> cluster.nameOf(each).equals(cluster.nameOf(victim)))
            .mapToLong((each) -> each.context().counters().checkpointPosition().get()).min().orElseThrow() &
            -cluster.swarm.segmentLength();
        return world.checker.log(cluster.nameOf(victim)).records.stream()
            .filter((record) -> record.position >= start && record.position < end).toList();
    }

    private void flip(final long position)
    {
        final long segment = position & -cluster.swarm.segmentLength();
        victim.hasBadDisk = true;
        victim.storage.flipBit(victim.log().segment(segment),
            position - segment + random.nextInt(RecordLayout.CRC_BEGIN_OFFSET, 72), random.nextInt(Byte.SIZE));
    }
}
