package io.perigee.transport.aeron.segmentation;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

/**
 * Keeps {@code UDP_SEGMENT} of one socket in line with its writes. The JDK cannot pass the option with a write.
 */
public final class SegmentSocket
{
    private final UdpOptions options;
    private int currentLength = SegmentSink.SINGLE;
    /** Of the last call with the option; null if the kernel has refused it. */
    private InetSocketAddress lastReceiver;

    public SegmentSocket(final UdpOptions options)
    {
        this.options = options;
    }

    /**
     * Call it before each write of a single datagram. While the option is set, the kernel cuts a longer datagram, and
     * rejects one that needs IP fragments or IPsec.
     */
    public void prepareSingle(final DatagramChannel channel)
    {
        trySet(channel, SegmentSink.SINGLE);
    }

    /**
     * Send a single datagram without clearing the option, if it fits a segment and follows a call to the same receiver.
     * That saves the probe after a bundle two system calls.
     *
     * @return as {@link SegmentSink#send}. After a refusal, the caller prepares a write of its own.
     */
    public int sendAfterCall(final DatagramChannel channel, final ByteBuffer datagram, final InetSocketAddress receiver)
    {
        return datagram.remaining() <= currentLength && null != receiver && receiver.equals(lastReceiver) ?
            send(channel, datagram, currentLength, receiver) : SegmentSink.REFUSED;
    }

    /** As {@link SegmentSink#send}, for several datagrams. */
    public int send(
        final DatagramChannel channel,
        final ByteBuffer datagrams,
        final int segmentLength,
        final InetSocketAddress receiver)
    {
        if (!trySet(channel, segmentLength))
        {
            return SegmentSink.REFUSED;
        }

        try
        {
            lastReceiver = receiver;
            return channel.isConnected() ? channel.write(datagrams) : channel.send(datagrams, receiver);
        }
        catch (final PortUnreachableException ignore)
        {
            return 0;
        }
        catch (final IOException ignore)
        {
            lastReceiver = null;
            return SegmentSink.REFUSED; // Aeron reports an error that single datagrams meet too.
        }
    }

    private boolean trySet(final DatagramChannel channel, final int segmentLength)
    {
        if (segmentLength != currentLength && options.trySegment(channel, segmentLength))
        {
            currentLength = segmentLength;
        }
        return segmentLength == currentLength;
    }
}
