package io.perigee.transport.aeron;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Forwards the datagrams between one client and a port of a server on loopback, and may change them.
 */
final class DatagramRelay implements AutoCloseable
{
    private final DatagramChannel channel = DatagramChannel.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);
    private final SocketAddress server;
    private SocketAddress client;

    DatagramRelay(final int serverPort) throws IOException
    {
        server = new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort);
        channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
    }

    int port()
    {
        return channel.socket().getLocalPort();
    }

    void poll(final Function<byte[], List<byte[]>> change)
    {
        try
        {
            for (SocketAddress from = channel.receive(buffer.clear()); null != from; from = channel.receive(buffer))
            {
                client = server.equals(from) ? client : from;
                for (final byte[] datagram : change.apply(Arrays.copyOf(buffer.array(), buffer.position())))
                {
                    channel.send(ByteBuffer.wrap(datagram), server.equals(from) ? client : server);
                }
                buffer.clear();
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void close() throws IOException
    {
        channel.close();
    }
}
