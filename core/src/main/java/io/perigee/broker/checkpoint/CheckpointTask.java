package io.perigee.broker.checkpoint;

import io.perigee.broker.metadata.Metadata;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.checkpoint.SnapshotWriter;

import java.nio.ByteBuffer;

/**
 * Makes a checkpoint in small steps, one in each duty cycle: write the metadata as of the follower's position, force
 * the consume queues, give the snapshot its name, and enter its position in the checkpoint file. The follower waits
 * until the metadata is written. A crash between two steps leaves the previous checkpoint and its snapshot, so the
 * newest two snapshots are kept. A second checkpoint at the same position writes a spare, which takes the place of the
 * older snapshot. Part of housekeeping.
 */
public final class CheckpointTask
{
    private static final int SLICE_LENGTH = 64 * 1024;

    private final Metadata metadata;
    private final LogFollower follower;
    private final ConsumeQueueCheckpoint consumeQueues;
    private final SnapshotStore snapshots;
    private final CheckpointWriter checkpoints;
    private final RowWriter rows = new RowWriter(SLICE_LENGTH);
    private SnapshotWriter writer;
    private boolean isPrepared;
    private boolean isContentWritten;
    /** Of the follower when the checkpoint began. */
    private long position;
    private int crc;
    private long term;
    private long storeTimestampMs;
    private long oldestPosition;
    private long snapshotPosition;
    /** Of the first record that the tables in the newest snapshot need. */
    private long snapshotOldestPosition;
    private long removablePosition;

    /**
     * Create.
     *
     * @param metadata         as of the follower's position.
     * @param follower         whose position becomes that of the checkpoint.
     * @param consumeQueues    that must be durable first.
     * @param snapshots        of the data directory.
     * @param checkpoints      of the data directory.
     * @param snapshotPosition of the snapshot that the broker was started from, or {@link BrokerRecovery#NO_SNAPSHOT}.
     */
    public CheckpointTask(
        final Metadata metadata,
        final LogFollower follower,
        final ConsumeQueueCheckpoint consumeQueues,
        final SnapshotStore snapshots,
        final CheckpointWriter checkpoints,
        final long snapshotPosition)
    {
        this.metadata = metadata;
        this.follower = follower;
        this.consumeQueues = consumeQueues;
        this.snapshots = snapshots;
        this.checkpoints = checkpoints;
        this.snapshotPosition = snapshotPosition;
        snapshotOldestPosition = metadata.oldestPosition();
        // The previous start allowed the same, and on a full disk the next checkpoint needs the space that this frees.
        for (final long stored : snapshots.positions())
        {
            removablePosition = stored < snapshotPosition ? stored : removablePosition;
        }
    }

    /** Whether the checkpoint that is being made still needs the metadata as of its position. */
    boolean needsMetadata()
    {
        return !isContentWritten;
    }

    /** Whether the next step must wait until the log is durable up to the checkpoint. */
    boolean awaitsLog()
    {
        return isContentWritten && !follower.isDurable(position);
    }

    /** Position of the checkpoint that was begun last. */
    long position()
    {
        return position;
    }

    /** Whether a checkpoint is being made. */
    boolean isActive()
    {
        return null != writer;
    }

    /** Retention cannot pass this position before the next checkpoint. */
    long olderSnapshotPosition()
    {
        return removablePosition;
    }

    /**
     * Position of the older snapshot, or of the first record that a table needs: the log before it is not needed, even
     * if the newest snapshot is damaged.
     *
     * @return log position in bytes.
     */
    public long removablePosition()
    {
        // A crash may take back the record that has ended a message's wait.
        final boolean isDurable = follower.isDurable(follower.position());
        return Math.min(removablePosition, isDurable ? metadata.oldestPosition() : snapshotOldestPosition);
    }

    /**
     * Delete the older snapshot if only that keeps retention from reaching a position, and the newest can be read. The
     * next checkpoint makes them two again.
     */
    void releaseOlderSnapshot(final long wantedPosition)
    {
        if (removablePosition < wantedPosition && wantedPosition <= snapshotPosition &&
            null != snapshots.tryRead(snapshotPosition))
        {
            snapshots.keepOnly(snapshotPosition, snapshotPosition);
            removablePosition = snapshotPosition;
        }
    }

    /** Begin a checkpoint. */
    void begin()
    {
        position = follower.position();
        crc = follower.crc();
        term = follower.term();
        storeTimestampMs = follower.storeTimestampMs();
        oldestPosition = metadata.oldestPosition();
        writer = position == snapshotPosition ? snapshots.beginSpare(position, crc, term, storeTimestampMs) :
            snapshots.begin(position, crc, term, storeTimestampMs);
        isPrepared = false;
        isContentWritten = false;
        rows.begin(metadata);
    }

    /**
     * Do the next step. Waits for the disk.
     *
     * @return true if the checkpoint is made.
     */
    boolean step()
    {
        if (!isPrepared)
        {
            isPrepared = metadata.prepareRows(position);
            return false;
        }
        if (!isContentWritten)
        {
            final ByteBuffer slice = rows.nextSlice();
            isContentWritten = !slice.hasRemaining();
            writer.write(slice);
            return false;
        }
        if (!consumeQueues.force(position))
        {
            return false;
        }

        writer.complete();
        writer = null;
        checkpoints.checkpoint(position, crc, term, storeTimestampMs);
        removablePosition = Math.max(removablePosition, snapshotPosition);
        final long olderPosition = BrokerRecovery.NO_SNAPSHOT == snapshotPosition ? position : snapshotPosition;
        snapshotPosition = position;
        snapshotOldestPosition = oldestPosition;
        snapshots.keepOnly(snapshotPosition, olderPosition);

        return true;
    }

    /** Give the checkpoint up. The next one starts again. */
    void abandon()
    {
        if (null != writer)
        {
            final SnapshotWriter abandoned = writer;
            writer = null;
            abandoned.abandon();
        }
    }
}
