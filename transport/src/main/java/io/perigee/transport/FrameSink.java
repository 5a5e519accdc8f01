package io.perigee.transport;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Where frames are written. Not thread-safe: a sink belongs to one agent.
 * <p>
 * Writes are atomic and never block. They return a stream position, or one of the negative codes of
 * {@link TransportResult}.
 */
public interface FrameSink
{
    /**
     * The longest frame that can be written.
     *
     * @return bytes; the same for the life of the sink once it is connected.
     */
    int maxFrameLengthBytes();

    /**
     * Claim space for one frame, to be filled at {@link #claimedBuffer()} from {@link #claimedOffset()} and ended
     * by {@link #commit()} or {@link #abort()} before anything else is written.
     *
     * @param lengthBytes of the frame, 1 to {@link #maxFrameLengthBytes()}.
     * @return the stream position after the frame, or a negative {@link TransportResult}.
     */
    long tryClaim(int lengthBytes);

    /** Like {@link #tryClaim}, for a frame that an application fills. It can keep the claim open for any time. */
    default long tryLongClaim(final int lengthBytes)
    {
        return tryClaim(lengthBytes);
    }

    /**
     * The buffer of the open claim.
     *
     * @return the buffer that the claimed frame is written to.
     */
    MutableDirectBuffer claimedBuffer();

    /**
     * Where the open claim begins.
     *
     * @return offset of the claimed frame in {@link #claimedBuffer()}, 8-byte aligned.
     */
    int claimedOffset();

    /**
     * Send the claimed frame.
     */
    void commit();

    /**
     * Discard the claimed frame; the other side does not receive it.
     */
    void abort();

    /**
     * Write one frame gathered from two places.
     *
     * @param header       holds the first bytes of the frame.
     * @param headerOffset where they begin.
     * @param headerLength how many there are.
     * @param body         holds the bytes that follow.
     * @param bodyOffset   where they begin.
     * @param bodyLength   how many there are, may be 0.
     * @return the stream position after the frame, or a negative {@link TransportResult}.
     */
    default long offer(
        final DirectBuffer header,
        final int headerOffset,
        final int headerLength,
        final DirectBuffer body,
        final int bodyOffset,
        final int bodyLength)
    {
        final long result = tryClaim(headerLength + bodyLength);
        if (result >= 0)
        {
            claimedBuffer().putBytes(claimedOffset(), header, headerOffset, headerLength);
            if (bodyLength > 0)
            {
                claimedBuffer().putBytes(claimedOffset() + headerLength, body, bodyOffset, bodyLength);
            }
            commit();
        }
        return result;
    }
}
