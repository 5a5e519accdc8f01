package io.perigee.broker.everything.fault;

import io.perigee.broker.LogAccess;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.everything.check.Stored;
import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.everything.world.Topology;
import io.perigee.broker.simulation.BrokerSet;
import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.StoragePages;
import io.perigee.protocol.ReplicaAction;
import io.perigee.sim.server.SimulatedServer;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Bits flip in short stretches of records. Of several replicas one has a bad disk, and in some runs a few of its
 * damaged records have no intact copy. In most runs nothing scrubs the log until the end, so that its readers are the
 * first to meet the damage.
 */
final class Damage extends Fault
{
    private static final int MAX_STRETCHES = 4;
    private static final int MAX_RECORDS = 3;
    /** A byte of a waiting record that the tables, which trust the tail window, do not read. */
    private static final int WINDOW_OFFSET = RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH + 1;

    private final boolean hitsAllCopies;
    private SimulatedReplica victim;
    private boolean isScrubbed;

    Damage(final Scene scene)
    {
        super(scene);
        // After a promotion a record counts as lost only when the earlier replicas are given up.
        hitsAllCopies = !(cluster.set instanceof BrokerSet) && 0 == random.nextInt(3) && !mayLoseCopies() &&
            !scene.has(FaultKind.PROMOTION);
        isScrubbed = 0 == random.nextInt(4);
        cluster.addSettings((ctx) -> ctx.journal().set(JournalContext.SCRUB_RATE, isScrubbed ? 8L << 20 : 0L));
        // A new replica copies the lost records, and reports them too.
        cluster.addSettings((ctx) -> replicas.stream()
            .filter((each) -> hitsAllCopies && null != victim && victim != each)
            .forEach((each) -> each.lostPositions.addAll(victim.lostPositions)));
        if (scene.has(FaultKind.PROMOTION) && mayLoseCopies())
        {
            cluster.addSettings((ctx) -> ctx.set(BrokerContext.SLAVE_ABSENCE, SECONDS.toNanos(10)));
        }
        world.operator.requireTopic(Flood.TOPIC, 1);
    }

    @Override
    public boolean inject()
    {
        // The victim may become the master, and a wipe then destroys the only intact copy.
        if (scene.has(FaultKind.PROMOTION) && scene.has(FaultKind.WIPE))
        {
            return false;
        }
        if (null == victim || cluster.set instanceof BrokerSet)
        {
            final boolean isSlave = mayLoseCopies() || scene.has(FaultKind.PROMOTION) && random.nextBoolean();
            victim = cluster.set instanceof ReplicaSet pair && isSlave ? world.any(pair.slaves()) : drawReplica();
        }
        return 0 == random.nextInt(3) && tryFlipInWindow() || tryFlipInSegments();
    }

    private boolean tryFlipInSegments()
    {
        // Readers take the newest records from the window.
        Flood.send(world, cluster.nameOf(victim), 2L * cluster.swarm.segmentLength(), 0, MAX_DURATION_NS / 10);
        final List<Stored> records = candidates(0 == random.nextInt(3) && tryLagging());
        if (records.isEmpty())
        {
            return false;
        }

        flipStretches(records);
        flipRecallAmong(records);
        if (!(cluster.set instanceof BrokerSet) && 0 == random.nextInt(5))
        {
            restart();
        }
        else if (cluster.set instanceof ReplicaSet pair && pair.master == victim && random.nextBoolean())
        {
            // Damaged messages become due while their other copies are away.
            pair.slaves().forEach((slave) -> slave.die(false, MAX_DURATION_NS));
            advanceTimers();
            if ((scene.has(FaultKind.CRASH) || scene.has(FaultKind.INDEX_LOSS)) && random.nextBoolean())
            {
                killAfterAppend();
                advanceTimers();
            }
        }
        return true;
    }

