package io.perigee.broker.everything.fault;

import io.perigee.broker.LogAccess;
import io.perigee.broker.everything.check.Stored;
import io.perigee.broker.simulation.BrokerSet;
import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.record.RecordLayout;
import io.perigee.sim.server.SimulatedServer;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Bits flip in some records of messages, before the checkpoint. Of several replicas only one has a bad disk. In most
 * runs nothing scrubs the log until the end, so that its readers are the first to meet the damage.
 */
final class Damage extends Fault
{
    private static final int MAX_RECORDS = 6;

    private SimulatedReplica victim;
    private boolean isScrubbed;

    Damage(final Scene scene)
    {
        super(scene);
        isScrubbed = 0 == random.nextInt(4);
        cluster.addSettings((ctx) -> ctx.journal().set(JournalContext.SCRUB_RATE, isScrubbed ? 8L << 20 : 0L));
        world.operator.requireTopic(Flood.TOPIC, 1);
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
        // Readers take the newest records from the window.
        Flood.send(world, cluster.nameOf(victim), 2L * cluster.swarm.segmentLength(), 0, MAX_DURATION_NS / 10);
        final List<Stored> records = candidates();
        if (records.isEmpty())
        {
            return false;
        }

        final List<Stored> waiting = records.stream().filter(Stored::isWaiting).toList();
        for (int i = random.nextInt(MAX_RECORDS); i >= 0; i--)
        {
            flip(world.any(waiting.isEmpty() || random.nextBoolean() ? records : waiting));
        }
        if (!(cluster.set instanceof BrokerSet) && 0 == random.nextInt(5))
        {
            restart();
        }
        else if (cluster.set instanceof ReplicaSet pair && pair.master == victim && random.nextBoolean())
        {
            // Damaged messages become due while their other copies are away.
            pair.slaves().forEach((slave) -> slave.die(false, MAX_DURATION_NS));
            world.skip(SECONDS.toNanos(10));
        }
        return true;
    }

    @Override
    public void beforeComparison()
    {
        if (!isScrubbed && null != victim)
        {
            isScrubbed = true;
            victim.die(false, 0);
        }
    }

    /** Without snapshots a start reads the whole log, and finds the damage. A master cannot start then. */
    private void restart()
    {
        final boolean isWhole = 0 == LogAccess.of(victim.broker()).minPosition();
        victim.die(false, 0);
        if (isWhole && (cluster.set instanceof RaftSet || !victim.isMaster() && !mayLoseCopies()))
        {
            victim.deleteSnapshots();
        }
    }

    private boolean mayLoseCopies()
    {
        return Stream.of(FaultKind.WIPE, FaultKind.RETENTION, FaultKind.FULL_DISK, FaultKind.SMALL_DISK,
            FaultKind.UNEQUAL_DISKS).anyMatch(scene::has);
    }

    private List<Stored> candidates()
    {
        if (!replicas.stream().allMatch(SimulatedReplica::isReady))
        {
            return List.of();
        }
        final long start = LogAccess.of(victim.broker()).minPosition();
        final long end = replicas.stream().filter((each) -> cluster.nameOf(each).equals(cluster.nameOf(victim)))
            .mapToLong(Damage::checkpointPosition).min().orElseThrow() & -cluster.swarm.segmentLength();
        return world.checker.log(cluster.nameOf(victim)).records.stream()
            .filter((each) -> each.position >= start && each.position < end && !Flood.TOPIC.equals(each.sent.topic))
            .toList();
    }

    /** A replica trusts the records after its snapshot, which it has just verified or written. */
    private static long checkpointPosition(final SimulatedReplica replica)
    {
        final long[] snapshots = new SnapshotStore(replica.storage, SimulatedServer.DIRECTORY).positions();
        return Math.min(replica.context().counters().checkpointPosition().get(), Arrays.stream(snapshots).max()
            .orElse(0));
    }

    private void flip(final Stored record)
    {
        final long segment = record.position & -cluster.swarm.segmentLength();
        final int offset = random.nextInt(RecordLayout.CRC_BEGIN_OFFSET, RecordLayout.HEADER_LENGTH + Long.BYTES);
        world.note(() -> "at " + victim.address() + " in " + record);
        record.wasHit = true;
        victim.hasBadDisk = true;
        victim.storage.flipBit(victim.log().segment(segment), record.position - segment + offset, random.nextInt(8));
        watchCopies(victim, record.position);
    }

    /** The record may be lost from the moment when retention has removed all its other copies. */
    private void watchCopies(final SimulatedReplica damaged, final long position)
    {
        if (cluster.set instanceof BrokerSet || replicas.stream().allMatch(
            (each) -> damaged == each || each.isReady() && LogAccess.of(each.broker()).minPosition() > position))
        {
            cluster.observer(damaged).onDamaged(position);
            damaged.lostPositions.add(position);
        }
        else if (mayLoseCopies())
        {
            world.simulation.queue().schedule(MILLISECONDS.toNanos(20), () -> watchCopies(damaged, position));
        }
    }
}
