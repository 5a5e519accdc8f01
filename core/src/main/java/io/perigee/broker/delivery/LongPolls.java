package io.perigee.broker.delivery;

import io.perigee.broker.topic.TopicQueue;
import org.agrona.collections.ArrayListUtil;

import java.util.ArrayList;

/**
 * The pulls that wait for a message of one queue. Owned by the delivery agent.
 */
final class LongPolls
{
    private final TopicQueue queue;
    private final ArrayList<PullSession> pulls = new ArrayList<>(1);

    private LongPolls(final TopicQueue queue)
    {
        this.queue = queue;
    }

    static LongPolls of(final TopicQueue queue)
    {
        if (null == queue.longPolls)
        {
            queue.longPolls = new LongPolls(queue);
        }
        return (LongPolls)queue.longPolls;
    }

    void add(final PullSession pull)
    {
        pull.longPollIndex = pulls.size();
        pulls.add(pull);
    }

    void remove(final PullSession pull)
    {
        final int index = pull.longPollIndex;
        ArrayListUtil.fastUnorderedRemove(pulls, index);
        if (index < pulls.size())
        {
            pulls.get(index).longPollIndex = index;
        }
        if (pulls.isEmpty())
        {
            queue.hasWaiters(false);
        }
    }

    /** Remove one of the pulls; null if there is none. */
    PullSession poll()
    {
        if (pulls.isEmpty())
        {
            return null;
        }
        final PullSession pull = pulls.get(pulls.size() - 1);
        remove(pull);
        return pull;
    }
}
