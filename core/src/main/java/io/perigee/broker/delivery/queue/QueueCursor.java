package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.topic.Lease;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.watch.Selection;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.BatchExcerpt;
import io.perigee.protocol.ErrorCode;

/** The place of a pull in its queue, and its selection. It outlasts a change of the source. Part of delivery. */
public final class QueueCursor
{
    public static final long END_REPORTED = Long.MAX_VALUE;
    static final long NEVER = Long.MIN_VALUE;

    private static final byte[] EMPTY = {};

    public final PullSession pull;
    /** Null if there is no such queue. The pull then ends before its first turn. */
    public final TopicQueue queue;
    /** Queue offset of the next message. */
    public long nextOffset;
    /** As {@link PullSource#position()}. */
    public long position = PullSource.UNKNOWN;
    public Selection selection = Selection.ALL;
    /** Whether the client wants each message. One with a watch list may pull them all, while that list changes. */
    public boolean wantsAll;
    public KeyChanges changes = KeyChanges.NONE;
    /** The next offset as the client of a selection knows it, or {@link #END_REPORTED} if that has caught up. */
    public long reportedOffset = END_REPORTED;
    /** A copy of a last value that is sent in parts, because the table may change between two parts. */
    public byte[] longValue = EMPTY;
    /** 0 if no value is sent in parts. */
    public int longValueLength;

    /** The entries of an excerpt. Unlike other entries, short ones are all selected if the first is. */
    BatchExcerpt.Scope scope = BatchExcerpt.Scope.QUEUE;
    /** Whether the catch-up reader serves the pull, not the tail reader. */
    boolean isCatchingUp = true;
    /** Finds where the pull starts; null once that is known. */
    StartSearch startSearch;
    /** Neighbours among the {@link LongPolls} of the queue. */
    QueueCursor olderPoll;
    QueueCursor newerPoll;
    /** Its place in the {@link Pass} of its session; null while it sends by itself. */
    PassCursors passCursors;
    int passIndex;
    /** When it has last joined that pass, or {@link #NEVER}; and the time from then until it may join again. */
    long joinedNs = NEVER;
    long rejoinNs;
    /** The end of the queue as the {@link LogShare} has last counted it, and as a PassMark has last named it. */
    long countedOffset;
    long markedOffset;

    private final int groupId;
    private final long generation;

    /** @param groupId of the group that reads by a lease of this generation; 0 without one. */
    QueueCursor(final PullSession pull, final TopicQueue queue, final int groupId, final long generation)
    {
        this.pull = pull;
        this.queue = queue;
        this.groupId = groupId;
        this.generation = generation;
        this.countedOffset = null == queue ? 0 : entries().maxOffset();
    }

    public CursorSource source()
    {
        return (CursorSource)pull.source();
    }

    public ConsumeQueue entries()
    {
        return queue.consumeQueue();
    }

    /** The first offset from this one on that may be wanted. A record that is sent in parts is always finished. */
    public long nextCandidate(final long queueOffset)
    {
        return 0 != pull.partOffset ? queueOffset : selection.next(queueOffset);
    }

    /** Where the pull stops reading: the router has not examined the later messages yet, and wakes it for them. */
    public long limitOffset(final long endOffset)
    {
        return pull.isUnconfirmed || 0 != pull.partOffset ? endOffset : Math.min(endOffset, selection.limitOffset());
    }

    /** A frame has named the next offset, and this end of the queue. */
    public void onReported(final long maxOffset)
    {
        reportedOffset = Selection.ALL != selection && nextOffset < maxOffset ? nextOffset : END_REPORTED;
    }

    /** The end of the messages, from a candidate on, that the router has found to be wanted. */
    long matchedEnd(final long queueOffset)
    {
        return 0 != pull.partOffset ? queueOffset : selection.matchedEnd(queueOffset);
    }

    /** Whether the key of a candidate has to be looked up. */
    boolean needsKey(final long queueOffset)
    {
        return 0 == pull.partOffset && !selection.isKeyMatched(queueOffset);
    }

    /** Whether the message of an entry may be sent together with its neighbours. */
    boolean mayStartExcerpt(final ConsumeQueueEntry entry, final long queueOffset)
    {
        return entry.distance() > 0 && 0 == pull.partOffset && entry.mayHaveNeighbour(entries(), queueOffset);
    }

    /**
     * Send the frame that was filled, and move past it. One without messages is sent only as a confirmation that the
     * client waits for.
     *
     * @param endOffset of the messages that were added or passed.
     * @return false if nothing was sent.
     */
    boolean send(final RecordPublisher publisher, final long endOffset, final long maxOffset)
    {
        if (!publisher.isEmpty())
        {
            publisher.trace(queue);
        }
        else if (!pull.isUnconfirmed || endOffset < maxOffset)
        {
            nextOffset = endOffset;
            return false;
        }

        if (publisher.isParted())
        {
            nextOffset = endOffset - 1;
        }
        if (!publisher.send(endOffset, maxOffset))
        {
            isCatchingUp |= !publisher.isBlocked(pull.session()) && !pull.awaitsLongRecords();
            return false;
        }
        if (0 == pull.partOffset)
        {
            nextOffset = endOffset;
            queue.sentMessages += publisher.count();
            pull.session().activity.messages += publisher.count();
        }
        onReported(maxOffset);
        return true;
    }

    void leavePass()
    {
        if (null != passCursors)
        {
            passCursors.remove(this);
        }
    }

    ErrorCode readStatus()
    {
        if (pull.isDenied())
        {
            return ErrorCode.ACCESS_DENIED;
        }

        return ErrorCode.OK == queue.readStatus() && !hasLease() ? ErrorCode.QUEUE_TAKEN : queue.readStatus();
    }

    private boolean hasLease()
    {
        if (0 == groupId)
        {
            return true;
        }
        final Lease lease = queue.lease(groupId);

        return null != lease && lease.isOwned() && lease.generation() == generation;
    }
}
