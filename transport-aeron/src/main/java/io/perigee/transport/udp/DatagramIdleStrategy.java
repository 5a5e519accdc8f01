package io.perigee.transport.udp;

import io.perigee.transport.idle.Lull;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Idles a thread that polls all ports of {@link #transport()} in each cycle: it sleeps until a datagram arrives. For
 * timers and for the work of other threads it also wakes by itself, often after work and seldom during a lull.
 */
public final class DatagramIdleStrategy implements IdleStrategy, AutoCloseable
{
    private static final long SHORT_WAIT_MS = 2;
    private static final int SHORT_WAITS = 50;
    private static final long WAIT_MS = 16;
    private static final long LULL_WAIT_MS = TimeUnit.NANOSECONDS.toMillis(Lull.REST_NS);

    private final Selector selector;
    private Lull lull = new Lull();
    private int idles;

    /** The thread has no work from other threads, unless {@link #follow(Lull)} is called. */
    public DatagramIdleStrategy()
    {
        try
        {
            selector = Selector.open();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot open a selector: " + ex.getMessage(), ex);
        }
        lull.begin();
    }

    /** Opens the ports that wake the thread. A closed port keeps its address until the next idle. */
    public UdpDatagramTransport transport()
    {
        return new UdpDatagramTransport(selector);
    }

    /** Other threads may bring work at any time outside this lull. Call it before the thread starts. */
    public void follow(final Lull brokerLull)
    {
        lull = brokerLull;
        lull.onEnd(selector::wakeup);
    }

    /** End the current or the next sleep. Any thread. */
    public void wakeUp()
    {
        selector.wakeup();
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            reset();
        }
        else
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        final boolean isAfterWork = idles < SHORT_WAITS;
        idles += isAfterWork ? 1 : 0;
        try
        {
            selector.select((key) -> {}, lull.isOn() ? LULL_WAIT_MS : isAfterWork ? SHORT_WAIT_MS : WAIT_MS);
        }
        catch (final IOException | ClosedSelectorException ignore)
        {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SHORT_WAIT_MS));
        }
    }

    @Override
    public void reset()
    {
        idles = 0;
    }

    @Override
    public String alias()
    {
        return "datagram";
    }

    /** End the sleep; the thread polls from now on. Any thread. */
    @Override
    public void close()
    {
        CloseHelper.quietClose(selector);
    }
}
