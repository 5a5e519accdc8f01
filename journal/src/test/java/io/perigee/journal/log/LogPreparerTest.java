package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class LogPreparerTest
{
    private static final int SEGMENT_LENGTH = 4 * 1024 * 1024;
    /** A simulated force takes as long as all mapped files are. */
    private static final int CYCLES_PER_FORCE = 16;

    private final LogFixture fixture = new LogFixture(
        LogFixture.context(new SimulatedStorageIo(), SEGMENT_LENGTH).set(JournalContext.IS_SYNC, true));
    private long nowNs;

    @Test
    @Tag("long")
    void shouldReserveInSyncFlushOnlyWhileTheLogGrowsFast()
    {
        assertEquals(LogPreparer.SLICE_LENGTH, longestStepOfASecond(17));
        assertEquals(SEGMENT_LENGTH, longestStepOfASecond(2));
        assertEquals(LogPreparer.SLICE_LENGTH, longestStepOfASecond(2));
    }

    /** Append segments within a second; returns the most bytes that one duty cycle has prepared. */
    private long longestStepOfASecond(final int segmentCount)
    {
        final LogPreparer preparer = fixture.log.preparer();
        final long endPosition = fixture.appender.appendPosition() + (long)segmentCount * SEGMENT_LENGTH;
        long longest = 0;
        for (int cycle = 0; fixture.appender.appendPosition() < endPosition; cycle++)
        {
            final long before = preparer.preparedPosition();
            preparer.doWork(nowNs);
            longest = Math.max(longest, preparer.preparedPosition() - before);
            fixture.appendMany(0, 50, LogFixture.MAX_PAYLOAD);
            if (0 == cycle % CYCLES_PER_FORCE)
            {
                fixture.force();
            }
        }
        for (final long endNs = nowNs + LogPreparer.RATE_INTERVAL_NS; nowNs < endNs; nowNs += LogPreparer.PACE_NS)
        {
            preparer.doWork(nowNs);
        }

        return longest;
    }
}
