package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Step;
import io.perigee.journal.record.Words;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ProducerSequence;
import io.perigee.protocol.SendBatchEncoder;
import io.perigee.protocol.SendDelayedEncoder;
import io.perigee.protocol.SendEncoder;
import io.perigee.protocol.SendPartEncoder;
import io.perigee.protocol.SendStepEncoder;
import io.perigee.protocol.StepLayout;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.random.RandomGenerator;

import static io.perigee.client.ClientContext.MAX_MESSAGE_LENGTH;

/**
 * Writes sends to a session. A send takes these steps:
 * <ol>
 * <li>Write its first frame, which may be one of the {@link ShortSends}. An idempotent publisher keeps a copy of the
 * send, always with the full header.</li>
 * <li>Copy a payload that is longer than a frame, and write its parts in further calls of {@link #sendParts()}. Until
 * the last part nothing else may be written.</li>
 * </ol>
 * Each send returns the sequence of its first frame, or a negative transport result if it was not written.
 */
final class SendProxy
{
    /** Length of a Send frame without its payload. */
    static final int SEND_OVERHEAD =
        MessageHeaderEncoder.ENCODED_LENGTH + SendEncoder.BLOCK_LENGTH + SendEncoder.payloadHeaderLength();

    static final int DELAYED_OVERHEAD =
        MessageHeaderEncoder.ENCODED_LENGTH + SendDelayedEncoder.BLOCK_LENGTH + SendEncoder.payloadHeaderLength();
    static final int STEP_OVERHEAD =
        MessageHeaderEncoder.ENCODED_LENGTH + SendStepEncoder.BLOCK_LENGTH + SendStepEncoder.payloadHeaderLength();
    private static final int BATCH_OVERHEAD =
        MessageHeaderEncoder.ENCODED_LENGTH + SendBatchEncoder.BLOCK_LENGTH + SendBatchEncoder.payloadHeaderLength();
    private static final int PART_OVERHEAD =
        MessageHeaderEncoder.ENCODED_LENGTH + SendPartEncoder.BLOCK_LENGTH + SendPartEncoder.payloadHeaderLength();
    private static final long SEND_HEADER = Words.pair(
        SendEncoder.BLOCK_LENGTH | SendEncoder.TEMPLATE_ID << Short.SIZE,
        SendEncoder.SCHEMA_ID | SendEncoder.SCHEMA_VERSION << Short.SIZE);
    private static final int PARTS_PER_CALL = 64;
    private static final int SENDS_PER_CLOCK_READING = 16;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final SendBatchEncoder batchEncoder = new SendBatchEncoder();
    private final SendDelayedEncoder delayedEncoder = new SendDelayedEncoder();
    private final SendStepEncoder stepEncoder = new SendStepEncoder();
    private final SendPartEncoder partEncoder = new SendPartEncoder();
    private final ShortSends shortSends = new ShortSends();
    private final UnsafeBuffer fullHeader = new UnsafeBuffer(new byte[SEND_OVERHEAD]);
    private final ClientContext context;
    private final BrokerSession session;
    private final EpochClock clock;
    private final SendCopies copies;
    private final long producerId;
    private long producerSequence;
    private long copyPosition = InFlightSends.NO_COPY;
    private UnsafeBuffer payload = new UnsafeBuffer(new byte[0]);
    private int payloadLength;
    private int sentLength;
    private int maxMessageLength;
    private int claimedLength;
    private boolean isClaimed;
    private long bornTimestampMs;
    private int sendsLeftWithTimestamp;

    /**
     * @param copies of an idempotent publisher, else null.
     */
    SendProxy(final ClientContext context, final BrokerSession session, final SendCopies copies)
    {
        this.context = context;
        this.session = session;
        this.clock = context.epochClock();
        this.copies = copies;
        this.maxMessageLength = context.get(MAX_MESSAGE_LENGTH);
        this.producerId = null == copies ? 0 : newProducerId(context.random());
    }

    void onSessionOpen()
    {
        shortSends.onSessionOpen(session.handshake().schemaVersion());
        maxMessageLength = Math.min(
            Math.min(context.get(MAX_MESSAGE_LENGTH), session.handshake().maxMessageLengthBytes()),
            null == copies ? Integer.MAX_VALUE : SendCopies.MAX_PAYLOAD_LENGTH);
    }

