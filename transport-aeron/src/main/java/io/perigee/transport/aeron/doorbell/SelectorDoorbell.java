package io.perigee.transport.aeron.doorbell;

import io.perigee.transport.idle.Doorbell;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A doorbell that waits in a selector for its wires. The selector opens when the doorbell is first armed, so a client
 * that is polled by its application has none.
 */
public final class SelectorDoorbell implements Doorbell, AutoCloseable
{
    /** Rings are read before the next sleep, when no message waits. */
    private static final Consumer<SelectionKey> ON_RING = (key) -> ((Wire)key.attachment()).hasUnreadRings = true;
    private static final int ATTEMPTS_PER_OPEN = 8192;

    private final BooleanSupplier needsPolling;
    private volatile Wire[] wires = {};
    private volatile Selector selector;
    private volatile Thread parked;
    private volatile boolean isArmed;
    private volatile boolean isClosed;
    private int openAttempts;

    /**
     * @param needsPolling whether some link would not ring now; called by the polling thread.
     */
    public SelectorDoorbell(final BooleanSupplier needsPolling)
    {
        this.needsPolling = needsPolling;
    }

    /** Listen to a wire once it is open, and close it with this doorbell. Any thread. */
    public synchronized void add(final Wire wire)
    {
        wires = Stream.concat(Arrays.stream(wires).filter((other) -> !other.isClosed()), Stream.of(wire))
            .toArray(Wire[]::new);
    }

    @Override
    public boolean tryArm()
    {
        final Wire[] all = wires;
        // First, because a wire may turn out to be closed, and its links to need polling.
        for (final Wire wire : all)
        {
            if (wire.hasUnreadRings)
            {
                wire.hasUnreadRings = false;
                wire.drain();
            }
        }
        if (isClosed || needsPolling.getAsBoolean() || null == selector && !tryOpenSelector())
        {
            return false;
        }

        isArmed = true;
        for (final Wire wire : wires)
        {
            if (wire.isOpen())
            {
                register(wire);
                wire.announceSleep(true);
            }
        }
        VarHandle.fullFence();
        return true;
    }

    @Override
    public boolean await(final long timeoutMs)
    {
        try
        {
            return selector.select(ON_RING, timeoutMs) > 0;
        }
        catch (final IOException | ClosedSelectorException ignore)
        {
            isClosed = true;
            return true;
        }
    }

    @Override
    public void disarm()
    {
        if (isArmed)
        {
            isArmed = false;
            for (final Wire wire : wires)
            {
                if (wire.isOpen())
                {
                    wire.announceSleep(false);
                }
            }
        }
    }

    @Override
    public void park(final long durationNs)
    {
        parked = Thread.currentThread();
        LockSupport.parkNanos(durationNs);
        parked = null;
    }

    @Override
    public void ring()
    {
        VarHandle.fullFence();
        final Thread thread = parked;
        if (null != thread)
        {
            LockSupport.unpark(thread);
        }
        else if (isArmed)
        {
            selector.wakeup();
        }
    }

    @Override
    public synchronized void close()
    {
        isClosed = true;
        CloseHelper.quietClose(selector);
        CloseHelper.quietCloseAll(wires);
    }

    private synchronized boolean tryOpenSelector()
    {
        try
        {
            selector = isClosed || 0 != openAttempts++ % ATTEMPTS_PER_OPEN ? null : Selector.open();
        }
        catch (final IOException ignore)
        {
            // The process has no more files: it polls, and tries again later.
        }
        return null != selector;
    }

    private void register(final Wire wire)
    {
        if (!wire.isRegistered)
        {
            wire.isRegistered = true;
            try
            {
                wire.channel().register(selector, SelectionKey.OP_READ, wire);
            }
            catch (final ClosedChannelException | ClosedSelectorException | CancelledKeyException ignore)
            {
                wire.close();
            }
        }
    }
}
