package io.perigee.broker.group;

/**
 * Offset that a group has committed in one queue. A commit of the member moves the current offset at once; it is final
 * when the record that stores it is committed in the log. Single-threaded, but any thread may read the current offset.
 */
public final class CommittedOffset
{
    private final int groupId;
    private final int topicId;
    private final int queueId;
    private int resetEpoch;
    private volatile long currentOffset = Group.NO_OFFSET;
    private volatile boolean isAfterLoss;
    private boolean isCommittedAfterLoss;
    private int committedEpoch;
    private long committedOffset = Group.NO_OFFSET;

    /** The store time of its first record; 0 if it came from a snapshot, which does not have that time. */
    long sinceMs;
    /** The sequencer only. */
    final ConsumptionRate rate = new ConsumptionRate();
    /** The member that reads the queue for the group; null if none has asked in this term. The sequencer only. */
    QueueOwner owner;
    /** Next in the list of {@link ChangedOffsets}. */
    CommittedOffset nextChanged;
    /** Whether it is in the list of {@link ChangedOffsets}. */
    boolean isChanged;
    /** The last message whose store time was read for the lag, and that time. The monitor only. */
    public long datedOffset = Group.NO_OFFSET;
    public long datedTimestampMs;

    CommittedOffset(final int groupId, final int topicId, final int queueId)
    {
        this.groupId = groupId;
        this.topicId = topicId;
        this.queueId = queueId;
    }

    public int groupId()
    {
        return groupId;
    }

    public int topicId()
    {
        return topicId;
    }

    public int queueId()
    {
        return queueId;
    }

    /** Next offset to consume. The record that stores it may not be committed in the log yet. */
    public long currentOffset()
    {
        return currentOffset;
    }

    /** Whether a committed record holds the offset, or an earlier one. */
    boolean isCommitted()
    {
        return Group.NO_OFFSET != committedOffset;
    }

    /** How often the offset was reset. */
    public int resetEpoch()
    {
        return resetEpoch;
    }

    /** Whether a member has waited here, because unread messages are lost. Any move ends that. Any thread. */
    public boolean isAfterLoss()
    {
        return isAfterLoss;
    }

    void markLoss()
    {
        isAfterLoss = true;
    }

    /** The epoch for records and snapshots: its complement after a loss. */
    int storedEpoch()
    {
        return isAfterLoss ? ~resetEpoch : resetEpoch;
    }

    /**
     * Move the current offset. Within an epoch it never decreases, because a member that was disconnected and replaced
     * may still commit an old offset. A reset starts a new epoch and may set any offset.
     *
     * @param epoch          that the offset belongs to.
     * @param newQueueOffset next offset to consume.
     * @return false if the offset is not higher than the current one, or the epoch is over.
     */
    public boolean moveTo(final int epoch, final long newQueueOffset)
    {
        if (!isLater(epoch, newQueueOffset, resetEpoch, currentOffset))
        {
            return false;
        }
        resetEpoch = epoch;
        currentOffset = newQueueOffset;
        isAfterLoss = false;

        return true;
    }

    /** {@link #moveTo} within the epoch, for messages that were consumed. */
    boolean advance(final long newQueueOffset, final long nowMs)
    {
        final long before = currentOffset;
        final boolean isMoved = moveTo(resetEpoch, newQueueOffset);
        if (isMoved && before >= 0)
        {
            rate.add(newQueueOffset - before, nowMs);
        }

        return isMoved;
    }

    /** Apply a committed record, which has the {@link #storedEpoch()}. */
    public void apply(final int storedEpoch, final long newQueueOffset)
    {
        final int epoch = storedEpoch < 0 ? ~storedEpoch : storedEpoch;
        if (isLater(epoch, newQueueOffset, committedEpoch, committedOffset))
        {
            committedEpoch = epoch;
            committedOffset = newQueueOffset;
            isCommittedAfterLoss = false;
            moveTo(epoch, newQueueOffset);
        }
        if (storedEpoch < 0)
        {
            isCommittedAfterLoss |= epoch == committedEpoch && newQueueOffset == committedOffset;
            isAfterLoss |= epoch == resetEpoch && newQueueOffset == currentOffset;
        }
    }

    /** The same for a record of the log, which has a store time. */
    void apply(final int epoch, final long newQueueOffset, final long storeTimestampMs)
    {
        sinceMs = isCommitted() ? sinceMs : storeTimestampMs;
        apply(epoch, newQueueOffset);
    }

    /** Return to the offset of the last committed record. */
    void revert()
    {
        resetEpoch = committedEpoch;
        currentOffset = committedOffset;
        isAfterLoss = isCommittedAfterLoss;
        owner = null;
    }

    private static boolean isLater(final int epoch, final long offset, final int thanEpoch, final long thanOffset)
    {
        return epoch > thanEpoch || epoch == thanEpoch && offset > thanOffset;
    }
}
