package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.GroupAssignment;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.subscribe.delivery.Pulls;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueLease;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueLoss;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.OrderlyLeases;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupMembersDecoder;
import io.perigee.protocol.LeaseReplyDecoder;
import io.perigee.protocol.Limit;

import java.util.concurrent.TimeUnit;

/**
 * Decides which queues a member of a group may read at one broker. Belongs to the thread of the subscriber. While the
 * session has joined, a poll takes these steps:
 * <ol>
 * <li>Renew all leases with one request, several times in a session timeout.</li>
 * <li>Check the {@link MemberList}, and mark the queues that the {@link GroupAssignment} gives to this member.</li>
 * <li>Request those queues, and the ones that the member had in the last session. A grant names the offset of the
 * group. A refused request is repeated.</li>
 * <li>Give up the other queues: offer, stop reading, let the application finish, commit, release.</li>
 * </ol>
 * {@link MemberLifecycle} has the states of the member, and {@link QueueLease} those of each lease. Invariants:
 * <ul>
 * <li>A queue is pulled only while its lease is held in this session.</li>
 * <li>A member releases a queue only after its listener has agreed.</li>
 * <li>No renewal counts while a queue of the last session may belong to another member.</li>
 * </ul>
 */
final class MemberLeases
{
    private static final int MAX_REQUESTS = 128;
    /** Renewals in the time of a lease. */
    private static final int RENEWALS = 16;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    /** After a restart of the broker the other members join again, too: until then this one seems to have too much. */
    private static final long REJOIN_NS = TimeUnit.SECONDS.toNanos(1);

    private final Connection connection;
    private final SubscriberProxy requests;
    private final GroupMembership membership;
    private final SubscriberTopics topics;
    private final GroupAssignment assignment;
    /** Null unless the listener is orderly. */
    private final OrderlyLeases orderly;
    private final SubscriptionListener listener;
    private final SubscriptionSetup setup;
    private final OffsetCommits commits;
    private final Pulls pulls;
    private final BoundCalls<QueueSubscription> requested;
    private final BoundCalls<GroupMembership> renewal;
    private final BoundCalls<GroupMembership> releases;
    private final BoundCalls<QueueSubscription> losses;
    private final MemberLifecycle lifecycle = new MemberLifecycle();
    private final MemberList members = new MemberList();
    private long assignedVersion;
    /** Whether the last release after leaving awaits its answer. The end of the session does not answer it. */
    private boolean isReleaseUnanswered;
    private long pollSentNs;
    private long nextPollNs;
    private long nowNs;
    private long nextStepNs;
    /** No queue is given up before this time. */
    private long releaseNs;
    private boolean isStepDue;
    /** Whether leases may have been requested with another timeout. */
    private boolean isTimeoutDue;

    MemberLeases(
        final Connection connection,
        final SubscriberProxy requests,
        final GroupMembership membership,
        final SubscriberTopics topics,
        final SubscriptionListener listener,
        final SubscriptionSetup setup,
        final OffsetCommits commits,
        final Pulls pulls)
    {
        this.connection = connection;
        this.requests = requests;
        this.membership = membership;
        this.topics = topics;
        this.assignment = membership.assignment();
        this.orderly = assignment.orderlyLeases();
        this.listener = listener;
        this.setup = setup;
        this.commits = commits;
        this.pulls = pulls;
        this.requested = connection.calls().bind(this::onAnswer);
        this.renewal = connection.calls().bind((member, answer) -> onRenewal(answer.status()));
        this.releases = connection.calls().bind((member, answer) -> isReleaseUnanswered &= !answer.isLatest());
        this.losses = connection.calls().bind((queue, answer) ->
            QueueLoss.onReport(queue, null != queue.loss() && ErrorCode.OK == answer.status()));
        pulls.lossHandler(this::storeLoss);
    }

    /** The session has joined the group, and the queues are known. */
    void onJoined(final long newNowNs)
    {
        if (!membership.hasGroup())
        {
            return;
        }
        nowNs = newNowNs;
        releaseNs = MemberLifecycle.State.NEW == lifecycle.state() ? newNowNs : newNowNs + REJOIN_NS;
        lifecycle.onJoined();
        nextPollNs = newNowNs;
        nextStepNs = newNowNs;
        assignedVersion = -1;
        for (final TopicSubscription topic : topics.topics())
        {
            assignment.onQueues(brokerName(), topic.name(), topic.isDescribed() ? topic.queueIds() : new int[0]);
        }
        for (final QueueSubscription queue : topics.queues())
        {
            queue.lease().isUnreleased(
                null != orderly && orderly.contains(brokerName(), queue.topic().name(), queue.queueId()));
        }
    }

