package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.StepLayout;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.Objects;

/**
 * An atomic send of messages to any queues of one broker, with optional conditions. The broker stores all messages or
 * none.
 * <pre>
 *     publisher.offer(step.clear().expectEnd(ledger, 0, 4711).send(ledger, 0, entry).send(audit, 0, note));
 * </pre>
 * A step copies its messages. It is reusable, and allocates only when it is longer than ever before. Its topics are
 * resolved by the offer, so it can be filled without a session. Belongs to one thread.
 * <p>
 * Once a step exceeds {@code perigee.client.max.message.length}, it counts further messages without copying them, and
 * its offer is refused. The step of a processor throws a {@link PerigeeException} instead.
 *
 * @see Publisher#offer(Step)
 */
public final class Step
{
    /** Largest number of messages in a step. */
    public static final int MAX_MESSAGES = StepLayout.MAX_MESSAGES;
    /**
     * The largest number of conditions in one step (an atomic multi-message send). A condition lets the broker store
     * the step only if a given queue ends at a given offset.
     */
    public static final int MAX_CONDITIONS = StepLayout.MAX_CONDITIONS;

    /** The upper bound for the length of a step, in bytes. No broker accepts a longer one. */
    private static final int MAX_CAPACITY = 1 << 30;

    /**
     * Translates the topic of each message or condition in a step (an atomic multi-message send) into the broker's
     * topic id, and checks that the queue exists.
     */
    @Internal
    public interface Resolver
    {
        /** Returns the id of the topic, or a negative result of {@link Publisher}. */
        long topicId(PublishedTopic topic, int queueId, int attributesLength);

        /**
         * Called when a message's key maps to no queue that the publisher can send to. The implementation records the
         * topic as the cause of the failure, and returns the given negative error constant, which becomes the result of
         * the publisher's offer.
         */
        long refuse(PublishedTopic topic, long result);

        /** Returns 0 if a key may go to any queue of this broker, or else a negative result of {@link Publisher}. */
        int checkKey(PublishedTopic topic, DirectBuffer key, int offset, int length);

        /** The queue of a message that names none. */
        int defaultQueueId();
    }

    /** How the queue of a row is chosen. */
    private enum Choice
    {
        GIVEN, BY_KEY, OF_SENDER
    }

    private final Rows messages = new Rows();
    private final Rows conditions = new Rows();
    private final Rows inputs = new Rows();
    private final OutgoingMessage bodyOnly = new OutgoingMessage();
    private long logId;
    private long term;
    private boolean isOfProcessor;

    /**
     * Create a step (an atomic multi-message send) in which a {@link Processor} collects the output messages of several
     * input messages. {@link #clear()} throws on this step, so that the handler cannot drop the outputs of earlier
     * inputs.
     */
    @Internal
    public static Step ofProcessor()
    {
        final Step step = new Step();
        step.isOfProcessor = true;
        return step;
    }

    /**
     * The bytes that a message adds to {@link #lengthBytes()}.
     *
     * @param payloadLength of its keys, properties and body together.
     */
    public static int lengthOf(final int payloadLength)
    {
        return StepLayout.ENTRY_OFFSET + BatchEntry.entryLength(payloadLength);
    }

    /**
     * Remove all messages and conditions.
     *
     * @throws IllegalStateException if this step belongs to a {@link Processor}, whose handler must not drop the
     *                               outputs of earlier input messages.
     */
    public Step clear()
    {
        if (isOfProcessor)
        {
            throw new IllegalStateException("the step of a processor has the outputs of other inputs: only add to it");
        }
        return truncate(0, 0).clearInputs().expectTerm(0, 0);
    }

    /** Add a message that has only a body. */
    public Step send(
        final PublishedTopic topic, final int queueId, final DirectBuffer body, final int offset, final int length)
    {
        return send(topic, queueId, bodyOnly.body(body, offset, length));
    }

    /**
     * Add a message. Its own topic and queue are ignored.
     *
     * @throws IllegalArgumentException if the message is delayed and not due yet.
     */
    public Step send(final PublishedTopic topic, final int queueId, final OutgoingMessage message)
    {
        return send(topic, queueId, message, (short)0);
    }

