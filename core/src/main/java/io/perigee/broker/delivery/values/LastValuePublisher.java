package io.perigee.broker.delivery.values;

import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.lastvalue.LastValue;
import io.perigee.protocol.RecordPartEncoder;
import io.perigee.protocol.RecordsEncoder;
import io.perigee.protocol.SnapshotMarkEncoder;
import org.agrona.MutableDirectBuffer;

import java.util.ArrayList;

import static io.perigee.broker.delivery.pull.RecordPublisher.RECORDS_HEADER_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Encodes the frames of a pull that reads last values. Their next offset is the one at which a later pull resumes. Part
 * of delivery.
 */
public final class LastValuePublisher
{
    private final RecordPublisher records;
    private final RecordsEncoder recordsEncoder = new RecordsEncoder();
    private final RecordPartEncoder partEncoder = new RecordPartEncoder();
    private final SnapshotMarkEncoder markEncoder = new SnapshotMarkEncoder();
    private final ArrayList<LastValue> values = new ArrayList<>();
    private QueueCursor cursor;
    private int maxLength;
    private int totalLength;

    /**
     * @param records notes the sessions that have no room.
     */
    public LastValuePublisher(final RecordPublisher records)
    {
        this.records = records;
    }

    /** Begin a frame without values. */
    public void begin(final QueueCursor newCursor)
    {
        cursor = newCursor;
        maxLength = cursor.pull.session().link().maxFrameLengthBytes() - RECORDS_HEADER_LENGTH;
        totalLength = 0;
        values.clear();
    }

    /** Add a value; false if the frame or the credit has no room. One that is longer than a frame stands alone. */
    public boolean add(final LastValue value)
    {
        if (!values.isEmpty() &&
            (value.length() > maxLength - totalLength ||
            cursor.pull.sentBytes + totalLength >= cursor.pull.creditLimit))
        {
            return false;
        }
        values.add(value);
        totalLength += value.length();

        return true;
    }

    /** Returns false if the transport has no room now. Otherwise {@link #commit} must follow. */
    public boolean claim()
    {
        return !hasFrame() ||
            records.claim(cursor.pull.session(), recordsEncoder, RecordsEncoder.recordsHeaderLength() + totalLength);
    }

    /** Send the frame; false if there was nothing to send. */
    public boolean commit(final long endOffset)
    {
        cursor.pull.sentBytes += totalLength;
        cursor.queue.sentMessages += values.size();
        cursor.pull.session().activity.messages += values.size();
        if (!hasFrame())
        {
            return !values.isEmpty() && beginParts(values.get(0), endOffset);
        }

        final MutableDirectBuffer buffer = recordsEncoder.buffer();
        recordsEncoder.pullId(cursor.pull.id())
            .nextQueueOffset(cursor.source().sentOffset())
            .maxQueueOffset(endOffset)
            .recordCount(values.size())
            .suggestedBrokerId(0)
            .reserved(0);
        buffer.putInt(recordsEncoder.limit(), totalLength, LITTLE_ENDIAN);
        int target = recordsEncoder.limit() + RecordsEncoder.recordsHeaderLength();
        for (int i = 0; i < values.size(); i++)
        {
            final LastValue value = values.get(i);
            buffer.putBytes(target, value.record(), 0, value.length());
            target += value.length();
        }

        return commit(cursor);
    }

    /** Send the next part of a long value; false if the transport has no room now. */
    public boolean sendPart(final QueueCursor parted, final long endOffset)
    {
        final int length = records.claimPart(parted.pull, partEncoder, parted.longValueLength);
        if (0 == length)
        {
            return false;
        }

        partEncoder.nextQueueOffset(parted.source().sentOffset())
            .maxQueueOffset(endOffset)
            .suggestedBrokerId(0)
            .putSlice(parted.longValue, parted.pull.partOffset, length);
        parted.pull.partOffset += length;
        if (parted.longValueLength == parted.pull.partOffset)
        {
            parted.longValueLength = 0;
            parted.pull.partOffset = 0;
        }

        return commit(parted);
    }

    /** Send the start or the end of a snapshot; false if the transport has no room now. */
    boolean sendMark(final QueueCursor marked, final boolean isEnd, final long queueOffset)
    {
        if (!records.claim(marked.pull.session(), markEncoder, 0))
        {
            return false;
        }

        markEncoder.pullId(marked.pull.id())
            .queueOffset(queueOffset)
            .isEnd(isEnd ? 1 : 0);

        return commit(marked);
    }

    /** A frame without values confirms a pull. */
    private boolean hasFrame()
    {
        return values.isEmpty() ? cursor.pull.isUnconfirmed : totalLength <= maxLength;
    }

    private boolean beginParts(final LastValue value, final long endOffset)
    {
        cursor.longValue =
            cursor.longValue.length < value.length() ? new byte[value.record().length] : cursor.longValue;
        cursor.longValueLength = value.length();
        System.arraycopy(value.record(), 0, cursor.longValue, 0, value.length());

        return sendPart(cursor, endOffset);
    }

    private static boolean commit(final QueueCursor sent)
    {
        sent.pull.session().commit();
        sent.pull.isUnconfirmed = false;

        return true;
    }
}
