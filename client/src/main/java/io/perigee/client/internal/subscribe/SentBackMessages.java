package io.perigee.client.internal.subscribe;

import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.AccessRefusals;
import io.perigee.client.internal.subscribe.queue.GroupMembership;
import io.perigee.client.internal.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.subscribe.queue.SubscriberProxy;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Limit;
import org.agrona.collections.Long2LongHashMap;

import java.util.Arrays;

/**
 * Messages that a member of a group has sent back to the broker, until it answers.
 */
final class SentBackMessages
{
    private static final long UNKNOWN = -1;

    private final SubscriberProxy requests;
    private final GroupMembership membership;
    private final SubscriptionListener listener;
    private final Long2LongHashMap positions = new Long2LongHashMap(UNKNOWN);

    SentBackMessages(
        final SubscriberProxy requests, final GroupMembership membership, final SubscriptionListener listener)
    {
        this.requests = requests;
        this.membership = membership;
        this.listener = listener;
    }

    /** Returns false while the queue is not read, or the messages may have been taken back by a crash. */
    boolean send(
        final QueueSubscription queue, final long position, final int delayLevel, final int maxReconsumeCount)
    {
        if (membership.isMember() && !membership.hasLeases())
        {
            // A broker of an older version, which cannot do it.
            listener.onSentBack(position, ErrorCode.REQUEST_INVALID, "");
            return true;
        }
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
        final long sequence =
            requests.sendBack(membership.groupId(), queue, position, delayLevel, maxReconsumeCount);
        if (sequence > 0)
        {
            positions.put(sequence, position);
        }

        return sequence > 0;
    }

    /** Returns false if this did not ask. */
    boolean onReply(final long requestSequence, final ErrorCode status, final long reachedLimit)
    {
        final long position = positions.remove(requestSequence);
        if (UNKNOWN != position)
        {
            listener.onSentBack(position, status,
                ErrorCode.QUOTA_EXCEEDED == status ? AccessRefusals.WAITING_QUOTA : Limit.describe(reachedLimit));
        }

        return UNKNOWN != position;
    }

    void onSessionEnded()
    {
        final long[] unanswered = positions.values().stream().mapToLong(Long::longValue).toArray();
        positions.clear();
        Arrays.stream(unanswered).forEach((position) -> listener.onSentBack(position, ErrorCode.OUTCOME_UNKNOWN, ""));
    }
}
