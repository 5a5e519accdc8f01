package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.internal.shared.NameChecks;
import org.agrona.BitUtil;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Object2IntHashMap;

import java.util.ArrayList;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The outputs that are not known to be stored, in their order. An entry has an address, which never changes.
 * <pre>
 *   hash i64, topic index i64,
 *   input position i64, tag hash i64, queue i32, flag i32, keys length i32, properties length i32, payload length i64,
 *   keys, properties, body, zeros up to a multiple of 8
 * </pre>
 * The hash covers that of the output before, the topic's name, and the entry from its second line on. It is stored in
 * progress messages, so this layout must not change. For that reason an entry keeps the origin of a relay's copy, which
 * only the send leaves out.
 */
final class OutputBuffer
{
    /** From this length on no further inputs are read. */
    private static final int FULL_LENGTH = 4 * 1024 * 1024;
    private static final int TOPIC_OFFSET = 8;
    private static final int POSITION_OFFSET = 16;
    private static final int TAG_OFFSET = 24;
    private static final int QUEUE_OFFSET = 32;
    private static final int FLAG_OFFSET = 36;
    private static final int KEYS_LENGTH_OFFSET = 40;
    private static final int PROPERTIES_LENGTH_OFFSET = 44;
    private static final int LENGTH_OFFSET = 48;
    private static final int PAYLOAD_OFFSET = 56;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(64 * 1024);
    private final Object2IntHashMap<String> topicIndexes = new Object2IntHashMap<>(-1);
    private final List<String> topics = new ArrayList<>();
    private final OutgoingMessage added = new OutgoingMessage();
    private final OutgoingMessage view = new OutgoingMessage();
    /** Address of the buffer's first byte. */
    private long base;
    private long head;
    private long tail;
    private long removedCount;
    private long addedCount;
    private long lastHash;

    /** Continue after a number of outputs. */
    OutputBuffer(final long count, final long lastHash)
    {
        this.removedCount = count;
        this.addedCount = count;
        this.lastHash = lastHash;
    }

    void add(final long position, final String topic, final int queueId, final OutgoingMessage message)
    {
        added.payloadWithOrigin(message);
        final int at = offset(tail);
        final int end = at + entryLength(added.payloadLength());
        buffer.putLong(end - Long.BYTES, 0);
        buffer.putLong(at + TOPIC_OFFSET, indexOf(topic));
        buffer.putLong(at + POSITION_OFFSET, position, LITTLE_ENDIAN);
        buffer.putLong(at + TAG_OFFSET, message.tagHash(), LITTLE_ENDIAN);
        buffer.putInt(at + QUEUE_OFFSET, queueId, LITTLE_ENDIAN);
        buffer.putInt(at + FLAG_OFFSET, message.userFlag(), LITTLE_ENDIAN);
        buffer.putInt(at + KEYS_LENGTH_OFFSET, added.keysLength(), LITTLE_ENDIAN);
        buffer.putInt(at + PROPERTIES_LENGTH_OFFSET, added.propertiesLength(), LITTLE_ENDIAN);
        buffer.putLong(at + LENGTH_OFFSET, added.payloadLength(), LITTLE_ENDIAN);
        added.copyPayload(buffer, at + PAYLOAD_OFFSET);

        long hash = mix(lastHash, topic.hashCode());
        for (int i = at + POSITION_OFFSET; i < end; i += Long.BYTES)
        {
            hash = mix(hash, buffer.getLong(i, LITTLE_ENDIAN));
        }
        buffer.putLong(at, hash);
        lastHash = hash;
        addedCount++;
        tail += end - at;
    }

    void removeFirst()
    {
        head = next(head);
        removedCount++;
        if (head - base >= 2 * (tail - head))
        {
            System.arraycopy(buffer.byteArray(), offset(head), buffer.byteArray(), 0, (int)(tail - head));
            base = head;
        }
    }

    /** Drop the entries from an address on, and the topics that they have added. Nothing may be added afterwards. */
    void truncate(final long address, final int topicCount)
    {
        tail = address;
        topics.subList(topicCount, topics.size()).clear();
    }

    long head()
    {
        return head;
    }

    long tail()
    {
        return tail;
    }

    boolean isEmpty()
    {
        return head == tail;
    }

    boolean isFull()
    {
        return tail - head >= FULL_LENGTH;
    }

    /** In the whole life of the service; also the number of the first entry. */
    long removedCount()
    {
        return removedCount;
    }

    long addedCount()
    {
        return addedCount;
    }

    long lastHash()
    {
        return lastHash;
    }

    /** All that were sent to, by their indexes. */
    List<String> topics()
    {
        return topics;
    }

    long next(final long address)
    {
        return address + entryLength(buffer.getLong(offset(address) + LENGTH_OFFSET, LITTLE_ENDIAN));
    }

    long hash(final long address)
    {
        return buffer.getLong(offset(address));
    }

    /** Of the entry's input; the largest number for the tail. */
    long position(final long address)
    {
        return address == tail ? Long.MAX_VALUE : buffer.getLong(offset(address) + POSITION_OFFSET, LITTLE_ENDIAN);
    }

    int topicIndex(final long address)
    {
        return (int)buffer.getLong(offset(address) + TOPIC_OFFSET);
    }

    /** Valid until the next call or change. */
    OutgoingMessage message(final long address)
    {
        final int at = offset(address);
        final int keys = at + PAYLOAD_OFFSET;
        final int properties = keys + buffer.getInt(at + KEYS_LENGTH_OFFSET, LITTLE_ENDIAN);
        final int body = properties + buffer.getInt(at + PROPERTIES_LENGTH_OFFSET, LITTLE_ENDIAN);
        final int end = keys + (int)buffer.getLong(at + LENGTH_OFFSET, LITTLE_ENDIAN);

        return view.queueId(buffer.getInt(at + QUEUE_OFFSET, LITTLE_ENDIAN))
            .userFlag(buffer.getInt(at + FLAG_OFFSET, LITTLE_ENDIAN))
            .tagHash(buffer.getLong(at + TAG_OFFSET, LITTLE_ENDIAN))
            .keys(buffer, keys, properties - keys)
            .properties(buffer, properties, body - properties)
            .body(buffer, body, end - body);
    }

    private int indexOf(final String topic)
    {
        final int index = topicIndexes.getValue(NameChecks.checkTopic(topic));
        if (index >= 0)
        {
            return index;
        }
        topicIndexes.put(topic, topics.size());
        topics.add(topic);
        return topics.size() - 1;
    }

    private int offset(final long address)
    {
        return (int)(address - base);
    }

    private static int entryLength(final long payloadLength)
    {
        return BitUtil.align(PAYLOAD_OFFSET + (int)payloadLength, Long.BYTES);
    }

    private static long mix(final long hash, final long word)
    {
        final long product = (hash ^ word) * MULTIPLIER;
        return product ^ product >>> 29;
    }
}
