package io.perigee.client.subscribe;

import io.perigee.client.Subscription;
import io.perigee.client.TopicFilter;
import io.perigee.client.session.Connection;
import io.perigee.client.session.RequestProxy;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.TopicReplyDecoder;

import java.util.concurrent.TimeUnit;

/**
 * Prepares each session of a subscriber: describes the topics, joins the group, and finds out where to go on in the
 * queues. Later it checks from time to time whether the topics have changed.
 */
final class SubscriptionSetup
{
    private static final int MAX_QUERIES = 128;
    /** A broker has room for 16 searches of all its clients, and each refusal costs a pause. */
    private static final int MAX_SEARCHES = 4;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private enum Step
    {
        DESCRIBE, JOIN, LOCATE, DONE
    }

    private final Connection connection;
    private final SubscriberProxy requests;
    private final Subscription subscription;
    private final SubscriberTopics topics;
    private final GroupMembership membership;
    private final OffsetCommits commits;
    private final long checkIntervalNs;
    private Step step = Step.DESCRIBE;
    private long joinSequence;
    private int pendingQueries;
    private boolean isLocationDue;
    private long pollTimeNs;
    private long pauseEndNs;
    private long nextCheckNs;

    SubscriptionSetup(
        final Connection connection,
        final SubscriberProxy requests,
        final Subscription subscription,
        final SubscriberTopics topics,
        final GroupMembership membership,
        final OffsetCommits commits,
        final long checkIntervalNs)
    {
        this.connection = connection;
        this.requests = requests;
        this.subscription = subscription;
        this.topics = topics;
        this.membership = membership;
        this.commits = commits;
        this.checkIntervalNs = checkIntervalNs;
    }

    void onSessionOpen(final long nowNs)
    {
        step = Step.DESCRIBE;
        joinSequence = 0;
        pendingQueries = 0;
        pollTimeNs = nowNs;
        pauseEndNs = nowNs;
        nextCheckNs = nowNs + checkIntervalNs;
        for (final TopicSubscription topic : topics.topics())
        {
            topic.onSessionOpen();
        }
    }

    boolean isJoining()
    {
        return Step.JOIN == step;
    }

    boolean isDone()
    {
        return Step.DONE == step;
    }

    /** A topic of the broker has changed: check whether it is one of these. */
    void checkSoon()
    {
        nextCheckNs = pollTimeNs;
    }

    /** Find out where to start in queues that this member of a group has got. */
    void locate()
    {
        isLocationDue = true;
    }

    /**
     * @param isDeliveryOpen whether messages could be received at once.
     */
    void poll(final long nowNs, final boolean isDeliveryOpen)
    {
        pollTimeNs = nowNs;
        if (nowNs - pauseEndNs >= 0)
        {
            switch (step)
            {
                case DESCRIBE -> describe();
                case JOIN ->
                {
                    // Other members stop reading their queues for this one as soon as it has joined.
                    if (isDeliveryOpen)
                    {
                        join();
                    }
                }
                case LOCATE -> locateQueues();
                case DONE ->
                {
                    locateQueues();
                    checkTopics();
                }
            }
        }
    }

    void onTopicReply(final TopicReplyDecoder reply)
    {
        for (final TopicSubscription topic : topics.topics())
        {
            if (topic.isAnsweredBy(reply.requestSequence()))
            {
                onTopicReply(topic, reply);
            }
        }
    }

    private void onTopicReply(final TopicSubscription topic, final TopicReplyDecoder reply)
    {
        if (Step.DONE != step)
        {
            pauseAfter(topic.onReply(reply, connection.session().handshake().logId()), topic.name());
        }
        else
        {
            final ErrorCode change = topic.change(reply);
            if (ErrorCode.OK != change)
            {
                connection.session().end(change, topic.name());
            }
        }
        if (topic.isAwaited() && nextCheckNs - pollTimeNs > RETRY_NS)
        {
            nextCheckNs = pollTimeNs + RETRY_NS;
        }
    }

    private void checkTopics()
    {
        if (pollTimeNs - nextCheckNs >= 0)
        {
            nextCheckNs = pollTimeNs + checkIntervalNs;
            for (final TopicSubscription topic : topics.topics())
            {
                topic.onRequested(Math.max(0, requests.topicDescribe(topic.name(), 0)));
            }
        }
    }

    void onGroupReply(final GroupReplyDecoder reply)
    {
        if (0 != joinSequence && reply.requestSequence() == joinSequence)
        {
            joinSequence = 0;
            final ErrorCode status = ErrorCode.of(reply.status());
            if (ErrorCode.OK == status || ErrorCode.SUBSCRIPTION_DIFFERS == status)
            {
                membership.assignment().onJoinAnswered(connection.broker().name(), ErrorCode.OK == status);
            }
            if (ErrorCode.OK == status)
            {
                membership.onJoined(reply.groupId(), reply.generation(), 1 == reply.hasLeases());
                startToLocate();
            }
            pauseAfter(status, subscription.group());
        }
    }