    void onSessionEnded()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            queue.lease().onSessionEnded();
        }
        members.onSessionEnded();
        requested.cancelAll();
        lifecycle.onSessionEnded();
        if (null != connection.broker())
        {
            assignment.onBrokerLost(brokerName());
        }
    }

    /** Whether each queue of this member is read, or still belongs to another one. */
    boolean isSettled()
    {
        return lifecycle.isSettled() || !membership.hasGroup();
    }

    void poll(final long newNowNs)
    {
        if (!membership.hasGroup())
        {
            return;
        }
        nowNs = newNowNs;
        updateTimeout();
        if (renewal.isEmpty() && nowNs - nextPollNs >= 0)
        {
            renewal.add(membership, requests.groupPoll(membership));
            pollSentNs = nowNs;
            nextPollNs = renewal.isEmpty() ? nowNs : nowNs + timeoutNs() / RENEWALS;
        }
        if (isStepDue || nowNs - nextStepNs >= 0 || assignedVersion != assignment.version())
        {
            checkMembers();
            if (assignedVersion != assignment.version())
            {
                assign();
            }
            step();
        }
    }

    /** Leave the group, and keep the leases. Returns false if there is none. */
    boolean leave()
    {
        if (requestForAll(SubscriberProxy.LEAVE))
        {
            lifecycle.onLeft();
            releaseAll();
        }
        return hasLeft();
    }

    boolean hasLeft()
    {
        return MemberLifecycle.State.LEFT == lifecycle.state();
    }

    /** In the place of {@link #poll} after the member has left: release the queues that the listener is done with. */
    void releaseAll()
    {
        updateTimeout();
        for (final QueueSubscription queue : topics.queues())
        {
            if (queue.lease().isHeld())
            {
                pulls.stop(queue);
                queue.stop();
                if (listener.onQueueWanted(queue.topic().name(), queue.queueId()) &&
                    releases.add(membership, requests.lease(membership, queue, SubscriberProxy.RELEASE)))
                {
                    isReleaseUnanswered = true;
                    queue.lease().onReleased();
                }
            }
        }
    }

    boolean areRequestsAnswered()
    {
        return !isReleaseUnanswered && requested.isEmpty();
    }

    void onMembers(final GroupMembersDecoder frame)
    {
        if (members.onFrame(frame))
        {
            assignment.onMembers(brokerName(), members.clientIds());
            // The list is also sent when a queue has become free or wanted, or a topic was changed.
            setup.checkSoon();
            for (final QueueSubscription queue : topics.queues())
            {
                queue.lease().retry();
            }
            isStepDue = true;
        }
    }

    private void onRenewal(final ErrorCode status)
    {
        if (ErrorCode.OK != status)
        {
            connection.session().end(status, "");
        }
        else if (!isReclaiming())
        {
            membership.renew(pollSentNs, timeoutNs());
        }
    }

    private void onAnswer(final QueueSubscription queue, final Answer answer)
    {
        if (answer.isLatest() && queue.lease().isAwaitingReply())
        {
            isStepDue = true;
            if (queue.lease().isHeld())
            {
                queue.lease().onOffered(ErrorCode.QUEUE_TAKEN != answer.status(), nowNs);
            }
            else
            {
                onReply(queue, answer.lease());
            }
        }
    }

    private void updateTimeout()
    {
        final int timeoutMs = null == orderly ? membership.slowLeaseMs(nowNs) : orderly.timeoutMs(timeoutNs());
        isTimeoutDue |= (null == orderly || 0 != membership.orderlyMs()) && timeoutMs != membership.orderlyMs();
        membership.orderlyMs(timeoutMs);
        isTimeoutDue = isTimeoutDue && !requestForAll(SubscriberProxy.SET_TIMEOUT);
    }

    /** A request about all leases names one of them. Returns false if it was not sent. */
    private boolean requestForAll(final int action)
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (queue.lease().isHeld())
            {
                return requests.lease(membership, queue, action) > 0;
            }
        }

        return false;
    }

    /** Whether a queue that was this member's before the session may belong to another one now. */
    private boolean isReclaiming()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (0 != queue.lease().lastGeneration())
            {
                return true;
            }
        }

        return false;
    }

    /** Members at other brokers have a session timeout to join here. Then they get no queues of this broker. */
    private void checkMembers()
    {
        if (members.isKnown())
        {
            members.onChecked(assignment.isComplete(brokerName()), nowNs + timeoutNs());
        }
        assignment.separate(brokerName(), members.isOverdue(nowNs));
    }

    private void assign()
    {
        // The next owner may have died, and is listed until its session times out.
        final boolean isOffering = assignment.membersVersion() > assignedVersion && null == assignment.refusingBroker();
        final long offerEndNs = isOffering ? nowNs + timeoutNs() : nowNs;
        assignedVersion = assignment.version();
        for (final QueueSubscription queue : topics.queues())
        {
            queue.lease().assign(assignment.isOwn(brokerName(), queue.topic().name(), queue.queueId()), offerEndNs);
        }
    }

    private void step()
    {
        isStepDue = false;
        nextStepNs = nowNs + RETRY_NS;
        // Until a new member has joined here, too, its queues would have no reader.
        final boolean isReleasing = members.isFinal(nowNs);
        boolean areAllRead = members.isKnown();
        boolean isAnyHeld = false;
        final QueueSubscription[] queues = topics.queues();
        for (int i = 0; i < queues.length; i++)
        {
            final QueueSubscription queue = queues[membership.queueIndex(i, queues.length)];
            final QueueLease lease = queue.lease();
            if (lease.isHeld() && (lease.isEnding() || isReleasing && !lease.isAssigned()))
            {
                release(queue);
            }
            else if (lease.isRequestDue(nowNs))
            {
                request(queue, SubscriberProxy.ACQUIRE);
            }
            else if (lease.isWanted())
            {
                stepAt(lease.retryNs());
            }
            if (lease.isForeign())
            {
                queue.clearRefusal();
            }
            isAnyHeld |= lease.isHeld() || lease.isUnreleased() && lease.isAwaitingReply();
            areAllRead &= !lease.isAssigned() || isReadOrRefused(queue);
        }
        if (areAllRead)
        {
            lifecycle.onAllRead();
        }
        isStepDue |= !lifecycle.isSettled();
        if (null != assignment.refusingBroker() && !isAnyHeld)
        {
            // Members with another subscription are to have the queues of this broker, too.
            connection.session().leave(assignment.refusal(), "at broker " + assignment.refusingBroker());
        }
    }

    private static boolean isReadOrRefused(final QueueSubscription queue)
    {
        return QueueSubscription.State.PULLING == queue.state() || queue.lease().isRefused() || queue.isPaused() ||
            QueueSubscription.State.PULL_DUE == queue.state() && queue.isAtEnd();
    }

    private void stepAt(final long timeNs)
    {
        nextStepNs = timeNs - nextStepNs < 0 ? timeNs : nextStepNs;
    }

    private void request(final QueueSubscription queue, final int action)
    {
        if (requested.size() < Math.min(MAX_REQUESTS, connection.session().handshake().maxInFlight()))
        {
            if (requested.add(queue, requests.lease(membership, queue, action)))
            {
                queue.lease().onRequested();
                if (null != orderly)
                {
                    orderly.add(brokerName(), queue.topic().name(), queue.queueId());
                }
            }
            else
            {
                isStepDue = true;
            }
        }
    }

    /** Offer, stop reading, let the application finish, commit, release: each step when the one before is done. */
    private void release(final QueueSubscription queue)
    {
        if (nowNs - releaseNs < 0)
        {
            stepAt(releaseNs);
            return;
        }
        if (!queue.lease().isEnding())
        {
            if (isOffered(queue))
            {
                return;
            }
            queue.lease().end();
            pulls.stop(queue);
            queue.stop();
        }
        final boolean isReleased = listener.onQueueWanted(queue.topic().name(), queue.queueId()) &&
            commits.sendLast(queue) && requests.lease(membership, queue, SubscriberProxy.RELEASE) > 0;
        if (isReleased)
        {
            queue.lease().onReleased();
            onNotOwned(queue);
            queue.forget();
        }
        isStepDue |= !isReleased;
    }

    /** Offer a queue; false when it is time to release it. */
    private boolean isOffered(final QueueSubscription queue)
    {
        final QueueLease lease = queue.lease();
        final boolean isKept = nowNs - lease.keepUntilNs() < 0;
        if (isKept && !lease.isAwaitingReply() && !lease.isRefused())
        {
            request(queue, SubscriberProxy.OFFER);
        }
        stepAt(lease.keepUntilNs());
        return isKept || lease.isAwaitingReply();
    }

    private void onReply(final QueueSubscription queue, final LeaseReplyDecoder reply)
    {
        final ErrorCode status = ErrorCode.of(reply.status());
        final boolean wasOwn = 0 != queue.lease().lastGeneration();
        switch (status)
        {
            case OK ->
            {
                final boolean isLost = wasOwn && 0 != reply.wasTaken();
                if (isLost)
                {
                    lose(queue);
                }
                queue.clearRefusal();
                queue.lease().onGranted(reply.generation());
                onGranted(queue, reply, !wasOwn || isLost);
            }
            case QUEUE_TAKEN, TOPIC_NOT_FOUND, QUEUE_NOT_FOUND, LIMIT_REACHED, STORAGE_FULL, ACCESS_DENIED ->
            {
                if (wasOwn)
                {
                    lose(queue);
                }
                final long remainingNs = TimeUnit.MILLISECONDS.toNanos(reply.retryMs());
                onRefused(queue, status, reply.reachedLimit(), remainingNs);
                // A lost owner can return, and release the queue early.
                queue.lease().onRefused(nowNs + (remainingNs > 0 ? Math.min(remainingNs, RETRY_NS) : RETRY_NS));
            }
            default -> connection.session().end(status, queue.toString());
        }
        if (wasOwn && !isReclaiming())
        {
            // What was received before the session may be consumed again.
            nextPollNs = nowNs;
        }
    }

    private void onRefused(
        final QueueSubscription queue, final ErrorCode status, final long reachedLimit, final long remainingNs)
    {
        if (ErrorCode.QUEUE_TAKEN != status)
        {
            pulls.refusals().report(queue, status, Limit.describe(reachedLimit));
            return;
        }

        onNotOwned(queue);
        if (null != orderly && queue.lease().isAssigned() && remainingNs > timeoutNs())
        {
            orderly.onWaiting(remainingNs);
            pulls.refusals().report(queue, status, "it is disconnected, and keeps the queue for up to " +
                TimeUnit.NANOSECONDS.toSeconds(remainingNs) + " s more, because its orderly call may still run");
        }
        else
        {
            queue.clearRefusal();
        }
    }

    private void onNotOwned(final QueueSubscription queue)
    {
        queue.lease().isUnreleased(false);
        // The master does not learn of a release at a slave.
        if (null != orderly && connection.broker().isMaster())
        {
            orderly.remove(brokerName(), queue.topic().name(), queue.queueId());
        }
    }

    private void lose(final QueueSubscription queue)
    {
        queue.forget();
        queue.lease().onLost();
        listener.onQueueLost(queue.topic().name(), queue.queueId());
    }

    /** A slave stores no offsets. */
    private void storeLoss(final QueueSubscription queue)
    {
        if (!queue.loss().isStored() && queue.lease().isHeld() && connection.broker().isMaster() &&
            !losses.contains(queue))
        {
            losses.add(queue, requests.commitLoss(membership, queue));
        }
    }

    private void onGranted(final QueueSubscription queue, final LeaseReplyDecoder reply, final boolean isNew)
    {
        setup.locator().onGroupOffset(queue, reply.queueOffset(), reply.resetEpoch());
        QueueLoss.onReport(queue, 1 == reply.afterLoss());
        if (queue.lease().isEnding())
        {
            queue.stop();
        }
        if (isNew)
        {
            listener.onQueueAcquired(queue.topic().name(), queue.queueId());
        }
    }

    private long timeoutNs()
    {
        return connection.session().handshake().timeoutNs();
    }

    private String brokerName()
    {
        return connection.broker().name();
    }
}
