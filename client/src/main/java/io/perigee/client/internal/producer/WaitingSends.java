package io.perigee.client.internal.producer;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Sends of one producer to one topic at one broker that the transport has not taken yet, in the order of their
 * submission. Belongs to the I/O thread.
 */
final class WaitingSends
{
    private static final long REVIEW_INTERVAL_NS = TimeUnit.HOURS.toNanos(1);

    private final ArrayDeque<SendOperation> sends = new ArrayDeque<>();
    private boolean hasTurn;
    private long reviewNs;

    boolean isEmpty()
    {
        return sends.isEmpty();
    }

    SendOperation first()
    {
        return sends.peek();
    }

    SendOperation removeFirst()
    {
        return sends.remove();
    }

    void add(final SendOperation send)
    {
        if (sends.isEmpty() || send.reviewNs() - reviewNs < 0)
        {
            reviewNs = send.reviewNs();
        }
        sends.add(send);
    }

    void addFirst(final SendOperation send)
    {
        add(send);
        sends.addFirst(sends.removeLast());
    }

    /** Whether the broker has it among the lists that take turns. */
    boolean hasTurn()
    {
        return hasTurn;
    }

    void hasTurn(final boolean isTakingTurns)
    {
        hasTurn = isTakingTurns;
    }

    /** Whether the time of a send may be over, or the broker is lost. There can be too many sends to check each. */
    boolean isToBeReviewed(final long nowNs)
    {
        return nowNs - reviewNs >= 0 || !sends.peek().target().isReady();
    }

    /**
     * Start a review: each send is to be removed, and added again if it stays.
     *
     * @return number of sends.
     */
    int startReview(final long nowNs)
    {
        reviewNs = nowNs + REVIEW_INTERVAL_NS;
        return sends.size();
    }
}
