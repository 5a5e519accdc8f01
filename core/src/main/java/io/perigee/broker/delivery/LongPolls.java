package io.perigee.broker.delivery;

import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.watch.Router;
import org.agrona.collections.IntArrayList;

import java.util.ArrayList;
import java.util.Collections;

/**
 * The pulls that wait for a message, in a list for each queue that has any. The lists link the pulls themselves, and
 * the queue holds the number of its list. Owned by the delivery agent.
 */
final class LongPolls
{
    private final IntArrayList freeLists = new IntArrayList();
    /** The newest pull of each list; number 0 stands for none. */
    private final ArrayList<PullSession> heads = new ArrayList<>(Collections.singleton(null));
    private final Router router;

    /** @param router waits for the messages of its queues too. */
    LongPolls(final Router router)
    {
        this.router = router;
    }

    void add(final PullSession pull)
    {
        final TopicQueue queue = pull.queue();
        if (0 == queue.longPollList)
        {
            if (freeLists.isEmpty())
            {
                freeLists.addInt(heads.size());
                heads.add(null);
            }
            queue.longPollList = freeLists.popInt();
        }
        pull.olderPoll = heads.set(queue.longPollList, pull);
        if (null != pull.olderPoll)
        {
            pull.olderPoll.newerPoll = pull;
        }
    }

    void remove(final PullSession pull)
    {
        final TopicQueue queue = pull.queue();
        if (null != pull.olderPoll)
        {
            pull.olderPoll.newerPoll = pull.newerPoll;
        }
        if (null != pull.newerPoll)
        {
            pull.newerPoll.olderPoll = pull.olderPoll;
        }
        else
        {
            heads.set(queue.longPollList, pull.olderPoll);
        }
        pull.olderPoll = null;
        pull.newerPoll = null;

        if (null == heads.get(queue.longPollList))
        {
            freeLists.addInt(queue.longPollList);
            queue.longPollList = 0;
            queue.hasWaiters(router.isRouted(queue));
        }
    }

    /** Remove one of the pulls of a queue; null if there is none. */
    PullSession poll(final TopicQueue queue)
    {
        final PullSession pull = heads.get(queue.longPollList);
        if (null != pull)
        {
            remove(pull);
        }
        return pull;
    }
}
