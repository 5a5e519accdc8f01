package io.perigee.client.internal.shared;

import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Object2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;

/**
 * The keys of a topic at one broker for which an application holds a last value. A snapshot has no tombstones for the
 * keys that were deleted before it, so a reader that ignores the start of a snapshot gets them from here:
 * <ol>
 * <li>At the start of a snapshot, the keys of its queue become <i>unconfirmed</i>.</li>
 * <li>Each message confirms or deletes its key.</li>
 * <li>At the end of the snapshot, each unconfirmed key gets a tombstone.</li>
 * </ol>
 * Entries are reused, so messages allocate only while the number of keys grows. Belongs to one thread.
 */
public final class HeldKeys
{
    /** The position of a tombstone that is in no log. */
    private static final long NO_POSITION = -1;
    private static final int CONFIRMED = -1;

    private final Map<Key, Key> held = new Object2ObjectHashMap<>();
    private final ArrayDeque<Key> unused = new ArrayDeque<>();
    private final Int2ObjectHashMap<Queue> queues = new Int2ObjectHashMap<>();
    private final RecordView tombstone = new RecordView();
    private Key probe = new Key();

    /**
     * The handler has got a message.
     *
     * @param keptBytes of the messages of its queue that the application has yet to consume, with this one.
     */
    public void onMessage(final RecordView message, final long keptBytes)
    {
        probe.readKey(message);
        Key key = held.get(probe);
        if (0 == message.bodyLength())
        {
            if (null != key)
            {
                delete(key, message, keptBytes);
            }
            return;
        }

        if (null == key)
        {
            key = probe;
            key.readTag(message);
            held.put(key, key);
            probe = unused.isEmpty() ? new Key() : unused.pop();
        }
        else if (key.tagHash != message.tagHash())
        {
            key.readTag(message);
        }
        key.queueId = message.queueId();
        key.unconfirmedIn = CONFIRMED;
    }

    /** @param queueCount of the topic. The keys of queues that it has lost are unconfirmed too. */
    public void onSnapshotStart(final int queueId, final int queueCount)
    {
        final Queue queue = queue(queueId);
        queue.deleted.forEach((key) -> held.putIfAbsent(key, key));
        queue.deleted.clear();
        queue.deletedBytes = 0;
        queue.unconfirmed.clear();
        for (final Key key : held.values())
        {
            if (queueId == key.queueId || key.queueId >= queueCount)
            {
                key.unconfirmedIn = queueId;
                queue.unconfirmed.add(key);
            }
        }
    }

    /** The tombstone of an unconfirmed key, until {@link #onMessage} gets it; null if the queue has no such key. */
    public RecordView nextTombstone(final int topicId, final int queueId, final long queueOffset, final long timeMs)
    {
        final ArrayDeque<Key> unconfirmed = queue(queueId).unconfirmed;
        while (!unconfirmed.isEmpty() && queueId != unconfirmed.peek().unconfirmedIn)
        {
            unconfirmed.remove();
        }
        if (unconfirmed.isEmpty())
        {
            return null;
        }

        final Key key = unconfirmed.peek();
        final int payloadLength = key.length + key.tagLength;
        final int length = RecordLayout.recordLength(payloadLength);
        final UnsafeBuffer record = new UnsafeBuffer(new byte[length]);
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        record.putBytes(RecordLayout.HEADER_LENGTH, key.bytes, 0, payloadLength);
        header.wrap(record);
        header.moveTo(0, length - RecordLayout.HEADER_LENGTH - payloadLength, 0);
        header.type(RecordType.MESSAGE).termAndTopic(0, topicId).queueOffset(queueOffset)
            .storeTimestampAndQueue(timeMs, queueId).tagHashAndUserFlag(key.tagHash, 0)
            .bornDelayAndLengths(0, key.length, key.tagLength).publish(length, 0, NO_POSITION);
        return tombstone.wrap(record, 0);
    }

    private void delete(final Key key, final RecordView message, final long keptBytes)
    {
        held.remove(key);
        key.unconfirmedIn = CONFIRMED;
        if (keptBytes <= 0)
        {
            unused.push(key);
            return;
        }

        final Queue queue = queue(message.queueId());
        key.tombstoneLength = message.length();
        queue.deleted.add(key);
        queue.deletedBytes += key.tombstoneLength;
        while (queue.deletedBytes - queue.deleted.element().tombstoneLength >= keptBytes)
        {
            queue.deletedBytes -= queue.deleted.element().tombstoneLength;
            unused.push(queue.deleted.remove());
        }
    }

    private Queue queue(final int queueId)
    {
        return queues.computeIfAbsent(queueId, (id) -> new Queue());
    }

    private static final class Queue
    {
        /** Also has keys that were confirmed since. */
        private final ArrayDeque<Key> unconfirmed = new ArrayDeque<>();
        /** Keys whose tombstones may wait in the cache of a consumer, which a new snapshot can drop. */
        private final ArrayDeque<Key> deleted = new ArrayDeque<>();
        private long deletedBytes;
    }

    private static final class Key
    {
        /** The key, and then the property of its tag. */
        private byte[] bytes = {};
        private int length;
        private int hash;
        private int tagLength;
        private long tagHash;
        private int queueId;
        /** The queue whose snapshot has yet to confirm the key. */
        private int unconfirmedIn = CONFIRMED;
        private int tombstoneLength;

        @Override
        public boolean equals(final Object other)
        {
            return other instanceof final Key key && Arrays.equals(bytes, 0, length, key.bytes, 0, key.length);
        }

        @Override
        public int hashCode()
        {
            return hash;
        }

        private void readKey(final RecordView message)
        {
            length = message.keysLength();
            put(0, message.buffer(), message.keysOffset(), length);
            hash = 0;
            for (int i = 0; i < length; i++)
            {
                hash = 31 * hash + bytes[i];
            }
        }

        private void readTag(final RecordView message)
        {
            final DirectBuffer buffer = message.buffer();
            final int value = TagProperty.find(buffer, message.propertiesOffset(), message.propertiesLength());
            tagHash = message.tagHash();
            tagLength = 0;
            if (PropertiesCodec.NOT_FOUND != value)
            {
                tagLength = TagProperty.PREFIX_LENGTH + PropertiesCodec.valueLength(buffer, value);
                put(length, buffer, value - TagProperty.PREFIX_LENGTH, tagLength);
            }
        }

        private void put(final int index, final DirectBuffer buffer, final int offset, final int count)
        {
            bytes = index + count > bytes.length ? Arrays.copyOf(bytes, index + count) : bytes;
            buffer.getBytes(offset, bytes, index, count);
        }
    }
}
