package io.perigee.client.internal.lowlatency.subscribe.stream;

import io.perigee.protocol.BlockLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BlockRingTest
{
    private static final int CAPACITY = 64 * 1024;

    private final BlockRing ring = new BlockRing(CAPACITY);
    private final UnsafeBuffer copy = new UnsafeBuffer(new byte[BlockLayout.MAX_LENGTH]);
    /** All blocks so far, by their index. */
    private final TreeMap<Long, UnsafeBuffer> added = new TreeMap<>();

    @Test
    void shouldHaveNoPositionWhileItIsEmpty()
    {
        assertEquals(BlockRing.LOST, ring.find(0));
        assertTrue(ring.endPosition() < 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void shouldCopyExactlyTheBlocksThatAreNotOverwritten(final long seed)
    {
        final Random random = new Random(seed);
        for (int i = 0; i < 300; i++)
        {
            add(Blocks.draw(random, Math.max(0, ring.endPosition())));

            added.tailMap(ring.head() - 2 * CAPACITY).forEach((index, block) ->
            {
                assertEquals(isKept(index), ring.tryCopy(index, copy));
                if (isKept(index))
                {
                    assertArrayEquals(block.byteArray(), Blocks.bytesOf(copy));
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void shouldFindAPositionOnlyIfNoLaterBlockIsMissing(final long seed)
    {
        final Random random = new Random(seed);
        for (int i = 0; i < 300; i++)
        {
            add(Blocks.draw(random, Math.max(0, ring.endPosition()) + (0 == random.nextInt(10) ? 16 : 0)));

            for (long position = Math.max(0, ring.endPosition() - 1_024); position <= ring.endPosition(); position += 8)
            {
                assertEquals(expectedIndex(position), ring.find(position), "position " + position);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldGrowForAReaderThatFallsBehind(final long seed)
    {
        final Random random = new Random(seed);
        final BlockRing growing = new BlockRing(64 * CAPACITY);
        final ArrayDeque<UnsafeBuffer> unread = new ArrayDeque<>();
        long index = 0;
        while (growing.head() - index < 60 * CAPACITY)
        {
            unread.add(Blocks.draw(random, Math.max(0, growing.endPosition())));
            growing.add(unread.getLast());

            assertTrue(growing.tryCopy(index, copy));
            assertArrayEquals(unread.getFirst().byteArray(), Blocks.bytesOf(copy));
            index += random.nextBoolean() ? unread.remove().capacity() : 0;
        }
    }

    /** The writer laps the reader all the time. A copy that is reported as valid must be whole. */
    @Test
    void shouldNotPassATornBlockToAnotherThread() throws InterruptedException
    {
        final int length = 24 * 1024;
        final Thread writer = Thread.ofPlatform().start(() ->
        {
            final UnsafeBuffer block = new UnsafeBuffer(new byte[length]);
            for (int i = 0; i < 30_000; i++)
            {
                block.setMemory(0, length, (byte)i);
                BlockLayout.putHeader(block, length, 0, i, i + 1, 0);
                ring.add(block);
            }
        });

        while (writer.isAlive())
        {
            final long index = ring.head() - 2 * length;
            if (index >= 0 && ring.tryCopy(index, copy))
            {
                assertEquals(index / length, BlockLayout.startPosition(copy));
                for (int offset = BlockLayout.HEADER_LENGTH; offset < length; offset += 512)
                {
                    assertEquals((byte)(index / length), copy.getByte(offset));
                }
            }
        }
        writer.join();
    }

    private void add(final UnsafeBuffer block)
    {
        added.put(ring.head(), block);
        ring.add(block);
    }

    private boolean isKept(final long index)
    {
        return ring.head() - index <= CAPACITY;
    }

    /** Go back from the head while the blocks are kept and adjoin. */
    private long expectedIndex(final long position)
    {
        long index = ring.head();
        long startPosition = ring.endPosition();
        while (position < startPosition)
        {
            final Map.Entry<Long, UnsafeBuffer> previous = added.lowerEntry(index);
            if (null == previous || !isKept(previous.getKey()) ||
                startPosition != BlockLayout.endPosition(previous.getValue()))
            {
                return BlockRing.LOST;
            }
            index = previous.getKey();
            startPosition = BlockLayout.startPosition(previous.getValue());
        }
        return index;
    }
}
