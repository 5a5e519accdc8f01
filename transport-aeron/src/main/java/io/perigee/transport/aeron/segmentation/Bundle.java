package io.perigee.transport.aeron.segmentation;

import io.aeron.logbuffer.FrameDescriptor;
import org.agrona.concurrent.UnsafeBuffer;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Consecutive datagrams of a stream that Aeron counts as sent, and that have not left yet. Aeron offers one datagram at
 * a time.
 * <ol>
 * <li>A datagram waits only if it is full and the next frame is written already, so Aeron offers more.</li>
 * <li>The owner flushes the bundle when the stream cannot go on, and before a datagram that does not continue it.</li>
 * <li>The bytes stay in their term buffer, which Aeron cleans a whole term later.</li>
 * <li>Datagrams that the socket does not take stay in the bundle, in their order.</li>
 * </ol>
 * Belongs to Aeron's sender.
 */
public final class Bundle
{
    /** With all padding and headers, a call stays below the 64 KiB of an IP packet. It holds 46 full datagrams. */
    static final int MAX_LENGTH = 63 * 1024 + 256;
    /** The limit of older kernels. */
    public static final int MAX_COUNT = 64;
    /** After a refusal the datagrams leave singly for this time, in which the route may change. */
    static final long RETRY_NS = SECONDS.toNanos(60);

    /** Datagram i lies from border i to border i + 1. */
    private final int[] borders = new int[MAX_COUNT + 1];
    private final UnsafeBuffer frames = new UnsafeBuffer();
    private final Segmenter segmenter;
    private ByteBuffer term;
    private int count;
    private boolean wasRefused;
    private long refusedNs;

    /** @param segmenter null if segmentation is off; no datagram waits then. */
    public Bundle(final Segmenter segmenter)
    {
        this.segmenter = segmenter;
    }

    public boolean isEmpty()
    {
        return 0 == count;
    }

    /** Whether a datagram follows the last one in its term buffer. */
    public boolean isContinuedBy(final ByteBuffer datagram)
    {
        return datagram == term && datagram.position() == borders[count];
    }

    /**
     * Whether a datagram should wait for the next one. The result is only a hint: the next frame may be beyond the
     * receiver's window, and the bytes after the header of a padding frame are no frame.
     *
     * @param datagram  a term buffer, with its position and limit at the borders of frames.
     * @param mtuLength of the stream, which no datagram exceeds.
     */
    public boolean expectsMore(final ByteBuffer datagram, final int mtuLength, final long nowNs)
    {
        if (null == segmenter || datagram.limit() == datagram.capacity() || isRefused(nowNs))
        {
            return false;
        }
        frames.wrap(datagram);
        return FrameDescriptor.frameLength(frames, datagram.limit()) > mtuLength - datagram.remaining();
    }

    /** Whether two more datagrams of a length fit into the bundle, if it may have so many bytes with its padding. */
    public boolean hasRoomForTwo(final int mtuLength, final int maxLength)
    {
        return count + 2 <= MAX_COUNT && (count + 2) * mtuLength <= Math.min(maxLength, MAX_LENGTH);
    }

    /** Add a datagram that starts or continues the bundle. */
    public void add(final ByteBuffer datagram)
    {
        term = datagram;
        borders[count] = datagram.position();
        borders[++count] = datagram.limit();
    }

    /** Remove the last datagram after a failed flush, so that Aeron offers it again. */
    public void removeLast()
    {
        count--;
    }

    public void clear()
    {
        count = 0;
        wasRefused = false;
    }

    /**
     * Send the datagrams of a bundle that is not empty. The term buffer keeps its position and limit.
     *
     * @param paddingPercent the most padding in a call, as a share of its frames.
     * @return whether all have left.
     */
    public boolean tryFlush(final InetSocketAddress receiver, final int paddingPercent, final long nowNs)
    {
        final int position = term.position();
        final int limit = term.limit();
        int first = 0;
        while (first < count)
        {
            final int end = isRefused(nowNs) ? first + 1 : endOfCall(first, paddingPercent);
            final int result = segmenter.send(term, borders, first, end, receiver);
            if (result > 0)
            {
                first = end;
            }
            else if (SegmentSink.REFUSED == result)
            {
                wasRefused = true;
                refusedNs = nowNs;
            }
            else
            {
                break;
            }
        }

        term.limit(limit).position(position);
        count -= first;
        System.arraycopy(borders, first, borders, 0, count + 1);
        return isEmpty();
    }

    /** Whether the kernel has recently refused a call with several datagrams. */
    public boolean isRefused(final long nowNs)
    {
        return wasRefused && nowNs - refusedNs < RETRY_NS;
    }

    /** The index after the most datagrams that one call can take. */
    private int endOfCall(final int first, final int paddingPercent)
    {
        int end = first + 1;
        int segmentLength = 0;
        for (int last = first; last < count; last++)
        {
            segmentLength = Math.max(segmentLength, borders[last + 1] - borders[last]);
            final int paddingLength = (last - first) * segmentLength - (borders[last] - borders[first]);
            if (100 * paddingLength <= paddingPercent * (borders[last + 1] - borders[first]))
            {
                end = last + 1;
            }
        }
        return end;
    }
}
