package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.journal.JournalContext.RETENTION_INTERVAL;
import static io.perigee.journal.JournalContext.RETENTION_LENGTH;
import static io.perigee.journal.JournalContext.RETENTION_TIME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The timestamp of each record is 1000 ms plus its number.
 */
class LogRetentionTest
{
    private static final int SEGMENT_LENGTH = 4096;
    private static final int PAYLOAD_LENGTH = 1000;
    private static final long TIME_MS = 100_000;
    private static final long INTERVAL_MS = 10;

    private final SimulatedStorageIo storageIo = new SimulatedStorageIo();
    private final List<Long> removals = new ArrayList<>();
    private LogFixture fixture = open(LogFixture.context(storageIo, SEGMENT_LENGTH));
    private long nowMs = 77;
    private long number;

    @Test
    void shouldRemoveExpiredSegments()
    {
        restart(keepingTimeMs(TIME_MS));
        fill(2);
        run(TIME_MS / 2);
        fill(4);
        run(TIME_MS / 2 - INTERVAL_MS);
        assertEquals(0, fixture.log.minPosition());
        run(3 * INTERVAL_MS);
        assertEquals(2 * SEGMENT_LENGTH, fixture.log.minPosition());
        run(TIME_MS);
        assertEquals(4 * SEGMENT_LENGTH, fixture.log.minPosition());
        assertEquals(List.of(8192L, 8192L, 16384L, 16384L), removals);
        assertFalse(storageIo.exists(file(3)));
        assertTrue(storageIo.exists(file(4)));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 50 * TIME_MS, 4_100_000_000_000L})
    void shouldKeepForTheRetentionTimeWhateverTheClocksShow(final long wallMs)
    {
        restart(keepingTimeMs(TIME_MS));
        fill(2);
        number += 50 * TIME_MS;
        fill(4);
        run(TIME_MS / 2);

        restart(keepingTimeMs(TIME_MS).epochClock(() -> wallMs));
        run(TIME_MS / 2 - INTERVAL_MS);
        assertEquals(List.of(), removals);
        run(5 * INTERVAL_MS);
        assertEquals(4 * SEGMENT_LENGTH, fixture.log.minPosition());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAddUpTheAgesOfManyStarts(final boolean isKilled)
    {
        final int segmentsPerStart = 60;
        final long runMs = TIME_MS / 10;
        restart(keepingTimeMs(TIME_MS));
        for (int start = 0; start < 15; start++)
        {
            for (int i = 1; i <= segmentsPerStart; i++)
            {
                fill(start * segmentsPerStart + i);
                run(runMs / segmentsPerStart);
            }
            if (isKilled)
            {
                fixture.log.abandon();
            }
            nowMs -= 3 * TIME_MS;
            restart(keepingTimeMs(TIME_MS));
        }

        final long removed = fixture.log.minPosition() / SEGMENT_LENGTH;
        assertTrue(removed <= 5 * segmentsPerStart && removed > (isKilled ? 3 : 4.8) * segmentsPerStart, "" + removed);
    }

    @Test
    void shouldStartAgesAgainWithoutTheFile()
    {
        restart(keepingTimeMs(TIME_MS));
        fill(3);
        run(TIME_MS / 2);
        fixture.close();
        storageIo.delete(LogFixture.DIRECTORY.resolve(DirectoryLayout.RETENTION_FILE));
        fixture = open(keepingTimeMs(TIME_MS));

        assertTrue(fixture.log.warnings().toString().contains("whole retention time again"));
        run(TIME_MS - INTERVAL_MS);
        assertEquals(List.of(), removals);
        run(5 * INTERVAL_MS);
        assertEquals(3 * SEGMENT_LENGTH, fixture.log.minPosition());
    }

    @Test
    void shouldNotGiveNewRecordsTheAgeOfCutOnes()
    {
        restart(keepingTimeMs(TIME_MS));
        fixture.append(number++, PAYLOAD_LENGTH);
        final long position = fixture.appender.appendPosition();
        while (fixture.appender.appendPosition() <= 2 * SEGMENT_LENGTH)
        {
            fixture.append(number++, PAYLOAD_LENGTH);
            fixture.log.flusher().force(fixture.appender.appendPosition());
        }
        run(2 * TIME_MS);

        fixture.log.cut(position);
        fill(2);
        run(TIME_MS - INTERVAL_MS);
        assertEquals(List.of(), removals);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void shouldKeepALongerTimeUntilAnotherIsChosen(final long days)
    {
        final long timeMs = TimeUnit.DAYS.toMillis(days);
        restart(keepingTimeMs(timeMs));
        fill(3);

        for (int start = 0; start < 2; start++)
        {
            restart(new JournalContext().storageIo(storageIo).set(JournalContext.DIRECTORY, LogFixture.DIRECTORY)
                .set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH).set(JournalContext.MAX_PAYLOAD_LENGTH, 2000));
            run(1);
            nowMs += TimeUnit.DAYS.toMillis(10);
            run(INTERVAL_MS);
            assertEquals(timeMs, fixture.log.retention().timeMs());
            assertEquals(List.of(), removals);
        }

        restart(keepingTimeMs(TimeUnit.HOURS.toMillis(72)));
        run(INTERVAL_MS);
        assertEquals(3 * SEGMENT_LENGTH, fixture.log.minPosition());
    }

    @Test
    void shouldNotCountTimeInWhichNoBrokerRan()
    {
        fill(3);
        nowMs += 100 * TIME_MS;
        restart(keepingTimeMs(TIME_MS));
        run(TIME_MS - INTERVAL_MS);
        assertEquals(0, fixture.log.minPosition());
        run(10 * INTERVAL_MS);
        assertEquals(3 * SEGMENT_LENGTH, fixture.log.minPosition());
    }

    @Test
    void shouldKeepTheLogAsShortAsItMayBe()
    {
        restart(keepingLength(3 * SEGMENT_LENGTH));
        fill(2);
        run(10 * INTERVAL_MS);
        assertEquals(0, fixture.log.minPosition());
        for (int segments = 3; segments < 20; segments++)
        {
            fill(segments);
            run(10 * INTERVAL_MS);
            final long length = fixture.appender.appendPosition() - fixture.log.minPosition();
            assertTrue(length <= 3 * SEGMENT_LENGTH && length > 2 * SEGMENT_LENGTH, "length " + length);
        }
    }

    @Test
    void shouldKeepUpWithTheLogBetweenTwoIntervals()
    {
        fill(100);
        restart(keepingLength(2 * SEGMENT_LENGTH).set(RETENTION_INTERVAL, ms(100)));

        for (int segments = 100; segments < 120; segments += 5)
        {
            fill(segments);
            for (int cycle = 0; cycle < 200; cycle++)
            {
                fixture.log.retention().doWork(ms(nowMs));
            }
            assertTrue(fixture.appender.appendPosition() - fixture.log.minPosition() <= 2 * SEGMENT_LENGTH);
            assertFalse(storageIo.exists(file(segments - 3)));
        }
    }

    @Test
    void shouldMakeRoomBeforeTheDiskIsFull()
    {
        fill(10);
        restart(context().set(JournalContext.DISK_DELETE_PERCENT, 85));
        final long used = storageIo.usedSpaceBytes(LogFixture.DIRECTORY);
        storageIo.capacityBytes(used * 100 / 86);
        run(5 * INTERVAL_MS);
        assertEquals(1, removals.size());
        storageIo.capacityBytes(used * 100 / 95);
        run(1);
        fixture.log.retention().doWork(ms(nowMs + INTERVAL_MS));
        run(20 * INTERVAL_MS);
        final long usedAfter = storageIo.usedSpaceBytes(LogFixture.DIRECTORY);
        assertTrue(usedAfter * 100 < 85 * (used * 100 / 95), usedAfter + " of " + used);
        assertTrue(fixture.log.minPosition() < 10 * SEGMENT_LENGTH);
    }

    @Test
    void shouldWaitForReaderBeforeRemovingMore()
    {
        fill(10);
        restart(context().set(JournalContext.DISK_DELETE_PERCENT, 85));
        assertTrue(fixture.reader.at(0) > 0);
        storageIo.capacityBytes(storageIo.usedSpaceBytes(LogFixture.DIRECTORY) * 100 / 98);
        run(50 * INTERVAL_MS);
        assertEquals(1, removals.size());
        fixture.reader.release();
        run(50 * INTERVAL_MS);
        assertTrue(removals.size() > 1);
    }

    @Test
    void shouldRejectMessagesOnNearlyFullDisk()
    {
        restart(context());
        run(INTERVAL_MS);
        assertFalse(fixture.log.retention().refusesMessages());
        storageIo.capacityBytes(storageIo.usedSpaceBytes(LogFixture.DIRECTORY) * 100 / 91);
        run(2 * INTERVAL_MS);
        assertTrue(fixture.log.retention().refusesMessages());
        storageIo.capacityBytes(storageIo.usedSpaceBytes(LogFixture.DIRECTORY) * 100 / 80);
        run(2 * INTERVAL_MS);
        assertFalse(fixture.log.retention().refusesMessages());
    }

    @Test
    void shouldCheckDiskWhileRemovalWaits()
    {
        restart(keepingLength(1));
        fixture.log.retention().listener((minPosition) -> nowMs > 1000);
        fill(3);
        run(2 * INTERVAL_MS);
        assertEquals(3 * SEGMENT_LENGTH, fixture.log.checkpoints().current().minPosition());
        storageIo.capacityBytes(storageIo.usedSpaceBytes(LogFixture.DIRECTORY) * 100 / 91);
        run(2 * INTERVAL_MS);
        assertTrue(fixture.log.retention().refusesMessages());
        storageIo.capacityBytes(storageIo.usedSpaceBytes(LogFixture.DIRECTORY) * 100 / 80);
        run(2 * INTERVAL_MS);
        assertFalse(fixture.log.retention().refusesMessages());
        assertEquals(0, fixture.log.minPosition());
        assertEquals(3 * SEGMENT_LENGTH, fixture.log.checkpoints().current().minPosition());

        run(1000);
        assertEquals(3 * SEGMENT_LENGTH, fixture.log.minPosition());
    }

    @Test
    void shouldAgeSegmentsWhileRemovalWaits()
    {
        final JournalContext context = keepingTimeMs(TIME_MS);
        fill(2);
        restart(context);
        fixture.log.retention().listener((minPosition) -> nowMs > 3 * TIME_MS + 70);
        run(2 * TIME_MS);
        fill(4);
        run(TIME_MS - INTERVAL_MS);
        assertEquals(2 * SEGMENT_LENGTH, fixture.log.checkpoints().current().minPosition());
        run(INTERVAL_MS * 20);
        assertEquals(4 * SEGMENT_LENGTH, fixture.log.minPosition());
    }

    @Test
    void shouldAnnounceNewStartFirst()
    {
        restart(keepingLength(1));
        final List<String> seen = new ArrayList<>();
        fixture.log.retention().listener((minPosition) -> seen.add(
            minPosition + " " + fixture.log.minPosition() + " " + fixture.log.checkpoints().current().minPosition() +
            " " + storageIo.exists(file(0)) + " " + isReadable(0)) && seen.size() >= 3);
        fill(3);
        run(2 * INTERVAL_MS);
        assertEquals("12288 0 12288 true true", seen.get(0));
        assertEquals(seen.get(0), seen.get(1));
        assertEquals(seen.get(0), seen.get(2));
        assertEquals("12288 4096 12288 false false", seen.get(3));
    }

    private JournalContext context()
    {
        final JournalContext context = LogFixture.context(storageIo, SEGMENT_LENGTH);
        context.set(RETENTION_TIME, 0L).set(RETENTION_INTERVAL, ms(INTERVAL_MS));
        return context;
    }

    private void restart(final JournalContext context)
    {
        fixture.close();
        fixture = open(context);
    }

    private JournalContext keepingTimeMs(final long timeMs)
    {
        final JournalContext context = context();
        context.set(RETENTION_TIME, ms(timeMs));
        return context;
    }

    private JournalContext keepingLength(final long lengthBytes)
    {
        final JournalContext context = context();
        context.set(RETENTION_LENGTH, lengthBytes);
        return context;
    }

    private LogFixture open(final JournalContext next)
    {
        final LogFixture opened = new LogFixture(next);
        opened.log.retention().listener(removals::add);
        return opened;
    }

    private void fill(final int segments)
    {
        while (fixture.appender.appendPosition() <= (long)segments * SEGMENT_LENGTH)
        {
            fixture.append(number++, PAYLOAD_LENGTH);
        }
        fixture.checkpoint();
        fixture.log.retention().doWork(ms(nowMs));
    }

    private void run(final long durationMs)
    {
        final long endMs = nowMs + durationMs;
        while (nowMs < endMs)
        {
            nowMs++;
            fixture.log.retention().doWork(ms(nowMs));
        }
    }

    private boolean isReadable(final long position)
    {
        try (LogReader reader = fixture.log.newReader())
        {
            return reader.at(position) > 0;
        }
    }

    private static long ms(final long value)
    {
        return TimeUnit.MILLISECONDS.toNanos(value);
    }

    private static Path file(final int segment)
    {
        return LogFixture.DIRECTORY.resolve(DirectoryLayout.COMMIT_LOG)
            .resolve(PositionName.of((long)segment * SEGMENT_LENGTH));
    }
}
