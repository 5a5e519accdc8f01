package io.perigee.transport.aeron.driver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.function.Consumer;

/**
 * Finds the sockets of a media driver that have datagrams, with one system call for all, and lets a thread
 * sleep until there is one. One thread at a time may select.
 */
final class SocketSelector implements AutoCloseable
{
    private static final Consumer<SelectionKey> ON_READABLE = (key) -> ((Gate)key.attachment()).isOpen = true;

    private final Selector selector;
    private final boolean isGating;
    private volatile boolean isRung;
    private volatile boolean isWaiting;
    private boolean hasWaited;

    /** @param isGating whether a socket is read only after it was selected. */
    SocketSelector(final boolean isGating) throws IOException
    {
        this.isGating = isGating;
        selector = Selector.open();
    }

    Gate newGate()
    {
        return new Gate();
    }

    /** Open the gates of the sockets with datagrams, unless a wait has just done so. */
    void select() throws IOException
    {
        if (hasWaited)
        {
            hasWaited = false;
        }
        else
        {
            selector.selectNow(ON_READABLE);
        }
    }

    /** Sleep until a socket has a datagram, unless there was a ring since {@link #forgetRings()}. */
    void await(final long timeoutMs) throws IOException
    {
        isWaiting = true;
        try
        {
            if (!isRung)
            {
                selector.select(ON_READABLE, timeoutMs);
                hasWaited = true;
            }
        }
        finally
        {
            isWaiting = false;
        }
    }

    boolean isWaiting()
    {
        return isWaiting;
    }

    /** Call it before a duty cycle, which finds the work of earlier rings. */
    void forgetRings()
    {
        if (isRung)
        {
            isRung = false;
        }
    }

    /** End the current or the next wait. Any thread. */
    void ring()
    {
        isRung = true;
        if (isWaiting)
        {
            selector.wakeup();
        }
    }

    @Override
    public void close() throws IOException
    {
        selector.close();
    }

    /** Keeps the driver from reading a socket in vain. It stays open until the socket is empty. */
    final class Gate
    {
        private volatile boolean isOpen = true;
        private boolean isRegistered;

        boolean isOpen()
        {
            return isOpen;
        }

        /**
         * The socket was read.
         *
         * @param source of the datagram; null if there was none.
         * @return the source.
         */
        InetSocketAddress onRead(final DatagramChannel socket, final InetSocketAddress source)
        {
            if (!isRegistered)
            {
                register(socket);
            }
            if (null == source && isGating)
            {
                isOpen = false;
            }

            return source;
        }

        private void register(final DatagramChannel socket)
        {
            isRegistered = true;
            try
            {
                socket.register(selector, SelectionKey.OP_READ, this);
                ring(); // A wait that has begun does not know the socket.
            }
            catch (final ClosedChannelException ignore)
            {
                // No datagram will arrive.
            }
        }
    }
}
