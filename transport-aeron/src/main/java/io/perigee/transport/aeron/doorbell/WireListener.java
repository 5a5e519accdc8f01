package io.perigee.transport.aeron.doorbell;

import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Accepts the wires of clients for a broker's doorbell. Its files are in the media driver's directory and have the
 * permissions of the driver's files, so exactly the clients that share the memory can ring.
 */
public final class WireListener implements AutoCloseable
{
    private final FifoDoorbell doorbell;
    private final ServerSocketChannel channel;
    private final UnsafeBuffer flags;
    private final AtomicReferenceArray<Wire> bySlot;

    private WireListener(final FifoDoorbell doorbell, final ServerSocketChannel channel, final UnsafeBuffer flags)
    {
        this.doorbell = doorbell;
        this.channel = channel;
        this.flags = flags;
        this.bySlot = new AtomicReferenceArray<>(flags.capacity() / Wire.SLOT_LENGTH);
    }

    /**
     * @param directory of a new media driver, which deletes the files with it.
     * @param maxWires  beyond which clients get none.
     * @return null if that fails, as with a path that is too long for a socket, or without the program mkfifo.
     */
    public static WireListener tryListen(final String directory, final int maxWires, final FifoDoorbell doorbell)
    {
        ServerSocketChannel channel = null;
        try
        {
            final UnsafeBuffer flags = Wire.map(Files.write(Path.of(directory, Wire.FLAGS_FILE),
                new byte[maxWires * Wire.SLOT_LENGTH], StandardOpenOption.CREATE_NEW));
            channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            channel.configureBlocking(false);
            channel.bind(UnixDomainSocketAddress.of(Path.of(directory, Wire.SOCKET_FILE)), maxWires);
            doorbell.open(Fifo.create(Path.of(directory, Wire.FIFO_FILE)));
            return new WireListener(doorbell, channel, flags);
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            CloseHelper.quietClose(channel);
            return null;
        }
    }

    /**
     * Accept and answer the wires that wait. A client connects its wire before its links, so it is enough to call this
     * for each new link. One thread, which carries no messages.
     */
    public void accept()
    {
        for (int i = 0; i <= bySlot.length(); i++)
        {
            final SocketChannel client = tryAccept();
            if (null == client)
            {
                break;
            }
            add(client);
        }
        for (int slot = 0; slot < bySlot.length(); slot++)
        {
            final Wire wire = bySlot.get(slot);
            if (null != wire && !wire.isClosed())
            {
                wire.answer();
            }
        }
    }

    /** The open wire with a token; null for a client that does not ring. Any thread. */
    public Wire find(final int token)
    {
        for (int slot = 0; slot < bySlot.length(); slot++)
        {
            final Wire wire = bySlot.get(slot);
            if (null != wire && wire.isOpen() && token == wire.token())
            {
                return wire;
            }
        }
        return null;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(channel);
    }

    private SocketChannel tryAccept()
    {
        try
        {
            return channel.accept();
        }
        catch (final IOException ignore)
        {
            return null; // The process has no more files: the client gets no answer, and closes its wire.
        }
    }

    private void add(final SocketChannel client)
    {
        try
        {
            client.configureBlocking(false);
            final int slot = freeSlot();
            if (slot < bySlot.length())
            {
                final Wire wire = Wire.accepted(client, flags, slot);
                doorbell.add(wire);
                bySlot.set(slot, wire);
                return;
            }
        }
        catch (final IOException ignore)
        {
            // The client polls.
        }
        CloseHelper.quietClose(client);
    }

    /** Only a read shows that a client has ended. */
    private int freeSlot()
    {
        for (int slot = 0; slot < bySlot.length(); slot++)
        {
            final Wire wire = bySlot.get(slot);
            if (null != wire && wire.isOpen())
            {
                wire.drain();
            }
            if (null == wire || wire.isClosed())
            {
                return slot;
            }
        }
        return bySlot.length();
    }
}