    int maxMessageLength()
    {
        return maxMessageLength;
    }

    /** Position of the copy of the last send. */
    long copyPosition()
    {
        return copyPosition;
    }

    /** Whether parts of a payload are still to be written. */
    boolean hasParts()
    {
        return sentLength < payloadLength;
    }

    void shrinkBuffers()
    {
        if (null != copies && !hasParts() && !isClaimed() && copies.tryShrink())
        {
            payload = new UnsafeBuffer(new byte[0]);
        }
    }

    /** Longest payload of one frame, 0 without an open session. */
    int maxSliceLength()
    {
        return Math.max(0, session.maxFrameLengthBytes() - SEND_OVERHEAD);
    }

    long send(final int topicId, final OutgoingMessage message)
    {
        final int length = (int)message.payloadLength();
        final int sliceLength = Math.min(length, maxSliceLength());
        session.tracer().beforeSend();
        if (sliceLength == length && shortSends.fits(session.nextSequence(), topicId, message, peekBornTimestampMs()))
        {
            return sendShort(topicId, message, length);
        }

        final long sequence = session.claim(SEND_OVERHEAD + sliceLength);
        if (sequence > 0)
        {
            try
            {
                putHeader(sequence, topicId, message, length, sliceLength);
                putPayload(message, SEND_OVERHEAD, length, sliceLength);
            }
            catch (final RuntimeException ex)
            {
                // The message names bytes that do not exist.
                session.abort();
                throw ex;
            }
            if (sliceLength == length)
            {
                commit(length);
                shortSends.onModel(sequence, bornTimestampMs, message.userFlag());
            }
            else
            {
                commit(SEND_OVERHEAD, payload, 0, length, 1);
            }
            startParts(length, sliceLength);
        }

        return sequence;
    }

    private long sendShort(final int topicId, final OutgoingMessage message, final int length)
    {
        final long sequence = session.claim(ShortSends.OVERHEAD + length);
        if (sequence > 0)
        {
            final MutableDirectBuffer buffer = session.buffer();
            final int payloadOffset = session.offset() + ShortSends.OVERHEAD;
            try
            {
                shortSends.putHeader(buffer, session.offset(), topicId, message, bornTimestampMs(), length);
                message.copyPayload(buffer, payloadOffset);
            }
            catch (final RuntimeException ex)
            {
                session.abort();
                throw ex;
            }
            if (null != copies)
            {
                putHeader(fullHeader, 0, sequence, topicId, message, bornTimestampMs, length, length);
                copyPosition = copies.add(fullHeader, 0, SEND_OVERHEAD, buffer, payloadOffset, length);
                producerSequence++;
            }
            session.commit();
            shortSends.onSent();
        }

        return sequence;
    }

    /** The block of this frame starts like that of a Send. */
    long sendDelayed(final int topicId, final OutgoingMessage message)
    {
        final int length = (int)message.payloadLength();
        final int sliceLength = Math.min(length, session.maxFrameLengthBytes() - DELAYED_OVERHEAD);
        final long sequence = session.claim(DELAYED_OVERHEAD + sliceLength);
        if (sequence > 0)
        {
            try
            {
                putHeader(sequence, topicId, message, length, sliceLength);
                delayedEncoder.wrapAndApplyHeader(session.buffer(), session.offset(), headerEncoder)
                    .delayKind(message.delayKind())
                    .delay(message.delay());
                session.buffer().putInt(delayedEncoder.limit(), sliceLength, SendEncoder.BYTE_ORDER);
                putPayload(message, DELAYED_OVERHEAD, length, sliceLength);
            }
            catch (final RuntimeException ex)
            {
                session.abort();
                throw ex;
            }
            final boolean isWhole = sliceLength == length;
            commit(DELAYED_OVERHEAD,
                isWhole ? session.buffer() : payload, isWhole ? session.offset() + DELAYED_OVERHEAD : 0, length, 1);
            startParts(length, sliceLength);
        }

        return sequence;
    }

    /** Write everything but the body, and leave the claim open. */
    long claim(final int topicId, final OutgoingMessage header, final int length)
    {
        session.tracer().beforeSend();
        final long sequence = session.claim(SEND_OVERHEAD + length, true);
        if (sequence > 0)
        {
            putHeader(sequence, topicId, header, length, length);
            isClaimed = true;
            claimedLength = length;
        }

        return sequence;
    }

