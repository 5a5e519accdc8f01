package io.perigee.gateway.session;

/**
 * A group's offset in a queue, as the broker has reported it.
 *
 * @param queue       that it belongs to.
 * @param queueOffset of the next message to consume, or {@link #NONE}.
 * @param resetEpoch  rises at each reset.
 */
public record GroupOffset(QueueId queue, long queueOffset, int resetEpoch)
{
    public static final long NONE = -1;
}
