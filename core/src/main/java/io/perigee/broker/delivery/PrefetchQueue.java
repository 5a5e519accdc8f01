package io.perigee.broker.delivery;

import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.util.ArrayDeque;

/**
 * Pulls on their way from delivery to the prefetcher and back. A bounded number of them is with the prefetcher; the
 * others wait here for their turn, so that each gets a stretch before one gets its second.
 */
final class PrefetchQueue
{
    private static final int MAX_REQUESTS = 16;

    private final OneToOneConcurrentArrayQueue<PullSession> requests = new OneToOneConcurrentArrayQueue<>(MAX_REQUESTS);
    private final OneToOneConcurrentArrayQueue<PullSession> done = new OneToOneConcurrentArrayQueue<>(MAX_REQUESTS);
    private final ArrayDeque<PullSession> waiting = new ArrayDeque<>(MAX_REQUESTS);
    private final Runnable signal;
    private int requestCount;

    /** For an agent that polls. */
    PrefetchQueue()
    {
        this(() -> {});
    }

    /** @param signal wakes the agent after a request. */
    PrefetchQueue(final Runnable signal)
    {
        this.signal = signal;
    }

    /** Add a pull whose messages from its prefetch offset on are to be brought into memory. Delivery only. */
    void add(final PullSession pull)
    {
        waiting.addLast(pull);
        request();
    }

    /** A pull that may go on; null if there is none. Delivery only. */
    PullSession poll()
    {
        PullSession pull = done.poll();
        while (null != pull)
        {
            requestCount--;
            request();
            if (PullSession.State.PREFETCH == pull.state())
            {
                return pull;
            }
            pull = done.poll();
        }

        return null;
    }

    /** Remove the pulls that have ended while they waited. Delivery only. */
    void removeEnded()
    {
        waiting.removeIf((pull) -> PullSession.State.PREFETCH != pull.state());
    }

    /** The next pull to prefetch for; null if there is none. The prefetcher only. */
    PullSession next()
    {
        return requests.poll();
    }

    /** Return a pull with its prefetched offset. The prefetcher only. */
    void complete(final PullSession pull)
    {
        // There are never more requests than places.
        done.offer(pull);
    }

    private void request()
    {
        while (requestCount < MAX_REQUESTS && !waiting.isEmpty())
        {
            final PullSession pull = waiting.pollFirst();
            if (PullSession.State.PREFETCH == pull.state())
            {
                requests.offer(pull);
                requestCount++;
                signal.run();
            }
        }
    }
}