    /** The last readers and timers depend on the damaged member. */
    @Override
    public void afterOthers()
    {
        if (null != victim && cluster.set instanceof RaftSet)
        {
            world.operator.attempt(
                cluster.nameOf(victim), (admin) -> admin.members(ReplicaAction.TRANSFER_LEADER, victim.number, ""));
        }
    }

    @Override
    public void beforeComparison()
    {
        if (!isScrubbed && null != victim)
        {
            isScrubbed = true;
            replicas.stream().filter((each) -> each.hasBadDisk).forEach((each) -> each.die(false, 0));
        }
    }

    /** Without snapshots a start reads the whole log, and finds the damage. A master cannot start then. */
    private void restart()
    {
        final boolean isWhole = 0 == LogAccess.of(victim.broker()).minPosition();
        victim.die(false, 0);
        if (isWhole && repairsAtStart())
        {
            victim.deleteSnapshots();
        }
    }

    /** The senders lack their answers, and the next start may lack the index of the timers. */
    private void killAfterAppend()
    {
        final long position = victim.endPosition();
        scene.workloads().forEach(Workload::burst);
        world.await(() -> victim.endPosition() != position, MILLISECONDS.toNanos(20));
        victim.die(false, 0);
        if (scene.has(FaultKind.INDEX_LOSS))
        {
            victim.storage.files().stream()
                .filter((file) -> file.startsWith(SimulatedServer.DIRECTORY.resolve(DirectoryLayout.TIMERS)))
                .toList().forEach(victim.storage::lose);
        }
        world.await(victim::isReady, MAX_DURATION_NS / 6);
    }

    /** After a start the readers of the log lag, and can meet damage that the start has not seen. */
    private boolean tryLagging()
    {
        if (!victim.isReady() || !repairsAtStart())
        {
            return false;
        }
        restart();
        victim.stall(random.nextBoolean() ? RaftSet.DISPATCHER : RaftSet.HOUSEKEEPING, MAX_DURATION_NS / 4);
        world.await(victim::isReady, MAX_DURATION_NS / 6);
        return true;
    }

    private boolean repairsAtStart()
    {
        // A member with damage at its start does not vote, and neither does one that has lost data.
        final boolean keepsQuorum = !scene.has(FaultKind.WIPE) &&
            !(Topology.RAFT_REPLICATED == cluster.topology && scene.has(FaultKind.POWER_LOSS));
        return !hitsAllCopies && (cluster.set instanceof RaftSet && keepsQuorum ||
            cluster.set instanceof ReplicaSet pair && pair.master != victim && !mayLoseCopies() &&
            !scene.has(FaultKind.PROMOTION));
    }

    private boolean mayLoseCopies()
    {
        return Stream.of(FaultKind.WIPE, FaultKind.RETENTION, FaultKind.FULL_DISK, FaultKind.SMALL_DISK,
            FaultKind.UNEQUAL_DISKS, FaultKind.RESTORE, FaultKind.SHORT_RETENTION).anyMatch(scene::has);
    }

    private List<Stored> candidates(final boolean isFresh)
    {
        if (!replicas.stream().allMatch((each) -> each.isReady() || isFresh && null != each.broker()))
        {
            return List.of();
        }
        final long start = LogAccess.of(victim.broker()).minPosition();
        final long end = replicas.stream().filter((each) -> cluster.nameOf(each).equals(cluster.nameOf(victim)))
            .mapToLong(isFresh ? this::windowPosition : Damage::checkpointPosition)
            .min().orElseThrow() & -cluster.swarm.segmentLength();
        return world.checker.log(cluster.nameOf(victim)).records.stream()
            .filter((each) -> each.position >= start && each.position < end && !Flood.TOPIC.equals(each.sent.topic))
            .toList();
    }

    private long windowPosition(final SimulatedReplica replica)
    {
        return replica.durablePosition() - cluster.swarm.segmentLength();
    }

    /** A start needs the records after the snapshot. */
    private static long checkpointPosition(final SimulatedReplica replica)
    {
        final long[] snapshots = new SnapshotStore(replica.storage, SimulatedServer.DIRECTORY).positions();
        return Math.min(replica.context().counters().checkpointPosition().get(), Arrays.stream(snapshots).max()
            .orElse(0));
    }

