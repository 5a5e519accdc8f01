package io.perigee.client.internal.lowlatency.processor;

import io.perigee.client.ClientContext;
import io.perigee.client.FailedInput;
import io.perigee.client.PerigeeException;
import io.perigee.client.ProcessorListener;
import io.perigee.client.Step;
import io.perigee.client.internal.lowlatency.publish.StepChannel;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.subscribe.delivery.Pulls;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.StepInput;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.CounterTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.StepLayout;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Collects the offsets and outputs of a subscriber in a step, and sends steps without waiting for their answers.
 * <p>
 * No step is ever sent twice. Inputs whose step was not stored are read again:
 * <ul>
 * <li>The end of a session drops all steps. The next session leases the queues again, which fences the old frames, and
 * reads them from the offsets of the group. A refusal that concerns all inputs ends the session.</li>
 * <li>After a refused output the broker refuses the later steps of that epoch too. The session continues with the next
 * epoch, at the stored offsets. Each input of the refused step then gets a <i>trial</i>: a step of its own, which no
 * other follows until its answer. A refused trial costs no other input, and goes to the {@link FailedInputs}.</li>
 * <li>After a poll that may have outlasted the session, the step is <i>held</i> for the next session. It is sent there
 * if the term is the same, its queues had no other owner, and all earlier steps are stored.</li>
 * </ul>
 * Belongs to the thread of the subscriber.
 */
final class StepCommits implements OffsetCommits
{
    /** A step of this length takes no further input. With the last one it usually fits a batch record. */
    private static final int FULL_LENGTH = 8 * 1024;
    private static final int MAX_INPUT_MESSAGES = Step.MAX_MESSAGES / 2;

    private final Connection connection;
    private final BrokerSession session;
    private final GroupMembership membership;
    private final SubscriberTopics topics;
    private final ProcessorListener listener;
    private final NanoClock clock;
    private final CounterTable counters;
    private final StepChannel channel;
    private final FailedInputs failures;
    private final Step step = Step.ofProcessor();
    private final List<StepInput> rows = new ArrayList<>();
    private final InFlightSteps inFlight = new InFlightSteps();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final SendAckDecoder ackDecoder = new SendAckDecoder();
    private final ErrorReplyDecoder errorDecoder = new ErrorReplyDecoder();
    private int window;
    private int fullLength = FULL_LENGTH;
    /** The current input, or the last one: its queue, which is null without a lease, its offset and its position. */
    private StepInput current;
    private long currentOffset;
    private long currentPosition;
    /** The size of the step before the current input. */
    private int messagesBefore;
    private int conditionsBefore;
    private int lengthBefore;
    /** Whether queues may have progress without outputs that is in no step yet. */
    private boolean hasPlainCommits;
    /** From the first part of a long step until the other requests of the session have had their turn. */
    private boolean isYielding;
    /** Whether the last input has a trial that is not answered yet. */
    private boolean isTrial;
    private boolean isHeld;
    /** The log and term of the last session. */
    private long logId;
    private long term;
    private int epoch;
    /** The sequences of the last step, and of the last one of the previous epoch. */
    private long lastSequence;
    private long droppedSequence;
    /** The duration of the last poll that has called the handler. */
    private long callNs;
    private boolean isPaused;
    private int refusalCount;
    private long pauseEndNs;
    private PerigeeException refusal;
    private PerigeeException newRefusal;
    private long lossCount;

    StepCommits(
        final ClientContext context,
        final Connection connection,
        final GroupMembership membership,
        final SubscriberTopics topics,
        final Supplier<Pulls> pulls,
        final ProcessorListener listener)
    {
        this.connection = connection;
        this.session = connection.session();
        this.membership = membership;
        this.topics = topics;
        this.listener = listener;
        this.clock = context.nanoClock();
        this.counters = context.monitor().counters();
        this.channel = new StepChannel(context, connection);
        this.failures = new FailedInputs(connection.calls(), membership, pulls, clock);
        membership.useSteps();
        session.bulk(true);
    }

    StepChannel channel()
    {
        return channel;
    }

    FailedInputs failures()
    {
        return failures;
    }

    /** Whether a recent poll has outlasted its session. */
    boolean isSlow()
    {
        return membership.isSlow();
    }

    @Override
    public int inFlight()
    {
        return inFlight.size() + (rows.isEmpty() ? 0 : 1);
    }

