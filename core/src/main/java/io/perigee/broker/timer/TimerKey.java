package io.perigee.broker.timer;

/**
 * A place in the order of the timers: by due time, then by the position at which the message was stored first. The
 * records of one message follow each other in the order of their ranks, which puts its recalls first. Mutable.
 */
final class TimerKey
{
    long dueMs;
    long order;
    /** Position of the record; its complement for a recall. */
    long rank;

    static int compare(
        final long dueMs,
        final long order,
        final long rank,
        final long otherDueMs,
        final long otherOrder,
        final long otherRank)
    {
        return dueMs != otherDueMs ? Long.compare(dueMs, otherDueMs) :
            order != otherOrder ? Long.compare(order, otherOrder) : Long.compare(rank, otherRank);
    }

    static long position(final long rank)
    {
        return rank < 0 ? ~rank : rank;
    }

    TimerKey set(final long newDueMs, final long newOrder, final long newRank)
    {
        dueMs = newDueMs;
        order = newOrder;
        rank = newRank;
        return this;
    }

    TimerKey set(final TimerKey other)
    {
        return set(other.dueMs, other.order, other.rank);
    }

    /** Go before all timers of a time. */
    TimerKey setBefore(final long newDueMs)
    {
        return set(newDueMs, -1, Long.MAX_VALUE);
    }

    /** Go after all records of a message. */
    TimerKey setAfter(final long newDueMs, final long newOrder)
    {
        return set(newDueMs, newOrder, Long.MAX_VALUE);
    }

    boolean isBefore(final TimerKey other)
    {
        return compare(dueMs, order, rank, other.dueMs, other.order, other.rank) < 0;
    }

    boolean isRecall()
    {
        return rank < 0;
    }

    long position()
    {
        return position(rank);
    }
}
