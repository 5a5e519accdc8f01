package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordTimes;
import io.perigee.journal.record.RecordType;
import io.perigee.platform.invariant.Invariant;
import io.perigee.protocol.BatchEntry;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.sequencer.AppendResult.DONE;
import static io.perigee.broker.sequencer.AppendResult.REFUSED;
import static io.perigee.broker.sequencer.AppendResult.UNFINISHED;
import static io.perigee.broker.sequencer.CycleBudget.COPY_SLICE_LENGTH;

/**
 * Appends messages to the log as one record each: single messages, deferred sends (such as delayed messages), and the
 * batches of a client that are too long for the {@link BatchAppender}. {@link RunAppender} and {@link StepAppender}
 * also use it for messages that they cannot combine into one batch record. Part of the sequencer.
 * <ol>
 * <li>{@link SendAdmission} accepts the send, refuses it, or answers it as a duplicate.
 * <li>The claim of the first record opens the {@link OpenChain}.
 * <li>Each payload is copied, and its record is published. Long payloads and long batches take several duty cycles, so
 *     that no send delays the other duties for long.
 * <li>The chain closes, the queue advances, and the result is kept for duplicates.
 * </ol>
 * Invariants:
 * <ul>
 * <li>A batch is stored or refused as a whole.
 * <li>The messages of a batch have consecutive queue offsets, from the end of their queue on.
 * </ul>
 */
final class MessageAppender
{
    private final RecordWriter writer;
    private final LogAppender log;
    private final LastValueKeys lastValues;
    private final SendAdmission admission;
    private final OpenChain chain;
    private final CycleBudget budget;
    private final SendPayloads payloads;
    private final BatchAppender batches;
    /** Header fields of the deferred send (such as a delayed message) that is being appended. */
    private final RecordFields fields = new RecordFields();

    // These fields describe the message whose record is being appended.
    private int keysLength;
    private int propertiesLength;
    private int bodyLength;
    private int userFlag;
    private long tagHash;
    private boolean keepsLastValues;
    private int bornOffsetUs;
    /** Of the extension and the sender. */
    private int extensionLength;
    private int copiedLength;

    MessageAppender(
        final RecordWriter writer,
        final SendAdmission admission,
        final OpenChain chain,
        final CycleBudget budget,
        final SendPayloads payloads)
    {
        this.writer = writer;
        this.admission = admission;
        this.chain = chain;
        this.budget = budget;
        this.payloads = payloads;
        log = writer.appender();
        lastValues = admission.lastValues();
        batches = new BatchAppender(writer, admission, chain, budget);
    }

    /**
     * Append a single message, a batch or a deferred send (such as a delayed message) to the log, or as much of it as
     * the work limit of this duty cycle allows.
     */
    AppendResult append(final BrokerEvent event)
    {
        final AppendResult result =
            EventKind.SEND_DEFERRED == event.kind ? appendDeferred(event) : appendToQueue(event);
        if (!result.isPending())
        {
            payloads.finish(event);
        }

        return result;
    }

    /**
     * Append the next message of a step (an atomic multi-message send) as a separate record, with the next offset of
     * its queue. The step must have passed all checks. Its first record opens the chain.
     */
    AppendResult appendToChain(
        final BrokerEvent step, final TopicQueue queue, final UnsafeBuffer source, final int entry)
    {
        if (budget.isSpent())
        {
            return UNFINISHED;
        }

        step.topicId = queue.topicId();
        step.queueId = queue.queueId();
        keepsLastValues = null != lastValues.topic(step.topicId);
        readFields(source, entry);
        bornOffsetUs = BatchEntry.bornOffsetUs(source, entry);
        budget.spendOnStepRecord(payloadLength());

        return appendRecord(step, queue.nextAppendOffset, BatchEntry.payloadOffset(entry));
    }

