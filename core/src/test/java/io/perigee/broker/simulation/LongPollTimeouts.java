package io.perigee.broker.simulation;

/**
 * Finds lost wake-ups. A long poll may time out just before a message arrives, but that is rare. If most of the
 * timed-out polls had a message waiting, in more than one step, wake-ups are lost.
 */
final class LongPollTimeouts
{
    /** Fewer are not enough: several polls time out together, and one pause delays all of them. */
    private static final int MIN_EXPIRED = 20;

    private int expired;
    private int late;
    private int lateSteps;
    private long lastLateStep = -1;

    /**
     * A long poll has timed out.
     *
     * @param nextOffset of the client.
     * @param maxOffset  next offset of the queue.
     * @param step       number of the simulation's step.
     * @return whether a message was waiting.
     */
    boolean onExpired(final long nextOffset, final long maxOffset, final long step)
    {
        final boolean isLate = nextOffset < maxOffset;
        expired++;
        if (isLate)
        {
            late++;
            lateSteps += step == lastLateStep ? 0 : 1;
            lastLateStep = step;
        }
        return isLate;
    }

    /** At the end of a run. */
    void verify()
    {
        if (expired >= MIN_EXPIRED && 2 * late > expired && lateSteps > 1)
        {
            throw new AssertionError("of " + expired + " timed-out long polls " + late +
                " had a message waiting: wake-ups are lost");
        }
    }
}
