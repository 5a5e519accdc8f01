package io.perigee.broker.ingress;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.SendModel;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.Words;
import io.perigee.pipeline.PayloadSlab;
import io.perigee.protocol.MessageFieldsDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.SendDecoder;
import io.perigee.protocol.SendHeadDecoder;
import io.perigee.protocol.ShortSendDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.config.BrokerContext.MAX_ATTRIBUTES_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_MESSAGE_LENGTH;
import static io.perigee.journal.record.Words.getInt;
import static io.perigee.journal.record.Words.getLong;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Collects consecutive plain messages of a session into one ring event, a run. Part of ingress.
 * <ol>
 * <li>{@link #begin} copies the first message into the slab.
 * <li>{@link #join} adds each further message, from its frame or from its parts, while the run fits a batch record.
 * <li>{@link #end} completes the event. A run that no second message has joined stays an ordinary send.
 * </ol>
 * Invariants:
 * <ul>
 * <li>The messages lie in the slab as the contiguous entries of a batch record, except for the queue offsets.
 * <li>All messages have the same session and producer, and no other request lies between them.
 * </ul>
 */
final class RunAdapter
{
    private static final int NO_ROOM = -1;
    private static final int BLOCK = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int PAYLOAD_OFFSET = BLOCK + SendDecoder.BLOCK_LENGTH + Integer.BYTES;
    private static final int SHORT_PAYLOAD_OFFSET = BLOCK + ShortSendDecoder.BLOCK_LENGTH + Integer.BYTES;
    /** The first half of a message header. */
    private static final int SEND = SendDecoder.BLOCK_LENGTH | SendDecoder.TEMPLATE_ID << Short.SIZE;
    private static final int SHORT_SEND = ShortSendDecoder.BLOCK_LENGTH | ShortSendDecoder.TEMPLATE_ID << Short.SIZE;
    /** The second half. */
    private static final int SCHEMA = SendDecoder.SCHEMA_ID | SendDecoder.SCHEMA_VERSION << Short.SIZE;

    private final PayloadSlab slab;
    private final UnsafeBuffer entries;
    private final int maxLength;
    private final int maxMessageLength;
    private final int maxAttributesLength;

    /** The event of the open run, with the fields of its first message; null if no run is open. */
    private BrokerEvent event;
    /** Sequence of the frame after the last message; 0 if no message can follow. */
    private long nextSequence;
    private long startPosition;
    /** The distance of the first entry, and the room for all. Both depend on the length of the sender. */
    private int firstDistance;
    private int room;
    private int length;
    private int count;
    /** Length of each entry while all are short and equally long, otherwise 0. */
    private int stride;
    private boolean isOneQueue;

    RunAdapter(final BrokerContext ctx, final PayloadSlab slab)
    {
        this.slab = slab;
        entries = slab.buffer();
        maxLength = Math.min(BatchLayout.MAX_LENGTH - BatchLayout.FIRST_ENTRY_OFFSET, ctx.maxPayloadLength());
        maxMessageLength = ctx.get(MAX_MESSAGE_LENGTH);
        maxAttributesLength = ctx.get(MAX_ATTRIBUTES_LENGTH);
    }

    /** Whether a valid and complete send can be a message of a run. */
    boolean canBegin(final BrokerEvent send)
    {
        return EventKind.SEND == send.kind && !send.isRepeated && send.queueId == (char)send.queueId &&
            (0 != send.producerId || 0 == send.producerSequence && 0 == send.producerEpoch) &&
            BatchLayout.entryLength(true, send.payloadLength) < maxLength - send.session.sender.length();
    }

    /**
     * Open a run with a send that {@link #canBegin} accepts.
     *
     * @return false if the slab has no room.
     */
    boolean begin(final BrokerEvent send, final DirectBuffer buffer, final int payloadOffset)
    {
        final boolean isFull = send.keysLength + send.propertiesLength > 0;
        length = BatchLayout.entryLength(isFull, send.payloadLength);
        startPosition = slab.claim(length);
        if (PayloadSlab.NO_ROOM == startPosition)
        {
            return false;
        }

        final int entry = slab.offset(startPosition);
        firstDistance = BatchLayout.FIRST_ENTRY_OFFSET + send.session.sender.length();
        room = maxLength - send.session.sender.length();
        final int payload = BatchLayout.putEntry(entries, entry, firstDistance, 0, isFull, send.payloadLength, 0);
        if (isFull)
        {
            BatchLayout.putQueue(entries, entry, send.queueId, 0);
            BatchLayout.putFields(
                entries, entry, send.topicId, (int)send.tagHash, send.userFlag, send.keysLength, send.propertiesLength);
        }
        entries.putBytes(payload, buffer, payloadOffset, send.payloadLength);
        send.slabPosition = startPosition + payload - entry;

        event = send;
        send.partBits = 0;
        send.lastProducerSequence = send.producerSequence;
        passFrames(send);
        count = 1;
        stride = isFull ? 0 : length;
        isOneQueue = true;
        return true;
    }

    /** The session of the open run; null if there is none. */
    ClientSession session()
    {
        return null == event ? null : event.session;
    }

    /**
     * Add the next frame of the open run's session. Safe for arbitrary bytes, which the sender can still change: each
     * field is read once.
     *
     * @return false if the frame is not a valid send that continues the run, or there is no room.
     */
    boolean join(final DirectBuffer buffer, final int offset, final int frameLength)
    {
        if (frameLength < SHORT_PAYLOAD_OFFSET || nextSequence != event.session.nextReceiveSequence)
        {
            return false;
        }

        final long header = buffer.getLong(offset, LITTLE_ENDIAN);
        return SCHEMA == (int)(header >>> Integer.SIZE) && (SHORT_SEND == (int)header ?
            joinShort(buffer, offset, frameLength) : SEND == (int)header && joinSend(buffer, offset, frameLength));
    }

    /**
     * Add a valid send that the session's current frame has completed.
     *
     * @return false if it does not continue an open run, or there is no room.
     */
    boolean join(final BrokerEvent send, final DirectBuffer source)
    {
        if (session() != send.session || !canBegin(send) || nextSequence != send.requestSequence ||
            !isNextOfProducer(send.producerId, send.producerEpoch, send.producerSequence))
        {
            return false;
        }

        final int payload = addEntry(send.topicId, send.queueId, (int)send.tagHash, send.userFlag,
            send.keysLength, send.propertiesLength, send.payloadLength, send.bornTimestampUs);
        if (NO_ROOM == payload)
        {
            return false;
        }

        entries.putBytes(payload, source, 0, send.payloadLength);
        event.lastProducerSequence = send.producerSequence;
        passFrames(send);
        return true;
    }

    /** Complete the event of the open run. */
    void end()
    {
        if (count > 1)
        {
            event.kind = EventKind.SEND_RUN;
            event.messageCount = count;
            event.slabPosition = startPosition;
            event.payloadLength = length;
            event.stride = stride;
            event.doneCount = 0;
            event.doneLength = 0;
            event.resultsLength = 0;
        }
        event.ownProducerId();
        event = null;
    }

    private boolean joinSend(final DirectBuffer buffer, final int offset, final int frameLength)
    {
        if (frameLength < PAYLOAD_OFFSET)
        {
            return false;
        }

        final byte[] base = buffer.byteArray();
        final long block = Words.address(buffer, offset, PAYLOAD_OFFSET) + BLOCK;
        final long head = block + SendDecoder.headEncodingOffset();
        final long fields = block + SendDecoder.messageEncodingOffset();
        final int payloadLength = getInt(base, head + SendHeadDecoder.payloadLengthBytesEncodingOffset());
        final int keysLength = getInt(base, fields + MessageFieldsDecoder.keysLengthBytesEncodingOffset());
        final int propertiesLength = getInt(base, fields + MessageFieldsDecoder.propertiesLengthBytesEncodingOffset());
        final int queueId = getInt(base, fields + MessageFieldsDecoder.queueIdEncodingOffset());
        final long producerSequence = getLong(base, head + SendHeadDecoder.producerSequenceEncodingOffset());
        final long bornUs = getLong(base, head + SendHeadDecoder.bornTimestampUsEncodingOffset());
        if (!isNextSend(base, block, producerSequence) ||
            payloadLength != getInt(base, block + SendDecoder.BLOCK_LENGTH) ||
            payloadLength > frameLength - PAYLOAD_OFFSET ||
            !areValid(queueId, payloadLength, keysLength, propertiesLength))
        {
            return false;
        }

        final int topicId = getInt(base, fields + MessageFieldsDecoder.topicIdEncodingOffset());
        final int tagHash = getInt(base, fields + MessageFieldsDecoder.tagHashEncodingOffset());
        final int userFlag = getInt(base, fields + MessageFieldsDecoder.userFlagEncodingOffset());
        event.session.sendModel.set(nextSequence, event, producerSequence, bornUs, userFlag);

        return addPayload(
            addEntry(topicId, queueId, tagHash, userFlag, keysLength, propertiesLength, payloadLength, bornUs),
            buffer, offset + PAYLOAD_OFFSET, payloadLength, producerSequence);
    }

    /** The session has a model, because its run has begun with a Send or a ShortSend. */
    private boolean joinShort(final DirectBuffer buffer, final int offset, final int frameLength)
    {
        // Neighbouring fields are read as words, in the order of the schema.
        final SendModel model = event.session.sendModel;
        final byte[] base = buffer.byteArray();
        final long block = Words.address(buffer, offset, SHORT_PAYLOAD_OFFSET) + BLOCK;
        final int topicAndQueue = getInt(base, block + ShortSendDecoder.topicIdEncodingOffset());
        final int bornAndLengths = getInt(base, block + ShortSendDecoder.bornOffsetUsEncodingOffset());
        final int payloadLength = getInt(base, block + ShortSendDecoder.BLOCK_LENGTH);
        final int queueId = topicAndQueue >>> Short.SIZE;
        final int keysLength = (char)(bornAndLengths >>> Byte.SIZE) >>> Byte.SIZE;
        final int propertiesLength = bornAndLengths >>> Short.SIZE + Byte.SIZE;
        final long producerSequence = model.producerSequence(nextSequence);
        if ((int)nextSequence != getInt(base, block + ShortSendDecoder.sequenceEncodingOffset()) ||
            !isNextOfProducer(model.producerId, model.producerEpoch, producerSequence) ||
            payloadLength > frameLength - SHORT_PAYLOAD_OFFSET ||
            !areValid(queueId, payloadLength, keysLength, propertiesLength))
        {
            return false;
        }

        final int tagHash = getInt(base, block + ShortSendDecoder.tagHashEncodingOffset());
        final int payload = addEntry((char)topicAndQueue, queueId, tagHash, model.userFlag,
            keysLength, propertiesLength, payloadLength, model.bornTimestampUs + (short)bornAndLengths);

        return addPayload(payload, buffer, offset + SHORT_PAYLOAD_OFFSET, payloadLength, producerSequence);
    }

    /** Complete the entry of a frame, unless {@link #addEntry} has found no room. */
    private boolean addPayload(
        final int payload, final DirectBuffer buffer, final int offset, final int length, final long producerSequence)
    {
        if (NO_ROOM == payload)
        {
            return false;
        }

        entries.putBytes(payload, buffer, offset, length);
        event.lastProducerSequence = producerSequence;
        nextSequence++;
        return true;
    }

    /** Note the frames of a send, up to the session's current one. */
    private void passFrames(final BrokerEvent send)
    {
        final long first = send.requestSequence - event.requestSequence;
        final long last = event.session.nextReceiveSequence - event.requestSequence;
        if (last < Long.SIZE)
        {
            event.partBits |= (2L << last) - (2L << first);
            nextSequence = event.session.nextReceiveSequence + 1;
        }
        else
        {
            nextSequence = 0;
        }
    }

    /** Write the header of the next entry. Returns the offset of its payload, or NO_ROOM if it does not fit. */
    private int addEntry(
        final int topicId,
        final int queueId,
        final int tagHash,
        final int userFlag,
        final int keysLength,
        final int propertiesLength,
        final int payloadLength,
        final long bornUs)
    {
        final long bornOffsetUs = bornUs - event.bornTimestampUs;
        final boolean isSameQueue = isOneQueue && topicId == event.topicId && queueId == event.queueId;
        final boolean isFull = !isSameQueue ||
            0 != (keysLength | propertiesLength | tagHash ^ (int)event.tagHash | userFlag ^ event.userFlag);
        final int entryLength = BatchLayout.entryLength(isFull, payloadLength);
        if (bornOffsetUs != (short)bornOffsetUs || entryLength > room - length || !slab.extend(entryLength))
        {
            return NO_ROOM;
        }

        final int entry = slab.offset(startPosition) + length;
        final int payload = BatchLayout.putEntry(
            entries, entry, firstDistance + length, count, isFull, payloadLength, (int)bornOffsetUs);
        if (isFull)
        {
            BatchLayout.putQueue(entries, entry, queueId, 0);
            BatchLayout.putFields(entries, entry, topicId, tagHash, userFlag, keysLength, propertiesLength);
        }

        length += entryLength;
        count++;
        stride = isFull || entryLength != stride ? 0 : stride;
        isOneQueue = isSameQueue;
        return payload;
    }

    private boolean isNextSend(final byte[] base, final long block, final long producerSequence)
    {
        final long head = block + SendDecoder.headEncodingOffset();

        return event.session.id == getLong(base, block + SendDecoder.sessionIdEncodingOffset()) &&
            nextSequence == getLong(base, block + SendDecoder.sequenceEncodingOffset()) &&
            0 == getInt(base, head + SendHeadDecoder.isRepeatedEncodingOffset()) &&
            isNextOfProducer(
                getLong(base, head + SendHeadDecoder.producerIdEncodingOffset()),
                getInt(base, head + SendHeadDecoder.producerEpochEncodingOffset()),
                producerSequence);
    }

    private boolean isNextOfProducer(final long producerId, final int producerEpoch, final long producerSequence)
    {
        return event.producerId == producerId && event.producerEpoch == producerEpoch &&
            event.lastProducerSequence < Long.MAX_VALUE - 1 &&
            (event.lastProducerSequence + (0 == producerId ? 0 : 1) == producerSequence ||
            event.isOfFeed() && event.lastProducerSequence < producerSequence);
    }

    private boolean areValid(
        final int queueId, final int payloadLength, final int keysLength, final int propertiesLength)
    {
        final int attributesLength = keysLength + propertiesLength;

        return 0 == ((queueId | payloadLength | keysLength | propertiesLength) & ~RecordLayout.U16_MAX) &&
            attributesLength <= Math.min(payloadLength, maxAttributesLength) &&
            payloadLength - attributesLength <= maxMessageLength;
    }
}
