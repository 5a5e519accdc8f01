package io.perigee.transport.aeron.path;

import io.aeron.protocol.HeaderFlyweight;
import io.perigee.transport.aeron.segmentation.SegmentSocket;
import io.perigee.transport.aeron.segmentation.UdpOptions;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;

/**
 * Finds the longest datagram that reaches a broker's request port and comes back, without a session. A request is
 * Aeron's header with its type for extensions, the flags 2 and its whole length, and any bytes. The broker returns it
 * with the flags 3, so an answer is never longer than its request, and is never answered. A plain Aeron driver drops
 * it.
 */
public final class PathEcho
{
    private static final short REQUEST_FLAGS = 2;
    private static final short ANSWER_FLAGS = 3;
    private static final int ATTEMPTS = 3;

    private PathEcho()
    {
    }

    /**
     * Turn a request into its answer, in place.
     *
     * @param header at the start of a datagram.
     * @return false if the datagram is no request.
     */
    public static boolean tryAnswer(final HeaderFlyweight header, final int length)
    {
        final boolean isRequest = length >= HeaderFlyweight.MIN_HEADER_LENGTH &&
            HeaderFlyweight.HDR_TYPE_EXT == header.headerType() && REQUEST_FLAGS == header.flags();
        if (isRequest)
        {
            header.flags(ANSWER_FLAGS);
        }
        return isRequest;
    }

    /**
     * Send datagrams of a length and of the usual lengths below it, and wait for their echoes. Blocks.
     *
     * @param timeout for the echoes of one attempt; there are up to three.
     * @return the longest length that came back; 0 for none.
     */
    public static int longest(final InetSocketAddress broker, final int fullLength, final Duration timeout)
        throws IOException
    {
        final byte[] bytes = new byte[fullLength];
        final HeaderFlyweight header = new HeaderFlyweight(ByteBuffer.wrap(bytes));
        int longest = 0;
        try (DatagramSocket socket = new DatagramSocket())
        {
            socket.connect(broker);
            socket.setSoTimeout((int)Math.max(1, timeout.toMillis()));
            for (int attempt = 0; attempt < ATTEMPTS && longest < fullLength; attempt++)
            {
                for (int length = fullLength; length > longest; length = lengthBelow(length))
                {
                    header.flags(REQUEST_FLAGS).headerType(HeaderFlyweight.HDR_TYPE_EXT).frameLength(length);
                    trySend(socket, new DatagramPacket(bytes, length));
                }
                longest = awaitEchoes(socket, fullLength, longest);
            }
        }
        return longest;
    }

    /**
     * Send two datagrams of a length in one call, and wait for an echo. Blocks.
     *
     * @param timeout for the echoes of one attempt; there are up to three.
     * @return false if the kernel refuses the call, or the path drops its datagrams.
     */
    public static boolean carriesSegments(
        final InetSocketAddress broker, final int length, final UdpOptions options, final Duration timeout)
        throws IOException
    {
        final ByteBuffer datagrams = ByteBuffer.allocate(2 * length);
        for (int offset = 0; offset < datagrams.capacity(); offset += length)
        {
            new HeaderFlyweight(datagrams.slice(offset, length))
                .flags(REQUEST_FLAGS).headerType(HeaderFlyweight.HDR_TYPE_EXT).frameLength(length);
        }

        final SegmentSocket segments = new SegmentSocket(options);
        try (DatagramChannel channel = DatagramChannel.open())
        {
            channel.connect(broker).socket().setSoTimeout((int)Math.max(1, timeout.toMillis()));
            for (int attempt = 0; attempt < ATTEMPTS; attempt++)
            {
                if (segments.send(channel, datagrams.clear(), length, broker) > 0 &&
                    length == awaitEchoes(channel.socket(), length, 0))
                {
                    return true;
                }
            }
        }
        return false;
    }

    private static int lengthBelow(final int length)
    {
        return length > PathMtu.MIN_LENGTH ? Math.max(PathMtu.MIN_LENGTH, PathMtu.usualLengthBelow(length)) : 0;
    }

    private static void trySend(final DatagramSocket socket, final DatagramPacket packet) throws IOException
    {
        try
        {
            socket.send(packet);
        }
        catch (final SocketException ignore)
        {
            // The network has refused an earlier datagram; the next attempt repeats this one.
        }
    }

    private static int awaitEchoes(final DatagramSocket socket, final int fullLength, final int knownLength)
        throws IOException
    {
        final byte[] bytes = new byte[fullLength];
        final HeaderFlyweight header = new HeaderFlyweight(ByteBuffer.wrap(bytes));
        int longest = knownLength;
        // Each request causes at most one echo or one refusal.
        for (int length = fullLength; length > 0 && longest < fullLength; length = lengthBelow(length))
        {
            try
            {
                final DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
                socket.receive(packet);
                if (ANSWER_FLAGS == header.flags() && header.frameLength() == packet.getLength())
                {
                    longest = Math.max(longest, packet.getLength());
                }
            }
            catch (final SocketTimeoutException ignore)
            {
                break;
            }
            catch (final SocketException ignore)
            {
                // A router has refused a long datagram; shorter ones may still come back.
            }
        }
        return longest;
    }
}
