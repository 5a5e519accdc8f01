package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Calls;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.protocol.ErrorCode;

/**
 * Messages that a member of a group has sent back to the broker, until it answers.
 */
final class SentBackMessages
{
    private final RequestProxy requests;
    private final GroupMembership membership;
    private final SubscriptionListener listener;
    /** By the positions of the messages. */
    private final BoundCalls<Long> pending;

    SentBackMessages(
        final Calls calls, final GroupMembership membership, final SubscriptionListener listener)
    {
        this.requests = calls.requests();
        this.pending = calls.bind(this::onAnswer);
        this.membership = membership;
        this.listener = listener;
    }

    /** Returns false while the queue is not read, or the messages may have been taken back by a crash. */
    boolean send(
        final QueueSubscription queue, final long position, final int delayLevel, final int maxReconsumeCount)
    {
        if (membership.isMember() && !queue.topic().isDescribed())
        {
            // This session gets no lease of the queue, and messages of other topics must not wait for one.
            listener.onSentBack(position, queue.topic().isMissing() ? ErrorCode.MESSAGE_NOT_FOUND :
                queue.topic().isDenied() ? ErrorCode.ACCESS_DENIED : ErrorCode.TOPIC_NOT_READABLE, "");
            return true;
        }
        if (!queue.lease().isHeld() || queue.commit().isHeld())
        {
            return false;
        }

        return pending.add(position, requests.sendBack(
            queue.topic().topicId(), queue.queueId(), membership.groupId(), position, delayLevel, maxReconsumeCount));
    }

    private void onAnswer(final long position, final Answer answer)
    {
        listener.onSentBack(position, answer.status(),
            ErrorCode.QUOTA_EXCEEDED == answer.status() ? AccessRefusals.WAITING_QUOTA : answer.limit());
    }

    void onSessionEnded()
    {
        pending.cancelAll().forEach((position) -> listener.onSentBack(position, ErrorCode.OUTCOME_UNKNOWN, ""));
    }
}
