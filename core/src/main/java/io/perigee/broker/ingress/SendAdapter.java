package io.perigee.broker.ingress;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delay.DelayedMessages;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.LargePayload;
import io.perigee.broker.request.LargePayloadPool;
import io.perigee.broker.request.SendKind;
import io.perigee.broker.session.User;
import io.perigee.broker.transaction.TransactionTable;
import io.perigee.pipeline.PayloadSlab;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.HalfSend;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.ProducerSequence;
import io.perigee.protocol.SendBatchDecoder;
import io.perigee.protocol.SendDecoder;
import io.perigee.protocol.SendDelayedDecoder;
import io.perigee.protocol.SendPartDecoder;
import io.perigee.protocol.SendStepDecoder;
import io.perigee.protocol.StepLayout;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayList;

import static io.perigee.broker.config.BrokerContext.LARGE_MESSAGES;
import static io.perigee.broker.config.BrokerContext.MAX_ATTRIBUTES_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_MESSAGE_LENGTH;
import static io.perigee.broker.config.BrokerContext.REASSEMBLY_TIMEOUT;

/**
 * Reads sends into ring events. Part of ingress.
 * <ol>
 * <li>The fields of the frame are copied into the event, and checked against the limits.
 * <li>A payload that fits one frame is copied into the slab, where a plain message opens a run. A payload that comes in
 *     parts is assembled in a large buffer.
 * <li>The entries of a batch or step are checked in that copy.
 * </ol>
 * Invariants:
 * <ul>
 * <li>Checks apply to copies only, because a sender in shared memory can still change its frame.
 * <li>The entries of an accepted batch or step match its message count and its length exactly.
 * <li>A session assembles at most one large payload at a time.
 * </ul>
 */
public final class SendAdapter
{
    private static final int DATA_LENGTH_FIELD = Integer.BYTES;

    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final SendDecoder sendDecoder = new SendDecoder();
    private final SendPartDecoder partDecoder = new SendPartDecoder();
    private final SendDelayedDecoder delayedDecoder = new SendDelayedDecoder();
    private final SendBatchDecoder batchDecoder = new SendBatchDecoder();
    private final SendStepDecoder stepDecoder = new SendStepDecoder();
    private final PayloadSlab slab;
    private final RunAdapter runs;
    private final SendKind.All kinds;
    private final AtomicCounter slabFull;
    private final LargePayloadPool largePayloads;
    private final ArrayList<ClientSession> unfinished;
    private final int maxUnfinishedOfUser;
    private final int maxAttributesLength;
    private final int maxMessageLength;
    private final int maxPayloadLength;
    private final long assemblyTimeoutNs;
    private boolean isBufferWanted;

    public SendAdapter(
        final BrokerContext ctx, final PayloadSlab slab, final LargePayloadPool largePayloads, final SendKind.All kinds)
    {
        this.kinds = kinds;
        this.slab = slab;
        this.runs = new RunAdapter(ctx, slab);
        this.slabFull = ctx.counters().slabFull();
        this.largePayloads = largePayloads;
        this.unfinished = new ArrayList<>(ctx.get(LARGE_MESSAGES));
        this.maxUnfinishedOfUser = Math.max(1, ctx.get(LARGE_MESSAGES) / 2);
        this.maxAttributesLength = ctx.get(MAX_ATTRIBUTES_LENGTH);
        this.maxMessageLength = ctx.get(MAX_MESSAGE_LENGTH);
        this.maxPayloadLength = ctx.maxPayloadLength();
        this.assemblyTimeoutNs = ctx.get(REASSEMBLY_TIMEOUT);
    }

    /** The adapter that holds the open run. */
    RunAdapter runs()
    {
        return runs;
    }

    static boolean isSend(final int templateId)
    {
        return SendDecoder.TEMPLATE_ID == templateId || SendBatchDecoder.TEMPLATE_ID == templateId ||
            SendPartDecoder.TEMPLATE_ID == templateId || SendDelayedDecoder.TEMPLATE_ID == templateId ||
            SendStepDecoder.TEMPLATE_ID == templateId;
    }

