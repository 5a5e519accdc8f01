package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.AckHandler;
import io.perigee.client.ClientContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.client.internal.shared.FencedQueue;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.client.internal.shared.OwnTopicCreation;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The one publisher of an instance, for steps, ticks and snapshots. It repeats nothing: after any failure its users
 * start again from the contents of the log. A final refusal is thrown, and so is the lack of an output's topic or
 * queue. Any other refusal is its {@link #fault()} until a send succeeds.
 */
final class ServicePublisher implements AckHandler, AutoCloseable
{
    final PublishedTopic progress;
    final PublishedTopic snapshots;
    final PublishedTopic ticks;

    private final Step step = new Step();
    private final Set<PublishedTopic> topics = new LinkedHashSet<>();
    private final ServiceSetup setup;
    private final Publisher publisher;
    /** A request may be a copy from another broker, whose requester has not created the topic of the replies here. */
    private final OwnTopicCreation replyCreation;
    /** Null until the service replies. */
    private PublishedTopic replies;
    /** The last answer to outputs or a tick. */
    private ErrorCode outputStatus = ErrorCode.OK;
    /** The last answer to a part of a snapshot. */
    private ErrorCode snapshotStatus = ErrorCode.OK;
    /** The last topic that access control has refused; null if there was none. */
    private PublishedTopic refusedTopic;
    private PerigeeException refusal;
    private Listener listener;
    private long awaitedSequence;
    private long lastSequence;
    /** Was looked up again, because it lacked the queue of an output. */
    private PublishedTopic refreshed;
    /** Of the input whose output was checked last; negative after its step was offered. */
    private long inputPosition = -1;
    private int session;
    private int breakCount;
    private boolean isBroken;
    private boolean wasConnected;

    /** Gets the answer to one send. */
    interface Listener
    {
        /** @param queueOffset valid if the status is OK. */
        void onAnswer(ErrorCode status, long queueOffset);
    }

    ServicePublisher(final ServiceSetup setup, final Publisher publisher, final OwnTopicCreation replyCreation)
    {
        this.replyCreation = replyCreation;
        this.setup = setup;
        this.publisher = publisher.ackHandler(this);
        progress = addTopic(setup.names().progress());
        snapshots = addTopic(setup.names().snapshots());
        ticks = addTopic(setup.names().ticks());
    }

    @Override
    public void onAck(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        final ErrorCode code = ErrorCode.of(status);
        final boolean isStored = ErrorCode.OK == code || ErrorCode.SLAVE_NOT_AVAILABLE == code;
        final boolean isAwaited = null != listener && awaitedSequence >= sequence && awaitedSequence < sequence + count;
        switch (code)
        {
            // Another instance or a new session is no fault.
            case OK, CONDITION_FAILED, TERM_CHANGED, LOG_CHANGED, OUTCOME_UNKNOWN -> onStatus(ErrorCode.OK, isAwaited);
            // The lookups name the topic, unless it was created again.
            case TOPIC_NOT_FOUND, QUEUE_NOT_FOUND -> topics.forEach(PublishedTopic::forgetId);
            default -> onStatus(code, isAwaited);
        }
        if (!isStored)
        {
            isBroken = true;
            breakCount++;
        }
        if (isAwaited)
        {
            listener.onAnswer(isStored ? ErrorCode.OK : code, queueOffset + awaitedSequence - sequence);
            listener = null;
        }
    }

    @Override
    public void close()
    {
        replyCreation.close();
        publisher.closeNow();
    }

    PublishedTopic addTopic(final String name)
    {
        final PublishedTopic topic = publisher.addTopic(name);
        topics.add(topic);
        replies = SystemTopics.REPLY.equals(name) ? topic : replies;
        return topic;
    }

    /** Look up all topics again, because they were recreated. */
    void refreshTopics()
    {
        topics.forEach(PublishedTopic::forgetId);
        topics.forEach(PublishedTopic::refresh);
    }

    int poll()
    {
        final int workCount = publisher.poll();
        if (null != refusal)
        {
            throw refusal;
        }
        if (wasConnected && !publisher.isConnected())
        {
            session++;
            breakCount++;
        }
        wasConnected = publisher.isConnected();
        if (null != replies && replyCreation.poll(lacksReplies() ? publisher.broker().name() : null))
        {
            replies.refresh();
        }
        if (isBroken && 0 == publisher.inFlight())
        {
            isBroken = false;
            publisher.rewind();
        }
        return workCount;
    }

    boolean isReady()
    {
        return !isBroken && isResolved(progress) && isResolved(snapshots) && isResolved(ticks);
    }

    /** Changes with each session. */
    int session()
    {
        return session;
    }

    /** Changes with each session, and each send that has failed. */
    int breakCount()
    {
        return breakCount;
    }

    int inFlight()
    {
        return publisher.inFlight();
    }

    /** Of a body or a step. */
    int maxLength()
    {
        return publisher.maxMessageLengthBytes();
    }

    ErrorCode fault()
    {
        // A last value waits for the route of its topic.
        if (!publisher.isConnected() || ErrorCode.OK != publisher.fault())
        {
            return publisher.fault();
        }
        if (isTopicRefused())
        {
            return refusedTopic.refusal();
        }
        return ErrorCode.OK == outputStatus ? snapshotStatus : outputStatus;
    }

    String faultDetail()
    {
        if (publisher.isConnected() && isTopicRefused())
        {
            return "cannot write: " + refusedTopic.explanation(refusedTopic.refusal());
        }
        final String reason = publisher.isConnected() ? "" : progress.explanation();
        return "cannot write to one of " + topics.stream().map(PublishedTopic::name).toList() +
            (reason.isEmpty() ? "" : ": " + reason);
    }

    /** Another instance has stored the outputs, so no further answer would end their fault. */
    void clearOutputFault()
    {
        outputStatus = ErrorCode.OK;
    }

    /** The snapshot is stored or abandoned. */
    void clearSnapshotFault()
    {
        snapshotStatus = ErrorCode.OK;
    }

    /** Returns false while the topic of an output is looked up. */
    boolean canSend(final PublishedTopic topic, final OutgoingMessage output, final long position)
    {
        inputPosition = position;
        final boolean hasQueue = topic.isResolved() && output.queueId() >= 0 && output.queueId() < topic.queueCount();
        if (!hasQueue && topic != refreshed)
        {
            refreshed = topic;
            topic.forgetId();
            topic.refresh();
        }
        else if (!hasQueue && isResolved(topic))
        {
            throw setup.failure(ErrorCode.QUEUE_NOT_FOUND, "sends to queue " + output.queueId() + " of " +
                topic.name() + ", which has " + topic.queueCount() + input(), null);
        }
        return hasQueue;
    }

    /** Valid until the next call. */
    Step newStep()
    {
        return step.clear();
    }

    /** A queue of the progress topic, with its end in a term. */
    FencedQueue fenced(final int queueId, final ConfirmedTerm term, final long end)
    {
        return new FencedQueue(progress, queueId, term.logId(), term.number(), end);
    }

    boolean send(final Step filled)
    {
        final boolean isSent = onOffered(publisher.offer(filled));
        refreshed = isSent ? null : refreshed;
        return isSent;
    }

    boolean send(final OutgoingMessage message)
    {
        return onOffered(publisher.offer(message));
    }

    /** Report the answer to the last send. One send at a time. */
    void await(final Listener newListener)
    {
        listener = newListener;
        awaitedSequence = lastSequence;
    }

    boolean isAwaiting()
    {
        return null != listener;
    }

    private void onStatus(final ErrorCode code, final boolean isOfSnapshot)
    {
        if (ErrorCode.STEP_AFTER_REFUSAL == code)
        {
            // The refusal before it is the reason.
            return;
        }
        snapshotStatus = isOfSnapshot ? code : snapshotStatus;
        outputStatus = isOfSnapshot ? outputStatus : code;
        if (code.kind().stopsClient())
        {
            refusal = refusal(code);
        }
    }

    private boolean lacksReplies()
    {
        return publisher.isConnected() && ErrorCode.TOPIC_NOT_FOUND == replies.fault();
    }

    private boolean isTopicRefused()
    {
        return null != refusedTopic && ErrorCode.OK != refusedTopic.refusal();
    }

    private boolean isResolved(final PublishedTopic topic)
    {
        if (topic.isResolved())
        {
            return true;
        }
        if (ErrorCode.OK != topic.refusal())
        {
            refusedTopic = topic;
        }
        else if (topic == replies && lacksReplies())
        {
            if (replyCreation.isRefused())
            {
                throw setup.failure(ErrorCode.TOPIC_NOT_FOUND, "replies, but " + replyCreation.explanation(), null);
            }
        }
        else if (ErrorCode.TOPIC_NOT_FOUND == topic.fault() || topic.fault().kind().stopsClient())
        {
            throw setup.failure(topic.fault(), "sends to " + topic.name() + ", which must exist at broker " +
                publisher.broker().name() + ", the broker of its inputs" + input(), null);
        }
        return false;
    }

    private boolean onOffered(final long result)
    {
        final ErrorCode code = result > 0 ? ErrorCode.OK : OfferResults.codeOf(result, progress);
        if (ErrorCode.MESSAGE_TOO_LARGE == code)
        {
            throw setup.failure(ErrorCode.MESSAGE_TOO_LARGE, "has an output that does not fit a step of " +
                maxLength() + " bytes, with " + publisher.maxAttributesLengthBytes() + " of keys and properties" +
                input(), null);
        }
        if (ErrorCode.KEY_AT_OTHER_BROKER == code)
        {
            throw setup.failure(code, "sends a key to broker " + publisher.broker().name() + ". To allow " +
                "that, set " + ClientContext.KEY_BROKER + " to named", null);
        }
        if (ErrorCode.QUEUE_NOT_FOUND == code || code.kind().stopsClient())
        {
            throw refusal(code);
        }
        lastSequence = result;
        inputPosition = -1;
        return result > 0;
    }

    private String input()
    {
        return inputPosition < 0 ? "" : ", for the input at position " + inputPosition;
    }

    private PerigeeException refusal(final ErrorCode code)
    {
        return setup.failure(code, faultDetail(), null);
    }
}