    /** The same for a relayed message, whose born time differs from that of the step. */
    @Internal
    public Step send(
        final PublishedTopic topic, final int queueId, final OutgoingMessage message, final short bornOffsetUs)
    {
        return add(topic, queueId, Choice.GIVEN, message, bornOffsetUs);
    }

    /**
     * Add a message for its {@linkplain OutgoingMessage#queueId(int) own queue}, or for the
     * {@linkplain OutgoingMessage#queueByKey() queue of its key}. A message with neither goes to the queue of the
     * publisher, and to queue 0 in the step of a processor or service.
     *
     * @throws IllegalArgumentException if the message is delayed and not due yet.
     */
    public Step send(final PublishedTopic topic, final OutgoingMessage message)
    {
        final Choice choice = message.isByKey() ? Choice.BY_KEY : Choice.GIVEN;
        return add(topic, message.queueId(), message.namesQueue() ? choice : Choice.OF_SENDER, message, (short)0);
    }

    /**
     * Add a condition: the broker stores this step's messages only if the given queue ends at the given offset, and
     * otherwise answers CONDITION_FAILED. The broker checks this after it has stored the steps that were sent earlier,
     * and before it adds the messages of this step.
     *
     * @param endOffset that the next message of the queue gets; 0 for a queue that has never had one.
     */
    public Step expectEnd(final PublishedTopic topic, final int queueId, final long endOffset)
    {
        if (!admit(conditions, topic, StepLayout.CONDITION_LENGTH))
        {
            return this;
        }

        final int row = conditions.reserve(StepLayout.CONDITION_LENGTH);
        StepLayout.putQueue(conditions.buffer, row, 0, queueId);
        StepLayout.putExpected(conditions.buffer, row, endOffset);
        conditions.add(topic, Choice.GIVEN, StepLayout.CONDITION_LENGTH);
        return this;
    }

    /**
     * Add a condition: the broker stores this step's messages only if its log id and leadership term still have the
     * given values, and otherwise answers LOG_CHANGED or TERM_CHANGED. A broker can lose stored messages only when a
     * leadership term ends. So an application that passes the term in which it has read its input messages never stores
     * results that were computed from lost inputs.
     *
     * @param expectedLogId 0 for any.
     * @param expectedTerm  0 for any.
     */
    public Step expectTerm(final long expectedLogId, final long expectedTerm)
    {
        logId = expectedLogId;
        term = expectedTerm;
        return this;
    }

    /** Number of messages. */
    public int messageCount()
    {
        return messages.count + messages.excessCount;
    }

    /**
     * The number of conditions that were added with {@link #expectEnd}. Each lets the broker store this step only if a
     * given queue ends at a given offset.
     */
    public int conditionCount()
    {
        return conditions.count + conditions.excessCount;
    }

    /**
     * The encoded length of this step in bytes, which counts against {@link Publisher#maxMessageLengthBytes()}. It is
     * the sum of the lengths of the messages (see {@link #lengthOf}), 16 bytes for each call of {@link #expectEnd}, and
     * 40 bytes for each queue in which the step commits a consumer group's offset.
     */
    public int lengthBytes()
    {
        return messages.length + messages.excessLength + conditions.length + conditions.excessLength + inputs.length;
    }

    /**
     * Whether the step has exceeded the client's length limit, so that some messages or conditions were counted but not
     * copied.
     */
    @Internal
    public boolean isOverfull()
    {
        return messages.excessCount + conditions.excessCount > 0;
    }

    /**
     * Add an offset commit to this step: the consumer group's offset in the given queue advances only if the step's
     * messages are stored.
     *
     * @param expectedOffset the offset that the consumer group is expected to have committed in the queue before this
     *                       step; -1 if it has committed none.
     */
    @Internal
    public Step input(
        final int topicId,
        final int queueId,
        final long generation,
        final int resetEpoch,
        final long expectedOffset,
        final long nextOffset)
    {
        final int row = inputs.reserve(StepLayout.INPUT_LENGTH);
        StepLayout.putQueue(inputs.buffer, row, topicId, queueId);
        StepLayout.putExpected(inputs.buffer, row, expectedOffset);
        StepLayout.putInput(inputs.buffer, row, nextOffset, generation, resetEpoch);
        inputs.add(null, Choice.GIVEN, StepLayout.INPUT_LENGTH);
        return this;
    }

