package io.perigee.broker.delivery;

import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.IntHashSet;

import java.util.ArrayList;

/** The part of a {@link PullSession} that reads whole topics in log order. Owned by the delivery agent. */
final class LogPull
{
    /** As the term of a bookmark that the broker has chosen. */
    static final long ANY_TERM = -1;

    /** Steps of the start. */
    enum Start
    {
        /** The prefetcher must find the record that holds the bookmark. */
        SEARCH,
        /** That record must have the term of the bookmark. */
        CHECK,
        /** The bookmark has no record in the log. The next record must show that it has the same history. */
        CHECK_NEXT,
        DONE
    }

    final PullReader reader;
    /** After the frames that were sent. Until the start is done, its mark is the client's bookmark. */
    final LogCursor cursor = new LogCursor();
    /** After the frame that is being sent. */
    final LogCursor next = new LogCursor();
    /** Written by the prefetcher too, as is the cursor at the search. */
    Start start = Start.DONE;
    /**
     * Records before this position are verified even in the hot tail, because a bookmark can point into a body that
     * imitates one. It is the end of the log at the start of the pull; 0 from the start of the log.
     */
    long alignedPosition;
    /** The last term that the bookmark's log has in common with this one. */
    long lastSharedTerm = Long.MAX_VALUE;
    /** Of the message that is sent in parts. */
    int partedLength;
    TopicQueue partedQueue;
    long nextMarkNs;

    private final IntHashSet topicIds = new IntHashSet();
    /** The first queue of each topic, whose status is that of the topic. */
    private final ArrayList<TopicQueue> queues = new ArrayList<>();
    private final ArrayList<PullAccess> rights = new ArrayList<>();

    LogPull(final PullReader reader, final long nowNs)
    {
        this.reader = reader;
        nextMarkNs = nowNs;
    }

    /** @param access null without a user. */
    void add(final Topic topic, final PullAccess access)
    {
        topicIds.add(topic.id());
        queues.add(topic.queue(0));
        if (null != access)
        {
            rights.add(access);
        }
    }

    boolean wants(final int topicId)
    {
        return topicIds.contains(topicId);
    }

    /** Whether the log holds all messages that are still to be sent. */
    boolean isComplete(final TopicTable topics)
    {
        final long firstPosition = 0 == cursor.markTerm ? cursor.markPosition : cursor.markPosition + 1;
        final long position = Start.DONE == start ? cursor.position() : firstPosition;
        boolean isComplete = true;
        for (int i = 0; i < queues.size() && isComplete; i++)
        {
            final Topic topic = topics.byId(queues.get(i).topicId());
            isComplete = null != topic;
            for (int queueId = 0; isComplete && queueId < topic.storedQueueCount(); queueId++)
            {
                isComplete = topic.queue(queueId).consumeQueue().isCompleteFrom(position);
            }
        }
        return isComplete;
    }

    /** Why one of the topics may not be read; OK if all may. */
    ErrorCode readStatus()
    {
        for (int i = 0; i < rights.size(); i++)
        {
            if (rights.get(i).isDenied())
            {
                return ErrorCode.ACCESS_DENIED;
            }
        }

        ErrorCode status = ErrorCode.OK;
        for (int i = 0; i < queues.size() && ErrorCode.OK == status; i++)
        {
            status = queues.get(i).readStatus();
        }
        return status;
    }
}
