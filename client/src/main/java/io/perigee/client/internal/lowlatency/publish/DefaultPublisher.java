package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.AckHandler;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageBatch;
import io.perigee.client.MessageClaim;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.session.SendDrain;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.CounterTable;
import io.perigee.client.internal.shared.FaultReporter;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.client.internal.shared.Sender;
import io.perigee.journal.record.RecordTimes;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.time.Duration;
import java.util.List;

/**
 * The application's side of a publisher at one broker. A message takes these steps, all in the caller's thread:
 * <ol>
 * <li>An offer chooses the queue, and checks the topic, the limits and the window.</li>
 * <li>The {@link SendProxy} writes the frame, and {@link InFlightSends} keeps its sequence.</li>
 * <li>A later poll lets the {@link PublisherSessions} read the answer, which goes to the ack handler.</li>
 * </ol>
 * Polls also connect, look topics up, and write the remaining parts of a long message.
 */
public final class DefaultPublisher implements Publisher, MessageClaim.Owner, Sender
{
    private static final long SENDABLE = 0;

    private final ClientContext context;
    private final CallGuard guard;
    private final CounterTable counters;
    private final CounterTable.Levels levels;
    private final PublisherSessions sessions;
    private final Connection connection;
    private final BrokerSession session;
    private final TopicLookups topics;
    private final SendProxy sends;
    private final InFlightSends inFlight;
    private final StepResolver stepResolver;
    private final SendCopies copies;
    private final TopicLookup topic;
    private final int queueId;
    private final OutgoingMessage bodyOnly = new OutgoingMessage();
    private boolean isPolling;
    private boolean hasAckHandler;
    /** Failed sends that neither an ack handler nor {@link #awaitAnswers} has reported. */
    private long unreportedCount;
    private ErrorCode unreportedCode = ErrorCode.OK;
    /** The last result, if no ack handler has got it. */
    private ErrorCode unhandledResult = ErrorCode.OK;
    /** Offers have stopped; the answers are read until {@link #hasEnded}. */
    private volatile boolean isClosed;
    private volatile boolean hasEnded;

    /**
     * @param topicName    of the publisher's own topic; empty for none.
     * @param brokerName   to send to; empty for any.
     * @param queueId      of offers that do not name one.
     * @param isIdempotent whether unanswered sends are sent again.
     */
    public DefaultPublisher(
        final ClientContext context,
        final String topicName,
        final String brokerName,
        final int queueId,
        final boolean isIdempotent)
    {
        this.context = context;
        this.guard = new CallGuard(context.monitor());
        this.counters = context.monitor().counters();
        this.levels = counters.addLevels();
        this.copies = isIdempotent ? new SendCopies() : null;
        this.sessions = new PublisherSessions(context, topicName, brokerName, copies);
        this.connection = sessions.connection;
        this.session = connection.session();
        this.topics = sessions.topics;
        this.sends = sessions.sends;
        this.inFlight = sessions.inFlight;
        this.stepResolver = new StepResolver(session, topics, sends, queueId);
        this.topic = topicName.isEmpty() ? null : topics.add(topicName);
        this.queueId = queueId;
        ackHandler(null);
    }

    /** Log lasting faults, slow calls, and the failed sends that no ack handler takes. */
    public DefaultPublisher reporter(final FaultReporter reporter)
    {
        guard.reporter(reporter.sample(this::fault, this::faultDetail));
        return this;
    }

    /** Keep each last value at the broker of its key. */
    public DefaultPublisher checkingLastValues()
    {
        stepResolver.checkKeys();
        return this;
    }

    /** Let the close of the client wait for the sends, and keep each key at its broker. */
    public DefaultPublisher ofApplication()
    {
        checkingLastValues();
        stepResolver.keyBrokerCheck(this::checkKeyBroker);
        guard.sender(this);
        return this;
    }

    /** For a publisher with a companion at its broker, which it cannot leave: a substitute refuses keys. */
    public DefaultPublisher paired()
    {
        stepResolver.keyBrokerCheck(() -> connection.isAtSubstitute() ? (int)KEY_AT_OTHER_BROKER : (int)SENDABLE);
        return this;
    }

    PublisherSessions sessions()
    {
        return sessions;
    }

