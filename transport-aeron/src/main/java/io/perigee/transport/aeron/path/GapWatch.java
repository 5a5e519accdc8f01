package io.perigee.transport.aeron.path;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import org.agrona.BitUtil;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;

import java.net.InetSocketAddress;

/**
 * Notices a datagram that does not follow the last one of its stream, and passes the gap to {@link GapRequests}.
 * Aeron's conductor requests only the first gap of a stream, so each further one would cost a round trip. The conductor
 * still repeats that request and finds the gap at the end of a term, and it may be asleep. A false alarm, as at the
 * start of a stream or the end of a term, costs one wake-up.
 */
public final class GapWatch
{
    /** At this number all streams are forgotten, because nothing tells which ones have ended. */
    private static final int MAX_STREAMS = 8192;
    /** No term is that long. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** Term id and offset after the newest datagram, by stream and session. */
    private final Long2LongHashMap expected = new Long2LongHashMap(UNKNOWN);
    private final GapRequests requests;
    private Runnable onGap = () -> {};

    public GapWatch(final DatagramSink socket)
    {
        requests = new GapRequests(socket);
    }

    public void onGap(final Runnable wakeConductor)
    {
        onGap = wakeConductor;
    }

    /** Whether data of a stream has arrived. */
    public boolean hasStream(final int sessionId, final int streamId)
    {
        return expected.containsKey(Hashing.compoundKey(streamId, sessionId));
    }

    /** Whether a packet starts before the newest data of its stream, and is not just a repeat of that data. */
    public boolean mayStartWithKnownFrame(final DataHeaderFlyweight header, final int length)
    {
        final long known = expected.get(Hashing.compoundKey(header.streamId(), header.sessionId()));
        final long knownLength = known - Hashing.compoundKey(header.termId(), header.termOffset());
        return UNKNOWN != known && knownLength > 0 && (knownLength != length || Resent.isMarked(header));
    }

    public void onProbe(final RttMeasurementFlyweight probe, final int length, final InetSocketAddress source)
    {
        if (Probes.hasFigures(probe, length))
        {
            requests.onProbe(source);
        }
    }

    public void onDatagram(
        final DataHeaderFlyweight header, final int length, final InetSocketAddress source, final long nowNs)
    {
        if (expected.size() >= MAX_STREAMS)
        {
            expected.clear();
        }

        final long start = Hashing.compoundKey(header.termId(), header.termOffset());
        final long next = start + termBytes(header, length);
        final long stream = Hashing.compoundKey(header.streamId(), header.sessionId());
        final long known = expected.put(stream, next);
        final int termDistance = header.termId() - (int)(known >> Integer.SIZE);
        if (start != known && UNKNOWN != known && Math.abs(termDistance) <= 1)
        {
            if (termDistance < 0 || 0 == termDistance && start < known)
            {
                expected.put(stream, termDistance < 0 ? known : Math.max(known, next));
                requests.onOldData(stream, start, next, Resent.isMarked(header), nowNs);
            }
            else
            {
                onGap(stream, known, start, source, nowNs);
            }
        }
        requests.requestDue(nowNs);

        // A probe may repeat the last datagram.
        if (start != known && next != known)
        {
            onGap.run();
        }
    }

    /** Whether a request of Aeron's conductor may leave. Its repeats are the timer of the gaps that wait. */
    public boolean mayRequest(
        final int sessionId, final int streamId, final int termId, final int termOffset, final long nowNs)
    {
        final boolean mayLeave = requests.mayRequest(
            Hashing.compoundKey(streamId, sessionId), Hashing.compoundKey(termId, termOffset), nowNs);
        if (!mayLeave)
        {
            onGap.run();
        }
        return mayLeave;
    }

    private void onGap(
        final long stream, final long known, final long start, final InetSocketAddress source, final long nowNs)
    {
        final long termStart = start - (int)start;
        final boolean isNewTerm = known - (int)known != termStart;
        if (isNewTerm)
        {
            requests.onGap(stream, known, GapRequests.END_OF_TERM, source, nowNs);
        }
        if (start > termStart)
        {
            requests.onGap(stream, isNewTerm ? termStart : known, start, source, nowNs);
        }
    }

    /** The bytes of its term that a checked datagram stands for: none for a heartbeat, and more if padding ends it. */
    private static int termBytes(final DataHeaderFlyweight datagram, final int length)
    {
        if (0 == datagram.frameLength())
        {
            return 0;
        }
        if (!FrameDescriptor.isPaddingFrame(datagram, length - DataHeaderFlyweight.HEADER_LENGTH))
        {
            return length;
        }

        int offset = 0;
        while (offset < length)
        {
            offset += BitUtil.align(FrameDescriptor.frameLength(datagram, offset), FrameDescriptor.FRAME_ALIGNMENT);
        }
        return offset;
    }
}
