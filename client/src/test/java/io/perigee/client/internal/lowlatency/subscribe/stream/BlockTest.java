package io.perigee.client.internal.lowlatency.subscribe.stream;

import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.BlockPartEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BlockTest
{
    private final Block block = new Block();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[2 * BlockLayout.MAX_LENGTH]);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void shouldBeCompleteWithItsLastPartUnlessOneIsMissing(final long seed)
    {
        final Random random = new Random(seed);
        for (int i = 0; i < 300; i++)
        {
            final UnsafeBuffer sent = Blocks.draw(random, i);
            final boolean losesParts = random.nextBoolean();
            boolean isWhole = true;
            boolean isComplete = false;
            for (int offset = 0, length; offset < sent.capacity(); offset += length)
            {
                assertFalse(isComplete);
                length = Math.min(sent.capacity() - offset, random.nextInt(1, 9_000 >> random.nextInt(10)));
                final boolean isLost = losesParts && 0 == random.nextInt(8);
                isWhole &= !isLost;
                isComplete = !isLost && add(sent, offset, offset, length);
            }

            assertEquals(isWhole, isComplete);
            if (isComplete)
            {
                assertArrayEquals(sent.byteArray(), Blocks.bytesOf(block.buffer()));
            }
            else
            {
                // The reader sees a loss by the sequence of the frames.
                block.discard();
            }
        }
    }

    @Test
    void shouldStartAgainAtAFirstPart()
    {
        final UnsafeBuffer sent = header(64, 8, 16);
        assertFalse(add(header(128, 0, 8), 0, 0, 64));

        assertTrue(add(sent, 0, 0, 64));
    }

    @Test
    void shouldNotContinueAfterADiscard()
    {
        final UnsafeBuffer sent = header(128, 0, 8);
        add(sent, 0, 0, 64);

        block.discard();

        assertFalse(add(sent, 64, 64, 64));
    }

    @Test
    void shouldNotCompleteABlockWhoseHeaderIsNotValid()
    {
        assertFalse(add(header(64, 16, 8), 0, 0, 64));
        assertFalse(add(header(60, 0, 8), 0, 0, 60));
        assertFalse(add(header(8, 0, 8), 0, 0, 8));
        assertFalse(add(header(0, 0, 8), 0, 0, 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldSurviveAnyOffsetAndLength(final long seed)
    {
        final Random random = new Random(seed);
        final UnsafeBuffer noise = header(BlockLayout.MAX_LENGTH + 64, 0, 8);
        int end = 0;
        for (int i = 0; i < 3_000; i++)
        {
            final int[] offsets = {0, end, end, -1, Integer.MIN_VALUE, Integer.MAX_VALUE, random.nextInt()};
            final int offset = offsets[random.nextInt(offsets.length)];
            final int length = random.nextInt(noise.capacity() >> random.nextInt(4));
            end = offset + length;

            assertFalse(add(noise, 0, offset, length));
        }
    }

    private static UnsafeBuffer header(final int length, final long startPosition, final long endPosition)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Math.max(length, BlockLayout.HEADER_LENGTH)]);
        BlockLayout.putHeader(buffer, length, 0, startPosition, endPosition, 0);
        return buffer;
    }

    private boolean add(final DirectBuffer bytes, final int index, final int blockOffset, final int length)
    {
        new BlockPartEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
            .blockOffset(blockOffset).putSlice(bytes, index, length);
        return block.add(new BlockPartDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder()));
    }
}
