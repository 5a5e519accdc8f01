package io.perigee.transport.aeron.driver;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.BitUtil;
import org.agrona.collections.Hashing;

/**
 * Notices a datagram that does not follow the last one of its stream. Only Aeron's conductor asks for lost datagrams,
 * and it may be asleep. A false alarm, as at the end of a term or for streams that share a slot, costs one wake-up.
 */
final class GapWatch
{
    private static final int SLOTS = 256;

    /** Term id and offset of the next datagram. */
    private final long[] expected = new long[SLOTS];
    private final Runnable onGap;

    GapWatch(final Runnable onGap)
    {
        this.onGap = onGap;
    }

    void onDatagram(final DataHeaderFlyweight header, final int length)
    {
        final int slot = Hashing.hash(Hashing.compoundKey(header.streamId(), header.sessionId()), SLOTS - 1);
        final long start = Hashing.compoundKey(header.termId(), header.termOffset());
        final boolean isHeartbeat = 0 == header.frameLength();
        if (start != expected[slot])
        {
            onGap.run();
        }
        expected[slot] = isHeartbeat ? start : start + BitUtil.align(length, FrameDescriptor.FRAME_ALIGNMENT);
    }
}
