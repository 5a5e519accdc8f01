package io.perigee.transport.aeron.driver;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.BitUtil;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;

/**
 * Notices a datagram that does not follow the last one of its stream. Only Aeron's conductor asks for lost datagrams,
 * and it may be asleep. A false alarm, as at the start of a stream or the end of a term, costs one wake-up.
 */
final class GapWatch
{
    /** At this number all streams are forgotten, because nothing tells which ones have ended. */
    private static final int MAX_STREAMS = 8192;
    /** No term is that long. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** Term id and offset of the next datagram, by stream and session. */
    private final Long2LongHashMap expected = new Long2LongHashMap(UNKNOWN);
    private final Runnable onGap;

    GapWatch(final Runnable onGap)
    {
        this.onGap = onGap;
    }

    void onDatagram(final DataHeaderFlyweight header, final int length)
    {
        if (expected.size() >= MAX_STREAMS)
        {
            expected.clear();
        }

        final long start = Hashing.compoundKey(header.termId(), header.termOffset());
        final boolean isHeartbeat = 0 == header.frameLength();
        final long next = isHeartbeat ? start : start + BitUtil.align(length, FrameDescriptor.FRAME_ALIGNMENT);
        final long known = expected.put(Hashing.compoundKey(header.streamId(), header.sessionId()), next);
        // A probe may repeat the last datagram.
        if (start != known && next != known)
        {
            onGap.run();
        }
    }
}