    /** Why all steps wait, or one queue does; null if neither is the case. */
    PerigeeException refusal()
    {
        if (null == refusal && ErrorCode.OK != channel.routeFault() && !rows.isEmpty())
        {
            return new PerigeeException(channel.routeFault(), "the keys of the outputs need the route of their topic");
        }
        return null == refusal ? failures.error() : refusal;
    }

    /** The last refusal of a step since the previous call; null if there was none. */
    PerigeeException takeRefusal()
    {
        final PerigeeException taken = newRefusal;
        newRefusal = null;
        return taken;
    }

    /** How often steps were dropped before they were known to be stored. */
    long lossCount()
    {
        return lossCount;
    }

    /** Null unless the queue is leased in this session. */
    StepInput input(final int topicId, final int queueId)
    {
        final TopicSubscription topic = topics.topic(topicId);
        return StepInput.of(null == topic ? null : topic.queue(queueId));
    }

    /** Returns null if the input is not the next one of a leased queue. The session then ends. */
    Step beginInput(final int topicId, final int queueId, final long queueOffset, final long position)
    {
        current = input(topicId, queueId);
        currentOffset = queueOffset;
        currentPosition = position;
        if (null == current || queueOffset < current.handledOffset())
        {
            refuseAll(ErrorCode.INPUT_MOVED, "offset " + queueOffset + " of " + name(topicId, queueId));
            return null;
        }
        if (current.isSuspect(queueOffset))
        {
            commit(current.queue(), queueOffset);
            send();
        }
        messagesBefore = step.messageCount();
        conditionsBefore = step.conditionCount();
        lengthBefore = step.lengthBytes();
        return step;
    }

    /** Check the outputs of the current input. Its limits do not depend on the other inputs of its step. */
    void checkOutputs()
    {
        final int maxLength = channel.maxLengthBytes() - 2 * fullLength;
        if (step.lengthBytes() - lengthBefore > maxLength ||
            step.messageCount() - messagesBefore > MAX_INPUT_MESSAGES || step.conditionCount() > Step.MAX_CONDITIONS)
        {
            throw new PerigeeException(ErrorCode.OUTPUTS_TOO_LARGE, "the limits are " + maxLength + " bytes, " +
                MAX_INPUT_MESSAGES + " messages and " + Step.MAX_CONDITIONS + " conditions");
        }
        final PerigeeException failure = channel.refusal(channel.check(step, messagesBefore, conditionsBefore));
        if (null != failure)
        {
            throw failure;
        }
    }

    void endInput(final long nextOffset)
    {
        isTrial = rows.isEmpty() && current.isSuspect(currentOffset) && nextOffset == currentOffset + 1;
        current.onHandled(nextOffset);
        join(current);
    }

    /**
     * Drop the outputs of the current input.
     *
     * @return null if the input has several messages. Each of them then needs a trial.
     */
    FailedInput failInput(final long nextOffset, final PerigeeException cause)
    {
        // An expected term is that of this input, because a step that has one is full.
        step.truncate(messagesBefore, conditionsBefore).expectTerm(0, 0);
        current.suspectBefore(nextOffset);
        return nextOffset > currentOffset + 1 ?
            null : failures.add(current.queue(), currentOffset, currentPosition, cause);
    }

    /** Read the input that has just failed again: after a pause, unless {@link #failInput} has returned null. */
    void retryInput(final FailedInput failed)
    {
        failures.reread(current.queue(), currentOffset);
        if (null != failed)
        {
            failures.pause(current.queue(), callNs);
        }
    }

