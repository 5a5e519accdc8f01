package io.perigee.broker.delivery.queue;

import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.watch.Router;
import org.agrona.collections.IntArrayList;

import java.util.ArrayList;
import java.util.Collections;

/**
 * The pulls that wait for a message, in a list for each queue that has any. The lists link their cursors, and
 * the queue holds the number of its list. Owned by the delivery agent.
 */
final class LongPolls
{
    private final IntArrayList freeLists = new IntArrayList();
    /** The newest pull of each list; number 0 stands for none. */
    private final ArrayList<QueueCursor> heads = new ArrayList<>(Collections.singleton(null));
    private final Router router;

    /** @param router waits for the messages of its queues too. */
    LongPolls(final Router router)
    {
        this.router = router;
    }

    void add(final QueueCursor cursor)
    {
        final TopicQueue queue = cursor.queue;
        if (0 == queue.longPollList)
        {
            if (freeLists.isEmpty())
            {
                freeLists.addInt(heads.size());
                heads.add(null);
            }
            queue.longPollList = freeLists.popInt();
        }
        cursor.olderPoll = heads.set(queue.longPollList, cursor);
        if (null != cursor.olderPoll)
        {
            cursor.olderPoll.newerPoll = cursor;
        }
    }

    void remove(final QueueCursor cursor)
    {
        final TopicQueue queue = cursor.queue;
        if (null != cursor.olderPoll)
        {
            cursor.olderPoll.newerPoll = cursor.newerPoll;
        }
        if (null != cursor.newerPoll)
        {
            cursor.newerPoll.olderPoll = cursor.olderPoll;
        }
        else
        {
            heads.set(queue.longPollList, cursor.olderPoll);
        }
        cursor.olderPoll = null;
        cursor.newerPoll = null;

        if (null == heads.get(queue.longPollList))
        {
            freeLists.addInt(queue.longPollList);
            queue.longPollList = 0;
            queue.hasWaiters(router.isRouted(queue));
        }
    }

    /** Remove one of the pulls of a queue; null if there is none. */
    QueueCursor poll(final TopicQueue queue)
    {
        final QueueCursor cursor = heads.get(queue.longPollList);
        if (null != cursor)
        {
            remove(cursor);
        }
        return cursor;
    }
}
