package io.perigee.broker.delivery;

import io.perigee.broker.lastvalue.LastValue;
import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.broker.lastvalue.QueueValues;
import io.perigee.broker.lastvalue.TopicValues;
import io.perigee.protocol.ErrorCode;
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
final class LastValueReader
{
    /** Values and holes that are examined for one frame. */
    private static final int MAX_EXAMINED = 4096;

    private final LastValueFeed feed;
    private final LastValuePublisher publisher;
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);

    LastValueReader(final LastValueFeed feed, final LastValuePublisher publisher)
    {
        this.feed = feed;
        this.publisher = publisher;
    }

    /** As {@link PullReader#send}. */
    boolean send(final PullSession pull)
    {
        final LastValuePull read = pull.lastValues;
        final long maxOffset = pull.queue().consumeQueue().maxOffset();
        feed.drain();
        final TopicValues topic = feed.table().topic(pull.queue().topicId());
        if (null != pull.scan || null == topic || null != read.topic && topic != read.topic)
        {
            pull.end(null != pull.scan ? ErrorCode.REQUEST_INVALID : ErrorCode.LAST_VALUES_NOT_KEPT);
            return false;
        }

        read.topic = topic;
        final QueueValues queue = topic.queue(pull.queue().queueId());
        final long endOffset = Math.max(maxOffset, queue.endOffset());
        if (pull.longValueLength > 0)
        {
            return publisher.sendPart(pull, endOffset);
        }
        if (read.isSnapshotEndDue)
        {
            return endSnapshot(pull, read);
        }
        // Without any value or marker, all messages of the queue precede the time from which its topic keeps them.
        if (read.needsSnapshot(0 == queue.endOffset() ? endOffset : queue.completeOffset()))
        {
            return startSnapshot(pull, read, endOffset);
        }

        return sendValues(pull, read, queue, endOffset);
    }

    private boolean startSnapshot(final PullSession pull, final LastValuePull read, final long endOffset)
    {
        final boolean isSent = publisher.sendMark(pull, false, endOffset);
        if (isSent)
        {
            read.startSnapshot(endOffset);
        }

        return isSent;
    }

    private boolean endSnapshot(final PullSession pull, final LastValuePull read)
    {
        final boolean isSent = publisher.sendMark(pull, true, read.sentOffset);
        if (isSent)
        {
            read.isSnapshotEndDue = false;
            read.isInSnapshot = false;
            pull.nextOffset = read.sentOffset;
            pull.reportedOffset = PullSession.END_REPORTED;
            pull.lastValues = read.conflates ? read : null;
        }

        return isSent;
    }

    private boolean sendValues(
        final PullSession pull, final LastValuePull read, final QueueValues queue, final long endOffset)
    {
        final long limitOffset = read.isCaughtUp() ? pull.limitOffset(endOffset) : endOffset;
        if (read.sentOffset >= limitOffset && !read.isInSnapshot && !read.isSweeping && !pull.isUnconfirmed)
        {
            pull.nextOffset = Math.min(read.sentOffset, endOffset);
            pull.transition(PullSession.State.LONG_POLL, "all last values were sent");
            return false;
        }
        if (!pull.hasCredit())
        {
            pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return false;
        }

        if (LastValuePull.NONE == read.passEndOffset)
        {
            read.passEndOffset = endOffset;
        }
        else if (read.conflates && read.seenOffset >= read.passEndOffset)
        {
            read.isSweeping = true;
        }

        publisher.begin(pull);
        final boolean isClaimed = read.isSweeping ? sweep(pull, read, queue, endOffset) :
            pass(pull, read, queue, endOffset);

        return isClaimed && publisher.commit(endOffset);
    }

    private boolean pass(
        final PullSession pull, final LastValuePull read, final QueueValues queue, final long endOffset)
    {
        int index = queue.indexOf(read.seenOffset);
        for (int i = 0; index < queue.size() && i < MAX_EXAMINED && take(pull, queue.value(index)); i++)
        {
            index = after(pull, queue, index);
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
        final PullSession pull, final LastValuePull read, final QueueValues queue, final long endOffset)
    {
        final BitSet changed = read.changedSlots;
        for (int index = queue.indexOf(read.seenOffset); index < queue.size(); index = after(pull, queue, index))
        {
            if (null != queue.value(index))
            {
                changed.set(queue.value(index).slot());
            }
        }
        read.seenOffset = endOffset;
        read.passEndOffset = 0 == read.nextSlot ? endOffset : read.passEndOffset;

        int slot = changed.nextSetBit(read.nextSlot);
        for (int i = 0; slot >= 0 && i < MAX_EXAMINED && take(pull, read.topic.slot(slot)); i++)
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
    private static int after(final PullSession pull, final QueueValues queue, final int index)
    {
        final long offset = queue.offset(index) + 1;
        final long candidate = pull.nextCandidate(offset);

        return candidate == offset ? index + 1 : queue.indexOf(candidate);
    }

    private boolean wants(final PullSession pull, final LastValue value)
    {
        if (null == pull.watch)
        {
            return pull.wants(value.tagHash());
        }
        value.wrapKey(key);

        return pull.wants(value.tagHash()) && pull.selection.wantsKey(key, 0, key.capacity());
    }

    /** Add a value to the frame, or pass one that the client does not need. Returns false if the frame is full. */
    private boolean take(final PullSession pull, final LastValue value)
    {
        return null == value || value.queueId() != pull.queue().queueId() || !wants(pull, value) ||
            value.isMarker() && value.queueOffset() < pull.lastValues.snapshotOffset || publisher.add(value);
    }
}