    @Override
    public Publisher ackHandler(final AckHandler handler)
    {
        hasAckHandler = null != handler;
        unhandledResult = ErrorCode.OK;
        inFlight.ackHandler(hasAckHandler ? handler :
            (sequence, count, status, queue, queueOffset, position, length) -> onUnhandledAck(sequence, count, status));
        return this;
    }

    @Override
    public PublishedTopic addTopic(final String name)
    {
        return topics.add(NameChecks.checkTopic(name));
    }

    @Override
    public PublishedTopic topic()
    {
        return topic;
    }

    @Override
    public int queueId()
    {
        return queueId;
    }

    @Override
    public long offer(final int toQueueId, final DirectBuffer buffer, final int offset, final int length)
    {
        final long outer = guard.enter();
        try
        {
            return counted(send(bodyOnly.queueId(toQueueId).body(buffer, offset, length)));
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public long offer(final OutgoingMessage message)
    {
        final long outer = guard.enter();
        try
        {
            return counted(send(message));
        }
        finally
        {
            guard.leave(outer);
        }
    }

    private long send(final OutgoingMessage message)
    {
        final TopicLookup target = own(null == message.topic() ? topic : message.topic());
        long choice = isClosed() ? CLOSED : message.chooseQueue(target, queueId);
        if (SENDABLE == choice && !(message.isByKey() && target.keepsLastValues()))
        {
            choice = stepResolver.checkKey(target, message.keysBuffer(), message.keysOffset(), message.keysLength());
        }
        final long result = SENDABLE != choice ? choice : check(
            target, message.queueId(), message.bodyLength(), message.payloadLength() - message.bodyLength());

        return SENDABLE == result ? onSent(sends.send(target.topicId(), message)) : result;
    }

    @Override
    public long offer(final Step step)
    {
        final long outer = guard.enter();
        try
        {
            return counted(send(step));
        }
        finally
        {
            guard.leave(outer);
        }
    }

    private long send(final Step step)
    {
        if (0 == step.messageCount() || step.inputCount() > 0)
        {
            throw new IllegalArgumentException("the step of a publisher must have a message, and no inputs");
        }
        final StepEpoch epoch = inFlight.stepEpoch();
        final long result = isClosed() ? CLOSED : epoch.hasFailed() ? REWIND_NEEDED : stepResolver.resolve(step, 0, 0);
        if (SENDABLE != result)
        {
            return result;
        }

        final long sequence = hasRoom(step.lengthBytes()) ?
            onSent(sends.sendStep(step, 0, epoch.number())) : BACK_PRESSURED;
        if (sequence > 0)
        {
            epoch.onSent(sequence);
        }
        return sequence;
    }

    @Override
    public void rewind()
    {
        inFlight.stepEpoch().rewind();
    }

    @Override
    public long recall(final long dueTime, final long position)
    {
        return recall(topic, dueTime, position);
    }

    @Override
    public long recall(final PublishedTopic target, final long dueTime, final long position)
    {
        return recall(target, dueTime, position, false);
    }

    /** @param isOnlyInTopic whether the broker checks the topic of the message even though it trusts this client. */
    public long recall(
        final PublishedTopic target, final long dueTime, final long position, final boolean isOnlyInTopic)
    {
        final long outer = guard.enter();
        try
        {
            final int topicId = null == target ? 0 : own(target).topicId();
            final boolean isLookingUp = null != target && 0 == topicId && ErrorCode.OK == target.fault();
            if (isClosed() || !session.isOpen() || isLookingUp)
            {
                return isClosed() ? CLOSED : connection.isRefused() ? REFUSED : NOT_CONNECTED;
            }

            return counted(
                hasRoom(0) ? onSent(sends.recall(topicId, dueTime, position, isOnlyInTopic)) : BACK_PRESSURED);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public long offerBatch(final PublishedTopic target, final int toQueueId, final MessageBatch batch)
    {
        final long outer = guard.enter();
        try
        {
            if (0 == batch.messageCount())
            {
                throw new IllegalArgumentException("the batch is empty");
            }
            final TopicLookup known = own(target);
            batch.checkDestination(known, toQueueId);
            long result = check(known, toQueueId, batch.lengthBytes(), batch.longestAttributesLength());
            if (SENDABLE == result && (batch.isByKey() || known.keepsLastValues() || connection.isAtSubstitute()))
            {
                result = checkKeys(known, toQueueId, batch);
            }

            return counted(SENDABLE == result ? onSent(sends.sendBatch(known.topicId(), toQueueId, batch)) : result);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    /**
     * A publisher that names no broker takes another one while the first of its topic is away or drained. A key must
     * not move with it, so the publisher then returns to the first one, and waits there.
     */
    private int checkKeyBroker()
    {
        if (!connection.isAtSubstitute())
        {
            return (int)SENDABLE;
        }
        if (inFlight.size() > 0 || sends.isClaimed())
        {
            return (int)BACK_PRESSURED;
        }
        connection.leaveSubstitute();
        return (int)NOT_CONNECTED;
    }

    private long checkKeys(final TopicLookup target, final int toQueueId, final MessageBatch batch)
    {
        final DirectBuffer entries = batch.buffer();
        long result = SENDABLE;
        for (int entry = 0; entry < batch.lengthBytes() && result >= 0;
            entry += BatchEntry.entryLength(BatchEntry.payloadLength(entries, entry)))
        {
            final int offset = BatchEntry.payloadOffset(entry);
            final int length = BatchEntry.keysLength(entries, entry);
            result = stepResolver.checkKey(target, entries, offset, length);
            result = batch.isByKey() && result >= 0 ? target.queueOfKey(entries, offset, length) : result;
            if (batch.isByKey() && result >= 0 && result != toQueueId)
            {
                throw new IllegalArgumentException("a key of the batch belongs to queue " + result + ", not to " +
                    toQueueId + ": fill one batch for each queue, or remove queueByKey()");
            }
        }
        return Math.min(SENDABLE, result);
    }

    @Override
    public long tryClaim(final int toQueueId, final int length, final MessageClaim claim)
    {
        final long outer = guard.enter();
        try
        {
            return counted(claim(toQueueId, length, claim));
        }
        finally
        {
            guard.leave(outer);
        }
    }

    private long claim(final int toQueueId, final int length, final MessageClaim claim)
    {
        if (claim.isOpen())
        {
            throw new IllegalStateException("the claim is open");
        }
        final TopicLookup target = own(topic);
        final long refusal = check(target, toQueueId, length, 0);
        if (SENDABLE != refusal)
        {
            return refusal;
        }
        if (length > sends.maxSliceLength())
        {
            return MESSAGE_TOO_LARGE;
        }

        final long sequence = sends.claim(target.topicId(), bodyOnly.queueId(toQueueId), length);
        if (sequence > 0)
        {
            final int offset = session.offset();
            claim.wrap(this, session.buffer(), offset, offset + SendProxy.SEND_OVERHEAD, length, sequence);
            guard.isClaimed(true);
            return inFlight.publicSequence(sequence);
        }

        return sequence;
    }

    @Override
    public long commitClaim(final long sequence)
    {
        final long outer = guard.enter();
        try
        {
            guard.isClaimed(false);
            if (isClosed())
            {
                sends.abortClaim();
            }
            if (!sends.isClaimed())
            {
                return CLOSED;
            }

            sends.commitClaim();
            return counted(onSent(sequence));
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public void abortClaim()
    {
        final long outer = guard.enter();
        try
        {
            guard.isClaimed(false);
            sends.abortClaim();
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public long lastBornTimestampMs()
    {
        return Math.floorDiv(sends.lastBornTimestampUs(), RecordTimes.US_PER_MS);
    }

    /**
     * Give the next offer before a poll the born time of the producer that it is relayed for.
     */
    public void nextBornTimestampUs(final long timestampUs)
    {
        sends.nextBornTimestampUs(timestampUs);
    }

    /**
     * Stop looking a topic up. It takes no more offers, and its name can be added again.
     */
    public void removeTopic(final PublishedTopic target)
    {
        topics.remove(own(target));
    }

    /**
     * The id of a topic at the broker; 0 until it is looked up. Only a poll changes it.
     */
    public int topicId(final PublishedTopic target)
    {
        return own(target).topicId();
    }

    /**
     * Whether the session is open, and a poll within this time has found a frame of the broker.
     */
    public boolean hasHeardWithin(final long intervalNs)
    {
        return session.hasHeardWithin(intervalNs);
    }

    /**
     * Free the buffers that long messages have needed, if the publisher is idempotent and all sends are answered.
     */
    public void shrinkBuffers()
    {
        sends.shrinkBuffers();
    }

    @Override
    public void giveUp(final long sequence)
    {
        inFlight.giveUp(sequence);
    }

    @Override
    public int poll()
    {
        final long outer = guard.enter();
        try
        {
            if (isPolling)
            {
                throw guard.misuse(outer, "an ack handler must not poll its publisher");
            }
            return sends.isClaimed() ? 0 : pollSessions();
        }
        finally
        {
            guard.leave(outer);
        }
    }

    private int pollSessions()
    {
        guard.reporter().poll();
        isPolling = true;
        try
        {
            return hasEndedSends() ? 0 : sessions.poll(context.nanoClock().nanoTime());
        }
        finally
        {
            isPolling = false;
            levels.inFlight(inFlight.size());
            if (null != sessions.failure())
            {
                isClosed = true;
                hasEnded = true;
            }
            if (hasEndedSends())
            {
                closeSessions();
            }
        }
    }

    @Override
    public boolean isConnected()
    {
        return !isClosed() && session.isOpen() && (null == topic || topic.isResolved()) &&
            (null == sessions.feed || sessions.feed.isOpen());
    }

    @Override
    public boolean isClosed()
    {
        return isClosed || guard.isClientClosed();
    }

    @Override
    public ErrorCode fault()
    {
        if (guard.isClientClosed())
        {
            return ErrorCode.CLIENT_CLOSED;
        }
        if (null != topic && ErrorCode.OK != topic.fault())
        {
            return topic.fault();
        }
        if (ErrorCode.OK != connection.fault())
        {
            return connection.fault();
        }
        return ErrorCode.OK == topics.routeFault() ? unhandledResult : topics.routeFault();
    }

    @Override
    public ErrorCode lastSessionEnd()
    {
        return connection.lastSessionEnd();
    }

    @Override
    public BrokerInfo broker()
    {
        return connection.broker();
    }

    @Override
    public AckLevel ackLevel()
    {
        return sessions.ackLevel();
    }

    @Override
    public int inFlight()
    {
        return inFlight.size();
    }

    @Override
    public int maxInFlight()
    {
        return inFlight.window();
    }

    @Override
    public int maxMessageLengthBytes()
    {
        return sends.maxMessageLength();
    }

    @Override
    public int maxAttributesLengthBytes()
    {
        return session.handshake().maxAttributesLengthBytes();
    }

    @Override
    public int maxClaimLengthBytes()
    {
        return sends.maxSliceLength();
    }

    @Override
    public void awaitConnected(final Duration timeout)
    {
        if (isClosed())
        {
            throw new IllegalStateException("the publisher is closed");
        }
        final Deadline deadline = new Deadline(context, timeout);
        connection.clearFault();
        topics.clearFaults();
        while (!isConnected() || topics.hasUnanswered() && !deadline.isOver())
        {
            final int workCount = poll();
            if (!isConnected())
            {
                if (null != topic && ErrorCode.OK != topic.fault())
                {
                    deadline.check(fault(), faultDetail());
                }
                else
                {
                    connection.check(deadline);
                }
            }
            if (!isConnected() || topics.hasUnanswered())
            {
                deadline.idle(workCount);
            }
        }
    }

    @Override
    public boolean awaitAnswers(final Duration timeout)
    {
        final Deadline deadline = new Deadline(context, timeout);
        while (inFlight.size() > 0 && !deadline.isOver())
        {
            deadline.idle(poll());
        }
        guard.reporter().flush();

        if (inFlight.size() > 0)
        {
            return false;
        }
        unreportedCount = 0;
        return !inFlight.takeFailure();
    }

    @Override
    public void close()
    {
        try
        {
            if (sends.isClaimed() && guard.isUsedByCaller())
            {
                abortClaim();
            }
            SendDrain.run(context, List.of(this));
        }
        finally
        {
            closeNow();
        }
    }

    @Override
    public CallGuard guard()
    {
        return guard;
    }

    @Override
    public void stopOffers()
    {
        isClosed = true;
        if (null != sessions.feed)
        {
            sessions.feed.leave();
        }
    }

    @Override
    public int unanswered()
    {
        return inFlight.size() + (null != sessions.feed && sessions.feed.isOpen() ? 1 : 0);
    }

    @Override
    public int pollAnswers()
    {
        return poll();
    }

    @Override
    public void endSends()
    {
        closeNow();
    }

    @Override
    public boolean hasEndedSends()
    {
        return hasEnded || guard.isClientClosed();
    }

    @Override
    public PerigeeException unreported()
    {
        if (null != sessions.failure() && unreportedCount > 0)
        {
            return sessions.failure();
        }
        final int unanswered = hasAckHandler ? 0 : inFlight.size();
        return SendDrain.failure(unanswered > 0 ? ErrorCode.OUTCOME_UNKNOWN : unreportedCode,
            unreportedCount + unanswered, null == topic ? "sends" : "sends to '" + topic.name() + "'");
    }

    @Override
    public void closeNow()
    {
        isClosed = true;
        hasEnded = true;
        sessions.stopRepeating();
        // Otherwise a poll of the owner closes the sessions.
        if (!isPolling && !guard.isUsedByOtherThread())
        {
            closeSessions();
        }
    }

    private void closeSessions()
    {
        final long outer = guard.enter();
        try
        {
            if (!connection.isClosed())
            {
                sessions.stopRepeating();
                levels.close();
                sessions.close();
                guard.close();
            }
        }
        finally
        {
            guard.leave(outer);
        }
    }

    private String faultDetail()
    {
        if (null == topic || ErrorCode.OK == topic.fault())
        {
            return connection.explanation();
        }
        return ErrorCode.ACCESS_DENIED == topic.fault() ? topic.explanation() : topic.name();
    }

    private void onUnhandledAck(final long sequence, final int count, final int status)
    {
        unhandledResult = ErrorCode.of(status);
        if (ErrorCode.OK == unhandledResult)
        {
            return;
        }
        unreportedCount += count;
        unreportedCode = unhandledResult;
        if (null == sessions.feed && guard.reporter().isNew(unhandledResult, "send"))
        {
            guard.reporter().log(unhandledResult,
                "this is the result of send " + sequence + ", and no ack handler is set for it or for later ones");
        }
    }

    private TopicLookup own(final PublishedTopic target)
    {
        if (null == target)
        {
            throw new IllegalArgumentException("the publisher has no topic of its own: name one in the message");
        }
        if (!(target instanceof TopicLookup) || !((TopicLookup)target).isOf(topics))
        {
            throw new IllegalArgumentException("topic '" + target.name() + "' belongs to another publisher");
        }

        return (TopicLookup)target;
    }

    private long check(final TopicLookup target, final int toQueueId, final int length, final long attributesLength)
    {
        if (isClosed())
        {
            return CLOSED;
        }
        if (length > sends.maxMessageLength() || length < 0)
        {
            return MESSAGE_TOO_LARGE;
        }
        if (!session.isOpen() || !target.isResolved())
        {
            return target.unresolved();
        }
        if (toQueueId < 0 || toQueueId >= target.queueCount())
        {
            return target.unknownQueue(toQueueId);
        }
        if (attributesLength > maxAttributesLengthBytes())
        {
            return MESSAGE_TOO_LARGE;
        }

        return hasRoom(length + (int)attributesLength) ? SENDABLE : BACK_PRESSURED;
    }

    private boolean hasRoom(final int payloadLength)
    {
        return inFlight.hasRoom() && !sends.isClaimed() && !sends.hasParts() &&
            (null == copies || copies.hasRoom(SendProxy.MAX_OVERHEAD + payloadLength));
    }

    /** Returns the result of an offer or claim. */
    private long counted(final long result)
    {
        if (result > 0)
        {
            levels.inFlight(inFlight.size());
        }
        else if (BACK_PRESSURED == result)
        {
            counters.onBackPressure();
        }
        else if (NOT_CONNECTED != result && CLOSED != result)
        {
            counters.onRefusals(1);
        }
        return result;
    }

    private long onSent(final long sequence)
    {
        return sequence > 0 ? inFlight.add(sequence, sends.copyPosition()) : sequence;
    }
}
