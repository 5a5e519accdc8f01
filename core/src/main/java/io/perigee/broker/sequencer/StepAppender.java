package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.StepInputs;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.platform.invariant.Invariant;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.StepLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import static io.perigee.broker.sequencer.AppendResult.DONE;
import static io.perigee.broker.sequencer.AppendResult.REFUSED;
import static io.perigee.broker.sequencer.AppendResult.UNFINISHED;
import static io.perigee.broker.sequencer.SendAdmission.headersLength;

/**
 * Appends a step, which is an atomic send of several messages and group offsets, as a chain of records. Part of the
 * sequencer.
 * <ol>
 * <li>{@link SendAdmission} answers a duplicate, and {@link StepAdmission} checks all parts of a new step.
 * <li>An OFFSETS record with the step's group offsets opens the {@link OpenChain}, unless the step is plain.
 * <li>The messages follow: as one batch record if they fit, and otherwise as a record each, which may take several duty
 *     cycles.
 * <li>The chain closes, and the group's offsets advance.
 * </ol>
 * A <i>plain</i> step has one or two messages, no inputs and no producer id. Its records are those of its messages,
 * which take less space than a batch record.
 * <p>
 * Invariants:
 * <ul>
 * <li>The log keeps the offsets and the messages of a step together, or none of them.
 * <li>After a refusal, no later step of the same session and epoch is stored.
 * </ul>
 */
final class StepAppender
{
    private static final int MAX_PLAIN_COUNT = 2;

    private final RecordWriter writer;
    private final LogAppender log;
    private final SendAdmission sends;
    private final StepAdmission admission;
    private final OpenChain chain;
    private final CycleBudget budget;
    private final SendPayloads payloads;
    private final MessageAppender messages;
    private final StepInputs inputs;
    private final AtomicCounter storedSteps;
    private final AtomicCounter refusedSteps;
    private long offsetsPosition;

    StepAppender(
        final BrokerCounters counters,
        final RecordWriter writer,
        final SendAdmission sends,
        final StepAdmission admission,
        final OpenChain chain,
        final CycleBudget budget,
        final SendPayloads payloads,
        final MessageAppender messages)
    {
        this.writer = writer;
        this.sends = sends;
        this.admission = admission;
        this.chain = chain;
        this.budget = budget;
        this.payloads = payloads;
        this.messages = messages;
        log = writer.appender();
        inputs = admission.inputs();
        storedSteps = counters.stepsStored();
        refusedSteps = counters.stepsRefused();
    }

