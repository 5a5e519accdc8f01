package io.perigee.broker.delivery.queue;

import io.perigee.protocol.BlockLayout;

import java.util.function.LongUnaryOperator;

/**
 * Whether a session takes a large share of a busy log. Only the queues that it reads without a filter count. Owned by
 * the delivery agent.
 */
final class LogShare
{
    /** The result changes after so many reviews in a row that contradict it. */
    private static final int CONTRARY_REVIEWS = 3;
    /** A message counts once for each such length, because a pull has work for each of its frames. */
    private static final int UNIT_LENGTH = 512;
    /** Longer messages may not fit into a block. */
    private static final int MAX_COUNTED_LENGTH = BlockLayout.MAX_LENGTH / 2;

    private long messageCount;
    private int contraryCount;
    private boolean isLarge;

    /** The fewest messages that are a large share, if the log has grown by so many messages and bytes. */
    static long minCount(final LongUnaryOperator largeShare, final long logCount, final long logLength)
    {
        final long meanLength = logLength / Math.max(1, logCount);
        final long weight = meanLength > MAX_COUNTED_LENGTH ? 1 : Math.max(1, meanLength / UNIT_LENGTH);
        return Math.ceilDiv(largeShare.applyAsLong(weight * logCount), weight);
    }

    boolean isLarge()
    {
        return isLarge;
    }

    /** Whether it is not large, and the last review did not contradict that. */
    boolean isSmall()
    {
        return !isLarge && 0 == contraryCount;
    }

    /** Count the messages that the queue of a pull has got since the last call. */
    void count(final QueueCursor cursor)
    {
        final long maxOffset = cursor.entries().maxOffset();
        messageCount += maxOffset - cursor.countedOffset;
        cursor.countedOffset = maxOffset;
    }

    /**
     * Judge the messages since the last review.
     *
     * @param minCount the fewest that are a large share.
     */
    void review(final long minCount)
    {
        final boolean seemsLarge = messageCount >= minCount;
        messageCount = 0;
        contraryCount = seemsLarge == isLarge ? 0 : contraryCount + 1;
        if (CONTRARY_REVIEWS == contraryCount)
        {
            contraryCount = 0;
            isLarge = seemsLarge;
        }
    }
}
