package io.perigee.broker.ingress;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.LargePayload;
import io.perigee.broker.request.LargePayloadPool;
import io.perigee.broker.request.SendKind;
import io.perigee.broker.request.SendModel;
import io.perigee.broker.timer.TimerTable;
import io.perigee.broker.transaction.TransactionTable;
import io.perigee.pipeline.PayloadSlab;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedLayout;
import io.perigee.protocol.MessageFieldsDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.RecallDecoder;
import io.perigee.protocol.SendBatchDecoder;
import io.perigee.protocol.SendDecoder;
import io.perigee.protocol.SendDelayedDecoder;
import io.perigee.protocol.SendHalfDecoder;
import io.perigee.protocol.SendHeadDecoder;
import io.perigee.protocol.SendPartDecoder;
import io.perigee.protocol.SendStepDecoder;
import io.perigee.protocol.ShortSendDecoder;
import io.perigee.protocol.StepLayout;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import static io.perigee.broker.config.BrokerContext.MAX_ATTRIBUTES_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_MESSAGE_LENGTH;

/**
 * Reads sends into ring events. Part of ingress.
 * <ol>
 * <li>{@link #read} copies the fields of the frame, and checks them against the limits. A payload that is longer than
 *     the frame is collected by the {@link PartAssembler}.
 * <li>{@link #tryJoin} adds a complete plain message to the open run, if it fits.
 * <li>Otherwise {@link #fill} gives the send an event. A payload of one frame or one page is copied into the slab,
 *     where a plain message opens a run. A longer one stays in its pages.
 * </ol>
 * Invariants:
 * <ul>
 * <li>Checks apply to copies only, because a sender in shared memory can still change its frame.
 * <li>The entries of an accepted batch or step match its message count and its length exactly.
 * <li>A session assembles at most one large payload at a time.
 * <li>A frame that finds no room can be read again.
 * </ul>
 */
public final class SendAdapter
{
    private static final int DATA_LENGTH_FIELD = Integer.BYTES;

    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final SendDecoder sendDecoder = new SendDecoder();
    private final ShortSendDecoder shortDecoder = new ShortSendDecoder();
    private final SendPartDecoder partDecoder = new SendPartDecoder();
    private final SendDelayedDecoder delayedDecoder = new SendDelayedDecoder();
    private final SendHalfDecoder halfDecoder = new SendHalfDecoder();
    private final RecallDecoder recallDecoder = new RecallDecoder();
    private final SendBatchDecoder batchDecoder = new SendBatchDecoder();
    private final SendStepDecoder stepDecoder = new SendStepDecoder();
    private final PayloadSlab slab;
    private final RunAdapter runs;
    private final SendKind.All kinds;
    private final AtomicCounter slabFull;
    private final PartAssembler parts;
    private final EntryCheck entries;
    private final int maxAttributesLength;
    private final int maxMessageLength;
    private final int maxPayloadLength;
    /** The fields of the send that was read last, and the offset of its payload if that is in its frame. */
    private final BrokerEvent current = new BrokerEvent();
    private int sliceOffset;

    public SendAdapter(
        final BrokerContext ctx, final PayloadSlab slab, final LargePayloadPool largePayloads, final SendKind.All kinds)
    {
        this.kinds = kinds;
        this.slab = slab;
        this.runs = new RunAdapter(ctx, slab);
        this.slabFull = ctx.counters().slabFull();
        this.parts = new PartAssembler(ctx, largePayloads);
        this.entries = new EntryCheck(ctx);
        this.maxAttributesLength = ctx.get(MAX_ATTRIBUTES_LENGTH);
        this.maxMessageLength = ctx.get(MAX_MESSAGE_LENGTH);
        this.maxPayloadLength = ctx.maxPayloadLength();
    }

    /** The adapter that holds the open run. */
    RunAdapter runs()
    {
        return runs;
    }

    PartAssembler parts()
    {
        return parts;
    }

    static boolean isSend(final int templateId)
    {
        return switch (templateId)
        {
            case SendDecoder.TEMPLATE_ID, ShortSendDecoder.TEMPLATE_ID, SendPartDecoder.TEMPLATE_ID,
                SendDelayedDecoder.TEMPLATE_ID, SendHalfDecoder.TEMPLATE_ID, RecallDecoder.TEMPLATE_ID,
                SendBatchDecoder.TEMPLATE_ID, SendStepDecoder.TEMPLATE_ID -> true;
            default -> false;
        };
    }