    boolean isClaimed()
    {
        return isClaimed;
    }

    void commitClaim()
    {
        isClaimed = false;
        commit(claimedLength);
    }

    void abortClaim()
    {
        if (isClaimed)
        {
            isClaimed = false;
            session.abort();
        }
    }

    /** Send a message that lies in one frame, with the open claim. */
    private void commit(final int length)
    {
        if (null == copies)
        {
            session.commit();
        }
        else
        {
            commit(SEND_OVERHEAD, session.buffer(), session.offset() + SEND_OVERHEAD, length, 1);
        }
    }

    /**
     * Mark the copy of a step if an earlier step has failed: the broker has no record of that in a new session.
     *
     * @return false for a step that the broker is too old for.
     */
    boolean prepareRepeat(final MutableDirectBuffer copy, final int offset, final StepEpoch epoch)
    {
        if (SendStepEncoder.TEMPLATE_ID != templateId(copy, offset))
        {
            return true;
        }

        final int field = offset + MessageHeaderEncoder.ENCODED_LENGTH + SendStepEncoder.epochEncodingOffset();
        if (!epoch.isOpen(copy.getInt(field, SendEncoder.BYTE_ORDER)))
        {
            copy.putInt(field, StepLayout.REFUSED_EPOCH, SendEncoder.BYTE_ORDER);
        }
        return session.handshake().schemaVersion() >= StepLayout.SCHEMA_VERSION;
    }

    /**
     * Write a send of an earlier session again.
     *
     * @param copy   buffer with its copy.
     * @param offset of the copy.
     */
    long repeat(final MutableDirectBuffer copy, final int offset)
    {
        final boolean isBatch = isBatch(copy, offset);
        final int block = offset + MessageHeaderEncoder.ENCODED_LENGTH;
        final int overhead = MessageHeaderEncoder.ENCODED_LENGTH + SendEncoder.payloadHeaderLength() +
            copy.getShort(offset + MessageHeaderEncoder.blockLengthEncodingOffset(), SendEncoder.BYTE_ORDER);
        final int length = copy.getInt(block + (isBatch ? SendBatchEncoder.payloadLengthBytesEncodingOffset() :
            SendEncoder.payloadLengthBytesEncodingOffset()), SendEncoder.BYTE_ORDER);
        final int sliceLength = Math.min(length, session.maxFrameLengthBytes() - overhead);
        final long sequence = session.claim(overhead + sliceLength);
        if (sequence > 0)
        {
            final int field = producerSequenceOffset(copy, offset);
            copy.putLong(field,
                ProducerSequence.repeated(copy.getLong(field, SendEncoder.BYTE_ORDER)), SendEncoder.BYTE_ORDER);
            copy.putLong(block + SendEncoder.sessionIdEncodingOffset(), session.sessionId(), SendEncoder.BYTE_ORDER);
            copy.putLong(block + SendEncoder.sequenceEncodingOffset(), sequence, SendEncoder.BYTE_ORDER);
            copy.putInt(offset + overhead - Integer.BYTES, sliceLength, SendEncoder.BYTE_ORDER);
            session.buffer().putBytes(session.offset(), copy, offset, overhead + sliceLength);
            session.commit();
            if (sliceLength < length)
            {
                payload(length).putBytes(0, copy, offset + overhead, length);
            }
            startParts(length, sliceLength);
        }

        return sequence;
    }

    /** Whether a send was written again, so that the broker knows its outcome better than this client. */
    static boolean isRepeated(final DirectBuffer copy, final int offset)
    {
        return ProducerSequence.isRepeated(
            copy.getLong(producerSequenceOffset(copy, offset), SendEncoder.BYTE_ORDER));
    }

    long sendBatch(final int topicId, final int queueId, final MessageBatch batch)
    {
        final int length = batch.lengthBytes();
        final int sliceLength = Math.min(length, session.maxFrameLengthBytes() - BATCH_OVERHEAD);
        session.tracer().beforeSend();
        final long sequence = session.claim(BATCH_OVERHEAD + sliceLength);
        if (sequence > 0)
        {
            final MutableDirectBuffer buffer = session.buffer();
            batchEncoder
                .wrapAndApplyHeader(buffer, session.offset(), headerEncoder)
                .sessionId(session.sessionId())
                .sequence(sequence)
                .bornTimestampMs(bornTimestampMs())
                .producerId(producerId)
                .producerSequence(producerSequence)
                .producerEpoch(0)
                .topicId(topicId)
                .queueId(queueId)
                .messageCount(batch.messageCount())
                .payloadLengthBytes(length);
            commitMessages(BATCH_OVERHEAD, batch.buffer(), length, sliceLength, batch.messageCount());
        }

        return sequence;
    }

