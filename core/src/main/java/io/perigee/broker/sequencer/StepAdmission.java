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

/** Checks all rows of a step before any of its records is appended. Part of the sequencer. */
final class StepAdmission
{
    private final RecordWriter writer;
    private final MessageAppender messages;
    private final LastValueKeys lastValues;
    private final StepInputs inputs;
    private final long logId;
    private final TopicQueue[] queues = new TopicQueue[StepLayout.MAX_MESSAGES];
    private int longestRowLength;

    StepAdmission(final RecordWriter writer, final MessageAppender messages, final StepInputs inputs, final long logId)
    {
        this.writer = writer;
        this.messages = messages;
        this.inputs = inputs;
        this.logId = logId;
        lastValues = messages.lastValues();
    }

    /** The queue of a message of the step that was admitted last. */
    TopicQueue queue(final int index)
    {
        return queues[index];
    }

    /** Length of the row of its longest message. */
    int longestRowLength()
    {
        return longestRowLength;
    }

    /**
     * Decide on a step that is not stored yet.
     *
     * @return OK, or why it is refused; the event then names the queue at fault, if there is one.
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

    /** The answer reveals the end of the queue, so a condition needs some right to its topic. */
    private ErrorCode checkCondition(final BrokerEvent step, final DirectBuffer payload, final int row)
    {
        readQueue(step, payload, row);
        final Topic topic = messages.topics().byId(step.topicId);
        if (MessageAppender.isDenied(step, topic) && !step.session.user.rights().mayUseTopic(topic.name()))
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
            queues[i] = messages.targetOfEntry(step, payload, row + StepLayout.ENTRY_OFFSET);
            if (null == queues[i])
            {
                return ErrorCode.of(step.status);
            }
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
