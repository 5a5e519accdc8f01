package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.shared.Gap;
import io.perigee.client.internal.shared.HeldKeys;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.TopicReplyDecoder;

import java.util.Arrays;

/**
 * A topic that a subscriber reads. Lives as long as the subscriber; the broker describes the topic in each session.
 */
public final class TopicSubscription extends TopicSelection
{
    /** The result of the last description in this session. */
    private enum State
    {
        /** The broker has not answered, or the request must be repeated. */
        UNKNOWN,
        /** The queues can be read. A later change ends the session. */
        DESCRIBED,
        /** The broker does not have the topic. */
        MISSING,
        /** The policy keeps the broker from describing the topic. */
        HIDDEN,
        /** The topic lacks the permission to read. */
        UNREADABLE,
        /** The topic lacks a queue of the filter. */
        INCOMPLETE
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.UNKNOWN, State.values())
        .from(State.MISSING, State.values())
        .from(State.HIDDEN, State.values())
        .from(State.UNREADABLE, State.values())
        .from(State.INCOMPLETE, State.values())
        .from(State.DESCRIBED, State.UNKNOWN);

    private final TopicFilter filter;
    private final WatchedKeys keys;
    private QueueSubscription[] queues = {};
    /** Also the queues that the topic has lost: they keep their offsets if they return. */
    private QueueSubscription[] knownQueues = {};
    private int queueCount;
    /** When the subscriber was connected first. */
    private int firstQueueCount;
    private long logId;
    private boolean wasMissing;
    /** Whether the topic of these queues is deleted. */
    private boolean isDeleted;
    private boolean hasCutQueue;
    private boolean wasRecreated;
    /** By the index of a queue: its messages that were not handled when the topic was deleted. */
    private long[] unreadCounts = {};
    private State state = State.UNKNOWN;

    /** @param index among the topics of the subscriber. */
    TopicSubscription(final TopicFilter filter, final int index)
    {
        super(filter, new TagFilter(filter.tags()), index);
        this.filter = filter;
        this.keys = filter.hasKeys() ? new WatchedKeys(this, filter.keys()) : null;
    }

    public int queueCount()
    {
        return queueCount;
    }

    /** Null without a watch list. */
    public WatchedKeys keys()
    {
        return keys;
    }

    @Override
    public void heldKeys(final HeldKeys held)
    {
        super.heldKeys(held);
        if (null != held)
        {
            held.watchList(null == keys ? null : keys.list());
        }
    }

    @Override
    boolean hasWatchList()
    {
        return null != keys;
    }

    @Override
    public boolean hasDeniedKeys()
    {
        return hasWatchList() && keys.isDenied();
    }

    /** The credit of one queue, given that of a topic without conflation. */
    public int creditBytes(final int usualBytes)
    {
        final int totalBytes = filter.conflationCreditBytes();
        return 0 == totalBytes ? usualBytes : Math.max(1, totalBytes / Math.max(1, queues.length));
    }

    /** Whether the latest message is that of a certain moment, and not that of the time when a queue is located. */
    public boolean hasTimedStart(final boolean hasGroup)
    {
        return TopicFilter.LATEST == filter.startOffset() && (hasGroup || filter.hasStartTimestamp());
    }

    /** Where to start in a queue. One that was created after its subscriber is read from its first message. */
    long startOffset(final int queueId)
    {
        final boolean isNew = wasMissing || queueId >= firstQueueCount;
        if (wasRecreated && filter.startOffset(queueId) > 0)
        {
            // The application has named an offset of the deleted topic.
            return TopicFilter.EARLIEST;
        }
        return isNew && TopicFilter.LATEST == filter.startOffset() ? TopicFilter.EARLIEST : filter.startOffset(queueId);
    }

    public long startTimestampMs()
    {
        return filter.startTimestampMs();
    }

    QueueSubscription[] queues()
    {
        return queues;
    }

