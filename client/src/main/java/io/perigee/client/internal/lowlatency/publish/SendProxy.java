package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Step;
import io.perigee.journal.record.Words;
import io.perigee.platform.invariant.Invariant;
import io.perigee.protocol.Delay;
import io.perigee.protocol.FeedLayout;
import io.perigee.protocol.MessageFieldsEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RecallEncoder;
import io.perigee.protocol.SendBatchEncoder;
import io.perigee.protocol.SendDelayedEncoder;
import io.perigee.protocol.SendEncoder;
import io.perigee.protocol.SendHalfEncoder;
import io.perigee.protocol.SendHeadEncoder;
import io.perigee.protocol.SendPartEncoder;
import io.perigee.protocol.SendStepEncoder;
import io.perigee.protocol.StepLayout;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.random.RandomGenerator;

import static io.perigee.client.ClientContext.MAX_MESSAGE_LENGTH;
import static io.perigee.protocol.SendEncoder.BYTE_ORDER;

/**
 * Writes sends to a session. A send takes these steps:
 * <ol>
 * <li>Write its first frame, which may be one of the {@link ShortSends}. An idempotent publisher keeps a copy of the
 * send, always with the full header.</li>
 * <li>Copy a payload that is longer than a frame, and write its parts in further calls of {@link #sendParts()}. Until
 * the last part nothing else may be written.</li>
 * </ol>
 * The first frame of each kind of send starts with the same head, and that of a single message continues with the same
 * fields. Each send returns the sequence of its first frame, or a negative transport result if it was not
 * written.
 */
final class SendProxy
{
    private static final long SEND = header(SendEncoder.TEMPLATE_ID, SendEncoder.BLOCK_LENGTH);
    private static final long DELAYED = header(SendDelayedEncoder.TEMPLATE_ID, SendDelayedEncoder.BLOCK_LENGTH);
    private static final long HALF = header(SendHalfEncoder.TEMPLATE_ID, SendHalfEncoder.BLOCK_LENGTH);
    private static final long RECALL = header(RecallEncoder.TEMPLATE_ID, RecallEncoder.BLOCK_LENGTH);
    private static final long BATCH = header(SendBatchEncoder.TEMPLATE_ID, SendBatchEncoder.BLOCK_LENGTH);
    private static final long STEP = header(SendStepEncoder.TEMPLATE_ID, SendStepEncoder.BLOCK_LENGTH);
    private static final long PART = header(SendPartEncoder.TEMPLATE_ID, SendPartEncoder.BLOCK_LENGTH);

    /** Length of a Send frame without its payload. */
    static final int SEND_OVERHEAD = overhead(SEND);
    /** The same for the longest kind of send. */
    static final int MAX_OVERHEAD = Math.max(overhead(DELAYED), overhead(STEP));

    private static final int BLOCK = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int HEAD = BLOCK + SendEncoder.headEncodingOffset();
    private static final int MESSAGE = BLOCK + SendEncoder.messageEncodingOffset();
    private static final int IS_REPEATED = HEAD + SendHeadEncoder.isRepeatedEncodingOffset();
    private static final int PAYLOAD_LENGTH = HEAD + SendHeadEncoder.payloadLengthBytesEncodingOffset();
    private static final int PARTS_PER_CALL = 64;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final SendBatchEncoder batchEncoder = new SendBatchEncoder();
    private final SendDelayedEncoder delayedEncoder = new SendDelayedEncoder();
    private final RecallEncoder recallEncoder = new RecallEncoder();
    private final SendStepEncoder stepEncoder = new SendStepEncoder();
    private final SendPartEncoder partEncoder = new SendPartEncoder();
    private final ShortSends shortSends = new ShortSends();
    private final UnsafeBuffer fullHeader = new UnsafeBuffer(new byte[SEND_OVERHEAD]);
    private final ClientContext context;
    private final BrokerSession session;
    private final EpochMicroClock clock;
    private final SendCopies copies;
    private long producerId;
    private int producerEpoch;
    private long producerSequence;
    private long copyPosition = InFlightSends.NO_COPY;
    private UnsafeBuffer payload = new UnsafeBuffer(new byte[0]);
    private int payloadLength;
    private int sentLength;
    private int maxMessageLength;
    private int claimedLength;
    private boolean isClaimed;
    /** Of the last send, or of the next one if that is given. */
    private long bornTimestampUs;
    private boolean isBornGiven;

