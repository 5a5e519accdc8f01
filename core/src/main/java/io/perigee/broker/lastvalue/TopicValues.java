package io.perigee.broker.lastvalue;

import io.perigee.journal.index.KeyHash;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordLayout;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The last values of one topic, by key and by queue. A key has one value, in the queue of its last message. The marker
 * of a deleted key stays until its slot is needed, for readers that have the old value.
 */
public final class TopicValues
{
    private static final int INITIAL_BUCKETS = 64;
    /** So that values of slightly different lengths share an array. */
    private static final int RECORD_ALIGNMENT = 32;

    final int topicId;
    LastValueLimits limits;

    private final ArrayList<LastValue> slots = new ArrayList<>();
    private final UnsafeBuffer stored = new UnsafeBuffer(0, 0);
    private QueueValues[] queues = {};
    private LastValue[] buckets = new LastValue[INITIAL_BUCKETS];
    private LastValue free;
    private LastValue oldestMarker;
    private LastValue newestMarker;
    private int usedCount;

    TopicValues(final int topicId, final LastValueLimits limits)
    {
        this.topicId = topicId;
        this.limits = limits;
    }

    static long hash(final MessageCursor message)
    {
        return KeyHash.STANDARD.hash(
            0, message.topicId(), message.buffer(), message.keysOffset(), message.keysLength());
    }

    public QueueValues queue(final int queueId)
    {
        if (queueId >= queues.length)
        {
            queues = Arrays.copyOf(queues, queueId + 1);
        }
        if (null == queues[queueId])
        {
            queues[queueId] = new QueueValues(queueId);
        }

        return queues[queueId];
    }

    /** Free the values of a topic that keeps them no longer. A pull may still refer to it, or to one of them. */
    void clear()
    {
        for (final LastValue value : slots)
        {
            value.next = null;
            value.olderMarker = null;
            value.newerMarker = null;
        }
        slots.clear();
        slots.trimToSize();
        queues = new QueueValues[0];
        buckets = new LastValue[INITIAL_BUCKETS];
        free = null;
        oldestMarker = null;
        newestMarker = null;
        usedCount = 0;
    }

    public LastValue slot(final int slot)
    {
        return slots.get(slot);
    }

    /** With the free ones. It falls only at {@link #clear()}. */
    public int slotCount()
    {
        return slots.size();
    }

    /** The queues that have had a value, in the order of their ids. */
    public List<QueueValues> queues()
    {
        return Arrays.stream(queues).filter(Objects::nonNull).filter((queue) -> queue.endOffset > 0).toList();
    }

    /** Enter the next message of its queue. A reader may have a value of an unknown key, so its marker counts too. */
    void put(final MessageCursor message)
    {
        final int keyHash = (int)hash(message);
        final LastValue known = find(message, keyHash);
        if (message.bodyLength() > 0 || null == known || !known.isMarker)
        {
            store(known, message, keyHash);
        }
    }

    /** Enter a value or marker of a snapshot; false if its key is there already, or the limits leave no slot. */
    boolean restore(final MessageCursor message)
    {
        final int keyHash = (int)hash(message);

        return null == find(message, keyHash) && store(null, message, keyHash);
    }

    /** Change the limits, and drop the markers that they have no slots for. */
    void limit(final LastValueLimits newLimits)
    {
        limits = newLimits;
        dropMarkers(limits.slotCount());
    }

    private boolean store(final LastValue known, final MessageCursor message, final int keyHash)
    {
        final LastValue value = null == known ? newValue(keyHash) : unlist(known);
        if (null == value)
        {
            return false;
        }

        value.length = message.length();
        if (value.record.length < value.length)
        {
            value.record = new byte[BitUtil.align(value.length, RECORD_ALIGNMENT)];
        }
        stored.wrap(value.record);
        message.copyTo(stored);
        value.tagHash = message.tagHash();
        value.queueId = message.queueId();
        value.queueOffset = message.queueOffset();
        value.isMarker = 0 == message.bodyLength();
        queue(value.queueId).add(value);
        if (value.isMarker)
        {
            listMarker(value);
        }

        return true;
    }