    /** Commit the offsets that filters, retention or damage have passed. All messages before them must be handled. */
    void commitPositions()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            commit(queue, queue.position().nextOffset());
        }
    }

    void send()
    {
        if (hasPlainCommits)
        {
            joinPlainCommits();
        }
        if (rows.isEmpty() || isHeld || isYielding || inFlight.size() >= window || !inFlight.hasRoom(rows.size()))
        {
            return;
        }

        for (int i = 0; i < rows.size(); i++)
        {
            rows.get(i).addTo(step);
        }
        final long result = channel.offer(step, membership.groupId(), epoch);
        step.clearInputs();
        if (result > 0)
        {
            inFlight.add(result, rows);
            clearStep();
            lastSequence = result;
            isYielding = channel.hasParts();
        }
        else if (null != channel.refusal(result))
        {
            // A topic has changed since the check of an input. The next check finds that input.
            session.end(channel.refusal(result).code(), channel.refusal(result).getMessage());
        }
    }

    @Override
    public void onSessionOpen(final boolean isMaster)
    {
        channel.onSessionOpen();
        // The other half is for leases and lookups.
        window = Math.max(1, session.handshake().maxInFlight() / 2);
        fullLength = Math.min(FULL_LENGTH, channel.maxLengthBytes() / 4);
        droppedSequence = 0;
        lastSequence = 0;
        if (logId != session.handshake().logId() || term != session.handshake().term())
        {
            logId = session.handshake().logId();
            term = session.handshake().term();
            failures.clear();
            dropHeldStep();
        }
    }

    @Override
    public void onSessionEnded(final ErrorCode code)
    {
        channel.onSessionEnded();
        failures.onSessionEnded();
        if (!isHeld)
        {
            dropSteps();
        }
        inFlight.clear();
        for (final QueueSubscription queue : topics.queues())
        {
            StepInput.onSessionEnded(queue, code);
        }
    }

    @Override
    public boolean onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (SendAckDecoder.TEMPLATE_ID == templateId)
        {
            final SendAckDecoder.ResultsDecoder results =
                ackDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder).results();
            while (results.hasNext() && session.isOpen())
            {
                onAnswer(results.next());
            }
            return true;
        }
        if (ErrorReplyDecoder.TEMPLATE_ID == templateId &&
            inFlight.contains(errorDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder).correlationId()))
        {
            refuseAll(ErrorCode.of(errorDecoder.status()), errorDecoder.explanation());
            return true;
        }
        return false;
    }

    @Override
    public void onGroupOffset(final QueueSubscription queue, final boolean isReset)
    {
        final StepInput last = StepInput.lastOf(queue);
        if (isHeld && null != last && !isReset && last.tryContinue(listener))
        {
            return;
        }
        if (null == last || isReset)
        {
            failures.remove(queue);
        }
        StepInput.onLease(queue, isReset, listener);
        if (null != last)
        {
            dropHeldStep();
        }
    }

    @Override
    public void onHandled(final long durationNs, final boolean mayBeExpired)
    {
        callNs = durationNs;
        if (mayBeExpired)
        {
            isHeld = !rows.isEmpty();
            session.end(ErrorCode.SESSION_EXPIRED, "a poll took " + TimeUnit.NANOSECONDS.toMillis(durationNs) +
                " ms, with the input at offset " + currentOffset +
                (null == current ? "" : " of " + name(current.queue().topic().topicId(), current.queue().queueId())));
        }
    }

    /** A condition does not count the messages of its own step, so that of the next input needs another one. */
    @Override
    public boolean isFull()
    {
        // A slow call can end the session, so the earlier steps must have reached the broker.
        if (isPaused || isTrial || isHeld || isSlow() && inFlight.size() > 0)
        {
            return true;
        }
        return !rows.isEmpty() &&
            (hasCondition() || step.lengthBytes() + rows.size() * StepLayout.INPUT_LENGTH >= fullLength);
    }

    @Override
    public boolean mayRepeat()
    {
        return false;
    }

    @Override
    public void commit(final QueueSubscription queue, final long queueOffset)
    {
        final StepInput input = StepInput.of(queue);
        if (null != input && queueOffset > input.handledOffset())
        {
            input.onHandled(queueOffset);
            hasPlainCommits = true;
        }
    }

    @Override
    public void commitStart(final QueueSubscription queue)
    {
        commit(queue, queue.position().nextOffset());
    }

    @Override
    public void flush()
    {
        send();
    }

    @Override
    public boolean isFlushing()
    {
        return isYielding || hasPlainCommits || !rows.isEmpty();
    }

    @Override
    public boolean awaitsAnswers()
    {
        return inFlight.size() > 0;
    }

    @Override
    public boolean areStored()
    {
        return 0 == inFlight() && !hasPlainCommits;
    }

    @Override
    public void poll(final long nowNs)
    {
        isPaused = isPaused && nowNs - pauseEndNs < 0;
        isYielding = channel.hasParts();
        channel.poll(nowNs);
        failures.poll(nowNs);
        if (isHeld && Stream.of(topics.queues()).allMatch((queue) -> 0 == queue.lease().lastGeneration()))
        {
            isHeld = rows.stream().anyMatch((row) -> row != StepInput.of(row.queue()));
            dropHeldStep();
        }
        send();
    }

    @Override
    public boolean sendLast(final QueueSubscription queue)
    {
        return StepInput.of(queue).isStored();
    }

    private boolean hasCondition()
    {
        return step.conditionCount() > 0 || 0 != step.logId() || 0 != step.term();
    }

    private void join(final StepInput input)
    {
        if (null != input && input.tryJoinStep())
        {
            rows.add(input);
        }
    }

    private void joinPlainCommits()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (isFull())
            {
                return;
            }
            join(StepInput.of(queue));
        }
        hasPlainCommits = false;
    }

    private void clearStep()
    {
        step.truncate(0, 0).expectTerm(0, 0);
        rows.clear();
    }

    private void dropSteps()
    {
        lossCount += areStored() ? 0 : 1;
        inFlight.clear();
        clearStep();
        hasPlainCommits = false;
        isTrial = false;
        isHeld = false;
    }

    private void dropHeldStep()
    {
        if (isHeld)
        {
            rewind(ErrorCode.SESSION_EXPIRED);
        }
    }

    /** Drop all steps, none of which can be stored, and read their inputs again. */
    private void rewind(final ErrorCode reason)
    {
        dropSteps();
        epoch = epoch + 1 & Integer.MAX_VALUE;
        droppedSequence = lastSequence;
        for (final QueueSubscription queue : topics.queues())
        {
            final StepInput input = StepInput.of(queue);
            if (null == input || input.isStored())
            {
                continue;
            }
            if (input.storedOffset() < 0)
            {
                session.end(reason, "the start of the group is not stored yet");
                return;
            }
            input.rewind(reason, listener);
            failures.reread(queue, input.storedOffset());
        }
    }

    private void onAnswer(final SendAckDecoder.ResultsDecoder result)
    {
        final ErrorCode status = ErrorCode.of(result.status());
        final long sequence = result.requestSequence() + result.runLength() - 1;
        if (sequence <= droppedSequence)
        {
            return;
        }

        switch (status)
        {
            case OK, SLAVE_NOT_AVAILABLE ->
            {
                refusal = null;
                refusalCount = 0;
                // Without its slaves a step is not stored at the promised level. The next report covers it.
                inFlight.onStored(sequence, ErrorCode.OK == status ? listener : ProcessorListener.NONE);
                isTrial &= inFlight() > 0;
            }
            case OUTCOME_UNKNOWN, NOT_LEADER -> session.end(status, "");
            case KEY_MISSING, VALUE_TOO_LARGE, TOO_MANY_KEYS, MESSAGE_TOO_LARGE, TOPIC_NOT_WRITABLE, ACCESS_DENIED,
                CONDITION_FAILED, TERM_CHANGED, LOG_CHANGED -> onOutputRefused(result, status);
            default ->
            {
                counters.onRefusals(1);
                refuseAll(status, describe(result));
            }
        }
    }

    private void onOutputRefused(final SendAckDecoder.ResultsDecoder result, final ErrorCode status)
    {
        counters.onRefusals(1);
        final boolean wasTrial = isTrial && 1 == inFlight();
        inFlight.onRefused(result.requestSequence());
        rewind(status);
        if (wasTrial)
        {
            final PerigeeException cause = new PerigeeException(status, describe(result));
            newRefusal = failures.add(current.queue(), currentOffset, currentPosition, cause).error();
            failures.pause(current.queue(), callNs);
        }
    }

    private void refuseAll(final ErrorCode code, final String detail)
    {
        refusal = new PerigeeException(code, detail);
        newRefusal = refusal;
        isPaused = true;
        pauseEndNs = clock.nanoTime() + FailedInputs.pauseNs(++refusalCount);
        session.end(code, detail);
    }

    private String describe(final SendAckDecoder.ResultsDecoder refused)
    {
        return "a step was refused" +
            (refused.position() > 0 ? " for " + name((int)refused.position(), refused.queueId()) : "");
    }

    private String name(final int topicId, final int queueId)
    {
        final TopicSubscription input = topics.topic(topicId);
        return "queue " + queueId + " of '" + (null == input ? channel.topicName(topicId) : input.name()) + "'";
    }
}
