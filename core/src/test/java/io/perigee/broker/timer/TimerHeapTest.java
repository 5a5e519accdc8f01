package io.perigee.broker.timer;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TimerHeapTest
{
    private static final int SIZE = 8_192;

    /** As in a load from the index, whose runs are sorted and cover the same time. */
    @ParameterizedTest
    @ValueSource(ints = {1_024, 2_048, 4_096, 4_100, 5_000, 65_536})
    void shouldKeepManyOfTheFirstKeysOfSortedRuns(final int runLength)
    {
        final TimerHeap heap = new TimerHeap(SIZE);
        final TimerKey key = new TimerKey();
        final int runCount = 16;
        for (int run = 0; run < runCount; run++)
        {
            for (int i = 0; i < runLength; i++)
            {
                heap.add(key.set(i * runCount + run, 0, 0));
            }
        }

        assertTrue(heap.size() > SIZE / 4, heap.size() + " keys");
        assertEquals(heap.size(), heap.limit.dueMs);
    }
}
