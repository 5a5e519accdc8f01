package io.perigee.broker.group;

/**
 * The time from which a consumer group gets the messages of a topic. Members carry it from broker to broker.
 *
 * @param topicId of the topic.
 * @param id      more than 0; the same at all brokers, whose times differ as their clocks do.
 * @param timeMs  a store time of this broker, 0 or more.
 * @param sinceMs the store time of the group's first start in the topic; 0 if that is unknown, as after a snapshot.
 */
public record GroupStart(int topicId, int id, long timeMs, long sinceMs)
{
    /** In the place of an id: no start is stored. */
    public static final int NONE = 0;

    public GroupStart(final int topicId, final int id, final long timeMs)
    {
        this(topicId, id, timeMs, 0);
    }

    GroupStart since(final long storeTimeMs)
    {
        return new GroupStart(topicId, id, timeMs, storeTimeMs);
    }

    GroupStart before(final long durationMs)
    {
        return new GroupStart(topicId, id, Math.max(0, timeMs - durationMs), Math.max(0, sinceMs - durationMs));
    }
}