    private AppendResult appendToQueue(final BrokerEvent event)
    {
        // A send that is partly appended is not checked again. It continues even if its topic was deleted in the
        // meantime.
        if (!chain.isOpen() && !admission.admit(event))
        {
            return REFUSED;
        }

        final TopicQueue queue = admission.target();
        keepsLastValues = admission.keepsLastValues();
        final AppendResult result =
            EventKind.SEND == event.kind ? appendSingle(event, queue.nextAppendOffset) : appendBatch(event, queue);
        if (DONE == result)
        {
            Invariant.checkEqual(event.queueOffset, queue.nextAppendOffset, "queue offsets are consecutive");
            chain.close();
            queue.nextAppendOffset += event.messageCount;
            admission.remember(event);
        }
        else if (REFUSED == result)
        {
            chain.takeBack();
        }

        return result;
    }

    private AppendResult appendSingle(final BrokerEvent event, final long queueOffset)
    {
        readFields(event);
        return appendRecord(event, queueOffset, payloads.offset(event));
    }

    private AppendResult appendBatch(final BrokerEvent event, final TopicQueue queue)
    {
        final UnsafeBuffer source = payloads.buffer(event);
        final int sourceOffset = payloads.offset(event);
        if (batches.prepare(event, queue, source, sourceOffset))
        {
            return batches.append(event, queue, source, sourceOffset);
        }

        int bytesLeft = COPY_SLICE_LENGTH;
        while (chain.doneCount() < event.messageCount)
        {
            if (bytesLeft <= 0 || budget.isSpent())
            {
                return UNFINISHED;
            }

            final int entry = sourceOffset + chain.doneLength();
            final long queueOffset = queue.nextAppendOffset + chain.doneCount();
            readFields(source, entry);
            final AppendResult result = appendRecord(event, queueOffset, BatchEntry.payloadOffset(entry));
            if (DONE != result)
            {
                return result;
            }
            bytesLeft -= payloadLength();
            budget.spend(1);
            chain.onMessageDone(BatchEntry.entryLength(payloadLength()));
        }
        Invariant.checkEqual(chain.doneLength(), event.payloadLength, "the records of a batch hold all its entries");

        return DONE;
    }

    private AppendResult appendDeferred(final BrokerEvent event)
    {
        event.isSampled = false;
        if (!chain.isOpen())
        {
            final AppendResult admitted = admission.admitDeferred(event);
            if (DONE != admitted)
            {
                return admitted;
            }
            keepsLastValues = false;
            readDeferredFields(event);
        }

        final AppendResult result = appendSingle(event, fields.queueOffset);
        if (DONE == result)
        {
            chain.close();
            admission.remember(event);
            event.sendKind.onAppended(event);
        }

        return result;
    }

    private void readDeferredFields(final BrokerEvent event)
    {
        fields.inQueue(event.topicId, event.queueId, 0);
        fields.tagHash = event.tagHash;
        fields.userFlag = event.userFlag;
        fields.bornDelayMs = 0;
        fields.bornTimestampUs = event.bornTimestampUs;
        fields.sender = event.session.sender;
        fields.producerId = event.producerId;
        fields.producerSequence = event.producerSequence;
        fields.producerEpoch = event.producerEpoch;
        fields.reconsumeCount = 0;
        event.sendKind.header(event, fields);
    }

    private void readFields(final BrokerEvent event)
    {
        keysLength = event.keysLength;
        propertiesLength = event.propertiesLength;
        bodyLength = event.payloadLength - event.keysLength - event.propertiesLength;
        userFlag = event.userFlag;
        tagHash = event.tagHash;
        bornOffsetUs = 0;
    }

    private void readFields(final UnsafeBuffer source, final int entry)
    {
        keysLength = BatchEntry.keysLength(source, entry);
        propertiesLength = BatchEntry.propertiesLength(source, entry);
        bodyLength = BatchEntry.bodyLength(source, entry);
        userFlag = BatchEntry.userFlag(source, entry);
        tagHash = BatchEntry.tagHash(source, entry);
        bornOffsetUs = 0;
    }

