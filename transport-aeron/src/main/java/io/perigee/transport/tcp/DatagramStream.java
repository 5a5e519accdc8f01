package io.perigee.transport.tcp;

import io.perigee.protocol.access.Identity;
import io.perigee.transport.DatagramPort;
import org.agrona.DirectBuffer;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Datagrams in a TLS connection, each after its length. Before them the client sends 1 if it requires TLS and otherwise
 * 0, and the server answers with an error code. All these numbers have 16 bits, little-endian.
 */
final class DatagramStream implements AutoCloseable
{
    static final String PROTOCOL = "perigee-nameserver/1";
    static final int QUEUE_CAPACITY = 64;

    private static final byte[] END = {};

    private final BlockingQueue<byte[]> outgoing = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
    private final TcpConnection connection;
    private final Thread writer = new Thread(this::writeAll, "perigee-tcp-out");

    DatagramStream(final TcpConnection connection)
    {
        this.connection = connection;
        writer.start();
    }

    static int readNumber(final TcpConnection connection) throws IOException
    {
        return Character.reverseBytes(new DataInputStream(connection.in()).readChar());
    }

    static void writeNumber(final TcpConnection connection, final int number) throws IOException
    {
        connection.out().write(startingWith(number, 0));
    }

    Identity identity()
    {
        return connection.identity();
    }

    /** Wait for the next datagram. */
    byte[] read() throws IOException
    {
        final int length = readNumber(connection);
        if (length > DatagramPort.MAX_DATAGRAM_LENGTH)
        {
            throw new IOException("a datagram has " + length + " bytes");
        }
        final byte[] datagram = new byte[length];
        new DataInputStream(connection.in()).readFully(datagram);
        return datagram;
    }

    /** Never waits; returns false if the other end does not read. Any thread. */
    boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = startingWith(length, length);
        buffer.getBytes(offset, bytes, Short.BYTES, length);
        return outgoing.offer(bytes);
    }

    /** End the output after the datagrams that wait, so that the other end closes. */
    void finish()
    {
        outgoing.offer(END);
    }

    @Override
    public void close()
    {
        connection.close();
        writer.interrupt();
    }

    private static byte[] startingWith(final int number, final int restLength)
    {
        return Arrays.copyOf(new byte[]{(byte)number, (byte)(number >> Byte.SIZE)}, Short.BYTES + restLength);
    }

    private void writeAll()
    {
        try
        {
            for (byte[] bytes = outgoing.take(); END != bytes; bytes = outgoing.take())
            {
                connection.out().write(bytes);
            }
            connection.endOutput();
        }
        catch (final IOException | InterruptedException ignore)
        {
            connection.close();
        }
    }
}
