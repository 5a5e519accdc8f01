package io.perigee.gateway.pop;

/**
 * An amount that groups share. Each takes no more than it leaves free, so that one cannot stop the others.
 */
final class Budget
{
    private long free;

    Budget(final long amount)
    {
        free = amount;
    }

    Share newShare()
    {
        return new Share();
    }

    /** The part of one group in one topic. */
    final class Share
    {
        private long taken;

        boolean hasRoom()
        {
            return taken < free;
        }

        /** @param amount negative to return it. */
        void take(final long amount)
        {
            taken += amount;
            free -= amount;
        }
    }
}
