package io.perigee.gateway.session;

/**
 * A group's offset in a queue, as the broker has reported it.
 *
 * @param queue       that it belongs to.
 * @param queueOffset of the next message to consume, or {@link #NONE}.
 * @param resetEpoch  rises at each reset.
 * @param isAfterLoss whether a member has waited there, because unread messages are lost.
 */
public record GroupOffset(QueueId queue, long queueOffset, int resetEpoch, boolean isAfterLoss)
{
    public static final long NONE = -1;
}
