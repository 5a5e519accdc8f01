package io.perigee.transport.aeron.segmentation;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * A socket that can send several datagrams in one call.
 */
@FunctionalInterface
public interface SegmentSink
{
    /** The segment length of a call with one datagram. */
    int SINGLE = 0;
    /** The result of a call with several datagrams, if the kernel does not cut them for that receiver. */
    int REFUSED = -1;

    /**
     * Send the remaining bytes of a buffer: all or none.
     *
     * @param segmentLength of each datagram except the last one, or {@link #SINGLE}.
     * @return their number, 0 if the socket did not take them, or {@link #REFUSED}.
     */
    int send(ByteBuffer datagrams, int segmentLength, InetSocketAddress receiver);
}
