package io.perigee.broker.delivery.stream;

/** The queues whose messages a {@link LogStream} carries. */
public interface StreamFilter
{
    /** Whether it carries any queue of a topic. The reader may then see all messages of that topic. */
    boolean hasTopic(int topicId);

    /** Whether it carries all queues of a topic. */
    default boolean hasAllQueues(final int topicId)
    {
        return hasTopic(topicId);
    }

    default boolean hasQueue(final int topicId, final int queueId)
    {
        return hasTopic(topicId);
    }

    /** Whether the reader has no pulls of queues. It then needs the LAST_VALUES records, and can use no stub. */
    default boolean standsAlone()
    {
        return false;
    }
}
