package io.perigee.client;

import io.perigee.protocol.Permission;

/**
 * A topic, as its broker describes it.
 *
 * @param name            of the topic.
 * @param topicId         as messages carry it.
 * @param readQueueCount  the number of queues that consumers read; their ids count from 0.
 * @param writeQueueCount queues that producers send to.
 * @param permission      what clients may do now: bits of {@link Permission}. A drained broker allows no writes.
 */
public record TopicInfo(String name, int topicId, int readQueueCount, int writeQueueCount, int permission)
{
    /**
     * Create the description of a readable and writable topic that has the same number of queues for reading and
     * writing.
     */
    public TopicInfo(final String name, final int topicId, final int queueCount)
    {
        this(name, topicId, queueCount, queueCount, Permission.READ_WRITE);
    }

    /** Number of queues that are in use, to read or to write. */
    public int queueCount()
    {
        return Math.max(readQueueCount, writeQueueCount);
    }
}
