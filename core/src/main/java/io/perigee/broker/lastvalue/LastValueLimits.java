package io.perigee.broker.lastvalue;

import io.perigee.broker.append.RecordWriter;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.SenderField;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.protocol.LastValueBounds.MOST_KEYS;
import static io.perigee.protocol.LastValueBounds.MOST_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The limits of a topic's last values. They are the body of a LAST_VALUES record: two i32 in this order.
 *
 * @param maxKeys        0 if the topic keeps no values.
 * @param maxLengthBytes of the key, properties and body of a message together.
 */
public record LastValueLimits(int maxKeys, int maxLengthBytes)
{
    static final LastValueLimits NONE = new LastValueLimits(0, 0);
    static final int BODY_LENGTH = 2 * Integer.BYTES;
    static final int MOST_RECORD_LENGTH = RecordLayout.maxRecordLength(SenderField.MAX_LENGTH + MOST_LENGTH);

    /** Counted for each value besides its length: its header, and its place in the table. */
    private static final int OVERHEAD_LENGTH = 160;
    private static final int MOST_SPARE_SLOTS = 1024;

    static LastValueLimits of(final RecordView record)
    {
        return new LastValueLimits(
            record.buffer().getInt(record.bodyOffset(), LITTLE_ENDIAN),
            record.buffer().getInt(record.bodyOffset() + Integer.BYTES, LITTLE_ENDIAN));
    }

    /** Append the record that gives a topic these limits, with the result of the writer. */
    public long append(final RecordWriter writer, final int topicId)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[BODY_LENGTH]);
        body.putInt(0, maxKeys, LITTLE_ENDIAN);
        body.putInt(Integer.BYTES, maxLengthBytes, LITTLE_ENDIAN);
        return writer.appendMetadata(RecordType.LAST_VALUES, topicId, body, BODY_LENGTH);
    }

    boolean isValid()
    {
        return maxKeys > 0 && maxKeys <= MOST_KEYS && maxLengthBytes > 0 && maxLengthBytes <= MOST_LENGTH;
    }

    /** Values and deletion markers together, so that a full topic still keeps some markers. */
    int slotCount()
    {
        return maxKeys + Math.min(maxKeys, MOST_SPARE_SLOTS);
    }

    long reservedBytes()
    {
        return (long)slotCount() * (maxLengthBytes + OVERHEAD_LENGTH);
    }

    /** A delayed message that was sent before the limits were set may not fit. */
    boolean fits(final MessageCursor message)
    {
        return fits(message.keysLength(), message.keysLength() + message.propertiesLength() + message.bodyLength());
    }

    boolean fits(final int keyLength, final int payloadLength)
    {
        return keyLength > 0 && payloadLength <= maxLengthBytes;
    }
}
