package io.perigee.client.internal.shared;

import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.watch.WatchList;
import org.agrona.DirectBuffer;
import org.agrona.collections.Object2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The keys of a topic at one broker for which an application holds a last value. A snapshot has no tombstones for the
 * keys that were deleted before it, so a reader that ignores the start of a snapshot gets them from here:
 * <ol>
 * <li>At the start of a snapshot, the keys of its queue become <i>unconfirmed</i>.</li>
 * <li>Each message confirms or deletes its key.</li>
 * <li>At the end of the snapshot, each unconfirmed key gets a tombstone.</li>
 * </ol>
 * Keys that have left the watch list are dropped whenever the number of keys has doubled. Entries are reused, so
 * messages allocate only while the number of keys grows. Belongs to one thread.
 */
public final class HeldKeys
{
    /** The position of a tombstone that is in no log. */
    private static final long NO_POSITION = -1;
    private static final int MIN_SWEEP_COUNT = 1024;

    private final Map<Key, Key> held = new Object2ObjectHashMap<>();
    private final ArrayDeque<Key> unused = new ArrayDeque<>();
    /** By the id of a queue. */
    private final List<Queue> queues = new ArrayList<>();
    private final UnsafeBuffer keyBuffer = new UnsafeBuffer();
    private final UnsafeBuffer record = new UnsafeBuffer(new byte[0]);
    private final RecordHeaderEncoder header = new RecordHeaderEncoder();
    private final RecordView tombstone = new RecordView();
    private Key probe = new Key();
    private WatchList<?> watchList;
    private int sweepCount = MIN_SWEEP_COUNT;

    /** @param list of the subscriber that reads the topic now; null if it reads all keys. */
    public void watchList(final WatchList<?> list)
    {
        watchList = list;
    }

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
            if (null != watchList && held.size() >= sweepCount)
            {
                dropUnwatched();
            }
            key = probe;
            key.readTag(message);
            held.put(key, key);
            probe = unused.isEmpty() ? new Key() : unused.pop();
        }
        else if (key.tagHash != message.tagHash())
        {
            key.readTag(message);
        }
        key.moveTo(queue(message.queueId()).confirmed);
    }

    /** @param queueCount of the topic. The keys of queues that it has lost are unconfirmed too. */
    public void onSnapshotStart(final int queueId, final int queueCount)
    {
        final Queue queue = queue(queueId);
        for (final Key key : queue.deleted)
        {
            if (null == held.putIfAbsent(key, key))
            {
                key.moveTo(queue.unconfirmed);
            }
        }
        queue.deleted.clear();
        queue.deletedBytes = 0;
        queue.confirmed.moveAllTo(queue.unconfirmed);
        for (int lostId = queueCount; lostId < queues.size(); lostId++)
        {
            queues.get(lostId).confirmed.moveAllTo(queue.unconfirmed);
            queues.get(lostId).unconfirmed.moveAllTo(queue.unconfirmed);
        }
    }

    /** The tombstone of an unconfirmed key, until {@link #onMessage} gets it; null if the queue has no such key. */
    public RecordView nextTombstone(final int topicId, final int queueId, final long queueOffset, final long timeMs)
    {
        final Key key = queue(queueId).unconfirmed.first;
        if (null == key)
        {
            return null;
        }

        final int payloadLength = key.length + key.tagLength;
        final int length = RecordLayout.recordLength(payloadLength);
        if (length > record.capacity())
        {
            record.wrap(new byte[length]);
        }
        record.setMemory(0, length, (byte)0);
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
        key.moveTo(null);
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

    private void dropUnwatched()
    {
        for (int i = 0; i < queues.size(); i++)
        {
            dropUnwatched(queues.get(i).confirmed);
            dropUnwatched(queues.get(i).unconfirmed);
        }
        sweepCount = Math.max(MIN_SWEEP_COUNT, 2 * held.size());
    }

    private void dropUnwatched(final KeyList keys)
    {
        Key next;
        for (Key key = keys.first; null != key; key = next)
        {
            next = key.next;
            keyBuffer.wrap(key.bytes);
            if (WatchList.NEVER == watchList.since(keyBuffer, 0, key.length))
            {
                held.remove(key);
                key.moveTo(null);
                unused.push(key);
            }
        }
    }

    private Queue queue(final int queueId)
    {
        while (queues.size() <= queueId)
        {
            queues.add(new Queue());
        }
        return queues.get(queueId);
    }

    /** Links its keys through their own fields, so that a key changes its list without an allocation or a search. */
    private static final class KeyList
    {
        private Key first;

        private void moveAllTo(final KeyList other)
        {
            while (null != first && this != other)
            {
                first.moveTo(other);
            }
        }
    }

    private static final class Queue
    {
        private final KeyList confirmed = new KeyList();
        private final KeyList unconfirmed = new KeyList();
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
        /** Null unless the key is held. */
        private KeyList list;
        private Key previous;
        private Key next;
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

        /** @param target null to leave the current list. */
        private void moveTo(final KeyList target)
        {
            if (target == list)
            {
                return;
            }
            if (null != next)
            {
                next.previous = previous;
            }
            if (null != previous)
            {
                previous.next = next;
            }
            else if (null != list)
            {
                list.first = next;
            }

            list = target;
            previous = null;
            next = null == target ? null : target.first;
            if (null != next)
            {
                next.previous = this;
            }
            if (null != target)
            {
                target.first = this;
            }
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