    /** Remove all consumer group offset commits from this step. Its messages and conditions remain. */
    @Internal
    public Step clearInputs()
    {
        inputs.truncate(0);
        return this;
    }

    /** The number of queues in which the step commits a consumer group's offset. */
    @Internal
    public int inputCount()
    {
        return inputs.count;
    }

    /**
     * Shorten this step to its first {@code messageCount} messages and its first {@code conditionCount} conditions,
     * removing those that were added later.
     */
    @Internal
    public Step truncate(final int messageCount, final int conditionCount)
    {
        messages.truncate(messageCount);
        conditions.truncate(conditionCount);
        return this;
    }

    /**
     * The id of the log that the broker must have to accept this step, as set by {@link #expectTerm}; 0 if any log is
     * accepted.
     */
    @Internal
    public long logId()
    {
        return logId;
    }

    /**
     * The leadership term that the broker must be in to accept this step, as set by {@link #expectTerm}; 0 if any term
     * is accepted.
     */
    @Internal
    public long term()
    {
        return term;
    }

    /**
     * Look up the topic id and queue id of this step's messages and conditions, and write them into the encoded step.
     * Messages before the index {@code firstMessage} and conditions before the index {@code firstCondition} are
     * skipped.
     *
     * @return 0, or the first negative result of the resolver.
     */
    @Internal
    public long resolve(final Resolver resolver, final int firstMessage, final int firstCondition)
    {
        long result = 0;
        for (int i = firstMessage; i < messages.count && result >= 0; i++)
        {
            result = messages.resolve(i, resolver, StepLayout.attributesLength(messages.buffer, messages.offsets[i]));
            result = result < 0 ? result : messages.checkKey(i, resolver);
        }
        for (int i = firstCondition; i < conditions.count && result >= 0; i++)
        {
            result = conditions.resolve(i, resolver, 0);
        }

        return Math.min(0, result);
    }

    /**
     * The step in the encoding in which it is sent to the broker, starting at offset 0 of the buffer. {@link #resolve}
     * must have filled in the topic and queue ids before. The buffer is valid until the step is changed.
     */
    @Internal
    public DirectBuffer payload()
    {
        final int trailer = messages.reserve(conditions.length + inputs.length);
        messages.buffer.putBytes(trailer, conditions.buffer, 0, conditions.length);
        messages.buffer.putBytes(trailer + conditions.length, inputs.buffer, 0, inputs.length);
        return messages.buffer;
    }

    private Step add(
        final PublishedTopic topic,
        final int queueId,
        final Choice choice,
        final OutgoingMessage message,
        final short bornOffsetUs)
    {
        if (Delay.NONE != message.delayKind() && !message.isDueAt(topic.timeMs()))
        {
            throw new IllegalArgumentException("a delayed message cannot be in a step: offer it by itself");
        }

        final int length = lengthOf((int)Math.min(message.payloadLength(), MAX_CAPACITY));
        if (!admit(messages, topic, length))
        {
            return this;
        }

        final int row = messages.reserve(length);
        StepLayout.putQueue(messages.buffer, row, 0, queueId);
        BatchEntry.putHeader(messages.buffer, row + StepLayout.ENTRY_OFFSET, message.keysLength(),
            message.propertiesLength(), message.bodyLength(), message.userFlag(), message.tagHash());
        BatchEntry.putBornOffsetUs(messages.buffer, row + StepLayout.ENTRY_OFFSET, bornOffsetUs);
        message.copyPayload(messages.buffer, row + StepLayout.PAYLOAD_OFFSET);
        messages.add(topic, choice, length);
        return this;
    }

