package io.perigee.transport.aeron.path;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import org.agrona.BitUtil;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * Notices a datagram that does not follow the last one of its stream, and requests the missing bytes at once. Aeron's
 * conductor requests only the first gap of a stream, so each further one would cost a round trip. The conductor still
 * repeats that request and finds the gap at the end of a term, and it may be asleep. A false alarm, as at the start of
 * a stream or the end of a term, costs one wake-up.
 */
public final class GapWatch
{
    /** At this number all streams are forgotten, because nothing tells which ones have ended. */
    private static final int MAX_STREAMS = 8192;
    /** No term is that long. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** Term id and offset after the newest datagram, by stream and session. */
    private final Long2LongHashMap expected = new Long2LongHashMap(UNKNOWN);
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(NakFlyweight.HEADER_LENGTH);
    private final NakFlyweight nak = new NakFlyweight(datagram);
    private final DatagramSink socket;
    private Runnable onGap = () -> {};

    public GapWatch(final DatagramSink socket)
    {
        this.socket = socket;
        nak.version(HeaderFlyweight.CURRENT_VERSION).headerType(HeaderFlyweight.HDR_TYPE_NAK)
            .frameLength(NakFlyweight.HEADER_LENGTH);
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
        return UNKNOWN != known && knownLength > 0 && knownLength != length;
    }

    public void onDatagram(final DataHeaderFlyweight header, final int length, final InetSocketAddress source)
    {
        if (expected.size() >= MAX_STREAMS)
        {
            expected.clear();
        }

        final long start = Hashing.compoundKey(header.termId(), header.termOffset());
        final long next = start + termBytes(header, length);
        final long key = Hashing.compoundKey(header.streamId(), header.sessionId());
        final long known = expected.put(key, next);
        // A probe may repeat the last datagram.
        if (start == known || next == known)
        {
            return;
        }

        final int termDistance = header.termId() - (int)(known >> Integer.SIZE);
        if (UNKNOWN != known && Math.abs(termDistance) <= 1)
        {
            final int offset = 0 == termDistance ? (int)known : 0;
            if (termDistance < 0 || 0 == termDistance && next < known)
            {
                expected.put(key, known);
            }
            else if (header.termOffset() > offset)
            {
                nak.sessionId(header.sessionId()).streamId(header.streamId()).termId(header.termId())
                    .termOffset(offset).length(header.termOffset() - offset);
                socket.send(datagram.clear(), source);
            }
        }
        onGap.run();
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
