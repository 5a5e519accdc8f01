package io.perigee.broker.append;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.session.User;
import io.perigee.broker.state.ReplicaDisks;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.LogRetention;
import org.agrona.collections.ArrayUtil;

/**
 * Decides how much of the log waiting messages may take, and when they are moved to its end. They keep segments at
 * every replica, so the disks of all replicas count. Part of the sequencer.
 */
public final class WaitingSpace
{
    /**
     * The log must have grown by this multiple of the waiting messages before one is moved, or by half of it if a disk
     * lacks the space. Otherwise copies would cause further copies.
     */
    private static final int GROWTH_FACTOR = 4;
    private static final int KEPT_SEGMENTS = 4;

    /** A feature whose messages wait. Lengths are those of their records. */
    public interface Holder
    {
        long waitingLength();

        long waitingLength(User user);
    }

    private final RecordWriter writer;
    private final LogRetention retention;
    private final ReplicaDisks followers;
    private final ReplicaDisks slaves;
    private final long segmentLength;
    private final long maxLength;
    private final long maxUserLength;
    private Holder[] holders = {};

    WaitingSpace(final BrokerContext ctx, final LogRetention retention, final RecordWriter writer)
    {
        this.writer = writer;
        this.retention = retention;
        followers = ctx.replica().followerDisks;
        slaves = ctx.replica().slaveDisks;
        segmentLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        maxLength = ctx.get(BrokerContext.MAX_WAITING_LENGTH);
        maxUserLength = ctx.get(BrokerContext.MAX_USER_WAITING_LENGTH);
    }

    public void add(final Holder holder)
    {
        holders = ArrayUtil.add(holders, holder);
    }

    /**
     * Whether another record may wait.
     *
     * @param user null for a session without quotas.
     */
    public boolean hasRoom(final User user, final long recordLength)
    {
        long length = recordLength;
        long userLength = recordLength;
        for (final Holder holder : holders)
        {
            length += holder.waitingLength();
            userLength += null == user ? 0 : holder.waitingLength(user);
        }

        return length <= maxLength() && (null == user || userLength <= maxUserLength());
    }

    /** The bytes that may wait for one user. */
    public long maxUserLength()
    {
        return 0 == maxUserLength ? maxLength() / 2 : maxUserLength;
    }

    /**
     * The start of the segment before which messages are to be moved now: a replica would delete that part, or the log
     * since then takes half of the smallest disk. A replica that is full before it has the copies could not go on.
     *
     * @param lengthBytes of all messages of the feature that wait.
     */
    public long movePosition(final long lengthBytes)
    {
        final long end = writer.appendPosition();
        final long halfDisk = diskLength() / 2;
        final long wanted = Math.max(Math.max(retention.wantedPosition(), end - halfDisk),
            Math.max(followers.wantedPosition, slaves.wantedPosition));
        final long affordable = isFull() ? 0 : Math.min(GROWTH_FACTOR * lengthBytes, halfDisk);

        return Math.min(wanted, end - Math.max(GROWTH_FACTOR / 2 * lengthBytes, affordable)) & -segmentLength;
    }

    /** The same for messages that seldom wait for long. They are also moved when they are a few segments old. */
    public long earlyMovePosition(final long lengthBytes)
    {
        return Math.max(movePosition(lengthBytes), writer.appendPosition() -
            Math.max(GROWTH_FACTOR * lengthBytes, (isFull() ? 1 : KEPT_SEGMENTS) * segmentLength));
    }

    private long maxLength()
    {
        return 0 == maxLength ? diskLength() / GROWTH_FACTOR : maxLength;
    }

    private boolean isFull()
    {
        return writer.isStorageLimited() || writer.isMajorityFull();
    }

    private long diskLength()
    {
        final long own = retention.diskUsedBytes() + retention.diskFreeBytes();
        return Math.min(own > 0 ? own : Long.MAX_VALUE, Math.min(followers.smallestLength(), slaves.smallestLength()));
    }
}
