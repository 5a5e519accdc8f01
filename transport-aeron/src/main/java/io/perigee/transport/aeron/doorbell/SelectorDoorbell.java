package io.perigee.transport.aeron.doorbell;

import io.perigee.transport.udp.SelectorBlocker;
import org.agrona.CloseHelper;

import java.io.UncheckedIOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The doorbell of a client, which waits in a selector for its wires. The selector opens when the doorbell is first
 * armed, so a client that is polled by its application has none.
 */
public final class SelectorDoorbell extends WiredDoorbell
{
    /** Rings are read before the next sleep, when no message waits. */
    private static final Consumer<SelectionKey> ON_RING = (key) -> ((Wire)key.attachment()).hasUnreadRings = true;
    private static final int ATTEMPTS_PER_OPEN = 8192;

    private volatile SelectorBlocker selector;
    private volatile Runnable onSleep = () -> {};
    private volatile Runnable onWake = () -> {};
    private int openAttempts;

    /**
     * @param needsPolling whether some link would not ring now; called by the polling thread.
     */
    public SelectorDoorbell(final BooleanSupplier needsPolling)
    {
        super(needsPolling);
    }

    /** Set what the polling thread runs before and after each sleep. */
    public void aroundSleep(final Runnable before, final Runnable after)
    {
        onWake = after;
        onSleep = before;
    }

    @Override
    public boolean await(final long timeoutNs)
    {
        onSleep.run();
        final boolean isRung = selector.await(timeoutNs);
        onWake.run();

        return isRung;
    }

    @Override
    public synchronized void close()
    {
        super.close();
        CloseHelper.quietClose(selector);
    }

    @Override
    void drain(final Wire[] all)
    {
        for (final Wire wire : all)
        {
            if (wire.hasUnreadRings)
            {
                wire.hasUnreadRings = false;
                wire.drain();
            }
        }
    }

    @Override
    boolean tryPrepare(final boolean isArmedAlready)
    {
        return null != selector || tryOpenSelector();
    }

    @Override
    public void wakeUp()
    {
        selector.wakeUp();
    }

    private synchronized boolean tryOpenSelector()
    {
        try
        {
            selector = isClosed || 0 != openAttempts++ % ATTEMPTS_PER_OPEN ? null : new SelectorBlocker(ON_RING);
        }
        catch (final UncheckedIOException ignore)
        {
            // The process has no more files: it polls, and tries again later.
        }
        return null != selector;
    }

    @Override
    void listenTo(final Wire wire)
    {
        if (!wire.isRegistered)
        {
            wire.isRegistered = true;
            try
            {
                wire.channel().register(selector.selector(), SelectionKey.OP_READ, wire);
            }
            catch (final ClosedChannelException | ClosedSelectorException | CancelledKeyException ignore)
            {
                wire.close();
            }
        }
    }
}
