package io.perigee.transport.aeron.driver;

import io.perigee.transport.udp.SelectorBlocker;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.util.function.Consumer;

/**
 * Finds the sockets of a media driver that have datagrams, with one system call for all, and lets a thread
 * sleep until there is one. One thread at a time may select.
 */
final class SocketSelector extends SelectorBlocker
{
    private static final Consumer<SelectionKey> ON_READABLE = (key) -> ((Gate)key.attachment()).isOpen = true;

    private final boolean isGating;
    private boolean hasWaited;
    private volatile int wakeCount;

    /** @param isGating whether a socket is read only after it was selected. */
    SocketSelector(final boolean isGating)
    {
        super(ON_READABLE);
        this.isGating = isGating;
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
            selector().selectNow(ON_READABLE);
        }
    }

    @Override
    public boolean await(final long timeoutNs)
    {
        hasWaited = super.await(timeoutNs);
        wakeCount++;
        return hasWaited;
    }

    /** Keeps the driver from reading a socket in vain. It stays open until the socket is empty. */
    final class Gate
    {
        private volatile boolean isOpen = true;
        private boolean isRegistered;

        /** Changes with the end of each sleep on the sockets. */
        int wakeCount()
        {
            return wakeCount;
        }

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
                socket.register(selector(), SelectionKey.OP_READ, this);
                wakeUp(); // A wait that has begun does not know the socket.
            }
            catch (final ClosedChannelException ignore)
            {
                // No datagram will arrive.
            }
        }
    }
}
