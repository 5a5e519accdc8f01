package io.perigee.platform.idle;

/**
 * The system call in which a {@link Waiter} blocks: a park, a selection, or the read of a pipe.
 */
public interface Blocker
{
    /**
     * Block the calling thread. It may return early.
     *
     * @param timeoutNs positive; a selector rounds it up to milliseconds.
     * @return whether another process has ended the wait.
     */
    boolean await(long timeoutNs);

    /** End the current wait, or else the next one. Any thread. */
    void wakeUp();

    /** Let other threads of the core run between two polls. */
    default void giveWay()
    {
        Thread.yield();
    }
}