    /**
     * Whether the step stays within the client's length limit if another message or condition is added. If not, the
     * addition is included in the step's count and length but is not copied, so that an oversized step uses no more
     * memory.
     */
    private boolean admit(final Rows rows, final PublishedTopic topic, final int rowLength)
    {
        final int maxLength = Math.min(MAX_CAPACITY, Objects.requireNonNull(topic, "topic").maxLengthBytes());
        if (rowLength <= maxLength - lengthBytes())
        {
            return true;
        }

        final boolean isCountable = rowLength <= MAX_CAPACITY - lengthBytes();
        if (isCountable)
        {
            rows.excessCount++;
            rows.excessLength += rowLength;
        }
        if (isOfProcessor)
        {
            throw new PerigeeException(ErrorCode.OUTPUTS_TOO_LARGE, "they exceed " + maxLength + " bytes");
        }
        if (!isCountable)
        {
            throw new IllegalArgumentException("the step is far longer than its limit of " + maxLength +
                " bytes: send less in one step (" + ErrorCode.OUTPUTS_TOO_LARGE.label() + ")");
        }
        return false;
    }

    /**
     * A growable buffer that holds one section of a step: its messages, its conditions or its offset commits. Each
     * entry (row) is encoded in the format of {@link StepLayout}, and its topic is kept with it.
     */
    private static final class Rows
    {
        private static final int INITIAL_COUNT = 8;
        private static final int INITIAL_CAPACITY = 256;

        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[INITIAL_CAPACITY]);
        int[] offsets = new int[INITIAL_COUNT];
        int count;
        int length;
        /**
         * The number and total length of the entries (messages or conditions) that were not copied into this buffer,
         * because the step had exceeded its length limit.
         */
        int excessCount;
        int excessLength;
        private PublishedTopic[] topics = new PublishedTopic[INITIAL_COUNT];
        private Choice[] choices = new Choice[INITIAL_COUNT];

        /**
         * Ensure that the buffer has space for a new entry of the given length after the existing ones, and return the
         * offset at which to write it.
         */
        int reserve(final int rowLength)
        {
            if (rowLength > buffer.capacity() - length)
            {
                buffer.wrap(Arrays.copyOf(buffer.byteArray(), BitUtil.findNextPositivePowerOfTwo(length + rowLength)));
            }
            return length;
        }

        /** Add the row that the caller has written into the reserved space. */
        void add(final PublishedTopic topic, final Choice choice, final int rowLength)
        {
            if (count == offsets.length)
            {
                offsets = Arrays.copyOf(offsets, 2 * count);
                topics = Arrays.copyOf(topics, 2 * count);
                choices = Arrays.copyOf(choices, 2 * count);
            }
            offsets[count] = length;
            topics[count] = topic;
            choices[count] = choice;
            count++;
            length += rowLength;
        }

        void truncate(final int newCount)
        {
            if (newCount <= count)
            {
                excessCount = 0;
                excessLength = 0;
            }
            if (newCount < count)
            {
                length = offsets[newCount];
                count = newCount;
            }
        }

        long resolve(final int index, final Resolver resolver, final int attributesLength)
        {
            final int row = offsets[index];
            final int queueId = switch (choices[index])
            {
                case GIVEN -> StepLayout.queueId(buffer, row);
                case BY_KEY -> queueOfKey(row, topics[index]);
                case OF_SENDER -> resolver.defaultQueueId();
            };
            if (Choice.BY_KEY == choices[index] && queueId < 0)
            {
                return resolver.refuse(topics[index], queueId);
            }

            final long topicId = resolver.topicId(topics[index], queueId, attributesLength);
            StepLayout.putQueue(buffer, row, (int)topicId, queueId);
            return topicId;
        }

        long checkKey(final int index, final Resolver resolver)
        {
            final int row = offsets[index];
            final int result = resolver.checkKey(topics[index], buffer, row + StepLayout.PAYLOAD_OFFSET,
                BatchEntry.keysLength(buffer, row + StepLayout.ENTRY_OFFSET));
            return result < 0 ? resolver.refuse(topics[index], result) : 0;
        }

        private int queueOfKey(final int row, final PublishedTopic topic)
        {
            return topic.queueOfKey(buffer, row + StepLayout.PAYLOAD_OFFSET,
                BatchEntry.keysLength(buffer, row + StepLayout.ENTRY_OFFSET));
        }
    }
}