    /** Of the records in the tail window only those that wait are verified. Their segments stay intact. */
    private boolean tryFlipInWindow()
    {
        if (!victim.isReady())
        {
            return false;
        }
        final long start = LogAccess.of(victim.broker()).windowPosition();
        // The flusher writes the last page again.
        final long end = StoragePages.alignDown(
            Math.min(victim.context().positions().durable().get(), victim.broker().commitPosition()));
        final List<Stored> records = world.checker.log(cluster.nameOf(victim)).records.stream()
            .filter((each) -> each.isWaiting() && !each.wasHit)
            .filter((each) -> each.position >= start && each.position + WINDOW_OFFSET < end).toList();
        for (final Stored record : records)
        {
            world.note(() -> "in the window of " + victim.address() + " @" + record.position);
            record.wasHit = true;
            victim.hasBadDisk = true;
            victim.storage.flipBit(SimulatedServer.DIRECTORY.resolve(DirectoryLayout.WINDOW_FILE),
                record.position % cluster.swarm.segmentLength() + WINDOW_OFFSET, random.nextInt(Byte.SIZE));
        }
        return !records.isEmpty();
    }

    /** Only while another copy stays: a message whose recall is lost may be delivered. */
    private void flipRecallAmong(final List<Stored> records)
    {
        final Set<Long> recalls = cluster.observer(victim).intactRecalls
            .subSet(records.get(0).position, records.get(records.size() - 1).position);
        if (!recalls.isEmpty() && !(cluster.set instanceof BrokerSet) && !mayLoseCopies())
        {
            final long position = world.any(List.copyOf(recalls));
            recalls.remove(position);
            flip(position, false);
        }
    }

    private void flipStretches(final List<Stored> records)
    {
        final List<Stored> waiting = records.stream().filter(Stored::isWaiting).toList();
        for (int i = random.nextInt(MAX_STRETCHES); i >= 0; i--)
        {
            final Stored first = world.any(waiting.isEmpty() || random.nextBoolean() ? records : waiting);
            records.stream().filter((each) -> each.position >= first.position && !each.wasHit)
                .mapToLong((each) -> each.position).distinct().limit(random.nextInt(MAX_RECORDS) + 1)
                .forEach((position) -> flip(position, hitsAllCopies && position == first.position));
        }
    }

    /** The repair of the records after a lost one needs its header. */
    private void flip(final long position, final boolean isLost)
    {
        final long segment = position & -cluster.swarm.segmentLength();
        final int offset = random.nextInt(isLost ? RecordLayout.HEADER_LENGTH : RecordLayout.CRC_BEGIN_OFFSET,
            RecordLayout.HEADER_LENGTH + Long.BYTES);
        final int bit = random.nextInt(Byte.SIZE);
        world.checker.log(cluster.nameOf(victim)).records.forEach((each) -> each.wasHit |= position == each.position);
        for (final SimulatedReplica replica : isLost ? replicas : List.of(victim))
        {
            world.note(() -> "at " + replica.address() + " in byte " + offset + " @" + position);
            replica.hasBadDisk = true;
            replica.storage.flipBit(replica.log().segment(segment), position - segment + offset, bit);
            watchCopies(replica, position, isLost);
        }
    }

    /** The record may be lost from the moment when retention has removed all its other copies. */
    private void watchCopies(final SimulatedReplica damaged, final long position, final boolean isLost)
    {
        if (isLost || cluster.set instanceof BrokerSet || replicas.stream().allMatch(
            (each) -> damaged == each || each.isReady() && LogAccess.of(each.broker()).minPosition() > position))
        {
            cluster.observer(damaged).onDamaged(position);
            damaged.lostPositions.add(position);
        }
        else if (mayLoseCopies())
        {
            world.simulation.queue().schedule(MILLISECONDS.toNanos(20), () -> watchCopies(damaged, position, false));
        }
    }
}