    /**
     * @param copies of an idempotent publisher, else null.
     */
    SendProxy(final ClientContext context, final BrokerSession session, final SendCopies copies)
    {
        this.context = context;
        this.session = session;
        this.clock = context.epochMicroClock();
        this.copies = copies;
        this.maxMessageLength = context.get(MAX_MESSAGE_LENGTH);
        this.producerId = null == copies ? 0 : newProducerId(context.random());
    }

    void onSessionOpen()
    {
        shortSends.dropModel();
        maxMessageLength = Math.min(
            Math.min(context.get(MAX_MESSAGE_LENGTH), session.handshake().maxMessageLengthBytes()),
            null == copies ? Integer.MAX_VALUE : SendCopies.MAX_PAYLOAD_LENGTH);
    }

    int maxMessageLength()
    {
        return maxMessageLength;
    }

    /** Send as the instance of a feed with this epoch. */
    void feedEpoch(final int epoch)
    {
        producerId = FeedLayout.MESSAGE_ID;
        producerEpoch = epoch;
    }

    /** Set the position of a feed's next send. */
    void feedPosition(final long position)
    {
        if (position != producerSequence)
        {
            producerSequence = position;
            shortSends.dropModel();
        }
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
        final long header = message.isHalf() ? HALF : Delay.NONE == message.delayKind() ? SEND : DELAYED;
        final int length = (int)message.payloadLength();
        final boolean isWhole = sliceLength(header, length) == length;
        if (DELAYED != header)
        {
            session.tracer().beforeSend();
        }
        final long bornUs = nextBornUs();
        if (SEND == header && isWhole && shortSends.fits(session.nextSequence(), topicId, message, bornUs))
        {
            return sendShort(topicId, message, length, bornUs);
        }

        final long sequence = begin(header, length, false, bornUs);
        if (sequence > 0)
        {
            final MutableDirectBuffer source = isWhole ? session.buffer() : payload(length);
            final int sourceOffset = isWhole ? session.offset() + overhead(header) : 0;
            try
            {
                putMessage(session.buffer(), session.offset(), topicId, message);
                message.copyPayload(source, sourceOffset);
            }
            catch (final RuntimeException ex)
            {
                // The message names bytes that do not exist.
                session.abort();
                throw ex;
            }
            if (DELAYED == header)
            {
                delayedEncoder.wrap(session.buffer(), session.offset() + BLOCK)
                    .delayKind(message.delayKind()).delay(message.delay());
            }
            if (!isWhole)
            {
                commitWithPayload(header, source, length, 1);
                return sequence;
            }

            commit(header, source, sourceOffset, length, 1);
            if (SEND == header)
            {
                shortSends.onModel(sequence, bornUs, message.userFlag());
            }
        }

        return sequence;
    }

    private long sendShort(final int topicId, final OutgoingMessage message, final int length, final long bornUs)
    {
        final long sequence = session.claim(ShortSends.OVERHEAD + length);
        if (sequence > 0)
        {
            onBorn(bornUs);
            final MutableDirectBuffer buffer = session.buffer();
            final int payloadOffset = session.offset() + ShortSends.OVERHEAD;
            try
            {
                shortSends.putHeader(buffer, session.offset(), topicId, message, bornUs, length);
                message.copyPayload(buffer, payloadOffset);
            }
            catch (final RuntimeException ex)
            {
                session.abort();
                throw ex;
            }
            if (null != copies)
            {
                putHead(fullHeader, 0, SEND, sequence, length, length);
                putMessage(fullHeader, 0, topicId, message);
                copyPosition = copies.add(fullHeader, 0, SEND_OVERHEAD, buffer, payloadOffset, length);
                producerSequence++;
            }
            session.commit();
            shortSends.onSent();
        }

        return sequence;
    }

    long recall(final int topicId, final long dueTime, final long position, final boolean isOnlyInTopic)
    {
        final long sequence = begin(RECALL, 0, false, nextBornUs());
        if (sequence > 0)
        {
            recallEncoder.wrap(session.buffer(), session.offset() + BLOCK)
                .topicId(topicId).position(position).dueTimestampMs(dueTime).isOnlyInTopic(isOnlyInTopic ? 1 : 0);
            commit(RECALL, payload, 0, 0, 1);
        }

        return sequence;
    }