    /**
     * Where to go on in a queue was answered.
     *
     * @param resetEpoch how often the group's offset was reset, less than 0 if the broker does not send it.
     * @return false if this did not ask.
     */
    boolean onOffset(final long requestSequence, final ErrorCode status, final long queueOffset, final int resetEpoch)
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (0 != queue.requestSequence() && queue.requestSequence() == requestSequence)
            {
                pendingQueries--;
                onOffset(queue, status, queueOffset, Math.max(0, resetEpoch));
                return true;
            }
        }

        return false;
    }

    /** A request could not be decoded or served. */
    void onError(final long requestSequence, final ErrorCode code, final String explanation)
    {
        joinSequence = requestSequence == joinSequence ? 0 : joinSequence;
        for (final TopicSubscription topic : topics.topics())
        {
            if (topic.isAnsweredBy(requestSequence))
            {
                topic.onError(code);
            }
        }
        pauseAfter(code, explanation);
    }

    private void describe()
    {
        boolean areAllKnown = true;
        boolean isAnyDescribed = false;
        for (final TopicSubscription topic : topics.topics())
        {
            areAllKnown &= topic.isDescribed() || topic.isAbsent();
            isAnyDescribed |= topic.isDescribed();
        }
        if (!areAllKnown || !isAnyDescribed)
        {
            for (final TopicSubscription topic : topics.topics())
            {
                if (topic.isRequestDue())
                {
                    topic.onRequested(Math.max(0, requests.topicDescribe(topic.name(), 0)));
                }
            }
        }
        else
        {
            topics.onAllDescribed();
            if (subscription.hasGroup())
            {
                step = Step.JOIN;
            }
            else
            {
                startToLocate();
            }
        }
    }

    private void join()
    {
        final String refusingBroker = membership.assignment().refusingBroker();
        if (null != refusingBroker && !refusingBroker.equals(connection.broker().name()))
        {
            pauseAfter(ErrorCode.SUBSCRIPTION_DIFFERS, subscription.group() + " at broker " + refusingBroker);
        }
        else if (0 == joinSequence)
        {
            joinSequence = Math.max(0, requests.groupJoin(subscription.group(), membership.assignment()));
        }
    }

    private void startToLocate()
    {
        step = Step.LOCATE;
        isLocationDue = true;
        for (final QueueSubscription queue : topics.queues())
        {
            queue.onSessionOpen(membership, connection.session().handshake().logId(),
                connection.session().handshake().term());
        }
    }

    private void locateQueues()
    {
        if (!isLocationDue)
        {
            return;
        }
        isLocationDue = false;
        for (final QueueSubscription queue : topics.queues())
        {
            if (queue.isLocationDue())
            {
                isLocationDue = true;
                if (0 == queue.requestSequence() && pendingQueries < maxQueries())
                {
                    requestOffset(queue);
                }
            }
        }
        if (!isLocationDue)
        {
            step = Step.DONE;
        }
    }

    private int maxQueries()
    {
        return Math.min(MAX_QUERIES, connection.session().handshake().maxInFlight());
    }

    private void requestOffset(final QueueSubscription queue)
    {
        final TopicSubscription topic = queue.topic();
        final long sequence;
        if (QueueSubscription.State.GROUP_OFFSET_DUE == queue.state())
        {
            sequence = requests.offsetQuery(
                topic.topicId(), queue.queueId(), membership.groupId(), RequestProxy.OFFSET_COMMITTED);
        }
        else if (isMinOffsetDue(queue))
        {
            sequence = requests.offsetQuery(topic.topicId(), queue.queueId(), 0, RequestProxy.OFFSET_MIN);
        }
        else if (TopicFilter.BY_TIME == queue.startOffset() ||
            TopicFilter.LATEST == queue.startOffset() && 0 != topic.startTimestampMs())
        {
            sequence = pendingQueries >= MAX_SEARCHES ? 0 :
                requests.offsetByTime(topic.topicId(), queue.queueId(), topic.startTimestampMs());
        }
        else
        {
            sequence = requests.offsetQuery(topic.topicId(), queue.queueId(), 0,
                TopicFilter.LATEST == queue.startOffset() ? RequestProxy.OFFSET_MAX : RequestProxy.OFFSET_MIN);
        }
        if (sequence > 0)
        {
            queue.onRequested(sequence);
            pendingQueries++;
        }
    }

    /** A new group hears how many messages it leaves out. */
    private boolean isMinOffsetDue(final QueueSubscription queue)
    {
        return membership.isMember() && TopicFilter.EARLIEST != queue.startOffset() &&
            QueuePosition.UNKNOWN == queue.minOffset();
    }

    private void onOffset(
        final QueueSubscription queue, final ErrorCode status, final long queueOffset, final int resetEpoch)
    {
        if (ErrorCode.SEARCH_BUSY == status || ErrorCode.INDEX_NOT_READY == status)
        {
            queue.onRequested(0);
            pauseAfter(status, queue.toString());
        }
        else if (ErrorCode.OK != status)
        {
            connection.session().end(status, "the start of " + queue);
        }
        else if (QueueSubscription.State.GROUP_OFFSET_DUE != queue.state())
        {
            onStartOffset(queue, queueOffset);
        }
        else
        {
            final long nextOffset = queue.position().nextOffset();
            if (queue.onGroupOffset(queueOffset, resetEpoch))
            {
                subscription.listener().onOffsetMoved(
                    queue.topic().name(), queue.queueId(), nextOffset, queueOffset, ErrorCode.OFFSETS_RESET);
            }
        }
    }

    private void onStartOffset(final QueueSubscription queue, final long queueOffset)
    {
        if (isMinOffsetDue(queue))
        {
            queue.onMinOffset(queueOffset);
            return;
        }
        // The application may have moved the queue since the request.
        final boolean isStart = QueueSubscription.State.START_OFFSET_DUE == queue.state();
        queue.onStartOffset(queueOffset);
        if (membership.isMember())
        {
            final boolean isEarliest = TopicFilter.EARLIEST == queue.startOffset();
            if (isStart)
            {
                commits.commitStart(queue);
            }
            subscription.listener().onGroupStarted(queue.topic().name(), queue.queueId(), queueOffset,
                isEarliest ? 0 : queueOffset - queue.minOffset());
        }
    }

    /** Report an error, and try again after a pause. */
    private void pauseAfter(final ErrorCode code, final String detail)
    {
        if (ErrorCode.OK != code)
        {
            connection.fault(code, detail);
            pauseEndNs = pollTimeNs + RETRY_NS;
        }
    }
}