    /** Append a step (an atomic multi-message send), or as much of it as this duty cycle allows. */
    AppendResult append(final BrokerEvent step)
    {
        final UnsafeBuffer payload = payloads.buffer(step);
        final int offset = payloads.offset(step);
        // Check for a duplicate before checking the conditions of this atomic send (step). A condition can require that
        // a queue ends at a given offset. Storing the original has moved that end, so a duplicate would fail the
        // condition instead of getting the original result.
        final boolean isNew = chain.isOpen() || !sends.isDecided(step);
        final AppendResult result = isNew ? appendNew(step, payload, offset) : REFUSED;
        if (result.isPending())
        {
            return result;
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
        payloads.finish(step);

        return result;
    }

    /**
     * Note that an atomic multi-message send (a step) was refused, so that the client's later steps that are already in
     * flight are refused too. Also put the id of the topic that has caused the refusal into the answer's position
     * field, which a refusal does not otherwise need.
     */
    void onRefused(final BrokerEvent step)
    {
        if (StepLayout.REFUSED_EPOCH != step.stepEpoch)
        {
            step.session.refusedStepEpoch = step.stepEpoch;
        }
        step.position = step.topicId;
        refusedSteps.incrementRelease();
    }

    private AppendResult appendNew(final BrokerEvent step, final UnsafeBuffer payload, final int offset)
    {
        final AppendResult begun = chain.isOpen() ? DONE : begin(step, payload, offset);
        if (DONE != begun)
        {
            return begun;
        }

        final AppendResult result =
            isBatch(step) ? appendBatch(step, payload, offset) : appendRecords(step, payload, offset);
        if (REFUSED == result)
        {
            chain.takeBack();
        }
        else if (DONE == result)
        {
            chain.close();
            sends.remember(step);
            inputs.onAppended(offsetsPosition);
            storedSteps.incrementRelease();
            for (int i = 0; i < step.messageCount; i++)
            {
                admission.queue(i).stepSessionId = step.session.id;
            }
        }

        return result;
    }

    /**
     * Check an atomic multi-message send (a step), and append its first record, which holds the consumer group offsets
     * that are committed together with the messages.
     */
    private AppendResult begin(final BrokerEvent step, final UnsafeBuffer payload, final int offset)
    {
        if (!budget.covers(step))
        {
            return UNFINISHED;
        }
        final ErrorCode status = admission.check(step, payload, offset);
        if (ErrorCode.OK != status)
        {
            return SendAdmission.refuse(step, status);
        }
        final AppendResult room = checkRoom(step);

        return DONE == room && !isPlain(step) ? appendOffsets(step) : room;
    }

    private AppendResult appendOffsets(final BrokerEvent step)
    {
        final long startPosition = writer.appendPosition();
        final int record = writer.claimMetadata(RecordType.OFFSETS, 0, inputs.bodyLength());
        if (record < 0)
        {
            return SendAdmission.onNoRoom(step, record);
        }

        chain.open(startPosition);
        inputs.putBody(log.buffer(), record + RecordLayout.HEADER_LENGTH);
        if (step.messageCount > 0)
        {
            log.header().continueBatch();
        }
        offsetsPosition = log.position();
        step.position = offsetsPosition;
        step.endPosition = writer.publish();
        chain.onPublished();

        return DONE;
    }

    /**
     * Check that the log has space for all records of a step (an atomic send of messages and offset commits). Steps may
     * not use the space that a full disk keeps in reserve for ordinary offset commits, because they are so frequent
     * that they would use it up.
     */
    private AppendResult checkRoom(final BrokerEvent step)
    {
        final int offsetsLength = RecordLayout.recordLength(inputs.bodyLength());
        final int recordCount = isBatch(step) ? 1 : step.messageCount;
        final int longestLength = isBatch(step) ? step.stepMessagesLength() : admission.longestRowLength();

        return sends.checkRoomForChain(
            step,
            offsetsLength + step.stepMessagesLength() + (long)recordCount * headersLength(step),
            Math.max(offsetsLength, headersLength(step) + longestLength),
            1 + recordCount);
    }

    /**
     * Whether the messages of a step (an atomic multi-message send) are stored together in one batch record: there must
     * be several, and they must fit its maximum length.
     */
    private static boolean isBatch(final BrokerEvent step)
    {
        return step.messageCount > 1 && !isPlain(step) &&
            step.stepMessagesLength() <= BatchLayout.MAX_LENGTH - headersLength(step);
    }

    private static boolean isPlain(final BrokerEvent step)
    {
        return step.messageCount <= MAX_PLAIN_COUNT && 0 == step.inputCount && 0 == step.producerId;
    }

    private AppendResult appendBatch(final BrokerEvent step, final UnsafeBuffer payload, final int offset)
    {
        final int record = BatchAppender.claim(writer, step, step.stepMessagesLength());
        if (record < 0)
        {
            return SendAdmission.onNoRoom(step, record);
        }

        final TopicQueue first = admission.queue(0);
        final int firstEntry = offset + StepLayout.ENTRY_OFFSET;
        final long position = log.position();
        final int distance = BatchAppender.putHeader(writer, RecordType.BATCH, step, first,
            BatchEntry.tagHash(payload, firstEntry), BatchEntry.userFlag(payload, firstEntry));
        step.position = position + distance;
        step.queueOffset = first.nextAppendOffset;
        step.recordLength = StepLayout.messageLength(payload, offset);

        int length = 0;
        for (int i = 0; i < step.messageCount; i++)
        {
            length += putEntry(record, distance + length, i, payload, firstEntry + length);
        }
        Invariant.checkEqual(length, step.stepMessagesLength(), "the entries of a step fill its batch record");
        step.endPosition = writer.publish();
        // Each message in the batch record counts as a whole record against the duty cycle's limit. Otherwise messages
        // could be appended faster than the dispatcher indexes them.
        budget.spend(step.messageCount);
        sends.lastValues().onAppended(log.buffer(), record, position);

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
        final int keys = BatchLayout.putEntry(
            buffer, entry, distance, index, true, length, BatchEntry.bornOffsetUs(payload, source));
        BatchLayout.putQueue(buffer, entry, queue.queueId(), queue.nextAppendOffset++);
        BatchLayout.putFields(buffer, entry, queue.topicId(),
            (int)BatchEntry.tagHash(payload, source), BatchEntry.userFlag(payload, source),
            BatchEntry.keysLength(payload, source), BatchEntry.propertiesLength(payload, source));
        buffer.putBytes(keys, payload, BatchEntry.payloadOffset(source), length);

        return BatchLayout.entryLength(true, length);
    }

    private AppendResult appendRecords(final BrokerEvent step, final UnsafeBuffer payload, final int offset)
    {
        while (chain.doneCount() < step.messageCount)
        {
            final TopicQueue queue = admission.queue(chain.doneCount());
            final int row = offset + chain.doneLength();
            final AppendResult result = messages.appendToChain(step, queue, payload, row + StepLayout.ENTRY_OFFSET);
            if (DONE != result)
            {
                return result;
            }
            chain.takeOffset(queue);
            chain.onMessageDone(StepLayout.messageLength(payload, row));
        }
        Invariant.checkEqual(chain.doneLength(), step.stepMessagesLength(), "the records of a step hold all its rows");

        return DONE;
    }
}
