package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StoragePages;
import org.junit.jupiter.api.Test;

import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LogFlusherTest
{
    private final SimulatedStorageIo storageIo = new SimulatedStorageIo();

    @Test
    void shouldForceAllSegmentsOfTheRange()
    {
        final JournalContext context = LogFixture.context(storageIo, 4 * StoragePages.PAGE_LENGTH);
        final LogFixture fixture = new LogFixture(context);
        fixture.appendMany(0, 6, 1500);
        fixture.force();
        fixture.appendMany(6, 6, 1500);
        final long before = storageIo.forceCount();
        fixture.force();
        assertEquals(2, storageIo.forceCount() - before);
        assertEquals(fixture.appender.appendPosition(), fixture.log.flusher().forcedPosition());

        storageIo.crash(new SplittableRandom(1));
        try (LogFixture recovered = new LogFixture(context))
        {
            assertEquals(12, recovered.recovered.size());
        }
    }

    @Test
    void shouldDoNothingForAnEmptyRange()
    {
        try (LogFixture fixture = open())
        {
            final long before = storageIo.forceCount();
            fixture.log.flusher().force(0);
            assertEquals(before, storageIo.forceCount());
        }
    }

    @Test
    void shouldNeverSucceedAgainAfterAFailure()
    {
        final LogFixture fixture = open();
        fixture.append(0, 100);
        storageIo.failForce(1);
        final JournalException first = assertThrows(JournalException.class, fixture::force);
        assertEquals(JournalException.Kind.FAILED, first.kind());
        assertSame(first, assertThrows(JournalException.class, fixture::force));
        assertEquals(0, fixture.log.flusher().forcedPosition());

        final long before = storageIo.forceCount();
        fixture.close();
        assertEquals(before, storageIo.forceCount());
    }

    @Test
    void shouldRewriteRecordsAfterFailedForce()
    {
        final LogFixture fixture = open();
        fixture.append(0, 100);
        storageIo.failForce(1);
        assertThrows(JournalException.class, fixture::force);

        storageIo.kill();
        assertEquals(1, open().recovered.size());
        storageIo.crash(new SplittableRandom(3));
        final LogFixture recovered = open();
        assertEquals(1, recovered.recovered.size());
        assertTrue(recovered.log.recoveredPosition() > 0);
    }

    @Test
    void shouldWriteShortRangesOnceAndLongOnesWithoutACopy()
    {
        final JournalContext context = LogFixture.context(storageIo, 4 * LogFlusher.COPY_LENGTH);
        final LogFixture fixture = new LogFixture(context);
        final int count = LogFlusher.COPY_LENGTH / LogFixture.MAX_PAYLOAD;
        fixture.appendMany(0, count - 10, LogFixture.MAX_PAYLOAD);
        assertEquals(1, writesOfAForce(fixture));
        fixture.appendMany(count - 10, count + 10, LogFixture.MAX_PAYLOAD);
        assertEquals(2, writesOfAForce(fixture));

        LogFixture.loseWindow(storageIo);
        storageIo.crash(new SplittableRandom(1));
        try (LogFixture recovered = new LogFixture(context))
        {
            assertEquals(2 * count, recovered.recovered.size());
        }
    }

    private long writesOfAForce(final LogFixture fixture)
    {
        final long before = storageIo.writeCount();
        fixture.log.flusher().force(fixture.appender.appendPosition());
        return storageIo.writeCount() - before;
    }

    private LogFixture open()
    {
        return new LogFixture(LogFixture.context(storageIo, 4096));
    }
}