    /**
     * Append the record of the current message, whose lengths and flags are in this object's fields. A long payload
     * takes several calls, each of which copies one slice of it.
     */
    private AppendResult appendRecord(final BrokerEvent event, final long queueOffset, final int payloadOffset)
    {
        if (!chain.hasClaim())
        {
            final AppendResult begun = beginRecord(event, queueOffset);
            if (DONE != begun)
            {
                return begun;
            }
        }

        final int payload = chain.claimedPayload();
        final int payloadLength = payloadLength();
        final int slice = Math.min(payloadLength - copiedLength, COPY_SLICE_LENGTH);
        payloads.copy(event, payloadOffset + copiedLength, log.buffer(), payload + copiedLength, slice);
        copiedLength += slice;
        if (copiedLength < payloadLength)
        {
            log.checksumUpTo(extensionLength + copiedLength);
            return UNFINISHED;
        }

        final long position = log.position();
        event.endPosition = EventKind.SEND_DEFERRED == event.kind && event.sendKind.isAppliedAtCommit() ?
            writer.publishMetadata() : writer.publish();
        if (keepsLastValues)
        {
            lastValues.onAppended(log.buffer(), payload - extensionLength - RecordLayout.HEADER_LENGTH, position);
        }
        chain.onPublished();
        if (0 == chain.doneCount())
        {
            event.position = position;
            event.queueOffset = queueOffset;
            event.recordLength = (int)(event.endPosition - position);
        }

        return DONE;
    }

    /**
     * Claim log space for the next record of a send. For the send's first record, also check that all of its records
     * will fit, and mark the send as partly appended, so that no other record comes between its records.
     */
    private AppendResult beginRecord(final BrokerEvent event, final long queueOffset)
    {
        final boolean isFirst = !chain.isOpen();
        final AppendResult room = isFirst && EventKind.SEND_STEP != event.kind ? admission.checkRoom(event) : DONE;
        if (DONE != room)
        {
            return room;
        }

        final long startPosition = writer.appendPosition();
        final int payload = claim(event, queueOffset, chain.doneCount());
        if (payload < 0)
        {
            return SendAdmission.onNoRoom(event, payload);
        }
        if (isFirst)
        {
            chain.open(startPosition);
        }
        chain.onClaimed(payload);
        copiedLength = 0;

        return DONE;
    }

    private int payloadLength()
    {
        return keysLength + propertiesLength + bodyLength;
    }

    /**
     * Claim log space for a record, and write its header. Returns the buffer offset of the record's keys, or the
     * writer's negative result if there is no space.
     */
    private int claim(final BrokerEvent event, final long queueOffset, final int index)
    {
        if (EventKind.SEND_DEFERRED == event.kind)
        {
            extensionLength = RecordLayout.EXTENSION_LENGTH + fields.sender.length();
            return writer.claim(fields, keysLength, propertiesLength, bodyLength);
        }

        final long bornField = RecordTimes.bornField(writer.storeTimestampUs(), event.bornTimestampUs + bornOffsetUs);
        final boolean isExtended = RecordHeaderEncoder.needsExtension(
            event.producerId, event.producerSequence, event.producerEpoch, 0, bornField);
        extensionLength = (isExtended ? RecordLayout.EXTENSION_LENGTH : 0) + event.session.sender.length();
        final int record = writer.claim(extensionLength + payloadLength());
        if (record < 0)
        {
            return record;
        }

        log.header().type(RecordType.MESSAGE)
            .termAndTopic(writer.term(), event.topicId)
            .queueOffset(queueOffset)
            .storeTimestampAndQueue(writer.storeTimestampMs(), event.queueId)
            .tagHashAndUserFlag(tagHash, userFlag)
            .bornDelayAndLengths(bornField, keysLength, propertiesLength);
        if (isExtended)
        {
            final long sequence = event.producerSequence + (event.isOfFeed() ? 0 : index);
            log.header().extension(event.producerId, sequence, event.producerEpoch, 0, bornField);
        }
        log.header().stamp(event.session.sender);
        if (index < event.messageCount - 1)
        {
            log.header().continueBatch();
        }
        return record + RecordLayout.HEADER_LENGTH + extensionLength;
    }
}
