package io.perigee.transport.aeron.driver;

import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * A long sleep of the driver's thread, which other threads end when they need it. The conductor runs on that thread,
 * and moves the limits of flow control, so it must run before a window is used up.
 */
final class ConductorRest
{
    /** Three quarters of the window of the shortest term of a link; a shared window can be shorter. */
    private static final int MAX_WAKING_BYTES = 48 * 1024;
    /** Less than a third of the window of a default term. */
    private static final int MAX_BULK_WAKING_BYTES = 160 * 1024;

    private final LongSupplier datagramBytes;
    private final IntSupplier shortestWindow;
    private final int socketWindow;
    private final Runnable onEnd;
    private volatile Thread sleeper;
    private volatile long wakingPosition;
    private volatile boolean isHurried;
    private volatile boolean hasBurst;
    private volatile boolean isLong;
    private volatile boolean hasSend;
    private volatile boolean isBeyondProbe;

    /**
     * @param datagramBytes that the driver has sent and received.
     * @param onEnd         ends a sleep that is not a park.
     */
    ConductorRest(
        final LongSupplier datagramBytes,
        final IntSupplier shortestWindow,
        final int socketWindow,
        final Runnable onEnd)
    {
        this.socketWindow = socketWindow;
        this.shortestWindow = shortestWindow;
        this.onEnd = onEnd;
        this.datagramBytes = datagramBytes;
    }

    /**
     * The calling thread is about to park. It will not if it was asked for since its cycle began.
     *
     * @param untilBytes of datagrams in all, at which the sleep ends.
     * @param isLongRest whether the frames of a burst cannot wait for its end.
     */
    void begin(final long untilBytes, final boolean isLongRest)
    {
        isLong = isLongRest;
        wakingPosition = untilBytes;
        sleeper = Thread.currentThread();
        onDatagrams();
        if (isHurried || isLong && hasBurst)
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

    /** Whether {@link #onBurst()} was called since the last time. */
    boolean takeBurst()
    {
        final boolean hadBurst = hasBurst;
        if (hadBurst)
        {
            hasBurst = false;
        }

        return hadBurst;
    }

    /** Frames wait to be sent, so a long sleep ends. Any thread. */
    void onBurst()
    {
        hasBurst = true;
        if (isLong)
        {
            end();
        }
    }

    /** Another thread has sent, so a probe is due soon. Any thread. */
    void onSend()
    {
        if (!hasSend)
        {
            hasSend = true;
        }
        if (isBeyondProbe)
        {
            end();
        }
    }

    /** Whether {@link #onSend()} was called since the last time. */
    boolean takeSend()
    {
        final boolean hadSend = hasSend;
        if (hadSend)
        {
            hasSend = false;
        }

        return hadSend;
    }

    /** Whether the sleep that has begun may last longer than a probe can wait. If so, the next send ends it. */
    boolean trySleepBeyondProbe()
    {
        isBeyondProbe = true;
        return !hasSend;
    }

    /** Ask for a cycle now, and for short sleeps after it. Any thread. */
    void hurry()
    {
        isHurried = true;
        end();
    }

    /** End a park, but no wait for datagrams. Any thread. */
    void unpark()
    {
        LockSupport.unpark(sleeper);
    }

    /** Of datagrams after which the conductor must run. */
    int wakingBytes()
    {
        return Math.min(MAX_WAKING_BYTES, shortestWindow.getAsInt() / 2);
    }

    /** The same for a sleep that is short anyway, so that a stream with a short window loses little. */
    int bulkWakingBytes()
    {
        return Math.max(wakingBytes(), Math.min(MAX_BULK_WAKING_BYTES, socketWindow / 4));
    }

    void onWoken()
    {
        sleeper = null;
        isBeyondProbe = false;
    }

    /** Datagrams were sent or received. Any thread. */
    void onDatagrams()
    {
        if (null != sleeper && datagramBytes.getAsLong() >= wakingPosition)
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
            onEnd.run();
        }
    }
}
