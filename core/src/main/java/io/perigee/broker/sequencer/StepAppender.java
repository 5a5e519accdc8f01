package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.StepInputs;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.StepLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import static io.perigee.broker.sequencer.MessageAppender.DONE;
import static io.perigee.broker.sequencer.MessageAppender.REFUSED;
import static io.perigee.broker.sequencer.MessageAppender.UNFINISHED;

/**
 * Appends a step as a chain of records, which the log keeps whole or not at all: an OFFSETS record with its inputs,
 * then its messages. These are one batch record if they fit, and otherwise a record each. A long chain takes several
 * duty cycles, in which nothing else is appended. Part of the sequencer.
 */
public final class StepAppender
{
    private static final int HEADERS_LENGTH = RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH;

    private final RecordWriter writer;
    private final LogAppender log;
    private final MessageAppender messages;
    private final StepInputs inputs;
    private final StepAdmission admission;
    private final AtomicCounter storedSteps;
    private final AtomicCounter refusedSteps;
    private final Runnable revertQueues = this::revertQueues;
    private long offsetsPosition;
    /** Messages of the step at hand that are appended as records of their own, and the length of their rows. */
    private int doneCount;
    private int doneLength;

    public StepAppender(
        final BrokerCounters counters,
        final RecordWriter writer,
        final MessageAppender messages,
        final StepInputs inputs,
        final long logId)
    {
        this.writer = writer;
        this.messages = messages;
        this.inputs = inputs;
        log = writer.appender();
        admission = new StepAdmission(writer, messages, inputs, logId);
        storedSteps = counters.stepsStored();
        refusedSteps = counters.stepsRefused();
    }

    MessageAppender messages()
    {
        return messages;
    }

    /** With the results of {@link MessageAppender#append}. */
    int append(final BrokerEvent step)
    {
        final UnsafeBuffer payload = messages.source(step);
        final int offset = messages.sourceOffset(step);
        // A stored step has changed the ends that it expects, so its repetition must be found before any check.
        if (messages.isUnfinished() || 0 == step.producerId || !messages.isDecided(step))
        {
            final int result = appendNew(step, payload, offset);
            if (result < DONE)
            {
                return result;
            }
        }

        if (ErrorCode.OK.status() != step.status)
        {
            onRefused(step);
        }
        else if (step.messageCount > 0)
        {
            step.topicId = StepLayout.topicId(payload, offset);
            step.queueId = StepLayout.queueId(payload, offset);
        }
        step.isSampled &= step.messageCount > 0;
        messages.finish(step);

        return DONE;
    }

    /** Refuse the later steps of its epoch too. The answer has the topic at fault in place of a position. */
    void onRefused(final BrokerEvent step)
    {
        if (StepLayout.REFUSED_EPOCH != step.stepEpoch)
        {
            step.session.refusedStepEpoch = step.stepEpoch;
        }
        step.position = step.topicId;
        refusedSteps.incrementRelease();
    }

    private int appendNew(final BrokerEvent step, final UnsafeBuffer payload, final int offset)
    {
        final int begun = messages.isUnfinished() ? DONE : begin(step, payload, offset);
        final int result = DONE != begun ? begun :
            isBatch(step) ? appendBatch(step, payload, offset) : appendRecords(step, payload, offset);
        if (REFUSED == result)
        {
            messages.takeBack();
        }
        else if (DONE == result)
        {
            messages.endChain(step);
            inputs.onAppended(offsetsPosition);
            storedSteps.incrementRelease();
        }

        return result;
    }

    /** Check the step, and append its offsets. */
    private int begin(final BrokerEvent step, final UnsafeBuffer payload, final int offset)
    {
        if (!messages.hasBudget(step))
        {
            return UNFINISHED;
        }
        final ErrorCode status = admission.check(step, payload, offset);
        if (ErrorCode.OK != status)
        {
            return messages.refuse(step, status);
        }
        final int admitted = writer.gate().admitVersion(RecordFormat.STEPS_VERSION);
        if (RecordWriter.TOO_OLD == admitted)
        {
            return messages.refuse(step, ErrorCode.STEPS_UNSUPPORTED);
        }

        final long startPosition = writer.appendPosition();
        final int room = admitted < 0 ? admitted : room(step);
        final int record = room < 0 ? room : writer.claimMetadata(RecordType.OFFSETS, 0, inputs.bodyLength());
        if (record < 0)
        {
            return messages.onNoRoom(step, record);
        }

        inputs.putBody(log.buffer(), record + RecordLayout.HEADER_LENGTH);
        if (step.messageCount > 0)
        {
            log.header().continueBatch();
        }
        offsetsPosition = log.position();
        step.position = offsetsPosition;
        step.endPosition = writer.publish();
        doneCount = 0;
        doneLength = 0;
        messages.beginChain(startPosition, revertQueues);

        return DONE;
    }