    public int[] queueIds()
    {
        return Arrays.stream(queues).mapToInt(QueueSubscription::queueId).toArray();
    }

    /** Returns null if the subscriber does not read that queue. */
    public QueueSubscription queue(final int queueId)
    {
        if (filter.hasAllQueues())
        {
            return queueId >= 0 && queueId < queues.length ? queues[queueId] : null;
        }
        for (final QueueSubscription queue : queues)
        {
            if (queue.queueId() == queueId)
            {
                return queue;
            }
        }

        return null;
    }

    /** The same, or a queue that the topic has lost. */
    public QueueSubscription knownQueue(final int queueId)
    {
        return queueId >= queues.length && queueId < knownQueues.length ? knownQueues[queueId] : queue(queueId);
    }

    public void onSessionOpen()
    {
        transition(State.UNKNOWN);
        Arrays.stream(queues).filter(QueueSubscription::isDenied).forEach(QueueSubscription::clearRefusal);
        onSqlAccepted();
    }

    public boolean isDescribed()
    {
        return State.DESCRIBED == state;
    }

    /** Whether the topic does not exist or may not be read, so that other topics must not wait for it. */
    public boolean isAbsent()
    {
        return State.UNKNOWN != state && State.DESCRIBED != state;
    }

    /** Whether the broker did not have the topic at the start of the session. */
    public boolean isMissing()
    {
        return State.MISSING == state;
    }

    /** Whether the application has named the topic, and the broker has not had it since, or denies it. */
    public boolean isAwaited()
    {
        return (isHidden() || isMissing() && 0 == topicId) && !isOptional();
    }

    public boolean isOptional()
    {
        return filter.isOptional();
    }

    /** Whether the policy has kept the broker from describing the topic in this session. */
    boolean isHidden()
    {
        return State.HIDDEN == state;
    }

    /** Whether the policy denies the topic, or the reading of its queues. */
    public boolean isDenied()
    {
        return isHidden() || Arrays.stream(queues).anyMatch(QueueSubscription::isDenied);
    }

    /**
     * The broker has described the topic.
     *
     * @param brokerLogId log of the session: a topic with another id in the same log was created again.
     * @param isMaster    false for a slave, which may not have a new topic yet.
     * @return QUEUE_NOT_FOUND if the topic has never had all queues of the filter.
     */
    public ErrorCode onReply(
        final TopicReplyDecoder reply,
        final long brokerLogId,
        final boolean isMaster,
        final SubscriptionListener listener)
    {
        final ErrorCode status = isMaster ? status(reply) : replicaStatus(reply, brokerLogId);
        transition(switch (status)
        {
            case TOPIC_NOT_FOUND -> State.MISSING;
            case ACCESS_DENIED -> State.HIDDEN;
            case TOPIC_NOT_READABLE -> State.UNREADABLE;
            default -> State.UNKNOWN;
        });
        if (brokerLogId == logId && (isMissing() ? isMaster : ErrorCode.OK == status && reply.topicId() != topicId))
        {
            onDeleted(listener);
        }
        if (ErrorCode.OK != status)
        {
            wasMissing |= isMissing();
            return isHidden() || isMissing() && filter.isOptional() ? ErrorCode.OK : status;
        }

        if (isDeleted)
        {
            isDeleted = false;
            wasMissing = true;
            wasRecreated = true;
            queues = new QueueSubscription[0];
            knownQueues = queues;
        }
        else if (reply.topicId() != topicId)
        {
            Arrays.stream(knownQueues).forEach((queue) -> queue.position().disown());
        }
        logId = brokerLogId;
        topicId = reply.topicId();
        queueCount = reply.readQueueCount();
        firstQueueCount = 0 == firstQueueCount ? queueCount : firstQueueCount;
        if (lacksQueues(queueCount))
        {
            transition(State.INCOMPLETE);
            return ErrorCode.QUEUE_NOT_FOUND;
        }

        transition(State.DESCRIBED);
        selectQueues(listener);

        return ErrorCode.OK;
    }

