package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.StepInputs;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.StepLayout;
import org.agrona.DirectBuffer;

/**
 * Checks the messages, conditions and inputs of a step (an atomic multi-message send) before any of its records is
 * appended. Part of the sequencer.
 * <ol>
 * <li>No earlier step of the same epoch was refused. A client starts a new epoch after a refusal.
 * <li>The log and the term are those that the step expects.
 * <li>{@link StepInputs} accepts the inputs, which are the group offsets that the step commits.
 * <li>The queue of each condition ends at the expected offset.
 * <li>{@link SendAdmission} accepts each message.
 * </ol>
 */
final class StepAdmission
{
    private final RecordWriter writer;
    private final SendAdmission sends;
    private final LastValueKeys lastValues;
    private final StepInputs inputs;
    private final long logId;
    private final TopicQueue[] queues = new TopicQueue[StepLayout.MAX_MESSAGES];
    private int longestRowLength;

    StepAdmission(final RecordWriter writer, final SendAdmission sends, final StepInputs inputs, final long logId)
    {
        this.writer = writer;
        this.sends = sends;
        this.inputs = inputs;
        this.logId = logId;
        lastValues = sends.lastValues();
    }

    /**
     * The consumer group offsets that the most recently accepted atomic send (a step) commits together with its
     * messages. The returned object is reused for every such send.
     */
    StepInputs inputs()
    {
        return inputs;
    }

    /**
     * The target queue of the message with this index in the most recently accepted atomic multi-message send (a step).
     */
    TopicQueue queue(final int index)
    {
        return queues[index];
    }

    /**
     * The encoded length, in bytes, of the longest message in the most recently accepted atomic multi-message send (a
     * step).
     */
    int longestRowLength()
    {
        return longestRowLength;
    }

    /**
     * Check whether a step (an atomic multi-message send) that is not stored yet may be appended.
     *
     * @return OK, or the reason for the refusal; the event then names the queue that has caused it, if there is one.
     */
    ErrorCode check(final BrokerEvent step, final DirectBuffer payload, final int offset)
    {
        step.topicId = 0;
        if (StepLayout.REFUSED_EPOCH == step.stepEpoch || step.session.refusedStepEpoch == step.stepEpoch)
        {
            return ErrorCode.STEP_AFTER_REFUSAL;
        }
        if (0 != step.expectedLogId && logId != step.expectedLogId)
        {
            return ErrorCode.LOG_CHANGED;
        }
        if (0 != step.expectedTerm && writer.term() != step.expectedTerm)
        {
            return ErrorCode.TERM_CHANGED;
        }

        final int conditions = offset + step.stepMessagesLength();
        ErrorCode status = inputs.check(step, payload, conditions + step.conditionCount * StepLayout.CONDITION_LENGTH);
        for (int i = 0; i < step.conditionCount && ErrorCode.OK == status; i++)
        {
            status = checkCondition(step, payload, conditions + i * StepLayout.CONDITION_LENGTH);
        }

        return ErrorCode.OK == status ? checkMessages(step, payload, offset) : status;
    }

    /**
     * Check one condition of an atomic send (a step): that a queue ends at the offset that the sender expects. The
     * answer reveals the queue's end offset, so the sender must have some access right to the topic.
     */
    private ErrorCode checkCondition(final BrokerEvent step, final DirectBuffer payload, final int row)
    {
        readQueue(step, payload, row);
        final Topic topic = sends.topics().byId(step.topicId);
        if (SendAdmission.isDenied(step, topic) && !step.session.user.rights().mayUseTopic(topic.name()))
        {
            step.session.onRefusal("step", topic.name(), null, ErrorCode.ACCESS_DENIED);
            return ErrorCode.ACCESS_DENIED;
        }

        final TopicQueue queue = null == topic ? null : topic.queue(step.queueId);
        if (null == queue)
        {
            return null == topic ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.QUEUE_NOT_FOUND;
        }
        if (StepLayout.expected(payload, row) != queue.nextAppendOffset)
        {
            step.queueOffset = queue.nextAppendOffset;
            return ErrorCode.CONDITION_FAILED;
        }

        return ErrorCode.OK;
    }

    private ErrorCode checkMessages(final BrokerEvent step, final DirectBuffer payload, final int offset)
    {
        lastValues.beginCheck(step.messageCount);
        longestRowLength = 0;
        int row = offset;
        for (int i = 0; i < step.messageCount; i++)
        {
            readQueue(step, payload, row);
            if (!sends.admitEntry(step, payload, row + StepLayout.ENTRY_OFFSET))
            {
                return ErrorCode.of(step.status);
            }
            queues[i] = sends.target();
            final int length = StepLayout.messageLength(payload, row);
            longestRowLength = Math.max(longestRowLength, length);
            row += length;
        }
        step.topicId = 0;

        return ErrorCode.OK;
    }

    private static void readQueue(final BrokerEvent step, final DirectBuffer payload, final int row)
    {
        step.topicId = StepLayout.topicId(payload, row);
        step.queueId = StepLayout.queueId(payload, row);
    }
}
