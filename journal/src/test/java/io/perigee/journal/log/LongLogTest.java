package io.perigee.journal.log;

import io.perigee.journal.DirectIo;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.LimitedStorage;
import io.perigee.journal.storage.OpenFiles;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageIo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A log with many more segments than its process may open or map.
 */
class LongLogTest
{
    private static final int SEGMENT_LENGTH = 4096;
    private static final int PAYLOAD_LENGTH = 1900;
    /** Two in each segment. */
    private static final int COUNT = 200;
    private static final int LIMIT = 24;
    private static final int MAPPED = 8;
    private static final List<Long> ALL = LongStream.range(0, COUNT).boxed().toList();

    private final SimulatedStorageIo disk = new SimulatedStorageIo();
    private LimitedStorage process;

    @Test
    void shouldWriteReadRecoverAndRemoveWithinLimits()
    {
        assertEquals(ALL, write().readAll());
        assertMappingsAreBounded();
        disk.kill();

        try (LogFixture fixture = new LogFixture(newProcess(disk)))
        {
            assertEquals(ALL, fixture.recovered);
            assertEquals(List.of(), scrub(fixture));
            fixture.checkpoint();
            while (fixture.log.retention().removeBelow(Long.MAX_VALUE))
            {
                fixture.log.retention().completeRemoval();
                assertEquals(1, fixture.log.retention().deleteRemoved());
            }
            assertEquals(COUNT / 2 - 1, fixture.log.minPosition() / SEGMENT_LENGTH);
            assertMappingsAreBounded();
        }
        assertEquals(0, process.openFiles.get());
        assertEquals(0, process.mappings.get());
    }

    @Test
    void shouldKeepSegmentMappedForItsReader()
    {
        try (LogFixture fixture = write(); LogReader slow = fixture.log.newReader())
        {
            slow.verifiedAt(fixture.positions.get(1));
            assertEquals(ALL, fixture.readAll());
            assertEquals(1, RecordLayout.queueOffset(slow.buffer(), slow.offset()));

            final int mappings = process.mappings.get();
            slow.release();
            assertEquals(mappings - 1, process.mappings.get());
            assertTrue(slow.verifiedAt(fixture.positions.get(0)) > 0);
        }
    }

    @Test
    void shouldMapOldSegmentWhenItIsPrefetched()
    {
        try (LogFixture fixture = write(); LogReader prefetcher = fixture.log.newReader())
        {
            prefetcher.prefetch(0, PAYLOAD_LENGTH);
            prefetcher.release();
            process.limit = 0;
            assertTrue(fixture.reader.verifiedAt(0) > 0);
            process.limit = LIMIT;
        }
    }

    @Test
    void shouldNeverUnmapUnderConcurrentReaders(@TempDir final Path directory)
    {
        final JournalContext context = newProcess(new FileStorageIo()).set(JournalContext.DIRECTORY, directory);
        try (LogFixture fixture = new LogFixture(context))
        {
            fixture.appendMany(0, 3 * MAPPED, PAYLOAD_LENGTH);
            fixture.force();
            IntStream.range(0, 3)
                .mapToObj((seed) -> CompletableFuture.runAsync(
                    () -> readAtRandom(fixture, seed), (task) -> new Thread(task).start()))
                .toList().forEach(CompletableFuture::join);
        }
        assertEquals(0, process.mappings.get());
    }

    @Test
    void shouldNotTakeLackOfFilesForDamage()
    {
        write();
        disk.kill();
        for (int limit = 0; limit < OpenFiles.CAPACITY; limit++)
        {
            final JournalContext context = newProcess(disk);
            process.limit = limit;
            final JournalException ex = assertThrows(JournalException.class, () -> new LogFixture(context));
            assertTrue(ex.getMessage().contains("ulimit -n"), ex.getMessage());
        }
        assertEquals(ALL, new LogFixture(newProcess(disk)).recovered);
    }

    @Test
    void shouldReportSegmentThatWasDeletedFromOutside()
    {
        try (LogFixture fixture = write())
        {
            disk.delete(fixture.log.segments().segmentAt(3 * SEGMENT_LENGTH).path());
            assertEquals(List.of(3L * SEGMENT_LENGTH), scrub(fixture));
        }
    }

    @Test
    void shouldUseNoDirectIoIfItIsOff()
    {
        write().close();
        assertTrue(process.directOpens.get() > 0);

        final LogFixture fixture = new LogFixture(newProcess(disk).set(JournalContext.DIRECT_IO, DirectIo.OFF));
        fixture.appendMany(COUNT, 10, PAYLOAD_LENGTH);
        fixture.force();
        assertEquals(0, process.directOpens.get());
        disk.crash(new SplittableRandom(1));
        assertEquals(COUNT + 10, new LogFixture(newProcess(disk)).recovered.size());
    }

    private static void readAtRandom(final LogFixture fixture, final int seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        try (LogReader reader = fixture.log.newReader())
        {
            for (int i = 0; i < 1000; i++)
            {
                final int number = random.nextInt(MAPPED);
                assertTrue(reader.verifiedAt(fixture.positions.get(number)) > 0);
                assertEquals(number, RecordLayout.queueOffset(reader.buffer(), reader.offset()));
            }
        }
    }

    /** The newest, an older one, the window, one for each of two readers, and one that replaces another. */
    private void assertMappingsAreBounded()
    {
        assertTrue(process.maxMappings.get() <= MAPPED + 5, process.maxMappings + " mappings");
    }

    private static List<Long> scrub(final LogFixture fixture)
    {
        final List<Long> damaged = new ArrayList<>();
        for (int second = 0; second < 10; second++)
        {
            fixture.log.scrub().doWork(
                TimeUnit.SECONDS.toNanos(second), (position, fileName, defect) -> damaged.add(position));
        }
        return damaged;
    }

    private LogFixture write()
    {
        final LogFixture fixture = new LogFixture(newProcess(disk));
        fixture.appendMany(0, COUNT, PAYLOAD_LENGTH);
        fixture.force();
        return fixture;
    }

    private JournalContext newProcess(final StorageIo storageIo)
    {
        process = new LimitedStorage(storageIo, LIMIT);
        return LogFixture.context(process.storageIo, SEGMENT_LENGTH).set(JournalContext.MAPPED_SEGMENTS, MAPPED);
    }
}
