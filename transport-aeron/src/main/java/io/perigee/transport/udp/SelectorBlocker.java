package io.perigee.transport.udp;

import io.perigee.platform.idle.Blocker;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;

/**
 * Blocks until a socket is readable. One thread at a time may select. A closed socket keeps its address until the next
 * selection.
 */
public class SelectorBlocker implements Blocker, AutoCloseable
{
    private final Selector selector;
    private final Consumer<SelectionKey> onReadable;
    /** Any selection clears the selector's own wake-up, which also costs a system call outside a wait. */
    private volatile boolean isWoken;
    private volatile boolean isWaiting;

    public SelectorBlocker()
    {
        this((key) -> {});
    }

    public SelectorBlocker(final Consumer<SelectionKey> onReadable)
    {
        this.onReadable = onReadable;
        try
        {
            selector = Selector.open();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot open a selector: " + ex.getMessage(), ex);
        }
    }

    public Selector selector()
    {
        return selector;
    }

    /** Opens ports whose datagrams end a wait. */
    public UdpDatagramTransport transport()
    {
        return new UdpDatagramTransport(selector);
    }

    /** With a closed or broken selector this is a short park, so that the thread polls. */
    @Override
    public boolean await(final long timeoutNs)
    {
        isWaiting = true;
        try
        {
            return !isWoken && selector.select(onReadable, (timeoutNs - 1) / MIN_TICK_NS + 1) > 0;
        }
        catch (final IOException | ClosedSelectorException ignore)
        {
            LockSupport.parkNanos(MIN_TICK_NS);
            return false;
        }
        finally
        {
            isWaiting = false;
            forgetWakeUps();
        }
    }

    @Override
    public void wakeUp()
    {
        isWoken = true;
        if (isWaiting)
        {
            selector.wakeup();
        }
    }

    /** A duty cycle must follow, which finds the work of earlier wake-ups. */
    public void forgetWakeUps()
    {
        if (isWoken)
        {
            isWoken = false;
        }
    }

    public boolean isWaiting()
    {
        return isWaiting;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(selector);
    }
}
