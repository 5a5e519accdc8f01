package io.perigee.broker.search;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TimeSearchTest
{
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    @Test
    void shouldSkipNoLaterMessageAndReturnNoEarlierOneWithARightTime()
    {
        final SplittableRandom random = new SplittableRandom(1);
        for (int run = 0; run < 5_000; run++)
        {
            final long[] trueMs = random.longs(random.nextInt(1, 300), NOW_MS - 1_000, NOW_MS).sorted().toArray();
            final long[] storedMs = trueMs.clone();
            final int first = random.nextInt(1, trueMs.length + 1);
            final int end = random.nextInt(first, trueMs.length + 1);
            final long stepMs = random.nextBoolean() ? DAY_MS : -DAY_MS;
            for (int i = first; i < end; i++)
            {
                storedMs[i] += stepMs;
            }
            final long timeMs = random.nextLong(NOW_MS - 1_010, NOW_MS + 10);

            final int found = search(storedMs, timeMs);

            final int exact = (int)Arrays.stream(trueMs).filter((time) -> time < timeMs).count();
            final boolean isAtWrongTimes = first < end && exact >= first && exact <= end;
            assertEquals(isAtWrongTimes ? first : exact, found, "run " + run);
        }
    }

    @Test
    void shouldPassOverAStartOfTheQueueThatLiesInTheFuture()
    {
        final long[] storedMs = {NOW_MS + DAY_MS, NOW_MS + DAY_MS, NOW_MS + DAY_MS, NOW_MS - 2, NOW_MS - 1};

        assertEquals(4, search(storedMs, NOW_MS - 1));
    }

    private static int search(final long[] storedMs, final long timeMs)
    {
        final TimeSearch search = new TimeSearch();
        search.begin(0, storedMs.length, timeMs, NOW_MS);
        for (int probes = 0; !search.isDone(); probes++)
        {
            assertTrue(probes < 100);
            search.onProbe(storedMs[(int)search.probeOffset()]);
        }

        return (int)search.queueOffset();
    }
}
