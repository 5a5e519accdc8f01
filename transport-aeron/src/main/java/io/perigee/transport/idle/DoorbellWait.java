package io.perigee.transport.idle;

/**
 * The steps with which one polling thread sleeps on a doorbell: arm it, run one more duty cycle, and wait.
 * <p>
 * A writer has no fence between its frame and its check of the doorbell, because it would pay that for every message.
 * So it may miss a doorbell that is being armed while its frame is not visible yet. The first wait after arming is
 * therefore short, and the doorbell stays armed during the longer ones that follow. The short waits also serve work
 * that follows other work after a delay.
 */
public final class DoorbellWait
{
    static final long FIRST_WAIT_MS = 1;
    private static final int GROWTH = 4;

    private volatile Doorbell armed;
    private boolean hasPolled;
    private long waitMs = FIRST_WAIT_MS;

    /**
     * Take the next step after a duty cycle without work.
     *
     * @param maxWaitMs until a timer of the thread is due; at least 1.
     * @return false if the doorbell cannot be armed, so that the caller must idle in another way.
     */
    public boolean tryIdle(final Doorbell doorbell, final long maxWaitMs)
    {
        if (doorbell != armed)
        {
            reset();
        }
        if (hasPolled)
        {
            final long timeoutMs = Math.min(waitMs, maxWaitMs);
            hasPolled = false;
            waitMs = Math.max(waitMs, GROWTH * timeoutMs);
            if (doorbell.await(timeoutMs * WaitPlan.MIN_TICK_NS))
            {
                reset();
            }
            return true;
        }

        armed = doorbell;
        hasPolled = doorbell.tryArm();
        if (!hasPolled)
        {
            reset();
        }
        return hasPolled;
    }

    /** Whether the short waits after the last work are over. */
    public boolean isSettled()
    {
        return waitMs > GROWTH * FIRST_WAIT_MS;
    }

    /** The thread has work, or does not want to sleep. */
    public void reset()
    {
        final Doorbell doorbell = armed;
        if (null != doorbell)
        {
            armed = null;
            hasPolled = false;
            waitMs = FIRST_WAIT_MS;
            doorbell.disarm();
        }
    }

    /** Ring the doorbell if it is armed. Any thread, after a volatile write of the work. */
    public void wake()
    {
        final Doorbell doorbell = armed;
        if (null != doorbell)
        {
            doorbell.ring();
        }
    }
}