    /**
     * @param step    that is resolved.
     * @param groupId of its inputs.
     * @param epoch   changes with each rewind.
     */
    long sendStep(final Step step, final int groupId, final int epoch)
    {
        final DirectBuffer rows = step.payload();
        final int length = step.lengthBytes();
        final int sliceLength = Math.min(length, session.maxFrameLengthBytes() - STEP_OVERHEAD);
        session.tracer().beforeSend();
        final long sequence = session.claim(STEP_OVERHEAD + sliceLength);
        if (sequence > 0)
        {
            stepEncoder
                .wrapAndApplyHeader(session.buffer(), session.offset(), headerEncoder)
                .sessionId(session.sessionId())
                .sequence(sequence)
                .bornTimestampMs(bornTimestampMs())
                .producerId(producerId)
                .producerSequence(producerSequence)
                .producerEpoch(0)
                .conditionCount(step.conditionCount())
                .inputCount(step.inputCount())
                .messageCount(step.messageCount())
                .payloadLengthBytes(length)
                .epoch(epoch)
                .logId(step.logId())
                .term(step.term())
                .groupId(groupId);
            commitMessages(STEP_OVERHEAD, rows, length, sliceLength, step.messageCount());
        }

        return sequence;
    }

    /** Add the payload to the open claim of a batch or step, and send it. */
    private void commitMessages(
        final int overhead, final DirectBuffer source, final int length, final int sliceLength, final int messageCount)
    {
        putSlice(session.offset() + overhead - Integer.BYTES, source, 0, sliceLength);
        commit(overhead, source, 0, length, messageCount);
        if (sliceLength < length)
        {
            payload(length).putBytes(0, source, 0, length);
        }
        startParts(length, sliceLength);
    }

    /** Time has passed since the last send. */
    void onPoll()
    {
        sendsLeftWithTimestamp = 0;
    }

    /** Write further parts, as far as there is room. Returns their number. */
    int sendParts()
    {
        int count = 0;
        while (hasParts() && count < PARTS_PER_CALL)
        {
            final int sliceLength =
                Math.min(session.maxFrameLengthBytes() - PART_OVERHEAD, payloadLength - sentLength);
            final long sequence = session.claim(PART_OVERHEAD + sliceLength);
            if (sequence < 0)
            {
                break;
            }

            partEncoder
                .wrapAndApplyHeader(session.buffer(), session.offset(), headerEncoder)
                .sessionId(session.sessionId())
                .sequence(sequence)
                .payloadOffset(sentLength);
            putSlice(partEncoder.limit(), payload, sentLength, sliceLength);
            session.commit();
            sentLength += sliceLength;
            count++;
        }
        session.hold(hasParts());

        return count;
    }

    /** The session is lost, and with it the message that was not written completely. */
    void onSessionEnded()
    {
        isClaimed = false;
        payloadLength = 0;
        sentLength = 0;
    }

    private void commit(
        final int overhead,
        final DirectBuffer source,
        final int sourceOffset,
        final int length,
        final int messageCount)
    {
        if (null != copies)
        {
            copyPosition = copies.add(session.buffer(), session.offset(), overhead, source, sourceOffset, length);
            producerSequence += messageCount;
        }
        session.commit();
    }

    private void putHeader(
        final long sequence, final int topicId, final OutgoingMessage message, final int length, final int sliceLength)
    {
        putHeader(
            session.buffer(), session.offset(), sequence, topicId, message, bornTimestampMs(), length, sliceLength);
    }

