package io.perigee.transport.aeron.path;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * A socket, as a path uses it.
 */
@FunctionalInterface
public interface DatagramSink
{
    /**
     * Send the remaining bytes of a buffer.
     *
     * @return their number, or 0 if the socket did not take them.
     */
    int send(ByteBuffer datagram, InetSocketAddress receiver);
}
