package io.perigee.transport.aeron.driver;

import org.agrona.CloseHelper;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.function.Supplier;

/**
 * Lets the one thread of a broker's media driver sleep during a lull although it has peers: until a request arrives, or
 * the hot thread may have written a response.
 */
public final class PeerWait implements AutoCloseable
{
    /** Status messages and heartbeats are late by up to this time, a fifth of their interval. */
    static final long MAX_WAIT_MS = 20;

    private volatile Supplier<DatagramChannel> socket = () -> null;
    private volatile Selector selector;
    private volatile boolean isArmed;
    private volatile boolean isClosed;

    /** Set the socket for requests, which is null until it is open. Any thread. */
    public void watch(final Supplier<DatagramChannel> requestSocket)
    {
        socket = requestSocket;
    }

    /** The driver polls from now on. Any thread. */
    @Override
    public synchronized void close()
    {
        isClosed = true;
        CloseHelper.quietClose(selector);
    }

    /**
     * Take the next step after a duty cycle without work. The first one does not sleep, so that one more cycle finds
     * the frames that have not woken the thread.
     *
     * @return false if the thread must poll.
     */
    boolean tryIdle()
    {
        try
        {
            if (isArmed)
            {
                selector.select((key) -> {}, MAX_WAIT_MS);
            }
            else
            {
                isArmed = tryRegister();
                VarHandle.fullFence();
            }
        }
        catch (final IOException | ClosedSelectorException | CancelledKeyException ignore)
        {
            isArmed = false;
            close();
        }
        return isArmed;
    }

    /** The driver's thread does not want to sleep. */
    void reset()
    {
        if (isArmed)
        {
            isArmed = false;
        }
    }

    /** End the current or the next sleep, after frames were written. Any thread. */
    void wake()
    {
        VarHandle.fullFence();
        if (isArmed)
        {
            selector.wakeup();
        }
    }

    private boolean tryRegister() throws IOException
    {
        final DatagramChannel channel = socket.get();
        if (isClosed || null == channel)
        {
            return false;
        }

        synchronized (this)
        {
            if (!isClosed)
            {
                selector = null == selector ? Selector.open() : selector;
                channel.register(selector, SelectionKey.OP_READ);
            }
            return !isClosed;
        }
    }
}
