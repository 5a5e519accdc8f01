package io.perigee.broker.delivery;

import io.perigee.broker.lastvalue.LastValue;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RecordPartEncoder;
import io.perigee.protocol.RecordsEncoder;
import io.perigee.protocol.SnapshotMarkEncoder;
import io.perigee.transport.Link;
import org.agrona.MutableDirectBuffer;

import java.util.ArrayList;

import static io.perigee.broker.delivery.RecordPublisher.PART_HEADER_LENGTH;
import static io.perigee.broker.delivery.RecordPublisher.RECORDS_HEADER_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Encodes the frames of a pull that reads last values. Their next offset is the one at which a later pull resumes. Part
 * of delivery.
 */
final class LastValuePublisher
{
    private final RecordPublisher records;
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final RecordsEncoder recordsEncoder = new RecordsEncoder();
    private final RecordPartEncoder partEncoder = new RecordPartEncoder();
    private final SnapshotMarkEncoder markEncoder = new SnapshotMarkEncoder();
    private final ArrayList<LastValue> values = new ArrayList<>();
    private PullSession pull;
    private int maxLength;
    private int totalLength;

    /**
     * @param records notes the sessions that have no room.
     */
    LastValuePublisher(final RecordPublisher records)
    {
        this.records = records;
    }

    /** Begin a frame without values. */
    void begin(final PullSession newPull)
    {
        pull = newPull;
        maxLength = pull.session().link().maxFrameLengthBytes() - RECORDS_HEADER_LENGTH;
        totalLength = 0;
        values.clear();
    }

    /** Add a value; false if the frame or the credit has no room. One that is longer than a frame stands alone. */
    boolean add(final LastValue value)
    {
        if (!values.isEmpty() &&
            (value.length() > maxLength - totalLength || pull.sentBytes + totalLength >= pull.creditLimit))
        {
            return false;
        }
        values.add(value);
        totalLength += value.length();

        return true;
    }

    /** Returns false if the transport has no room now. Otherwise {@link #commit} must follow. */
    boolean claim()
    {
        return !hasFrame() || records.claim(pull.session(), RECORDS_HEADER_LENGTH + totalLength);
    }

    /** Send the frame; false if there was nothing to send. */
    boolean commit(final long endOffset)
    {
        pull.sentBytes += totalLength;
        pull.queue().sentMessages += values.size();
        if (!hasFrame())
        {
            return !values.isEmpty() && beginParts(values.get(0), endOffset);
        }

        final DeliverySession session = pull.session();
        final MutableDirectBuffer buffer = session.link().claimedBuffer();
        recordsEncoder.wrapAndApplyHeader(buffer, session.link().claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .pullId(pull.id())
            .nextQueueOffset(pull.sentOffset())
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

        return commit(pull);
    }

    /** Send the next part of a long value; false if the transport has no room now. */
    boolean sendPart(final PullSession parted, final long endOffset)
    {
        final DeliverySession session = parted.session();
        final Link link = session.link();
        final int length = Math.min(
            parted.longValueLength - parted.partOffset, link.maxFrameLengthBytes() - PART_HEADER_LENGTH & ~7);
        if (!records.claim(session, PART_HEADER_LENGTH + length))
        {
            return false;
        }

        partEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .pullId(parted.id())
            .nextQueueOffset(parted.sentOffset())
            .maxQueueOffset(endOffset)
            .recordLengthBytes(parted.longValueLength)
            .recordOffset(parted.partOffset)
            .suggestedBrokerId(0)
            .putSlice(parted.longValue, parted.partOffset, length);
        parted.partOffset += length;
        if (parted.longValueLength == parted.partOffset)
        {
            parted.longValueLength = 0;
            parted.partOffset = 0;
        }

        return commit(parted);
    }

    /** Send the start or the end of a snapshot; false if the transport has no room now. */
    boolean sendMark(final PullSession marked, final boolean isEnd, final long queueOffset)
    {
        final DeliverySession session = marked.session();
        if (!records.claim(session, MessageHeaderEncoder.ENCODED_LENGTH + SnapshotMarkEncoder.BLOCK_LENGTH))
        {
            return false;
        }

        markEncoder.wrapAndApplyHeader(session.link().claimedBuffer(), session.link().claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .pullId(marked.id())
            .queueOffset(queueOffset)
            .isEnd(isEnd ? 1 : 0);

        return commit(marked);
    }

    /** A frame without values confirms a pull. */
    private boolean hasFrame()
    {
        return values.isEmpty() ? pull.isUnconfirmed : totalLength <= maxLength;
    }

    private boolean beginParts(final LastValue value, final long endOffset)
    {
        pull.longValue = pull.longValue.length < value.length() ? new byte[value.record().length] : pull.longValue;
        pull.longValueLength = value.length();
        System.arraycopy(value.record(), 0, pull.longValue, 0, value.length());

        return sendPart(pull, endOffset);
    }

    private static boolean commit(final PullSession sent)
    {
        sent.session().link().commit();
        sent.isUnconfirmed = false;

        return true;
    }
}
