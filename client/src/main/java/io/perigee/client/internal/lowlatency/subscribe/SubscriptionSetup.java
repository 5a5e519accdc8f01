package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.GroupAssignment;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetScan;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.protocol.access.Right;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Prepares each session of a subscriber: describes the topics, joins the group, settles its start, and finds out
 * where to go on and to end in the queues. Later it checks from time to time whether the topics have changed.
 */
final class SubscriptionSetup
{
    private static final int MAX_CHECKS = 64;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private enum Step
    {
        DESCRIBE, JOIN, START, LOCATE, DONE
    }

    private static final Transitions<Step> TRANSITIONS = new Transitions<Step>()
        .from(Step.DESCRIBE, Step.JOIN, Step.START)
        .from(Step.JOIN, Step.START)
        .from(Step.START, Step.LOCATE)
        .from(Step.LOCATE, Step.DONE)
        .fromAny(Step.DESCRIBE);

    private final SessionPair sessions;
    private final Connection connection;
    private final SubscriberProxy requests;
    private final Subscription subscription;
    private final SubscriberTopics topics;
    private final GroupMembership membership;
    private final SubscriberStarts starts;
    private final QueueLocator locator;
    private final QueueEnds ends;
    private final OffsetScan minOffsets;
    private final BoundCalls<String> joining;
    private final long checkIntervalNs;
    private Step step = Step.DESCRIBE;
    private int uncheckedCount;
    private boolean hasBegunLastCheck;
    private long pollTimeNs;
    private long pauseEndNs;
    private long nextCheckNs;
    private long nextScanNs;

    SubscriptionSetup(
        final SubscriberSessions sessions,
        final SubscriberProxy requests,
        final Subscription subscription,
        final SubscriberStarts starts,
        final QueueLocator locator,
        final long checkIntervalNs)
    {
        this.sessions = sessions;
        this.connection = sessions.connection;
        this.requests = requests;
        this.subscription = subscription;
        this.topics = sessions.topics;
        this.membership = sessions.membership;
        this.starts = starts;
        this.locator = locator;
        this.ends = new QueueEnds(sessions, subscription.period(), sessions.delivery.pulls());
        this.minOffsets = new OffsetScan(connection.calls(), RequestProxy.OFFSET_MIN, QueueSubscription::minOffset);
        this.joining = connection.calls().bind(this::onJoinAnswer);
        this.checkIntervalNs = checkIntervalNs;
    }

