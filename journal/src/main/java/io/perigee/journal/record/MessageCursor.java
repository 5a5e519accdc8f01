package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Walks through the messages of a record: one of a record of type {@link RecordType#MESSAGE}, those of the entries of a
 * batch record, and none of another type. Before the first message, the accessors describe the record itself. The
 * record must be valid. One owner.
 */
public final class MessageCursor
{
    private final RecordView view = new RecordView();
    /** Created for the first entry that is expanded. */
    private UnsafeBuffer expanded;
    /** Keys and properties of a delta entry; created for the first one. */
    private UnsafeBuffer attributes;
    /** Of the entry whose attributes were copied; 0 for none. */
    private int attributesDistance;
    private DirectBuffer buffer;
    private int record;
    private int type;
    private long recordPosition;
    private int distance;
    private boolean isAtMessage;

    /** Go before the first message of the record at a position of the log. */
    public MessageCursor wrap(final DirectBuffer recordBuffer, final int offset, final long position)
    {
        buffer = recordBuffer;
        record = offset;
        type = RecordLayout.type(recordBuffer, offset);
        recordPosition = position;
        distance = 0;
        attributesDistance = 0;
        isAtMessage = false;

        return this;
    }

    /** Go to the next message; false if there is none. */
    public boolean next()
    {
        final int next = isAtMessage ? distance + storedLength() :
            RecordType.isBatch(type) ? RecordLayout.headerLength(buffer, record) : 0;
        if (!RecordType.isOfQueues(type) || next >= RecordLayout.length(buffer, record))
        {
            return false;
        }
        distance = next;
        isAtMessage = true;

        return true;
    }

    /** Go to the message at a position of the log; false if none starts there. A body can imitate an entry. */
    public boolean seek(final long position)
    {
        if (position < position())
        {
            wrap(buffer, record, recordPosition);
        }
        boolean hasMessage = isAtMessage || next();
        while (hasMessage && position() < position)
        {
            hasMessage = next();
        }

        return hasMessage && position() == position;
    }

    /**
     * Go to a message without a walk. The distance must come from a consume queue, because a body can imitate an entry.
     *
     * @return false if no message fits there.
     */
    public boolean moveTo(final int newDistance)
    {
        final int room = RecordLayout.length(buffer, record) - newDistance;
        isAtMessage = !RecordType.isBatch(type) ? 0 == newDistance && RecordType.isOfQueues(type) :
            room >= BatchLayout.SHORT_HEADER_LENGTH &&
            newDistance == BatchLayout.distance(buffer, record + newDistance) &&
            room >= BatchLayout.entryLength(buffer, record + newDistance);
        distance = isAtMessage ? newDistance : 0;

        return isAtMessage;
    }

    /** Whether the cursor is at a message. */
    public boolean isAtMessage()
    {
        return isAtMessage;
    }

    /** Position of the message in the log. */
    public long position()
    {
        return recordPosition + distance;
    }

    /** Bytes from the start of the record to the entry of the message; 0 if the record is the message. */
    public int distance()
    {
        return distance;
    }

    /** Length of the message as it is delivered. */
    public int length()
    {
        return 0 == distance ?
            RecordLayout.length(buffer, record) : BatchLayout.expandedLength(buffer, record, record + distance);
    }

    /** Length of the message in the log. */
    public int storedLength()
    {
        return 0 == distance ? RecordLayout.length(buffer, record) : BatchLayout.entryLength(buffer, record + distance);
    }

    public int topicId()
    {
        return 0 == distance ?
            RecordLayout.topicId(buffer, record) : BatchLayout.topicId(buffer, record, record + distance);
    }

    public int queueId()
    {
        return 0 == distance ?
            RecordLayout.queueId(buffer, record) : BatchLayout.queueId(buffer, record, record + distance);
    }

    public long queueOffset()
    {
        return 0 == distance ?
            RecordLayout.queueOffset(buffer, record) : BatchLayout.queueOffset(buffer, record, record + distance);
    }

    public int tagHash()
    {
        return 0 == distance ?
            (int)RecordLayout.tagHash(buffer, record) : BatchLayout.tagHash(buffer, record, record + distance);
    }

    public long term()
    {
        return RecordLayout.term(buffer, record);
    }

    public long storeTimestampMs()
    {
        return RecordLayout.storeTimestampMs(buffer, record);
    }

    public long storeTimestampUs()
    {
        return RecordTimes.storeUs(buffer, record);
    }

    /** Holds the keys and properties of the message, until the cursor moves. */
    public DirectBuffer buffer()
    {
        if (!isDelta())
        {
            return buffer;
        }
        if (null == attributes)
        {
            attributes = new UnsafeBuffer(new byte[BatchLayout.MAX_DELTA_ATTRIBUTES_LENGTH]);
        }
        if (distance != attributesDistance)
        {
            BatchLayout.copyAttributes(buffer, record, record + distance, attributes);
            attributesDistance = distance;
        }

        return attributes;
    }

    /** Start of the keys in the {@link #buffer()}. The properties follow them. */
    public int keysOffset()
    {
        return 0 == distance ? record + RecordLayout.headerLength(buffer, record) :
            isDelta() ? 0 : BatchLayout.payloadOffset(buffer, record + distance);
    }

    public int keysLength()
    {
        return 0 == distance ?
            RecordLayout.keysLength(buffer, record) : BatchLayout.keysLength(buffer, record + distance);
    }

    public int propertiesLength()
    {
        return 0 == distance ?
            RecordLayout.propertiesLength(buffer, record) : BatchLayout.propertiesLength(buffer, record + distance);
    }

    public int bodyLength()
    {
        return 0 == distance ? RecordLayout.bodyLength(buffer, record) :
            BatchLayout.payloadLength(buffer, record + distance) - keysLength() - propertiesLength();
    }

    /** As {@link RecordView#originLength()}. A batch record has an origin only if its producer id is -1. */
    public int originLength()
    {
        return 0 == distance || -1 == buffer.getLong(record + RecordLayout.PRODUCER_ID_OFFSET) ?
            view().originLength() : 0;
    }

    /** Write the {@link #length()} bytes of the message as it is delivered, with its position. */
    public void copyTo(final MutableDirectBuffer target)
    {
        if (0 == distance)
        {
            target.putBytes(0, buffer, record, length());
            target.putLong(RecordLayout.DELIVERED_POSITION_OFFSET, recordPosition, LITTLE_ENDIAN);
        }
        else
        {
            BatchLayout.expand(buffer, record, record + distance, position(), target, 0, length());
        }
    }

    /** The message as a record of its own, until the next call. Copies the message of an entry. */
    public RecordView view()
    {
        if (0 == distance)
        {
            return view.wrap(buffer, record);
        }
        if (null == expanded)
        {
            expanded = new UnsafeBuffer(new byte[BatchLayout.MAX_LENGTH]);
        }
        copyTo(expanded);

        return view.wrap(expanded, 0);
    }

    private boolean isDelta()
    {
        return 0 != distance && BatchLayout.isDelta(buffer, record + distance);
    }
}
