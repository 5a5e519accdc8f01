package io.perigee.broker.topic;

import io.perigee.broker.metadata.IdMap;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.SystemTopics;

import java.util.List;
import java.util.stream.Stream;

/**
 * A topic. Immutable except for the fields of its queues, each of which has its own owner: a change makes another topic
 * with the same queues.
 */
public final class Topic implements IdMap.Value
{
    private final int id;
    private final String name;
    private final long version;
    private final int readQueueCount;
    private final int writeQueueCount;
    private final int permission;
    private final TopicQueue[] queues;

    /**
     * @param version of all topics that has brought this one.
     * @param queues  all that the topic has ever had.
     */
    Topic(
        final int id,
        final String name,
        final long version,
        final int readQueueCount,
        final int writeQueueCount,
        final int permission,
        final TopicQueue[] queues)
    {
        this.id = id;
        this.name = name;
        this.version = version;
        this.readQueueCount = readQueueCount;
        this.writeQueueCount = writeQueueCount;
        this.permission = permission;
        this.queues = queues;
    }

    @Override
    public int id()
    {
        return id;
    }

    public String name()
    {
        return name;
    }

    /** Version of all topics in which this one was created or changed last. */
    public long version()
    {
        return version;
    }

    /** Queues that consumers read: the first ones. */
    public int readQueueCount()
    {
        return readQueueCount;
    }

    /** Queues that producers should send to: the first ones. */
    public int writeQueueCount()
    {
        return writeQueueCount;
    }

    /** What clients may do, if the broker allows it: bits of {@link Permission}. */
    public int permission()
    {
        return permission;
    }

    /**
     * What the permission of the broker allows for this topic. Replies, retries and dead letters finish work that the
     * broker has accepted, so a drained one takes them.
     */
    public int allowedBy(final int brokerPermission)
    {
        final boolean finishesWork = SystemTopics.REPLY.equals(name) || SystemTopics.groupStart(name) > 0;
        return finishesWork && Permission.isReadable(brokerPermission) ? Permission.READ_WRITE : brokerPermission;
    }

    /** Queues that are in use, to read or to write. */
    public int queueCount()
    {
        return Math.max(readQueueCount, writeQueueCount);
    }

    /** All queues that the topic has ever had: their messages are kept. */
    public int storedQueueCount()
    {
        return queues.length;
    }

    /**
     * Find a queue.
     *
     * @param queueId from a frame or a record.
     * @return null if the topic has never had such a queue.
     */
    public TopicQueue queue(final int queueId)
    {
        return queueId >= 0 && queueId < queues.length ? queues[queueId] : null;
    }

    /** The queue for a message that has waited: its own, unless producers no longer send to that. */
    public TopicQueue queueForWaiting(final int queueId)
    {
        final TopicQueue queue =
            queues[queueId < writeQueueCount ? queueId : queueId % Math.min(readQueueCount, writeQueueCount)];

        return ErrorCode.QUEUE_NOT_FOUND == queue.writeStatus() ? queues[0] : queue;
    }

    /** The consume queues of all queues that the topic has ever had. */
    public List<ConsumeQueue> consumeQueues()
    {
        return Stream.of(queues).map(TopicQueue::consumeQueue).toList();
    }

    /** Close the queues to clients and readers. */
    void close()
    {
        for (final TopicQueue queue : queues)
        {
            queue.allow(ErrorCode.TOPIC_NOT_FOUND, ErrorCode.TOPIC_NOT_FOUND);
        }
    }

    /** A record that removes these queues is appended. No message may follow it before it is committed. */
    void stopSendsFrom(final int firstQueueId)
    {
        Stream.of(queues).skip(firstQueueId)
            .forEach((queue) -> queue.allow(queue.readStatus(), ErrorCode.QUEUE_NOT_FOUND));
    }

    /** Let the queues know what clients may do with them. */
    void allow(final int brokerPermission)
    {
        final ErrorCode readStatus =
            Permission.isReadable(permission & brokerPermission) ? ErrorCode.OK : ErrorCode.TOPIC_NOT_READABLE;
        final ErrorCode writeStatus = SystemTopics.FEEDS.equals(name) ? ErrorCode.FEED_TOPIC_RESERVED :
            !Permission.isWritable(permission) ? ErrorCode.TOPIC_NOT_WRITABLE :
            Permission.isWritable(allowedBy(brokerPermission)) ? ErrorCode.OK : ErrorCode.BROKER_DRAINED;
        for (final TopicQueue queue : queues)
        {
            final int queueId = queue.queueId();
            // Producers that do not know the new number yet may send as long as consumers read.
            queue.allow(
                queueId < readQueueCount ? readStatus : ErrorCode.QUEUE_NOT_FOUND,
                queueId < queueCount() ? writeStatus : ErrorCode.QUEUE_NOT_FOUND);
        }
    }
}
