package io.perigee.platform.idle;

/**
 * Wakes the thread that polls all links of a transport. While the doorbell is armed, the next frame on any link rings
 * it; otherwise frames cost no system call. {@link Waiter} calls these methods in the right order.
 * <p>
 * Any thread may ring. The other methods belong to the polling thread.
 */
public interface Doorbell extends Blocker
{
    /** Of a transport that must be polled. */
    Doorbell NONE = new Doorbell()
    {
    };

    /**
     * Ask all sources of work to ring. Work that arrived before has not rung, so poll once more before waiting.
     *
     * @return false if some source cannot ring now.
     */
    default boolean tryArm()
    {
        return false;
    }

    @Override
    default boolean await(final long timeoutNs)
    {
        return false;
    }

    @Override
    default void wakeUp()
    {
    }

    /** Whether all work of the thread rings, so that it need not poll for answers that follow its last work. */
    default boolean ringsForAllWork()
    {
        return false;
    }

    default void disarm()
    {
    }

    /** Have {@link #ring()} wake the polling thread from all its sleeps, and not only while the doorbell is armed. */
    default void attach(final Waiter waiter)
    {
    }

    /** Whether the attached thread has gone from its last duty cycle straight into this one. */
    default boolean isAwake()
    {
        return false;
    }

    /** Wake the polling thread, after work for it was published. Costs a fence, and a system call if it sleeps. */
    default void ring()
    {
    }
}
