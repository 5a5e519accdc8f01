package io.perigee.transport.aeron.segmentation;

import org.agrona.concurrent.UnsafeBuffer;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * Gives datagrams one length and passes them to a socket. Datagrams that need no padding leave without a copy. The
 * bundles of a socket share one segmenter. Belongs to Aeron's sender.
 */
public final class Segmenter
{
    private final SegmentSink socket;
    private final UnsafeBuffer paddedBytes = new UnsafeBuffer();
    /** Null until a datagram needs padding. */
    private ByteBuffer padded;

    public Segmenter(final SegmentSink socket)
    {
        this.socket = socket;
    }

    /**
     * Send the datagrams from index first to before index end in one call, and return its result.
     *
     * @param term    whose position and limit are changed.
     * @param borders datagram i lies from border i to border i + 1.
     */
    int send(
        final ByteBuffer term, final int[] borders, final int first, final int end, final InetSocketAddress receiver)
    {
        int segmentLength = 0;
        for (int i = first; i < end; i++)
        {
            segmentLength = Math.max(segmentLength, borders[i + 1] - borders[i]);
        }

        final int fullCount = end - first - 1;
        term.limit(borders[end]).position(borders[first]);
        if (borders[end - 1] - borders[first] == fullCount * segmentLength)
        {
            return socket.send(term, 0 == fullCount ? SegmentSink.SINGLE : segmentLength, receiver);
        }
        return socket.send(pad(term, borders, first, end, segmentLength), segmentLength, receiver);
    }

    /** Send one datagram as a segment. Returns false if the kernel refuses that, as it does instead of fragmenting. */
    public boolean trySendAsSegment(final ByteBuffer datagram, final InetSocketAddress receiver)
    {
        return SegmentSink.REFUSED != socket.send(datagram, datagram.remaining(), receiver);
    }

    private ByteBuffer pad(
        final ByteBuffer term, final int[] borders, final int first, final int end, final int segmentLength)
    {
        if (null == padded)
        {
            padded = ByteBuffer.allocateDirect(Bundle.MAX_LENGTH);
            paddedBytes.wrap(padded);
        }

        int offset = 0;
        for (int i = first; i < end; i++)
        {
            // The buffer has the frames of other receivers. All lengths are multiples of 32.
            for (final int start = (i - first) * segmentLength; offset < start; offset += Long.BYTES)
            {
                paddedBytes.putLong(offset, 0);
            }
            final int length = borders[i + 1] - borders[i];
            paddedBytes.putBytes(offset, term, borders[i], length);
            offset += length;
        }
        return padded.limit(offset).position(0);
    }
}
