package io.perigee.journal.queue;

import io.perigee.journal.log.LogFixture;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StoragePages;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;

import static io.perigee.journal.JournalContext.QUEUE_FILE_ENTRIES;
import static io.perigee.journal.JournalContext.QUEUE_PAGE_POOL;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConsumeQueueRunsTest
{
    private static final int FILE_ENTRIES = 2_000;
    private static final int STEP = 112;
    private static final Path FILE =
        LogFixture.DIRECTORY.resolve(DirectoryLayout.CONSUME_QUEUES).resolve("T/0").resolve(PositionName.of(0));

    private final SimulatedStorageIo storageIo = new SimulatedStorageIo();
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    /** Batch records have 70 messages. */
    private IntUnaryOperator distances = (offset) -> 96 + offset % 70 * STEP;

    @BeforeEach
    void setUp()
    {
        storageIo.createDirectories(LogFixture.DIRECTORY, true);
    }

    @Test
    void shouldDecodeEachBlockThatItEncodes()
    {
        int encodedCount = 0;
        for (int seed = 0; seed < 300; seed++)
        {
            final UnsafeBuffer block = block(new SplittableRandom(seed));
            final UnsafeBuffer runs = new UnsafeBuffer(new byte[ConsumeQueueRuns.LENGTH]);
            final UnsafeBuffer decoded = new UnsafeBuffer(new byte[ConsumeQueuePage.LENGTH]);
            if (ConsumeQueueRuns.encode(block, runs, 0))
            {
                encodedCount++;
                assertTrue(ConsumeQueueRuns.decode(runs, decoded, ConsumeQueuePage.ENTRIES), "seed " + seed);
                assertArrayEquals(block.byteArray(), decoded.byteArray(), "seed " + seed);
            }
        }
        assertTrue(encodedCount > 30 && encodedCount < 270, encodedCount + " were encoded");
    }

    @Test
    void shouldDecodeNoMoreThanTheWantedEntriesOfArbitraryBytes()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final UnsafeBuffer runs = new UnsafeBuffer(new byte[ConsumeQueueRuns.LENGTH]);
        assertFalse(ConsumeQueueRuns.decode(runs, new UnsafeBuffer(new byte[ConsumeQueueEntry.LENGTH]), 1));
        for (int entries = 1; entries <= ConsumeQueuePage.ENTRIES; entries++)
        {
            random.nextBytes(runs.byteArray());
            final UnsafeBuffer block = new UnsafeBuffer(new byte[entries * ConsumeQueueEntry.LENGTH]);
            assertTrue(ConsumeQueueRuns.decode(runs, block, entries));
        }
    }

    @Test
    void shouldWriteRunsOnlyForBatchRecords()
    {
        distances = (offset) -> offset / 400 % 2 == 0 ? 96 + offset % 70 * STEP : 0;
        write(0, 4_000);

        final long packedLength =
            10 * ConsumeQueuePacking.LENGTH + 9 * ConsumeQueueRuns.LENGTH + ConsumeQueuePage.LENGTH;
        assertTrue(storageIo.writtenBytes() > packedLength && storageIo.writtenBytes() < packedLength * 5 / 4,
            storageIo.writtenBytes() + " bytes were written");
        assertEntries(4_000);
        try (StorageFile file = storageIo.open(FILE);
            StorageFile checks = storageIo.open(Path.of(FILE + ConsumeQueueFile.CHECKS_SUFFIX)))
        {
            final ConsumeQueueBlockReader blocks = new ConsumeQueueBlockReader();
            blocks.wrap(file, checks, "T/0", 0);
            for (int block = 0; block < blocks.blockCount() && block < 10; block++)
            {
                assertTrue(blocks.read(block));
                assertEquals(position(block * 200 + 199), blocks.entry(199).position());
            }
        }
    }

    /** The checkpoint is older than the file, and ends within a block that has its short form. */
    @ParameterizedTest
    @ValueSource(ints = {602, 700, 799, 800, 1_200})
    void shouldContinueShortBlockAsOfCheckpoint(final int end)
    {
        write(0, 1_000);

        write(601, end);

        assertEntries(end);
    }

    @Test
    void shouldPackBlocksWithoutRunsAndContinueThemAsOfCheckpoint()
    {
        distances = (offset) -> offset / 400 % 2 == 0 ? 96 + offset % 70 * STEP : 0;
        write(0, 4_000);
        // The first block of a queue is written in full.
        assertTrue(storageIo.writtenBytes() < 5 * 4_000, storageIo.writtenBytes() + " bytes were written");

        write(3_601, 3_700);

        assertEntries(3_700);
    }

    @Test
    void shouldServeOnlyRightEntriesAfterPowerLosses()
    {
        distances = (offset) -> offset / 600 % 4 < 3 ? 96 + offset % 70 * STEP : 0;
        final SplittableRandom random = new SplittableRandom(1);
        int checkpoint = 0;
        for (int life = 0; life < 40; life++)
        {
            final ConsumeQueueStore store = open();
            final ConsumeQueue queue = store.queue("T", 1, 0);
            store.restore(queue, 0, checkpoint);
            for (int offset = Math.max(0, checkpoint - 1_000); offset < checkpoint; offset += 7)
            {
                assertEntry(store, queue, offset);
            }
            final int forced = checkpoint + random.nextInt(1, 1_500);
            append(queue, checkpoint, forced);
            force(store);
            append(queue, forced, forced + random.nextInt(1_500));
            store.doWork();
            checkpoint = random.nextInt(checkpoint, forced + 1);
            storageIo.crash(random);
        }
        assertTrue(storageIo.content(FILE).length > FILE_ENTRIES * ConsumeQueueEntry.LENGTH, "no block was short");
    }

    @Test
    void shouldNotServeDamagedShortBlock()
    {
        write(0, 1_000);
        final long shortForms = StoragePages.alignUp(FILE_ENTRIES * ConsumeQueueEntry.LENGTH);
        storageIo.flipBit(FILE, shortForms + ConsumeQueueRuns.LENGTH + 20, 3);

        try (ConsumeQueueStore store = open())
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            store.restore(queue, 0, 1_000);
            assertEntry(store, queue, 199);
            assertEntry(store, queue, 400);
            assertEquals(ConsumeQueue.NOT_READY, queue.read(201, entry));
        }
    }

    private static UnsafeBuffer block(final SplittableRandom random)
    {
        final UnsafeBuffer block = new UnsafeBuffer(new byte[ConsumeQueuePage.LENGTH]);
        final int meanCount = random.nextInt(5, 80);
        final long[] fields = {random.nextLong(1L << 50), 168, random.nextInt(), 96};
        for (int i = 0; i < ConsumeQueuePage.ENTRIES; i++)
        {
            ConsumeQueueEntry.write(
                block, i * ConsumeQueueEntry.LENGTH, fields[0], (int)fields[1], fields[2], (int)fields[3]);
            fields[0] += STEP;
            fields[3] += STEP;
            if (0 == random.nextInt(meanCount))
            {
                fields[random.nextInt(fields.length)] = Long.BYTES * random.nextInt(3);
            }
        }
        return block;
    }

    private ConsumeQueueStore open()
    {
        return ConsumeQueueStore.open(LogFixture.context(storageIo, 4096)
            .set(QUEUE_PAGE_POOL, 64 * 4096L).set(QUEUE_FILE_ENTRIES, FILE_ENTRIES));
    }

    private void write(final int from, final int to)
    {
        try (ConsumeQueueStore store = open())
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            store.restore(queue, 0, from);
            append(queue, from, to);
            force(store);
        }
    }

    private void append(final ConsumeQueue queue, final int from, final int to)
    {
        for (int offset = from; offset < to; offset++)
        {
            assertTrue(queue.append(offset, position(offset), 168, -7, distances.applyAsInt(offset)));
        }
    }

    private static void force(final ConsumeQueueStore store)
    {
        while (!store.writeOpenPages(3) || !store.force())
        {
            store.doWork();
        }
    }

    private void assertEntries(final int end)
    {
        try (ConsumeQueueStore store = open())
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            store.restore(queue, 0, end);
            for (int offset = 0; offset < end; offset++)
            {
                assertEntry(store, queue, offset);
            }
        }
    }

    private void assertEntry(final ConsumeQueueStore store, final ConsumeQueue queue, final int offset)
    {
        if (ConsumeQueue.NOT_READY == queue.read(offset, entry))
        {
            store.doWork();
        }
        assertEquals(ConsumeQueue.FOUND, queue.read(offset, entry), "offset " + offset);
        assertEquals(position(offset), entry.position());
        assertEquals(distances.applyAsInt(offset), entry.distance());
        assertEquals(168, entry.length());
        assertEquals(-7, entry.tagHash());
    }

    private static long position(final int offset)
    {
        return offset / 70 * 10_000L + 96 + offset % 70 * STEP;
    }
}