    /** The offsets of a step may not use the reserve of a full disk: steps are too frequent for it. */
    private int room(final BrokerEvent step)
    {
        final int offsetsLength = RecordLayout.recordLength(inputs.bodyLength());
        final int recordCount = isBatch(step) ? 1 : step.messageCount;
        final int longestLength = isBatch(step) ? step.stepMessagesLength() : admission.longestRowLength();

        return messages.roomForChain(offsetsLength + step.stepMessagesLength() + (long)recordCount * HEADERS_LENGTH,
            Math.max(offsetsLength, HEADERS_LENGTH + longestLength), 1 + recordCount);
    }

    /** The row of a message is as long as its full entry. */
    private static boolean isBatch(final BrokerEvent step)
    {
        return step.messageCount > 1 &&
            step.stepMessagesLength() <= BatchLayout.MAX_LENGTH - BatchLayout.FIRST_ENTRY_OFFSET;
    }

    private int appendBatch(final BrokerEvent step, final UnsafeBuffer payload, final int offset)
    {
        final int record = writer.claim(RecordLayout.EXTENSION_LENGTH + step.stepMessagesLength());
        if (record < 0)
        {
            return messages.onNoRoom(step, record);
        }

        final TopicQueue first = admission.queue(0);
        final int firstEntry = offset + StepLayout.ENTRY_OFFSET;
        final long position = log.position();
        log.header().type(RecordType.BATCH)
            .termAndTopic(writer.term(), first.topicId())
            .queueOffset(first.nextAppendOffset)
            .storeTimestampAndQueue(writer.storeTimestampMs(), first.queueId())
            .tagHashAndUserFlag(BatchEntry.tagHash(payload, firstEntry), BatchEntry.userFlag(payload, firstEntry))
            .bornDelayAndLengths(writer.storeTimestampMs() - step.bornTimestampMs, 0, 0)
            .extension(step.producerId, step.producerSequence, step.producerEpoch, 0, step.bornTimestampMs);
        step.position = position + BatchLayout.FIRST_ENTRY_OFFSET;
        step.queueOffset = first.nextAppendOffset;
        step.recordLength = StepLayout.messageLength(payload, offset);

        int length = 0;
        for (int i = 0; i < step.messageCount; i++)
        {
            length += putEntry(record, BatchLayout.FIRST_ENTRY_OFFSET + length, i, payload, firstEntry + length);
        }
        step.endPosition = writer.publish();
        messages.spendBudget(step.messageCount);
        messages.lastValues().onAppended(log.buffer(), record, position);

        return DONE;
    }

    /** Copy a {@link BatchEntry} into the batch record, and return its length there. */
    private int putEntry(
        final int record, final int distance, final int index, final UnsafeBuffer payload, final int source)
    {
        final UnsafeBuffer buffer = log.buffer();
        final TopicQueue queue = admission.queue(index);
        final int entry = record + distance;
        final int length = BatchEntry.payloadLength(payload, source);
        final int keys = BatchLayout.putEntry(buffer, entry, distance, index, true, length, 0);
        BatchLayout.putQueue(buffer, entry, queue.queueId(), queue.nextAppendOffset++);
        BatchLayout.putFields(buffer, entry, queue.topicId(),
            (int)BatchEntry.tagHash(payload, source), BatchEntry.userFlag(payload, source),
            BatchEntry.keysLength(payload, source), BatchEntry.propertiesLength(payload, source));
        buffer.putBytes(keys, payload, BatchEntry.payloadOffset(source), length);

        return BatchLayout.entryLength(true, length);
    }

    private int appendRecords(final BrokerEvent step, final UnsafeBuffer payload, final int offset)
    {
        while (doneCount < step.messageCount)
        {
            final TopicQueue queue = admission.queue(doneCount);
            final int row = offset + doneLength;
            final int result = messages.appendToChain(step, queue, doneCount, payload, row + StepLayout.ENTRY_OFFSET);
            if (DONE != result)
            {
                return result;
            }
            queue.nextAppendOffset++;
            doneCount++;
            doneLength += StepLayout.messageLength(payload, row);
        }

        return DONE;
    }

    private void revertQueues()
    {
        for (int i = 0; i < doneCount; i++)
        {
            admission.queue(i).nextAppendOffset--;
        }
    }
}
