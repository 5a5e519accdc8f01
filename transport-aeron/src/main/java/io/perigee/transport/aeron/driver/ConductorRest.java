package io.perigee.transport.aeron.driver;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A long sleep of the driver's thread, which other threads end when they need it. The conductor runs on that thread,
 * and moves the limits of flow control, so it must run before a window is used up.
 */
final class ConductorRest
{
    /** Half of the smallest window. */
    static final int WAKING_BYTES = Limits.MIN_TERM_LENGTH / 4;

    private final LongSupplier datagramBytes;
    private volatile Thread sleeper;
    private volatile long bytesAtBegin;
    private volatile boolean isHurried;

    /** @param datagramBytes that the driver has sent and received. */
    ConductorRest(final LongSupplier datagramBytes)
    {
        this.datagramBytes = datagramBytes;
    }

    /**
     * The calling thread is about to park. It will not if it was asked for since its cycle began.
     *
     * @param cycleBytes of datagrams at the start of that cycle.
     */
    void begin(final long cycleBytes)
    {
        bytesAtBegin = cycleBytes;
        sleeper = Thread.currentThread();
        onDatagrams();
        if (isHurried)
        {
            end();
        }
    }

    /** Whether {@link #hurry()} was called since the last time. */
    boolean takeHurry()
    {
        final boolean wasHurried = isHurried;
        if (wasHurried)
        {
            isHurried = false;
        }

        return wasHurried;
    }

    /** Ask for a cycle now, and for short sleeps after it. Any thread. */
    void hurry()
    {
        isHurried = true;
        end();
    }

    void onWoken()
    {
        sleeper = null;
    }

    /** Datagrams were sent or received. Any thread. */
    void onDatagrams()
    {
        if (null != sleeper && datagramBytes.getAsLong() - bytesAtBegin >= WAKING_BYTES)
        {
            end();
        }
    }

    private void end()
    {
        final Thread thread = sleeper;
        if (null != thread)
        {
            sleeper = null;
            LockSupport.unpark(thread);
        }
    }
}