    /** Whether one of its queues was removed before the subscriber had reached an end in it. */
    public boolean hasCutQueue()
    {
        return hasCutQueue;
    }

    void onQueueCut()
    {
        hasCutQueue = true;
    }

    /** The broker has another log, in which the id of this topic belongs to another one. */
    void forgetId()
    {
        topicId = 0;
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }

    /** A replica may still have a topic that is known to be deleted. The ids of a log only grow. */
    private ErrorCode replicaStatus(final TopicReplyDecoder reply, final long brokerLogId)
    {
        final boolean isOutdated = brokerLogId == logId && ErrorCode.OK == status(reply) &&
            (reply.topicId() < topicId || isDeleted && reply.topicId() == topicId);
        return isOutdated ? ErrorCode.TOPIC_NOT_FOUND : status(reply);
    }

    private void onDeleted(final SubscriptionListener listener)
    {
        if (!isDeleted && 0 != topicId)
        {
            isDeleted = true;
            unreadCounts = Arrays.stream(queues).mapToLong(QueueSubscription::unreadCount).toArray();
            Arrays.stream(knownQueues).forEach((queue) -> queue.end(ErrorCode.TOPIC_NOT_FOUND, listener));
        }
    }

    private void selectQueues(final SubscriptionListener listener)
    {
        final int[] queueIds = filter.queueIds();
        final int count = filter.hasAllQueues() ? queueCount : queueIds.length;
        for (int i = count; i < queues.length; i++)
        {
            queues[i].end(ErrorCode.QUEUE_NOT_FOUND, listener);
        }

        final int knownCount = knownQueues.length;
        knownQueues = Arrays.copyOf(knownQueues, Math.max(count, knownCount));
        for (int i = knownCount; i < count; i++)
        {
            final int queueId = filter.hasAllQueues() ? i : queueIds[i];
            knownQueues[i] = !filter.readsLastValues() ? new QueueSubscription(this, queueId) :
                new LastValueSubscription(this, queueId, filter.conflationCreditBytes() > 0);
            knownQueues[i].loss(QueueLoss.of(Gap.DELETION, i < unreadCounts.length ? unreadCounts[i] : 0));
        }
        queues = Arrays.copyOf(knownQueues, count);
    }

    /**
     * Compare a later description with the one that this session has begun with.
     *
     * @return OK, TOPIC_CHANGED, READ_RIGHT_CHANGED, or why the topic cannot be read any more.
     */
    public ErrorCode change(final TopicReplyDecoder reply)
    {
        final ErrorCode status = status(reply);
        if (isDescribed() ? ErrorCode.ACCESS_DENIED == status : isHidden() && ErrorCode.TOPIC_NOT_FOUND == status)
        {
            return ErrorCode.READ_RIGHT_CHANGED;
        }
        if (ErrorCode.OK != status || lacksQueues(reply.readQueueCount()))
        {
            return isDescribed() ? status : ErrorCode.OK;
        }
        if (isHidden() || State.UNREADABLE == state)
        {
            return ErrorCode.READ_RIGHT_CHANGED;
        }

        return isDescribed() && reply.topicId() == topicId && reply.readQueueCount() == queueCount ?
            ErrorCode.OK : ErrorCode.TOPIC_CHANGED;
    }

    /** A queue that the topic loses later is refused by the broker, and the others go on. */
    private boolean lacksQueues(final int count)
    {
        return 0 == queues.length &&
            Arrays.stream(filter.queueIds()).anyMatch((queueId) -> queueId < 0 || queueId >= count);
    }

    private static ErrorCode status(final TopicReplyDecoder reply)
    {
        final ErrorCode status = ErrorCode.of(reply.status());
        final boolean isReadable = Permission.isReadable(reply.permission());
        return ErrorCode.OK == status && !isReadable ? ErrorCode.TOPIC_NOT_READABLE : status;
    }
}
