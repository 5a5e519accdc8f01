package io.perigee.broker.delivery.pull;

import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.util.ArrayDeque;

/**
 * Requests on their way from delivery to an agent that prefetches, and back. A bounded number of them is with that
 * agent; the others wait here for their turn, so that each pull gets a stretch before one gets its second.
 */
public final class PrefetchQueue
{
    private static final int MAX_REQUESTS = 16;

    private final OneToOneConcurrentArrayQueue<PullSession> requests = new OneToOneConcurrentArrayQueue<>(MAX_REQUESTS);
    private final OneToOneConcurrentArrayQueue<PullSession> done = new OneToOneConcurrentArrayQueue<>(MAX_REQUESTS);
    private final ArrayDeque<PullSession> waiting = new ArrayDeque<>(MAX_REQUESTS);
    private final Runnable signal;
    private int requestCount;

    /** @param signal wakes the agent after a request. */
    public PrefetchQueue(final Runnable signal)
    {
        this.signal = signal;
    }

    /** Let a pull wait for the answer to a new request, or to the one that it has open. Delivery only. */
    public void await(final PullSession pull, final long from)
    {
        pull.transition(PullSession.State.PREFETCH, "the next message may be on the disk");
        add(pull, from);
    }

    /** Add a request, unless the pull has one open. Delivery only. */
    void add(final PullSession pull, final long from)
    {
        if (pull.prefetch.tryRequest(from))
        {
            waiting.addLast(pull);
            request();
        }
    }

    /** A pull whose request was answered; null if there is none. Delivery only. */
    PullSession poll()
    {
        final PullSession pull = done.poll();
        if (null != pull)
        {
            requestCount--;
            request();
        }

        return pull;
    }

    /** Remove the pulls that have ended while they waited. Delivery only. */
    void removeEnded()
    {
        waiting.removeIf(PullSession::isOver);
    }

    /** The next pull to prefetch for; null if there is none. The other agent only. */
    public PullSession next()
    {
        return requests.poll();
    }

    /** Return a pull with its answer. The other agent only. */
    public void complete(final PullSession pull)
    {
        // There are never more requests than places.
        done.offer(pull);
    }

    private void request()
    {
        while (requestCount < MAX_REQUESTS && !waiting.isEmpty())
        {
            final PullSession pull = waiting.pollFirst();
            if (!pull.isOver())
            {
                requests.offer(pull);
                requestCount++;
                signal.run();
            }
        }
    }
}