    void onSessionOpen(final long nowNs)
    {
        transition(Step.DESCRIBE);
        uncheckedCount = 0;
        hasBegunLastCheck = false;
        starts.onSessionOpen();
        locator.onSessionOpen(nowNs);
        minOffsets.onSessionOpen();
        pollTimeNs = nowNs;
        pauseEndNs = nowNs;
        nextCheckNs = nowNs + checkIntervalNs;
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

    /** Whether no further queue can have messages of the period. After an end at a time the topics are checked. */
    boolean knowsAllQueues()
    {
        return !ends.includeNewQueues() ||
            hasBegunLastCheck && 0 == uncheckedCount && 0 == sessions.unansweredDescriptions();
    }

    QueueLocator locator()
    {
        return locator;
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
                case START -> pollStarts();
                case LOCATE -> locateQueues();
                case DONE ->
                {
                    starts.poll(nowNs);
                    locator.poll(nowNs);
                    ends.poll(nowNs);
                    trackMinOffsets();
                    checkTopics();
                }
            }
        }
    }

    void onDescription(final TopicSubscription topic, final Answer answer)
    {
        if (!answer.isLatest())
        {
            return;
        }

        final TopicReplyDecoder reply = answer.topic();
        if (Step.DONE != step)
        {
            final ErrorCode status = topic.onReply(
                reply, connection.session().handshake().logId(), connection.broker().isMaster(),
                subscription.listener());
            ends.onDescribed(topic);
            pauseAfter(status, topic.name());
            if (ErrorCode.ACCESS_DENIED.status() == reply.status() && topics.areAllHidden())
            {
                pauseAfter(ErrorCode.ACCESS_DENIED, connection.needs(Right.READ, topics.topics()[0].name()));
            }
            if (0 != topic.topicId())
            {
                topics.onDescribed(topic);
            }
            if (topic.isAbsent() && null != starts.of(topic))
            {
                starts.of(topic).onAbsent(pollTimeNs);
            }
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

    /** A few at a time, so that many topics do not hold up the renewals of leases. */
    private void checkTopics()
    {
        final TopicSubscription[] all = topics.topics();
        final boolean isLastDue = ends.includeNewQueues() && ends.areFound() && !hasBegunLastCheck;
        if (0 == uncheckedCount && (isLastDue || pollTimeNs - nextCheckNs >= 0))
        {
            hasBegunLastCheck |= isLastDue;
            nextCheckNs = pollTimeNs + checkIntervalNs;
            uncheckedCount = all.length;
        }
        while (uncheckedCount > 0 && sessions.unansweredDescriptions() < MAX_CHECKS &&
            sessions.describe(all[all.length - uncheckedCount]))
        {
            uncheckedCount--;
        }
    }

    private void onJoinAnswer(final String group, final Answer answer)
    {
        final GroupReplyDecoder reply = answer.group();
        final ErrorCode status = answer.status();
        if (GroupAssignment.isMismatch(status))
        {
            membership.assignment().onMismatch(connection.broker().name(), status);
        }
        if (ErrorCode.OK == status)
        {
            membership.assignment().onJoinAnswered(connection.broker().name(), true);
            membership.onJoined(reply.groupId(), reply.generation());
            beginStarts();
        }
        final String limit = answer.limit();
        pauseAfter(status, ErrorCode.ACCESS_DENIED == status ?
            connection.needs(Right.GROUPS, group) : group + (limit.isEmpty() ? "" : ": " + limit));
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
        if (!areAllKnown || !isAnyDescribed || topics.areAllHidden())
        {
            sessions.describeMissing(Integer.MAX_VALUE);
        }
        else if (0 == sessions.unansweredDescriptions())
        {
            // A topic that is described later would count as read, but have no queues in this session.
            topics.onAllDescribed();
            if (subscription.hasGroup())
            {
                transition(Step.JOIN);
            }
            else
            {
                beginStarts();
            }
        }
    }

    private void join()
    {
        final GroupAssignment member = membership.assignment();
        final String refusingBroker = member.refusingBroker();
        if (member.isBarred() || null != refusingBroker && !refusingBroker.equals(connection.broker().name()))
        {
            pauseAfter(member.refusal(), subscription.group() + " at broker " + refusingBroker);
        }
        else if (joining.isEmpty())
        {
            joining.add(subscription.group(), requests.groupJoin(subscription.group(), member.memberId(),
                member.subscriptionHash(), member.tagsHash(), membership.commitKind(), member.subscriptionText()));
        }
    }

    private void beginStarts()
    {
        transition(Step.START);
        for (final QueueSubscription queue : topics.queues())
        {
            queue.onSessionOpen(membership, connection.session().handshake().logId(),
                connection.session().handshake().term());
        }
        starts.begin(pollTimeNs);
        ends.begin(pollTimeNs);
        nextScanNs = pollTimeNs + checkIntervalNs;
        // A new group hears how many messages it leaves out.
        minOffsets.begin(Stream.of(topics.queues())
            .filter((queue) -> subscription.tracksMinOffsets() ||
                membership.isMember() && TopicFilter.EARLIEST != queue.startOffset())
            .toArray(QueueSubscription[]::new));
    }

    private void pollStarts()
    {
        minOffsets.poll();
        if (starts.poll(pollTimeNs) && minOffsets.isDone())
        {
            transition(Step.LOCATE);
            locator.resume();
            locateQueues();
        }
    }

    private void locateQueues()
    {
        if (locator.poll(pollTimeNs) && ends.poll(pollTimeNs))
        {
            transition(Step.DONE);
        }
    }

    private void trackMinOffsets()
    {
        if (subscription.tracksMinOffsets() && pollTimeNs - nextScanNs >= 0 && minOffsets.isDone())
        {
            nextScanNs = pollTimeNs + checkIntervalNs;
            minOffsets.begin(topics.queues());
        }
        minOffsets.poll();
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

    private void transition(final Step next)
    {
        step = TRANSITIONS.check(step, next);
    }
}
