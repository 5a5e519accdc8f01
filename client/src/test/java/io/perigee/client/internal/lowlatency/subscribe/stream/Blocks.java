package io.perigee.client.internal.lowlatency.subscribe.stream;

import io.perigee.protocol.BlockLayout;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.random.RandomGenerator;

/** Blocks with random bytes in place of records. */
final class Blocks
{
    private Blocks()
    {
    }

    /** Short and long blocks are equally likely, and both bounds occur. */
    static UnsafeBuffer draw(final RandomGenerator random, final long startPosition)
    {
        final int drawn = random.nextInt(-64, (BlockLayout.MAX_LENGTH + 2048) >> random.nextInt(8));
        final int length = Math.clamp(drawn & -Long.BYTES, BlockLayout.HEADER_LENGTH, BlockLayout.MAX_LENGTH);
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        final UnsafeBuffer block = new UnsafeBuffer(bytes);
        BlockLayout.putHeader(block, bytes.length, 0, startPosition, startPosition + 8 * random.nextInt(1, 9), 0);
        return block;
    }

    static byte[] bytesOf(final DirectBuffer block)
    {
        final byte[] bytes = new byte[BlockLayout.length(block)];
        block.getBytes(0, bytes);
        return bytes;
    }
}
