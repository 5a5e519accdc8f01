package io.perigee.transport.aeron.path;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Requests the missing ranges of the streams at one socket. A sender counts each request as a loss, so an overtaken
 * datagram must cause none.
 * <ol>
 * <li>A gap waits for the {@link Lateness} of its path, and what is still missing then is requested.</li>
 * <li>A datagram that arrives in a gap was overtaken, unless it was {@link Resent}. It teaches the lateness, also if
 *     its gap was requested or repaired already.</li>
 * <li>Only the senders of probes mark resent frames, so the gaps of other senders never wait.</li>
 * </ol>
 * A <em>place</em> is a term id and a term offset in one number. Belongs to Aeron's receiver.
 */
final class GapRequests
{
    /** The end of a gap that lasts to the end of its term. Aeron's conductor requests it, and knows its length. */
    static final long END_OF_TERM = Long.MAX_VALUE;

    /** A new gap replaces the oldest one, which is requested if it still waits. */
    private static final int CAPACITY = 1024;
    /** At this number all sources are forgotten, because their end is not reported. */
    private static final int MAX_SOURCES = 8192;

    private final Map<InetSocketAddress, Lateness> latenessBySource = new HashMap<>();
    /** A ring, which is filled on demand. */
    private final Gap[] gaps = new Gap[CAPACITY];
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(NakFlyweight.HEADER_LENGTH);
    private final NakFlyweight nak = new NakFlyweight(datagram);
    private final DatagramSink socket;
    private long count;
    private int waitingCount;
    /** No waiting gap is due earlier. */
    private long nextDueNs;

    GapRequests(final DatagramSink socket)
    {
        this.socket = socket;
        nak.version(HeaderFlyweight.CURRENT_VERSION).headerType(HeaderFlyweight.HDR_TYPE_NAK)
            .frameLength(NakFlyweight.HEADER_LENGTH);
    }

    void onProbe(final InetSocketAddress source)
    {
        if (latenessBySource.size() >= MAX_SOURCES)
        {
            latenessBySource.clear();
        }
        latenessBySource.computeIfAbsent(source, (address) -> new Lateness());
    }

    /** A later datagram has arrived before the bytes between two places of a term. */
    void onGap(final long stream, final long start, final long end, final InetSocketAddress source, final long nowNs)
    {
        final Lateness lateness = latenessBySource.get(source);
        final long dueNs = nowNs + (null == lateness ? 0 : lateness.waitNs(nowNs));
        if (END_OF_TERM != end)
        {
            add(stream, start, end, source, nowNs, dueNs).isWaiting(true);
            requestDue(nowNs);
        }
        else if (dueNs != nowNs)
        {
            add(stream, start, start | Integer.MAX_VALUE, source, nowNs, dueNs);
        }
    }

    /** The bytes between two places have arrived after later ones. */
    void onOldData(final long stream, final long start, final long end, final boolean isResent, final long nowNs)
    {
        for (long place = start; place < end;)
        {
            final Gap gap = find(stream, place, nowNs);
            if (null == gap)
            {
                return;
            }

            final Lateness lateness = isResent ? null : latenessBySource.get(gap.source);
            if (null != lateness)
            {
                lateness.onOvertaken(nowNs - gap.seenNs, nowNs);
            }
            final long filledEnd = Math.min(end, gap.end);
            fill(gap, place, filledEnd, nowNs);
            place = filledEnd;
        }
    }

    /** Whether Aeron's conductor may request a place. It does not wait, and its view can be a step old. */
    boolean mayRequest(final long stream, final long place, final long nowNs)
    {
        requestDue(nowNs);
        final Gap gap = find(stream, place, nowNs);
        return null == gap || nowNs - gap.dueNs >= 0 && place >= gap.missingStart && place < gap.missingEnd;
    }

    void requestDue(final long nowNs)
    {
        if (0 == waitingCount || nowNs - nextDueNs < 0)
        {
            return;
        }

        long oldest = count;
        for (int found = 0; found < waitingCount;)
        {
            found += at(--oldest).isWaiting ? 1 : 0;
        }
        nextDueNs = nowNs + Lateness.MAX_NS;
        for (long i = oldest; i < count; i++)
        {
            final Gap gap = at(i);
            if (gap.isWaiting && nowNs - gap.dueNs >= 0)
            {
                request(gap);
            }
            else if (gap.isWaiting && gap.dueNs - nextDueNs < 0)
            {
                nextDueNs = gap.dueNs;
            }
        }
    }

    /** The recent gap that has included a place; null if there is none. */
    private Gap find(final long stream, final long place, final long nowNs)
    {
        // The second part of a divided gap is newer in the ring than its time says, by up to the longest lateness.
        for (long i = count - 1; i >= Math.max(0, count - CAPACITY) && nowNs - at(i).seenNs <= 2 * Lateness.MAX_NS; i--)
        {
            final Gap gap = at(i);
            if (stream == gap.stream && place >= gap.start && place < gap.end)
            {
                return gap;
            }
        }
        return null;
    }

    private void fill(final Gap gap, final long start, final long end, final long nowNs)
    {
        if (start <= gap.missingStart)
        {
            gap.missingStart = Math.max(gap.missingStart, end);
        }
        else if (end >= gap.missingEnd)
        {
            gap.missingEnd = Math.min(gap.missingEnd, start);
        }
        else if (nowNs - gap.seenNs <= Lateness.MAX_NS)
        {
            final long oldEnd = gap.end;
            final long missingEnd = gap.missingEnd;
            final boolean wasWaiting = gap.isWaiting;
            gap.end = end;
            gap.missingEnd = start;
            final Gap rest = add(gap.stream, end, oldEnd, gap.source, gap.seenNs, gap.dueNs);
            rest.missingEnd = missingEnd;
            rest.isWaiting(wasWaiting);
            return;
        }
        gap.isWaiting(gap.isWaiting && gap.missingStart < gap.missingEnd);
    }

    private Gap add(
        final long stream,
        final long start,
        final long end,
        final InetSocketAddress source,
        final long seenNs,
        final long dueNs)
    {
        if (count < CAPACITY)
        {
            gaps[(int)count] = new Gap();
        }
        final Gap gap = at(count++);
        if (gap.isWaiting)
        {
            request(gap);
        }

        gap.stream = stream;
        gap.start = start;
        gap.missingStart = start;
        gap.end = end;
        gap.missingEnd = end;
        gap.source = source;
        gap.seenNs = seenNs;
        gap.dueNs = dueNs;
        nextDueNs = 0 == waitingCount || dueNs - nextDueNs < 0 ? dueNs : nextDueNs;
        return gap;
    }

    private void request(final Gap gap)
    {
        gap.isWaiting(false);
        nak.streamId((int)(gap.stream >> Integer.SIZE)).sessionId((int)gap.stream)
            .termId((int)(gap.missingStart >> Integer.SIZE)).termOffset((int)gap.missingStart)
            .length((int)(gap.missingEnd - gap.missingStart));
        socket.send(datagram.clear(), gap.source);
    }

    private Gap at(final long number)
    {
        return gaps[(int)number & CAPACITY - 1];
    }

    /** The places that were missing when the gap was seen, and those of them that still are. */
    private final class Gap
    {
        private long stream;
        private long start;
        private long end;
        private long missingStart;
        private long missingEnd;
        private InetSocketAddress source;
        private long seenNs;
        private long dueNs;
        private boolean isWaiting;

        void isWaiting(final boolean isNowWaiting)
        {
            waitingCount += (isNowWaiting ? 1 : 0) - (isWaiting ? 1 : 0);
            isWaiting = isNowWaiting;
        }
    }
}