    /**
     * Read the next frame of a session.
     *
     * @param templateId of one of the frames that {@link #isSend(int)} accepts.
     * @param buffer     that holds the frame.
     * @param offset     of the frame in the buffer.
     * @param nowNs      is the time without the pauses of this process.
     * @return OK, null if there is no memory for the payload now, or why the session must end.
     */
    ErrorCode read(
        final ClientSession session,
        final int templateId,
        final DirectBuffer buffer,
        final int offset,
        final long nowNs)
    {
        final BrokerEvent event = current;
        event.begin(session);
        event.requestSequence = session.nextReceiveSequence;
        if (SendPartDecoder.TEMPLATE_ID == templateId)
        {
            partDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
            return parts.add(event, partDecoder.payloadOffset(),
                buffer, partDecoder.limit() + DATA_LENGTH_FIELD, partDecoder.payloadLength(), nowNs);
        }
        if (ShortSendDecoder.TEMPLATE_ID == templateId)
        {
            return readShort(event, buffer, offset, nowNs);
        }

        // The head is the same in all first frames, and the payload follows the block.
        headerDecoder.wrap(buffer, offset);
        sendDecoder.wrap(
            buffer, offset + MessageHeaderDecoder.ENCODED_LENGTH, headerDecoder.blockLength(), headerDecoder.version());
        readHead(event, sendDecoder.head());
        final boolean isValid = event.producerSequence >= 0 && switch (templateId)
        {
            case SendDecoder.TEMPLATE_ID -> readPlain(event);
            case SendDelayedDecoder.TEMPLATE_ID ->
                readDelayed(event, delayedDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case SendHalfDecoder.TEMPLATE_ID ->
                readHalf(event, halfDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case RecallDecoder.TEMPLATE_ID ->
                readRecall(event, recallDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case SendStepDecoder.TEMPLATE_ID ->
                readStep(event, stepDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            default -> readBatch(event, batchDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        };
        if (!isValid)
        {
            return ErrorCode.REQUEST_INVALID;
        }

        return EventKind.SEND_DEFERRED == event.kind && !event.sendKind.isLoaded(event) ? null :
            readFirst(event, buffer, sendDecoder.limit() + DATA_LENGTH_FIELD, sendDecoder.payloadLength(), nowNs);
    }

    /** Whether the frame that was read has completed its send. */
    boolean isComplete()
    {
        return null != current.kind;
    }

    /** Add the complete send to the open run, if it came in parts. Other sends have had their chance as frames. */
    boolean tryJoin()
    {
        final LargePayload payload = current.session.largePayload;
        final boolean hasJoined = null != payload && null != payload.onlyPage() &&
            runs.join(current, payload.onlyPage());
        if (hasJoined)
        {
            parts.drop(current.session);
        }
        return hasJoined;
    }

    /**
     * Put the complete send into an event. No run may be open.
     *
     * @param buffer that holds the frame that was read.
     * @return OK, null if the slab has no room now, or why the session must end.
     */
    ErrorCode fill(final BrokerEvent event, final DirectBuffer buffer)
    {
        event.copyMessage(current);
        final LargePayload payload = event.session.largePayload;
        if (null == payload)
        {
            return copyToSlab(event, buffer, sliceOffset);
        }
        if (null != payload.onlyPage())
        {
            final ErrorCode status = copyToSlab(event, payload.onlyPage(), 0);
            if (ErrorCode.OK == status)
            {
                parts.drop(event.session);
            }
            return status;
        }

        final ErrorCode fault = entries.fault(event, payload);
        if (ErrorCode.OK == fault)
        {
            event.largePayload = parts.handOver(event.session);
        }
        return fault;
    }

    private ErrorCode readShort(final BrokerEvent event, final DirectBuffer buffer, final int offset, final long nowNs)
    {
        final SendModel model = event.session.sendModel;
        final ShortSendDecoder send = shortDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        event.kind = EventKind.SEND;
        event.payloadLength = send.payloadLength();
        event.keysLength = send.keysLengthBytes();
        event.propertiesLength = send.propertiesLengthBytes();
        event.tagHash = send.tagHash();
        event.bornTimestampUs = model.bornTimestampUs + send.bornOffsetUs();
        event.producerId = model.producerId;
        event.producerSequence = model.producerSequence(event.requestSequence);
        event.isRepeated = false;
        event.producerEpoch = model.producerEpoch;
        event.topicId = send.topicId();
        event.queueId = send.queueId();
        event.userFlag = model.userFlag;

        return !model.isSet() || event.producerSequence < 0 ? ErrorCode.REQUEST_INVALID :
            readFirst(event, buffer, send.limit() + DATA_LENGTH_FIELD, event.payloadLength, nowNs);
    }

    private boolean readPlain(final BrokerEvent event)
    {
        event.kind = EventKind.SEND;
        readMessage(event, sendDecoder.message());
        event.session.sendModel.set(
            event.requestSequence, event, event.producerSequence, event.bornTimestampUs, event.userFlag);
        return true;
    }

    private boolean readDelayed(final BrokerEvent event, final SendDelayedDecoder send)
    {
        defer(event, kinds.delayed());
        readMessage(event, send.message());
        event.delayKind = send.delayKind();
        event.delay = send.delay();

        return switch (event.delayKind)
        {
            case Delay.LEVEL -> event.delay > 0;
            case Delay.AFTER, Delay.AT -> event.delay >= 0;
            default -> false;
        };
    }

    private boolean readHalf(final BrokerEvent event, final SendHalfDecoder send)
    {
        defer(event, kinds.half());
        readMessage(event, send.message());
        return true;
    }

    private boolean readRecall(final BrokerEvent event, final RecallDecoder recall)
    {
        defer(event, kinds.recall());
        event.topicId = recall.topicId();
        event.namedPosition = recall.position();
        event.delay = recall.dueTimestampMs();
        event.isOnlyInTopic = 0 != recall.isOnlyInTopic();
        return 0 == event.payloadLength;
    }

    /** The fields that differ between the messages of a batch are in its payload. */
    private static boolean readBatch(final BrokerEvent event, final SendBatchDecoder batch)
    {
        event.kind = EventKind.SEND_BATCH;
        event.topicId = batch.topicId();
        event.queueId = batch.queueId();
        event.messageCount = batch.messageCount();
        return true;
    }

    private static boolean readStep(final BrokerEvent event, final SendStepDecoder step)
    {
        event.kind = EventKind.SEND_STEP;
        event.messageCount = step.messageCount();
        event.conditionCount = step.conditionCount();
        event.inputCount = step.inputCount();
        event.groupId = step.groupId();
        event.stepEpoch = step.epoch();
        event.expectedLogId = step.logId();
        event.expectedTerm = step.term();

        // A step with inputs needs no producer: its offsets keep it from being stored twice.
        return StepLayout.hasValidCounts(event.messageCount, event.conditionCount, event.inputCount) &&
            (0 == event.producerId ? 0 == event.producerSequence && 0 == event.producerEpoch : 0 == event.inputCount);
    }

    private void defer(final BrokerEvent event, final SendKind kind)
    {
        event.kind = EventKind.SEND_DEFERRED;
        event.sendKind = kind;
    }

    /** Read a message or batch that comes in one frame, or the first part of a longer one. */
    private ErrorCode readFirst(
        final BrokerEvent event, final DirectBuffer buffer, final int offset, final int slice, final long nowNs)
    {
        final ErrorCode fault = fault(event, slice);
        if (ErrorCode.OK != fault)
        {
            return fault;
        }
        if (slice == event.payloadLength)
        {
            sliceOffset = offset;
            return null == event.session.largePayload ? ErrorCode.OK : ErrorCode.REQUEST_INVALID;
        }

        parts.begin(event, nowNs);
        return parts.add(event, 0, buffer, offset, slice, nowNs);
    }

    private ErrorCode copyToSlab(final BrokerEvent event, final DirectBuffer buffer, final int offset)
    {
        if (runs.canBegin(event))
        {
            return runs.begin(event, buffer, offset) ? ErrorCode.OK : noRoom();
        }

        final long slabPosition = slab.claim(event.payloadLength);
        if (PayloadSlab.NO_ROOM == slabPosition)
        {
            return noRoom();
        }
        final int slabOffset = slab.offset(slabPosition);
        slab.buffer().putBytes(slabOffset, buffer, offset, event.payloadLength);
        event.slabPosition = slabPosition;
        final ErrorCode entryFault = entries.fault(event, slab.buffer(), slabOffset);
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

    private ErrorCode fault(final BrokerEvent event, final int slice)
    {
        final int total = event.payloadLength;
        final long attributesLength = (long)event.keysLength + event.propertiesLength;
        if (event.keysLength < 0 || event.propertiesLength < 0 ||
            event.messageCount < 1 && EventKind.SEND_STEP != event.kind || hasForbiddenProducer(event))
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

    private static boolean hasForbiddenProducer(final BrokerEvent event)
    {
        return TimerTable.PRODUCER_ID == event.producerId || TransactionTable.PRODUCER_ID == event.producerId ||
            FeedLayout.STATUS_ID == event.producerId ||
            event.isOfFeed() && EventKind.SEND != event.kind && EventKind.SEND_BATCH != event.kind;
    }

    /** Read each field once: the frame may lie where its sender can write. */
    private static void readHead(final BrokerEvent event, final SendHeadDecoder head)
    {
        event.bornTimestampUs = head.bornTimestampUs();
        event.producerId = head.producerId();
        event.producerSequence = head.producerSequence();
        event.producerEpoch = head.producerEpoch();
        event.isRepeated = 0 != head.isRepeated();
        event.payloadLength = head.payloadLengthBytes();
        event.messageCount = 1;
        event.topicId = 0;
        event.queueId = 0;
        event.tagHash = 0;
        event.userFlag = 0;
        event.keysLength = 0;
        event.propertiesLength = 0;
    }

    private static void readMessage(final BrokerEvent event, final MessageFieldsDecoder message)
    {
        event.topicId = message.topicId();
        event.queueId = message.queueId();
        event.tagHash = message.tagHash();
        event.userFlag = message.userFlag();
        event.keysLength = message.keysLengthBytes();
        event.propertiesLength = message.propertiesLengthBytes();
    }
}
