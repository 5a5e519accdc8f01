package io.perigee.pipeline;

import io.perigee.platform.idle.WaitPlan;

/**
 * A task of the broker, stepped by a {@link DutyAgent}. A duty does not depend on which other duties share its thread.
 * It never blocks, unless its documentation says that it waits for the disk.
 */
public interface Duty
{
    /**
     * Called once by the thread that will run the duty, before the first cycle.
     *
     * @param nowNs time of the cycle.
     */
    default void onStart(final long nowNs)
    {
    }

    /**
     * Do a bounded amount of work.
     *
     * @param nowNs time of the cycle, on the broker's monotonic clock.
     * @return how much was done; 0 if nothing.
     */
    int perform(long nowNs);

    /**
     * When a background duty has work again that nothing wakes its thread for. Called after a cycle without work.
     *
     * @param nowNs time of that cycle.
     * @return the time from then on, or {@link WaitPlan#FOREVER} if the usual sleep of the thread is short enough.
     */
    default long dueInNs(final long nowNs)
    {
        return WaitPlan.FOREVER;
    }

    /**
     * Called once after the last cycle, by the thread of the duty, unless that cycle threw an exception.
     */
    default void onClose()
    {
    }

    /**
     * Name of the duty in thread names and counters.
     *
     * @return a constant text.
     */
    String roleName();
}