    /** Write everything but the body, and leave the claim open. */
    long claim(final int topicId, final OutgoingMessage header, final int length)
    {
        session.tracer().beforeSend();
        final long sequence = begin(SEND, length, true, nextBornUs());
        if (sequence > 0)
        {
            putMessage(session.buffer(), session.offset(), topicId, header);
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
        commit(SEND, session.buffer(), session.offset() + SEND_OVERHEAD, claimedLength, 1);
    }

    void abortClaim()
    {
        if (isClaimed)
        {
            isClaimed = false;
            session.abort();
        }
    }

    /** Mark the copy of a step if an earlier step has failed: the broker has no record of that in a new session. */
    void prepareRepeat(final MutableDirectBuffer copy, final int offset, final StepEpoch epoch)
    {
        final int field = offset + BLOCK + SendStepEncoder.epochEncodingOffset();
        if (STEP == copy.getLong(offset, BYTE_ORDER) && !epoch.isOpen(copy.getInt(field, BYTE_ORDER)))
        {
            copy.putInt(field, StepLayout.REFUSED_EPOCH, BYTE_ORDER);
        }
    }

    /**
     * Write a send of an earlier session again.
     *
     * @param copy   buffer with its copy.
     * @param offset of the copy.
     */
    long repeat(final MutableDirectBuffer copy, final int offset)
    {
        final long header = copy.getLong(offset, BYTE_ORDER);
        final int overhead = overhead(header);
        final int length = copy.getInt(offset + PAYLOAD_LENGTH, BYTE_ORDER);
        final int sliceLength = sliceLength(header, length);
        final long sequence = session.claim(overhead + sliceLength);
        if (sequence > 0)
        {
            copy.putInt(offset + IS_REPEATED, 1, BYTE_ORDER);
            copy.putLong(offset + BLOCK + SendEncoder.sessionIdEncodingOffset(), session.sessionId(), BYTE_ORDER);
            copy.putLong(offset + BLOCK + SendEncoder.sequenceEncodingOffset(), sequence, BYTE_ORDER);
            copy.putInt(offset + overhead - Integer.BYTES, sliceLength, BYTE_ORDER);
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
        return 0 != copy.getInt(offset + IS_REPEATED, BYTE_ORDER);
    }

    long sendBatch(final int topicId, final int queueId, final MessageBatch batch)
    {
        session.tracer().beforeSend();
        final long sequence = begin(BATCH, batch.lengthBytes(), false, nextBornUs());
        if (sequence > 0)
        {
            batchEncoder.wrap(session.buffer(), session.offset() + BLOCK)
                .topicId(topicId).queueId(queueId).messageCount(batch.messageCount());
            commitWithPayload(BATCH, batch.buffer(), batch.lengthBytes(), batch.messageCount());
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
        session.tracer().beforeSend();
        final long sequence = begin(STEP, step.lengthBytes(), false, nextBornUs());
        if (sequence > 0)
        {
            stepEncoder.wrap(session.buffer(), session.offset() + BLOCK)
                .messageCount(step.messageCount())
                .conditionCount(step.conditionCount())
                .inputCount(step.inputCount())
                .groupId(groupId)
                .epoch(epoch)
                .logId(step.logId())
                .term(step.term());
            commitWithPayload(STEP, step.payload(), step.lengthBytes(), step.messageCount());
        }

        return sequence;
    }

    /** A given born time applies only until the next poll. */
    void onPoll()
    {
        isBornGiven = false;
    }

    /** Write further parts, as far as there is room. Returns their number. */
    int sendParts()
    {
        int count = 0;
        while (hasParts() && count < PARTS_PER_CALL)
        {
            final int sliceLength = sliceLength(PART, payloadLength - sentLength);
            final long sequence = session.claim(overhead(PART) + sliceLength);
            if (sequence < 0)
            {
                break;
            }

            partEncoder
                .wrapAndApplyHeader(session.buffer(), session.offset(), headerEncoder)
                .sessionId(session.sessionId())
                .sequence(sequence)
                .payloadOffset(sentLength)
                .putPayload(payload, sentLength, sliceLength);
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

    /** Claim the first frame of a send, and write its head. */
    private long begin(final long header, final int length, final boolean isLong, final long bornUs)
    {
        final int sliceLength = sliceLength(header, length);
        final long sequence = session.claim(overhead(header) + sliceLength, isLong);
        if (sequence > 0)
        {
            Invariant.check(!hasParts(), "a send begins after the last part of the one before it");
            onBorn(bornUs);
            putHead(session.buffer(), session.offset(), header, sequence, length, sliceLength);
        }

        return sequence;
    }

    /** Copy the start of a payload into the claimed frame, send that, and keep the rest for the parts. */
    private void commitWithPayload(
        final long header, final DirectBuffer source, final int length, final int messageCount)
    {
        final int sliceLength = sliceLength(header, length);
        session.buffer().putBytes(session.offset() + overhead(header), source, 0, sliceLength);
        commit(header, source, 0, length, messageCount);
        if (sliceLength < length && source != payload)
        {
            payload(length).putBytes(0, source, 0, length);
        }
        startParts(length, sliceLength);
    }

    private void commit(
        final long header, final DirectBuffer source, final int sourceOffset, final int length, final int messageCount)
    {
        if (null != copies)
        {
            copyPosition =
                copies.add(session.buffer(), session.offset(), overhead(header), source, sourceOffset, length);
            producerSequence += messageCount;
        }
        session.commit();
    }

    private void putHead(
        final MutableDirectBuffer buffer,
        final int offset,
        final long header,
        final long sequence,
        final int length,
        final int sliceLength)
    {
        final byte[] base = buffer.byteArray();
        final long frame = Words.address(buffer, offset, overhead(header));
        final long head = frame + HEAD;
        Words.putLong(base, frame, header);
        Words.putLong(base, frame + BLOCK + SendEncoder.sessionIdEncodingOffset(), session.sessionId());
        Words.putLong(base, frame + BLOCK + SendEncoder.sequenceEncodingOffset(), sequence);
        Words.putLong(base, head + SendHeadEncoder.bornTimestampUsEncodingOffset(), bornTimestampUs);
        Words.putLong(base, head + SendHeadEncoder.producerIdEncodingOffset(), producerId);
        Words.putLong(base, head + SendHeadEncoder.producerSequenceEncodingOffset(), producerSequence);
        // This also clears isRepeated, which follows the epoch.
        Words.putLong(base, head + SendHeadEncoder.producerEpochEncodingOffset(), producerEpoch);
        buffer.putInt(offset + PAYLOAD_LENGTH, length, BYTE_ORDER);
        buffer.putInt(offset + overhead(header) - Integer.BYTES, sliceLength, BYTE_ORDER);
    }

    private static void putMessage(
        final MutableDirectBuffer buffer, final int offset, final int topicId, final OutgoingMessage message)
    {
        // Fields of four bytes are written in pairs, in the order of the schema.
        final byte[] base = buffer.byteArray();
        final long fields = Words.address(buffer, offset + MESSAGE, MessageFieldsEncoder.ENCODED_LENGTH);
        Words.putLong(
            base, fields + MessageFieldsEncoder.topicIdEncodingOffset(), Words.pair(topicId, message.queueId()));
        Words.putLong(base, fields + MessageFieldsEncoder.tagHashEncodingOffset(),
            Words.pair((int)message.tagHash(), message.userFlag()));
        Words.putLong(base, fields + MessageFieldsEncoder.keysLengthBytesEncodingOffset(),
            Words.pair(message.keysLength(), message.propertiesLength()));
    }

    /** The bytes of a payload that fit one frame. */
    private int sliceLength(final long header, final int length)
    {
        return Math.min(length, Math.max(0, session.maxFrameLengthBytes() - overhead(header)));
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
    long lastBornTimestampUs()
    {
        return bornTimestampUs;
    }

    void nextBornTimestampUs(final long timestampUs)
    {
        bornTimestampUs = timestampUs;
        isBornGiven = true;
    }

    private long nextBornUs()
    {
        return isBornGiven ? bornTimestampUs : clock.microTime();
    }

    private void onBorn(final long bornUs)
    {
        bornTimestampUs = bornUs;
        isBornGiven = false;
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

    /** The message header of a frame, as one word. */
    static long header(final int templateId, final int blockLength)
    {
        return Words.pair(
            blockLength | templateId << Short.SIZE, SendEncoder.SCHEMA_ID | SendEncoder.SCHEMA_VERSION << Short.SIZE);
    }

    /** The length of a frame without its payload. */
    private static int overhead(final long header)
    {
        return MessageHeaderEncoder.ENCODED_LENGTH + (char)header + SendEncoder.payloadHeaderLength();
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
