package io.perigee.broker.delivery.values;

import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.ReadBudget;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.delivery.queue.QueuePulls;
import io.perigee.broker.delivery.queue.QueueSource;
import io.perigee.broker.lastvalue.LastValue;
import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.broker.lastvalue.QueueValues;
import io.perigee.broker.lastvalue.TopicValues;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullDecoder;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.BitSet;

/**
 * Serves the pulls that read last values, from memory. A value is chosen when it is sent, so it is the newest.
 * <p>
 * A <i>pass</i> sends the values in the order of their offsets. At the end of the queue the client has the
 * exact state at that offset: the snapshot ends, and a pull that does not conflate continues in the log.
 * <p>
 * A pass never reaches a key that changes faster than the client reads. So a conflating pull that is still behind at
 * the end of a pass continues in <i>sweeps</i>, which send the changed keys in the order of their slots, each once.
 */
public final class LastValueReader
{
    /** The part of the budget for each value or hole that is examined. */
    private static final int VALUE_LENGTH = 16;

    private final LastValueFeed feed;
    private final LastValuePublisher publisher;
    private final ReadBudget budget;
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);

    public LastValueReader(final LastValueFeed feed, final RecordPublisher records)
    {
        this.feed = feed;
        this.publisher = new LastValuePublisher(records);
        this.budget = records.budget();
    }

    /** Let a new pull read last values if its frame asks for that. It ends if it has another source already. */
    public void open(final QueueCursor cursor, final QueuePulls pulls, final PullDecoder frame)
    {
        if (cursor.pull.isOver() || 1 != frame.conflates() && 1 != frame.isInSnapshot())
        {
            return;
        }
        if (cursor.source() instanceof QueueSource messages)
        {
            cursor.pull.turnTo(new LastValueSource(messages, pulls, this, frame));
        }
        else
        {
            cursor.pull.end(ErrorCode.REQUEST_INVALID);
        }
    }

    /** As {@link PullSource#send}. */
    boolean send(final LastValueSource read)
    {
        final QueueCursor cursor = read.cursor;
        final long maxOffset = cursor.entries().maxOffset();
        feed.drain();
        final TopicValues topic = feed.table().topic(cursor.queue.topicId());
        if (null == topic || null != read.topic && topic != read.topic)
        {
            cursor.pull.end(ErrorCode.LAST_VALUES_NOT_KEPT);
            return false;
        }

        read.topic = topic;
        final QueueValues queue = topic.queue(cursor.queue.queueId());
        final long endOffset = Math.max(maxOffset, queue.endOffset());
        if (cursor.longValueLength > 0)
        {
            return publisher.sendPart(cursor, endOffset);
        }
        if (read.isSnapshotEndDue)
        {
            return endSnapshot(cursor, read);
        }
        // Without any value or marker, all messages of the queue precede the time from which its topic keeps them.
        if (read.needsSnapshot(0 == queue.endOffset() ? endOffset : queue.completeOffset()))
        {
            return startSnapshot(cursor, read, endOffset);
        }

        return sendValues(cursor, read, queue, endOffset);
    }

    private boolean startSnapshot(final QueueCursor cursor, final LastValueSource read, final long endOffset)
    {
        final boolean isSent = publisher.sendMark(cursor, false, endOffset);
        if (isSent)
        {
            read.startSnapshot(endOffset);
        }

        return isSent;
    }

    private boolean endSnapshot(final QueueCursor cursor, final LastValueSource read)
    {
        final boolean isSent = publisher.sendMark(cursor, true, read.sentOffset);
        if (isSent)
        {
            read.endSnapshot();
        }

        return isSent;
    }

    private boolean sendValues(
        final QueueCursor cursor, final LastValueSource read, final QueueValues queue, final long endOffset)
    {
        final long limitOffset = read.isCaughtUp() ? cursor.limitOffset(endOffset) : endOffset;
        if (read.sentOffset >= limitOffset && !read.isInSnapshot && !read.isSweeping && !cursor.pull.isUnconfirmed)
        {
            cursor.nextOffset = Math.min(read.sentOffset, endOffset);
            cursor.pull.transition(PullSession.State.LONG_POLL, "all last values were sent");
            return false;
        }
        if (!cursor.pull.hasCredit())
        {
            cursor.pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return false;
        }

        if (LastValueSource.NONE == read.passEndOffset)
        {
            read.passEndOffset = endOffset;
        }
        else if (read.conflates && read.seenOffset >= read.passEndOffset)
        {
            read.isSweeping = true;
        }

        publisher.begin(cursor);
        final boolean isClaimed = read.isSweeping ? sweep(cursor, read, queue, endOffset) :
            pass(cursor, read, queue, endOffset);

        return isClaimed && publisher.commit(endOffset);
    }

    private boolean pass(
        final QueueCursor cursor, final LastValueSource read, final QueueValues queue, final long endOffset)
    {
        int index = queue.indexOf(read.seenOffset);
        while (index < queue.size() && budget.isLeft() && take(read, queue.value(index)))
        {
            index = after(cursor, queue, index);
        }
        if (!publisher.claim())
        {
            return false;
        }

        if (queue.size() == index)
        {
            read.onCaughtUp(endOffset);
        }
        else
        {
            read.seenOffset = queue.offset(index);
            read.sentOffset = read.seenOffset;
        }

        return true;
    }

    private boolean sweep(
        final QueueCursor cursor, final LastValueSource read, final QueueValues queue, final long endOffset)
    {
        final BitSet changed = read.changedSlots;
        for (int index = queue.indexOf(read.seenOffset); index < queue.size(); index = after(cursor, queue, index))
        {
            if (null != queue.value(index))
            {
                changed.set(queue.value(index).slot());
            }
        }
        read.seenOffset = endOffset;
        read.passEndOffset = 0 == read.nextSlot ? endOffset : read.passEndOffset;

        int slot = changed.nextSetBit(read.nextSlot);
        while (slot >= 0 && budget.isLeft() && take(read, read.topic.slot(slot)))
        {
            slot = changed.nextSetBit(slot + 1);
        }
        if (!publisher.claim())
        {
            return false;
        }

        changed.clear(read.nextSlot, slot < 0 ? Integer.MAX_VALUE : slot);
        read.nextSlot = Math.max(0, slot);
        if (changed.isEmpty())
        {
            read.onCaughtUp(endOffset);
        }
        else if (slot < 0)
        {
            read.sentOffset = read.passEndOffset;
            read.settledOffset = read.passEndOffset;
            read.isSnapshotEndDue = read.isInSnapshot;
        }

        return true;
    }

    /** The next index whose value the router has not ruled out. */
    private static int after(final QueueCursor cursor, final QueueValues queue, final int index)
    {
        final long offset = queue.offset(index) + 1;
        final long candidate = cursor.nextCandidate(offset);

        return candidate == offset ? index + 1 : queue.indexOf(candidate);
    }

    private boolean wants(final QueueCursor cursor, final LastValue value)
    {
        value.wrapKey(key);

        return cursor.selection.wantsTag(value.tagHash()) && cursor.selection.wantsKey(key, 0, key.capacity());
    }

    /** Add a value to the frame, or pass one that the client does not need. Returns false if the frame is full. */
    private boolean take(final LastValueSource read, final LastValue value)
    {
        final QueueCursor cursor = read.cursor;
        budget.onBytes(VALUE_LENGTH);
        return null == value || value.queueId() != cursor.queue.queueId() || !wants(cursor, value) ||
            value.isMarker() && value.queueOffset() < read.snapshotOffset || publisher.add(value);
    }
}
