package io.perigee.broker.group;

/**
 * The time from which a consumer group gets the messages of a topic. Members carry it from broker to broker.
 *
 * @param topicId of the topic.
 * @param id      more than 0; the same at all brokers, whose times differ as their clocks do.
 * @param timeMs  a store time of this broker, 0 or more.
 */
public record GroupStart(int topicId, int id, long timeMs)
{
    /** In the place of an id: no start is stored. */
    public static final int NONE = 0;

    GroupStart before(final long durationMs)
    {
        return new GroupStart(topicId, id, Math.max(0, timeMs - durationMs));
    }
}
