package io.perigee.transport.aeron.doorbell;

import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One end of the connection between the doorbells of a broker and a client process. Nothing here ever waits for the
 * other end, and any failure closes the wire, after which both ends poll.
 * <pre>
 * doorbell.sock  client: its token, which is the initial term id of its links; broker: the index of a slot;
 *                both are int32, little-endian. Each further byte of the broker is a ring.
 * doorbell.fifo  a named pipe: each byte 1 is the ring of a client.
 * doorbell.dat   slots of 64 bytes: int32 "the broker sleeps", int32 "the client sleeps". The sleeper sets
 *                its flag to 1, and the ringer that resets it sends the byte.
 * </pre>
 * Thread-safe.
 */
public final class Wire implements AutoCloseable
{
    static final String SOCKET_FILE = "doorbell.sock";
    static final String FLAGS_FILE = "doorbell.dat";
    static final String FIFO_FILE = "doorbell.fifo";
    static final int SLOT_LENGTH = 64;

    private static final int BROKER_FLAG = 0;
    private static final int CLIENT_FLAG = Integer.BYTES;
    private static final int NO_SLOT = -1;
    private static final int READ_LENGTH = 64;
    private static final byte RING = 1;
    private static final int REHEARSAL_MASK = 1023;

    private final SocketChannel channel;
    /** Null at the broker's end. */
    private final Fifo fifo;
    private final UnsafeBuffer flags;
    private final int ownFlag;
    private final int peerFlag;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(READ_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private int token;
    private int slotOffset = NO_SLOT;
    private volatile boolean isReady;
    /** Of the sleeper. */
    boolean isRegistered;
    boolean hasUnreadRings;

    private Wire(final SocketChannel channel, final Fifo fifo, final UnsafeBuffer flags)
    {
        this.channel = channel;
        this.flags = flags;
        this.fifo = fifo;
        this.ownFlag = null == fifo ? BROKER_FLAG : CLIENT_FLAG;
        this.peerFlag = null == fifo ? CLIENT_FLAG : BROKER_FLAG;
    }

    /** Whether the broker of a media driver's directory has a doorbell. */
    public static boolean isOffered(final String directory)
    {
        return Files.exists(Path.of(directory, SOCKET_FILE));
    }

    /** Start to connect to a broker's doorbell; null if that fails. An interrupt would make it fail. */
    public static Wire tryConnect(final String directory)
    {
        SocketChannel channel = null;
        Fifo fifo = null;
        try
        {
            final UnsafeBuffer flags = map(Path.of(directory, FLAGS_FILE));
            fifo = new Fifo(Path.of(directory, FIFO_FILE));
            channel = SocketChannel.open(StandardProtocolFamily.UNIX);
            channel.configureBlocking(false);
            final Wire wire = new Wire(channel, fifo, flags);
            wire.token = ThreadLocalRandom.current().nextInt();
            if (channel.connect(UnixDomainSocketAddress.of(Path.of(directory, SOCKET_FILE))) && wire.send(wire.token))
            {
                return wire;
            }
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            // The links work without it.
        }
        CloseHelper.quietCloseAll(channel, fifo);
        return null;
    }

    static Wire accepted(final SocketChannel channel, final UnsafeBuffer flags, final int slot)
    {
        final Wire wire = new Wire(channel, null, flags);
        wire.slotOffset = slot * SLOT_LENGTH;
        flags.putLongVolatile(wire.slotOffset, 0);
        return wire;
    }

    /** Only the garbage collector unmaps the file, so no ring can come too late. */
    static UnsafeBuffer map(final Path file) throws IOException
    {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            return new UnsafeBuffer(channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size()));
        }
    }

    public int token()
    {
        return token;
    }

    /** Whether both ends ring. */
    public boolean isOpen()
    {
        return isReady && channel.isOpen();
    }

    public boolean isClosed()
    {
        return !channel.isOpen();
    }

    /** Client: read the slot, which the broker sends before it accepts a link with the token, or else close. */
    public synchronized boolean tryComplete()
    {
        if (!isReady)
        {
            final int slot = tryReceive() ? bytes.getInt(0) : NO_SLOT;
            if (slot < 0 || slot >= flags.capacity() / SLOT_LENGTH)
            {
                close();
                return false;
            }
            slotOffset = slot * SLOT_LENGTH;
            isReady = true;
        }
        return isOpen();
    }

    /**
     * Wake the other end if it sleeps. Call it on a wire that was open, after each frame.
     * <p>
     * Now and then a frame takes the way of a ring without sending one. The compiler leaves out a branch that was never
     * taken, and the first message after a silence would wait until the JVM has discarded the code of its whole path.
     *
     * @param frameNumber counts the frames of the caller.
     */
    public void ring(final int frameNumber)
    {
        final int rehearsal = (frameNumber & REHEARSAL_MASK) - 1 >>> Integer.SIZE - 1;
        if (0 != (flags.getIntVolatile(slotOffset + peerFlag) | rehearsal))
        {
            ringSleeper();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(channel, fifo);
    }

    /** Broker: answer the token if it has arrived. */
    synchronized void answer()
    {
        if (!isReady && tryReceive())
        {
            token = bytes.getInt(0);
            isReady = send(slotOffset / SLOT_LENGTH);
        }
    }

    SocketChannel channel()
    {
        return channel;
    }

    void announceSleep(final boolean isAsleep)
    {
        flags.putIntRelease(slotOffset + ownFlag, isAsleep ? 1 : 0);
    }

    /** Discard rings, and close the wire if the other end has. */
    synchronized void drain()
    {
        read(READ_LENGTH);
    }

    private void ringSleeper()
    {
        if (null == fifo)
        {
            ringClient();
            return;
        }

        try
        {
            fifo.write(RING, 1 & flags.getAndSetInt(slotOffset + peerFlag, 0));
        }
        catch (final IOException ignore)
        {
            close();
        }
    }

    private synchronized void ringClient()
    {
        if (channel.isOpen() && flags.compareAndSetInt(slotOffset + peerFlag, 1, 0))
        {
            write(1); // A full socket holds enough rings.
        }
    }

    private boolean send(final int value)
    {
        bytes.clear().putInt(0, value);
        return Integer.BYTES == write(Integer.BYTES);
    }

    private boolean tryReceive()
    {
        final int length = read(Integer.BYTES);
        if (0 != length && Integer.BYTES != length)
        {
            close();
        }
        return Integer.BYTES == length;
    }

    private int write(final int length)
    {
        try
        {
            return channel.write(bytes.clear().limit(length));
        }
        catch (final IOException ignore)
        {
            close();
            return -1;
        }
    }

    private int read(final int maxLength)
    {
        try
        {
            final int length = channel.read(bytes.clear().limit(maxLength));
            if (length >= 0)
            {
                return length;
            }
        }
        catch (final IOException ignore)
        {
            // The other end was killed with unread rings.
        }
        close();
        return -1;
    }
}
