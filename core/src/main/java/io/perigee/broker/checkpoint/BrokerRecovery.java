package io.perigee.broker.checkpoint;

import io.perigee.broker.metadata.Metadata;
import io.perigee.broker.metadata.RowReader;
import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.log.ReplayStart;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import org.agrona.ErrorHandler;

/**
 * Chooses the snapshot that a start begins with: the newest that can be read. The sequencer applies the records after
 * it. Without a snapshot it applies all records, if all of them are still there.
 */
public final class BrokerRecovery implements ReplayStart
{
    /** Result of {@link #snapshotPosition()} without a snapshot. */
    static final long NO_SNAPSHOT = -1;

    private final SnapshotStore snapshots;
    private final Metadata metadata;
    private final ErrorHandler errorHandler;
    private Snapshot snapshot;

    /**
     * Create.
     *
     * @param snapshots    of the data directory.
     * @param metadata     to fill from the snapshot.
     * @param errorHandler gets the snapshots that cannot be read.
     */
    public BrokerRecovery(final SnapshotStore snapshots, final Metadata metadata, final ErrorHandler errorHandler)
    {
        this.snapshots = snapshots;
        this.metadata = metadata;
        this.errorHandler = errorHandler;
    }

    @Override
    public long choose(final long verifiedFrom, final long minPosition, final long endPosition)
    {
        snapshots.restoreLoneSpares();
        // The checkpoint names the newest; one that is newer has missed the last step, and one that is older will do.
        // All were made from what is still in the log, as those past its end are deleted at every start.
        final long[] positions = snapshots.positions();
        for (int i = positions.length - 1; i >= 0 && null == snapshot; i--)
        {
            if (positions[i] >= minPosition && positions[i] <= endPosition)
            {
                snapshot = read(positions[i]);
            }
        }
        if (null == snapshot && minPosition > 0)
        {
            throw new JournalException(JournalException.Kind.CORRUPT, "the log starts at position " + minPosition +
                ", and no snapshot in " + DirectoryLayout.SNAPSHOTS + " holds the metadata before it: restore the " +
                "data directory from a backup");
        }

        restore(metadata);

        return startPosition();
    }

    /**
     * Position of the snapshot.
     *
     * @return its log position, or {@link #NO_SNAPSHOT}.
     */
    public long snapshotPosition()
    {
        return null == snapshot ? NO_SNAPSHOT : snapshot.position();
    }

    /** Log position from which records are still to be applied. */
    public long startPosition()
    {
        return null == snapshot ? 0 : snapshot.position();
    }

    /** Fill empty tables from the snapshot, if there is one. */
    public void restore(final Metadata target)
    {
        if (null == snapshot)
        {
            return;
        }

        try
        {
            snapshots.readRows(snapshot, new RowReader(target, (int)snapshot.contentLength())::read);
        }
        catch (final JournalException ex)
        {
            throw new JournalException(
                ex.kind(), snapshots.file(snapshot.position()) + " cannot be used: " + ex.getMessage(), ex);
        }
    }

    /** Let the checkpoint's follower go on from the snapshot. */
    public void begin(final LogFollower follower)
    {
        if (null != snapshot)
        {
            follower.begin(snapshot.position(), snapshot.crc(), snapshot.term(), snapshot.storeTimestampMs());
        }
    }

    /** Read a snapshot; null if it and its spare are damaged. */
    private Snapshot read(final long position)
    {
        try
        {
            return snapshots.read(position);
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.INVALID != ex.kind())
            {
                throw ex;
            }
            errorHandler.onError(ex);
            return snapshots.restoreSpare(position) ? read(position) : null;
        }
    }
}