    /** The value or marker of a key; null if it has neither. */
    public LastValue find(final DirectBuffer key, final int offset, final int length)
    {
        return find(key, offset, length, (int)KeyHash.STANDARD.hash(0, topicId, key, offset, length));
    }

    private LastValue find(final MessageCursor message, final int keyHash)
    {
        return find(message.buffer(), message.keysOffset(), message.keysLength(), keyHash);
    }

    private LastValue find(final DirectBuffer key, final int offset, final int length, final int keyHash)
    {
        LastValue value = buckets[keyHash & buckets.length - 1];
        while (null != value && !(keyHash == value.keyHash && hasKey(value, key, offset, length)))
        {
            value = value.next;
        }

        return value;
    }

    private boolean hasKey(final LastValue value, final DirectBuffer key, final int offset, final int length)
    {
        stored.wrap(value.record);
        final int start = RecordLayout.headerLength(stored, 0);
        boolean isEqual = length == RecordLayout.keysLength(stored, 0);
        int i = 0;
        for (; isEqual && i + Long.BYTES <= length; i += Long.BYTES)
        {
            isEqual = stored.getLong(start + i) == key.getLong(offset + i);
        }
        for (; isEqual && i < length; i++)
        {
            isEqual = value.record[start + i] == key.getByte(offset + i);
        }

        return isEqual;
    }

    /** Null if values fill all slots, which only messages that the sequencer has not checked can cause. */
    private LastValue newValue(final int keyHash)
    {
        dropMarkers(limits.slotCount() - 1);
        if (usedCount >= limits.slotCount())
        {
            return null;
        }
        if (null == free)
        {
            addSlot();
        }

        final LastValue value = free;
        free = value.next;
        value.keyHash = keyHash;
        addToBucket(value);
        usedCount++;

        return value;
    }

    /** All slots are in use. */
    private void addSlot()
    {
        if (slots.size() == buckets.length)
        {
            buckets = new LastValue[2 * buckets.length];
            slots.forEach(this::addToBucket);
        }
        free = new LastValue(slots.size());
        slots.add(free);
    }

    private void addToBucket(final LastValue value)
    {
        final int bucket = value.keyHash & buckets.length - 1;
        value.next = buckets[bucket];
        buckets[bucket] = value;
    }

    private void dropMarkers(final int maxUsedCount)
    {
        while (usedCount > maxUsedCount && null != oldestMarker)
        {
            final LastValue marker = unlist(oldestMarker);
            final QueueValues queue = queues[marker.queueId];
            queue.completeOffset = Math.max(queue.completeOffset, marker.queueOffset + 1);
            removeFromBucket(marker);
            marker.queueId = LastValue.NO_QUEUE;
            marker.next = free;
            free = marker;
            usedCount--;
        }
    }

    private void removeFromBucket(final LastValue value)
    {
        final int bucket = value.keyHash & buckets.length - 1;
        if (value == buckets[bucket])
        {
            buckets[bucket] = value.next;
            return;
        }

        LastValue previous = buckets[bucket];
        while (value != previous.next)
        {
            previous = previous.next;
        }
        previous.next = value.next;
    }

    private void listMarker(final LastValue marker)
    {
        marker.olderMarker = newestMarker;
        marker.newerMarker = null;
        if (null == newestMarker)
        {
            oldestMarker = marker;
        }
        else
        {
            newestMarker.newerMarker = marker;
        }
        newestMarker = marker;
    }

    /** Remove a value from its queue, and from the list of markers. */
    private LastValue unlist(final LastValue value)
    {
        queues[value.queueId].remove(value);
        if (value.isMarker)
        {
            if (null == value.olderMarker)
            {
                oldestMarker = value.newerMarker;
            }
            else
            {
                value.olderMarker.newerMarker = value.newerMarker;
            }
            if (null == value.newerMarker)
            {
                newestMarker = value.olderMarker;
            }
            else
            {
                value.newerMarker.olderMarker = value.olderMarker;
            }
        }

        return value;
    }
}