    private void putHeader(
        final MutableDirectBuffer buffer,
        final int offset,
        final long sequence,
        final int topicId,
        final OutgoingMessage message,
        final long bornMs,
        final int length,
        final int sliceLength)
    {
        // Fields of four bytes are written in pairs, in the order of the schema.
        final byte[] base = buffer.byteArray();
        final long frame = Words.address(buffer, offset, SEND_OVERHEAD);
        final long block = frame + MessageHeaderEncoder.ENCODED_LENGTH;
        Words.putLong(base, frame, SEND_HEADER);
        Words.putLong(base, block + SendEncoder.sessionIdEncodingOffset(), session.sessionId());
        Words.putLong(base, block + SendEncoder.sequenceEncodingOffset(), sequence);
        Words.putLong(base, block + SendEncoder.tagHashEncodingOffset(), message.tagHash());
        Words.putLong(base, block + SendEncoder.bornTimestampMsEncodingOffset(), bornMs);
        Words.putLong(base, block + SendEncoder.producerIdEncodingOffset(), producerId);
        Words.putLong(base, block + SendEncoder.producerSequenceEncodingOffset(), producerSequence);
        Words.putLong(base, block + SendEncoder.producerEpochEncodingOffset(), Words.pair(0, topicId));
        Words.putLong(
            base, block + SendEncoder.queueIdEncodingOffset(), Words.pair(message.queueId(), message.userFlag()));
        Words.putLong(
            base, block + SendEncoder.payloadLengthBytesEncodingOffset(), Words.pair(length, message.keysLength()));
        Words.putLong(base, block + SendEncoder.propertiesLengthBytesEncodingOffset(),
            Words.pair(message.propertiesLength(), sliceLength));
    }

    private void putPayload(final OutgoingMessage message, final int overhead, final int length, final int sliceLength)
    {
        if (sliceLength == length)
        {
            message.copyPayload(session.buffer(), session.offset() + overhead);
        }
        else
        {
            message.copyPayload(payload(length), 0);
            session.buffer().putBytes(session.offset() + overhead, payload, 0, sliceLength);
        }
    }

    private void putSlice(final int limit, final DirectBuffer source, final int sourceOffset, final int length)
    {
        session.buffer().putInt(limit, length, SendEncoder.BYTE_ORDER);
        session.buffer().putBytes(limit + Integer.BYTES, source, sourceOffset, length);
    }

    private void startParts(final int length, final int sliceLength)
    {
        if (sliceLength < length)
        {
            payloadLength = length;
            sentLength = sliceLength;
            sendParts();
        }
    }

    /** Of the last message that was written. */
    long lastBornTimestampMs()
    {
        return bornTimestampMs;
    }

    void nextBornTimestampMs(final long timestampMs)
    {
        bornTimestampMs = timestampMs;
        sendsLeftWithTimestamp = 1;
    }

    private long bornTimestampMs()
    {
        peekBornTimestampMs();
        sendsLeftWithTimestamp--;
        return bornTimestampMs;
    }

    /** One reading of the clock is enough for messages that follow each other without a poll. */
    private long peekBornTimestampMs()
    {
        if (0 == sendsLeftWithTimestamp)
        {
            sendsLeftWithTimestamp = SENDS_PER_CLOCK_READING;
            bornTimestampMs = clock.time();
        }
        return bornTimestampMs;
    }

    /** The buffer that holds a payload until all its parts are written. It grows with the messages. */
    private UnsafeBuffer payload(final int length)
    {
        if (payload.capacity() < length)
        {
            payload = new UnsafeBuffer(new byte[Math.max(length, Math.min(maxMessageLength, length + length / 2))]);
        }

        return payload;
    }

    /** A step has its producer sequence and its length where a batch has them. */
    private static boolean isBatch(final DirectBuffer copy, final int offset)
    {
        final int templateId = templateId(copy, offset);
        return SendBatchEncoder.TEMPLATE_ID == templateId || SendStepEncoder.TEMPLATE_ID == templateId;
    }

    private static int templateId(final DirectBuffer copy, final int offset)
    {
        return copy.getShort(offset + MessageHeaderEncoder.templateIdEncodingOffset(), SendEncoder.BYTE_ORDER);
    }

    private static int producerSequenceOffset(final DirectBuffer copy, final int offset)
    {
        return offset + MessageHeaderEncoder.ENCODED_LENGTH + (isBatch(copy, offset) ?
            SendBatchEncoder.producerSequenceEncodingOffset() : SendEncoder.producerSequenceEncodingOffset());
    }

    private static long newProducerId(final RandomGenerator random)
    {
        long id = 0;
        while (0 == id)
        {
            id = random.nextLong();
        }
        return id;
    }
}
