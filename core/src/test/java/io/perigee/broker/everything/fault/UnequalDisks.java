package io.perigee.broker.everything.fault;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Stored;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.server.SimulatedServer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** The followers get smaller disks than the leader. The log must still grow past their size while messages wait. */
final class UnequalDisks extends Fault
{
    private static final int FREE_SEGMENTS = 24;
    /** No real disk fills faster than a checkpoint is made, which retention needs. */
    private static final long PAUSE_NS = MILLISECONDS.toNanos(2);
    /** The length of a flood follows the waiting messages, so a long one gets more time. */
    private static final long SEGMENT_TIMEOUT_NS = MILLISECONDS.toNanos(50);
    /** A flood of larger disks nearly fills the heap of the tests. */
    private static final long MAX_FREE_BYTES = 8 << 20;

    private boolean isDrawn;

    UnequalDisks(final Scene scene)
    {
        super(scene);
        cluster.allowEarlyRemoval();
        cluster.addSettings((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, MILLISECONDS.toNanos(60)));
        world.operator.requireTopic(Flood.TOPIC, 1);
    }

    @Override
    public boolean inject()
    {
        isDrawn = true;
        return true;
    }

    @Override
    public void afterOthers()
    {
        if (!isDrawn)
        {
            return;
        }
        final BrokerLog log = world.checker.log(cluster.brokers.get(0));
        // The manual asks for five times the length of the waiting messages, and of the inputs that services keep.
        final long freeBytes = (long)FREE_SEGMENTS * cluster.swarm.segmentLength() + 5 * log.records.stream()
            .filter(Stored::isWaiting).map((each) -> each.sent).distinct()
            .mapToLong((sent) -> sent.length + 256).sum() + 5 * log.lengthSinceSnapshots() +
            2 * replicas.stream().mapToLong(this::lengthBesideLog).max().orElse(0);
        if (freeBytes > MAX_FREE_BYTES)
        {
            world.note(() -> "no flood: the followers would have " + freeBytes + " bytes free");
            return;
        }
        world.await(() -> replicas.stream().allMatch((each) -> each.isReady() && each.endPosition() >= log.endPosition),
            SECONDS.toNanos(5));
        final SimulatedReplica leader = replicas.stream().filter(cluster::isWriter).findAny().orElse(replicas.get(0));
        world.note(() -> "FAULT the followers have " + freeBytes + " bytes free");
        world.checker.explain(ErrorCode.STORAGE_FULL, ErrorCode.TOO_MUCH_WAITING, ErrorCode.TOO_MANY_TRANSACTIONS);
        for (final SimulatedReplica replica : replicas.stream().filter((each) -> leader != each).toList())
        {
            cluster.onDiskFilled(replica);
            replica.storage.capacityBytes(replica.storage.usedSpaceBytes(SimulatedServer.DIRECTORY) + freeBytes);
        }
        final long length = 3 * freeBytes / 2;
        final long timeoutNs =
            Math.max(SECONDS.toNanos(15), length / cluster.swarm.segmentLength() * SEGMENT_TIMEOUT_NS);
        final long snapshotsLength = log.snapshotsLength;
        boolean hasGrown = Flood.send(world, log.broker, length, PAUSE_NS, timeoutNs);
        if (!hasGrown && log.snapshotsLength > snapshotsLength)
        {
            // The manual asks for five times the length of the snapshots too, which was not known before.
            final long addedBytes = 5 * (log.snapshotsLength - snapshotsLength);
            replicas.stream().filter((each) -> leader != each).forEach((each) -> each.storage.capacityBytes(
                each.storage.usedSpaceBytes(SimulatedServer.DIRECTORY) + addedBytes));
            hasGrown = Flood.send(world, log.broker, length, PAUSE_NS, timeoutNs);
        }
        world.checker.require(hasGrown, Verdict.STUCK,
            () -> "the followers have no space: " + replicas.stream().map(UnequalDisks::describe).toList());
        replicas.forEach((replica) -> replica.storage.capacityBytes(Long.MAX_VALUE));
    }

    /** The manual asks that the log can take more than half of a disk. */
    private long lengthBesideLog(final SimulatedReplica replica)
    {
        return replica.storage.usedSpaceBytes(SimulatedServer.DIRECTORY) - (long)cluster.swarm.segmentLength() *
            replica.storage.list(SimulatedServer.DIRECTORY.resolve(DirectoryLayout.COMMIT_LOG)).size();
    }

    private static String describe(final SimulatedReplica replica)
    {
        return replica + " has " + replica.storage.usableSpaceBytes(SimulatedServer.DIRECTORY) + " bytes free beside " +
            replica.storage.files().stream().map(SimulatedServer.DIRECTORY::relativize).toList();
    }
}