    /**
     * Read a frame.
     *
     * @param event      to fill; its field {@code kind} stays unset while more parts of the message follow.
     * @param templateId of one of the frames that {@link #isSend(int)} accepts.
     * @param buffer     that holds the frame.
     * @param offset     of the frame in the buffer.
     * @param nowNs      is the time without the pauses of this process.
     * @return OK, null if there is no room for the payload now, or why the session must end.
     */
    ErrorCode read(
        final BrokerEvent event, final int templateId, final DirectBuffer buffer, final int offset, final long nowNs)
    {
        if (SendPartDecoder.TEMPLATE_ID == templateId)
        {
            partDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
            return readPart(event, buffer, partDecoder.limit() + DATA_LENGTH_FIELD, nowNs);
        }
        if (SendDecoder.TEMPLATE_ID == templateId)
        {
            readFields(event, sendDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            if (HalfSend.isMarked(event.queueId))
            {
                event.queueId = HalfSend.queueId(event.queueId);
                defer(event, kinds.half());
            }
            return readFirst(
                event, buffer, offset, sendDecoder.limit() + DATA_LENGTH_FIELD, sendDecoder.payloadLength(), nowNs);
        }
        if (SendDelayedDecoder.TEMPLATE_ID == templateId)
        {
            return readDelayed(event, buffer, offset, nowNs);
        }
        if (SendStepDecoder.TEMPLATE_ID == templateId)
        {
            return readStep(event, buffer, offset, nowNs);
        }

        readFields(event, batchDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        return readFirst(
            event, buffer, offset, batchDecoder.limit() + DATA_LENGTH_FIELD, batchDecoder.payloadLength(), nowNs);
    }

    /** Forget the large message that a session has begun and will not finish. */
    void abandon(final ClientSession session)
    {
        if (null != session.largePayload)
        {
            largePayloads.putBack(session.largePayload);
            forget(session);
        }
    }

    /** A session whose large message was begun too long ago; null if there is none. */
    ClientSession overdue(final long nowNs)
    {
        for (int i = 0; i < unfinished.size(); i++)
        {
            final ClientSession session = unfinished.get(i);
            if (session.largePayload.ageNs(nowNs) > assemblyTimeoutNs && !session.link().hasUnread())
            {
                return session;
            }
        }
        return null;
    }

    /**
     * A session whose unfinished large message keeps another one waiting for a buffer for too long; null if there is
     * none. A client whose parts wait to be read has not paused, but frames that are no parts must not keep the buffer
     * either.
     */
    ClientSession blocker(final long nowNs)
    {
        for (int i = 0; isBufferWanted && i < unfinished.size(); i++)
        {
            final ClientSession session = unfinished.get(i);
            final LargePayload payload = session.largePayload;
            if (payload.ageNs(nowNs) > LargePayload.MAX_SHARED_TIME_NS ||
                payload.pauseNs(nowNs) > LargePayload.MAX_PAUSE_NS && !session.link().hasUnread())
            {
                return session;
            }
        }
        return null;
    }

    /** Read a SendDelayed frame, whose block starts like that of a Send. */
    private ErrorCode readDelayed(
        final BrokerEvent event, final DirectBuffer buffer, final int offset, final long nowNs)
    {
        delayedDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        readFields(event, sendDecoder.wrap(
            buffer, delayedDecoder.offset(), SendDecoder.BLOCK_LENGTH, SendDecoder.SCHEMA_VERSION));
        event.delayKind = delayedDecoder.delayKind();
        event.delay = delayedDecoder.delay();
        // The frame of a recall has the position in the place of the tag hash.
        event.namedPosition = event.tagHash;
        defer(event, Delay.RECALL == event.delayKind ? kinds.recall() : kinds.delayed());

        final boolean isValid = switch (event.delayKind)
        {
            case Delay.LEVEL -> event.delay > 0;
            case Delay.AFTER, Delay.AT -> event.delay >= 0;
            case Delay.RECALL -> 0 == event.payloadLength;
            default -> false;
        };
        if (!isValid)
        {
            return ErrorCode.REQUEST_INVALID;
        }

        return !event.sendKind.isLoaded(event) ? null : readFirst(
            event, buffer, offset, delayedDecoder.limit() + DATA_LENGTH_FIELD, delayedDecoder.payloadLength(), nowNs);
    }

    private ErrorCode readStep(final BrokerEvent event, final DirectBuffer buffer, final int offset, final long nowNs)
    {
        readFields(event, stepDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        // A step with inputs needs no producer: its offsets keep it from being stored twice.
        final boolean isValid = StepLayout.hasValidCounts(event.messageCount, event.conditionCount, event.inputCount) &&
            (0 == event.producerId ? 0 == event.producerSequence && 0 == event.producerEpoch : 0 == event.inputCount);

        return !isValid ? ErrorCode.REQUEST_INVALID : readFirst(
            event, buffer, offset, stepDecoder.limit() + DATA_LENGTH_FIELD, stepDecoder.payloadLength(), nowNs);
    }

    private void defer(final BrokerEvent event, final SendKind kind)
    {
        event.kind = EventKind.SEND_DEFERRED;
        event.sendKind = kind;
    }

    /** Read a message or batch that comes in one frame, or the first part of a longer one. */
    private ErrorCode readFirst(
        final BrokerEvent event,
        final DirectBuffer buffer,
        final int offset,
        final int sliceOffset,
        final int slice,
        final long nowNs)
    {
        final ErrorCode fault = null == event.session.largePayload ? fault(event, slice) : ErrorCode.REQUEST_INVALID;
        if (ErrorCode.OK != fault)
        {
            return fault;
        }
        if (slice < event.payloadLength)
        {
            return beginLarge(event, buffer, sliceOffset, slice, nowNs);
        }

        if (runs.canBegin(event))
        {
            return runs.begin(event, buffer, offset, sliceOffset) ? ErrorCode.OK : noRoom();
        }

        final long slabPosition = slab.claim(slice);
        if (PayloadSlab.NO_ROOM == slabPosition)
        {
            return noRoom();
        }
        final int slabOffset = slab.offset(slabPosition);
        slab.buffer().putBytes(slabOffset, buffer, sliceOffset, slice);
        event.slabPosition = slabPosition;
        final ErrorCode entryFault = entryFault(event, slab.buffer(), slabOffset);
        if (ErrorCode.OK != entryFault)
        {
            slab.unclaim(slabPosition);
        }
        return entryFault;
    }

    private ErrorCode noRoom()
    {
        slabFull.increment();
        return null;
    }

    private ErrorCode beginLarge(
        final BrokerEvent event, final DirectBuffer buffer, final int sliceOffset, final int slice, final long nowNs)
    {
        if (null != event.session.user && unfinishedCount(event.session.user) >= maxUnfinishedOfUser)
        {
            return null;
        }

        final LargePayload payload = largePayloads.take();
        isBufferWanted = null == payload;
        if (isBufferWanted)
        {
            return null;
        }
        payload.begin(event, nowNs);
        payload.append(buffer, sliceOffset, slice, nowNs);
        event.session.largePayload = payload;
        unfinished.add(event.session);
        event.kind = null;
        return ErrorCode.OK;
    }

    private int unfinishedCount(final User user)
    {
        int count = 0;
        for (int i = 0; i < unfinished.size(); i++)
        {
            count += user == unfinished.get(i).user ? 1 : 0;
        }

        return count;
    }

    private ErrorCode readPart(
        final BrokerEvent event, final DirectBuffer buffer, final int sliceOffset, final long nowNs)
    {
        final LargePayload payload = event.session.largePayload;
        final int slice = partDecoder.payloadLength();
        if (null == payload || !payload.accepts(partDecoder.payloadOffset(), slice))
        {
            return ErrorCode.REQUEST_INVALID;
        }
        payload.append(buffer, sliceOffset, slice, nowNs);
        if (!payload.isComplete())
        {
            return ErrorCode.OK;
        }

        event.copyMessage(payload.firstFrame());
        final ErrorCode entryFault = entryFault(event, payload.buffer(), 0);
        if (ErrorCode.OK == entryFault)
        {
            event.largePayload = payload;
            forget(event.session);
        }
        return entryFault;
    }

    private void forget(final ClientSession session)
    {
        session.largePayload = null;
        unfinished.remove(session);
    }

    private ErrorCode fault(final BrokerEvent event, final int slice)
    {
        final int total = event.payloadLength;
        final long attributesLength = (long)event.keysLength + event.propertiesLength;
        if (event.keysLength < 0 || event.propertiesLength < 0 ||
            event.messageCount < 1 && EventKind.SEND_STEP != event.kind ||
            DelayedMessages.PRODUCER_ID == event.producerId || TransactionTable.PRODUCER_ID == event.producerId)
        {
            return ErrorCode.REQUEST_INVALID;
        }
        if (total < 0 || slice > total || attributesLength > total || 0 == slice && total > 0)
        {
            return ErrorCode.FRAME_INVALID;
        }

        // The attributes of a batch's messages lie in its body.
        final int maxBodyLength = EventKind.SEND_BATCH == event.kind ? maxPayloadLength : maxMessageLength;
        return total - attributesLength > maxBodyLength || attributesLength > maxAttributesLength ?
            ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.OK;
    }

    /** Check the copy of a batch or step, which its sender cannot change any more. */
    private ErrorCode entryFault(final BrokerEvent event, final DirectBuffer payload, final int offset)
    {
        if (EventKind.SEND_STEP == event.kind)
        {
            return StepLayout.checkMessages(
                payload, offset, event.stepMessagesLength(), event.messageCount, maxAttributesLength);
        }
        return EventKind.SEND_BATCH != event.kind ? ErrorCode.OK : BatchEntry.checkAll(
            payload, offset, event.payloadLength, event.messageCount, maxMessageLength, maxAttributesLength);
    }

    /** Read each field once: the frame may lie where its sender can write. */
    private static void readFields(final BrokerEvent event, final SendDecoder send)
    {
        event.kind = EventKind.SEND;
        event.payloadLength = send.payloadLengthBytes();
        event.keysLength = send.keysLengthBytes();
        event.propertiesLength = send.propertiesLengthBytes();
        event.messageCount = 1;
        event.tagHash = send.tagHash();
        event.bornTimestampMs = send.bornTimestampMs();
        event.producerId = send.producerId();
        readSequence(event, send.producerSequence());
        event.producerEpoch = send.producerEpoch();
        event.topicId = send.topicId();
        event.queueId = send.queueId();
        event.userFlag = send.userFlag();
    }

    /** Read each field of a batch once. The fields that differ between its messages are in the payload. */
    private static void readFields(final BrokerEvent event, final SendBatchDecoder batch)
    {
        event.kind = EventKind.SEND_BATCH;
        event.payloadLength = batch.payloadLengthBytes();
        event.keysLength = 0;
        event.propertiesLength = 0;
        event.messageCount = batch.messageCount();
        event.tagHash = 0;
        event.bornTimestampMs = batch.bornTimestampMs();
        event.producerId = batch.producerId();
        readSequence(event, batch.producerSequence());
        event.producerEpoch = batch.producerEpoch();
        event.topicId = batch.topicId();
        event.queueId = batch.queueId();
        event.userFlag = 0;
    }

    private static void readFields(final BrokerEvent event, final SendStepDecoder step)
    {
        event.kind = EventKind.SEND_STEP;
        event.payloadLength = step.payloadLengthBytes();
        event.keysLength = 0;
        event.propertiesLength = 0;
        event.messageCount = step.messageCount();
        event.bornTimestampMs = step.bornTimestampMs();
        event.producerId = step.producerId();
        readSequence(event, step.producerSequence());
        event.producerEpoch = step.producerEpoch();
        event.conditionCount = step.conditionCount();
        event.inputCount = step.inputCount();
        event.groupId = step.groupId();
        event.stepEpoch = step.epoch();
        event.expectedLogId = step.logId();
        event.expectedTerm = step.term();
    }

    private static void readSequence(final BrokerEvent event, final long producerSequence)
    {
        event.isRepeated = ProducerSequence.isRepeated(producerSequence);
        event.producerSequence = ProducerSequence.of(producerSequence);
    }
}
