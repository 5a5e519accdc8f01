package io.perigee.perf.load;

/**
 * Receives the timed messages of subscriptions, on the threads that check them.
 */
@FunctionalInterface
interface TimedHandler
{
    /**
     * One subscription has got a timed message.
     *
     * @param sequence   of the message, as {@link Traffic} writes it.
     * @param intendedNs its intended send time.
     */
    void onTimed(long sequence, long intendedNs);
}
