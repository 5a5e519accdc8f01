package io.perigee.journal.queue;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.SplittableRandom;

import static io.perigee.journal.queue.ConsumeQueuePage.ENTRIES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConsumeQueuePackingTest
{
    private static final int SEEDS = 1_000;

    private final UnsafeBuffer form = new UnsafeBuffer(new byte[ConsumeQueuePacking.LENGTH]);

    @Test
    void shouldDecodeEachBlockThatItEncodes()
    {
        int refusedCount = 0;
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final UnsafeBuffer block = block(random, random.nextInt(1, 17));
            assertTrue(isRestored(block, seed), "seed " + seed);

            block.byteArray()[random.nextInt(block.capacity())] ^= (byte)(1 << random.nextInt(Byte.SIZE));
            refusedCount += isRestored(block, seed) ? 0 : 1;
        }
        assertTrue(refusedCount > 0 && refusedCount < SEEDS, refusedCount + " were refused");
    }

    @Test
    void shouldRefuseSeventeenTags()
    {
        assertFalse(ConsumeQueuePacking.encode(block(new SplittableRandom(1), 17), form, 0));
    }

    @Test
    void shouldDecodeNoMoreThanTheWantedEntriesOfArbitraryBytes()
    {
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 1; i <= ENTRIES; i++)
        {
            final int entries = i;
            random.nextBytes(form.byteArray());
            assertDoesNotThrow(() -> ConsumeQueuePacking.decode(
                form, new UnsafeBuffer(new byte[entries * ConsumeQueueEntry.LENGTH]), entries));
        }
    }

    private boolean isRestored(final UnsafeBuffer block, final int seed)
    {
        if (!ConsumeQueuePacking.encode(block, form, 0))
        {
            return false;
        }
        final UnsafeBuffer decoded = new UnsafeBuffer(new byte[ConsumeQueuePage.LENGTH]);
        assertTrue(ConsumeQueuePacking.isPacked(form));
        ConsumeQueuePacking.decode(form, decoded, ENTRIES);
        assertArrayEquals(block.byteArray(), decoded.byteArray(), "seed " + seed);
        return true;
    }

    private static UnsafeBuffer block(final SplittableRandom random, final int tagCount)
    {
        final UnsafeBuffer block = new UnsafeBuffer(new byte[ConsumeQueuePage.LENGTH]);
        final int[] tags = random.ints(tagCount).toArray();
        tags[0] = 0;
        long position = Long.BYTES * random.nextLong(1L << 50);
        for (int i = 0; i < ENTRIES; i++)
        {
            ConsumeQueueEntry.write(block, i * ConsumeQueueEntry.LENGTH, position, Long.BYTES * random.nextInt(1 << 11),
                tags[random.nextInt(tagCount)], random.nextBoolean() ? 0 : Long.BYTES * random.nextInt(1 << 11));
            position += Long.BYTES * random.nextLong(1 << 22);
        }
        return block;
    }
}
