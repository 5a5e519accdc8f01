package io.perigee.transport.aeron.driver;

import io.perigee.platform.idle.Waiter;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import static io.perigee.platform.idle.WaitPlan.BURST_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;

/**
 * The sleep of the driver's thread, which other threads end when they need it. The conductor runs on that thread,
 * and moves the limits of flow control, so it must run before a window is used up.
 */
final class ConductorRest
{
    /** Three quarters of the window of the shortest term of a link; a shared window can be shorter. */
    private static final int MAX_WAKING_BYTES = 48 * 1024;
    /** Less than a third of the window of a default term. */
    private static final int MAX_BULK_WAKING_BYTES = 160 * 1024;
    /** Links in shared memory wake the thread after so many eighths of a window, and are busy if that takes 10 ms. */
    static final int BUSY_EIGHTHS = 4;

    private final LongSupplier datagramBytes;
    private final IntSupplier shortestWindow;
    private final int socketWindow;
    private final Waiter waiter;
    private final AtomicBoolean isHurried = new AtomicBoolean();
    private final AtomicBoolean hasBurst = new AtomicBoolean();
    private final AtomicBoolean hasSend = new AtomicBoolean();
    private final AtomicBoolean hasFullLink = new AtomicBoolean();
    private final AtomicInteger usedEighths = new AtomicInteger();
    private volatile long wakingPosition = Long.MAX_VALUE;
    private volatile boolean isServing;

    /**
     * @param datagramBytes that the driver has sent and received.
     */
    ConductorRest(
        final LongSupplier datagramBytes,
        final IntSupplier shortestWindow,
        final int socketWindow,
        final Waiter waiter)
    {
        this.socketWindow = socketWindow;
        this.shortestWindow = shortestWindow;
        this.waiter = waiter;
        this.datagramBytes = datagramBytes;
    }

    Waiter waiter()
    {
        return waiter;
    }

    /**
     * The driver's thread is about to idle.
     *
     * @param untilBytes of datagrams in all, at which the sleep ends.
     */
    void begin(final long untilBytes, final boolean servesSockets)
    {
        isServing = servesSockets;
        wakingPosition = untilBytes;
        onDatagrams();
    }

    /** Whether {@link #hurry()} was called since the last time. */
    boolean takeHurry()
    {
        return isHurried.getAndSet(false);
    }

    /** Whether {@link #onBurst()} was called since the last time. */
    boolean takeBurst()
    {
        return hasBurst.getAndSet(false);
    }

    /** Whether {@link #onSend()} was called since the last time. */
    boolean takeSend()
    {
        return hasSend.getAndSet(false);
    }

    /** Frames wait to be sent. Any thread. */
    void onBurst()
    {
        hasBurst.set(true);
        waiter.wakeWithin(isServing ? 0 : BURST_NS);
    }

    /** Another thread has sent, or data waits for its path, so the sender has work soon. Any thread. */
    void onSend()
    {
        if (!hasSend.get())
        {
            hasSend.set(true);
        }
        if (isServing)
        {
            waiter.wakeWithin(TailProbes.DELAY_NS);
        }
    }

    /** Ask for a cycle now, and for short sleeps after it. Any thread. */
    void hurry()
    {
        isHurried.set(true);
        waiter.wake();
    }

    /** A link in shared memory has carried so many further eighths of its window; 0 if it is full. Any thread. */
    void onSharedMemory(final int eighths)
    {
        if (0 == eighths && !hasFullLink.get())
        {
            // Its reader makes room without a signal.
            hasFullLink.set(true);
            waiter.wakeWithin(REST_NS);
        }
        else if (eighths > 0 && usedEighths.addAndGet(eighths) >= BUSY_EIGHTHS)
        {
            waiter.wakeWithin(TICK_NS);
        }
    }

    /** Whether a link in shared memory was full since the last time. */
    boolean takeFullLink()
    {
        return hasFullLink.getAndSet(false);
    }

    /**
     * End the count of eighths if it has reached {@link #BUSY_EIGHTHS}. Call it before the conductor's step.
     *
     * @param isCountOver whether a lower count ends too.
     * @return 0 if the count goes on.
     */
    int takeEighths(final boolean isCountOver)
    {
        return isCountOver || usedEighths.get() >= BUSY_EIGHTHS ? usedEighths.getAndSet(0) : 0;
    }

    /** Another thread has left the sockets. Any thread. */
    void onLeft()
    {
        if (!isServing)
        {
            waiter.wake();
        }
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
        wakingPosition = Long.MAX_VALUE;
    }

    /** Datagrams were sent or received. Any thread. */
    void onDatagrams()
    {
        if (datagramBytes.getAsLong() >= wakingPosition)
        {
            waiter.wakeWithin(NAP_NS);
        }
    }
}
