package io.perigee.journal.queue;

import io.perigee.journal.log.LogFixture;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.SplittableRandom;

import static io.perigee.journal.JournalContext.QUEUE_FILE_ENTRIES;
import static io.perigee.journal.JournalContext.QUEUE_PAGE_POOL;
import static io.perigee.journal.queue.ConsumeQueuePage.ENTRIES;
import static io.perigee.journal.queue.ConsumeQueuePageWriter.INTERVAL_NS;
import static io.perigee.journal.queue.ConsumeQueuePageWriter.STALL_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConsumeQueuePageWriterTest
{
    private static final int QUEUES = 16;

    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final ConsumeQueue[] queues = new ConsumeQueue[QUEUES];
    private SimulatedStorageIo storageIo = new SimulatedStorageIo();
    private ConsumeQueueStore store;
    /** Clocks may be negative. */
    private long nowNs = -INTERVAL_NS * 1000;

    @AfterEach
    void close()
    {
        store.close();
    }

    @Test
    void shouldWriteThePagesOfEachQueueAtOnceAfterTheInterval()
    {
        open(4096, 1000 * ENTRIES);
        appendToAll(ENTRIES);
        work();
        final long writeCount = storageIo.writeCount();

        appendToAll(10 * ENTRIES + 7);
        nowNs += INTERVAL_NS - 1;
        work();
        assertEquals(writeCount, storageIo.writeCount());
        assertTrue(queues[0].isEntryInMemory(ENTRIES));

        nowNs++;
        work();
        assertEquals(writeCount + QUEUES, storageIo.writeCount());
        for (final ConsumeQueue queue : queues)
        {
            assertFalse(queue.isEntryInMemory(11 * ENTRIES - 1));
            assertEntries(queue);
        }
    }

    @Test
    void shouldForceAGrowingFileInSmallStepsWithSyncFlush()
    {
        open(4096, 1000 * ENTRIES);
        final long forceCount = storageIo.forceCount();

        for (int step = 0; step < 4; step++)
        {
            append(queues[0], (ConsumeQueueStorage.SYNC_FORCE_LENGTH / ConsumeQueuePage.LENGTH + 1) * ENTRIES);
            nowNs += INTERVAL_NS;
            work();
            assertEquals(forceCount + step, storageIo.forceCount());
        }
        assertEntries(queues[0]);
    }

    @Test
    void shouldNotWaitForTheIntervalWhenPagesAreShort()
    {
        open(2 * QUEUES, 1000 * ENTRIES);
        for (int i = 0; i < 5; i++)
        {
            work();
            appendToAll(2 * ENTRIES);
        }
        assertEntries(queues[0]);
    }

    @Test
    void shouldKeepPagesFreeForAStallAtTheCurrentRate()
    {
        final int pagesPerInterval = 100;
        open(4096, 1000 * ENTRIES);
        work();
        append(queues[0], pagesPerInterval * ENTRIES);
        nowNs += INTERVAL_NS;
        work();

        append(queues[0], (int)(STALL_NS / INTERVAL_NS) * pagesPerInterval * ENTRIES);
        assertEntries(queues[0]);
    }

    @Test
    void shouldNotTakeTheBacklogOfAFullDiskForARate()
    {
        final int backlog = 200;
        open(4096, 1000 * ENTRIES);
        work();
        storageIo.capacityBytes(storageIo.usedSpaceBytes(LogFixture.DIRECTORY));
        append(queues[0], backlog * ENTRIES);
        nowNs += STALL_NS;
        for (int i = 0; i < 30; i++)
        {
            nowNs += INTERVAL_NS;
            assertThrows(JournalException.class, this::work);
        }

        long offset = 0;
        while (queues[1].append(offset, offset * 64, 64, 0))
        {
            offset++;
        }
        assertTrue(offset < 2200 * ENTRIES, "free entries: " + offset);
        storageIo.capacityBytes(Long.MAX_VALUE);
    }

    @Test
    void shouldReadAllEntriesFromFilesWhereverWritesEnd()
    {
        for (int seed = 0; seed < 6; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            storageIo = new SimulatedStorageIo();
            // With fewer pages than queues, blocks are written in parts.
            final int pages = 0 == seed % 2 ? QUEUES - 3 : 200;
            final int fileEntries = random.nextInt(2, 2 * ConsumeQueueStorage.BLOCKS_PER_WRITE) * ENTRIES;
            open(pages, fileEntries);
            for (int step = 0; step < 60; step++)
            {
                replay(queues[random.nextInt(QUEUES)], random.nextInt(0 == step % 20 ? 150 * ENTRIES : 4 * ENTRIES));
                if (0 == random.nextInt(10))
                {
                    store.writeOpenPages(QUEUES);
                }
            }
            store.writeOpenPages(QUEUES);
            ConsumeQueueTest.forceAll(store);
            final ConsumeQueue[] before = queues.clone();
            store.close();

            open(pages, fileEntries);
            for (int i = 0; i < QUEUES; i++)
            {
                store.restore(queues[i], 0, before[i].maxOffset());
                assertEntries(queues[i]);
            }
            store.close();
        }
    }

    private void open(final int pages, final int fileEntries)
    {
        store = ConsumeQueueStore.open(LogFixture.context(storageIo, 4096)
            .set(QUEUE_PAGE_POOL, pages * 4096L).set(QUEUE_FILE_ENTRIES, fileEntries));
        System.arraycopy(store.queues("T", 1, QUEUES), 0, queues, 0, QUEUES);
    }

    private void work()
    {
        int workCount = 1;
        while (workCount > 0)
        {
            workCount = store.doWork(nowNs);
        }
    }

    private void appendToAll(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            for (final ConsumeQueue queue : queues)
            {
                append(queue, 1);
            }
        }
    }

    private static void append(final ConsumeQueue queue, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final long offset = queue.maxOffset();
            assertTrue(queue.append(offset, position(queue, offset), 64, offset), "no page");
        }
    }

    private void replay(final ConsumeQueue queue, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final long offset = queue.maxOffset();
            store.replay(queue, offset, position(queue, offset), 64, offset);
        }
    }

    private void assertEntries(final ConsumeQueue queue)
    {
        for (long offset = 0; offset < queue.maxOffset(); offset++)
        {
            if (ConsumeQueue.NOT_READY == queue.read(offset, entry))
            {
                store.doWork();
            }
            assertEquals(ConsumeQueue.FOUND, queue.read(offset, entry));
            assertEquals(position(queue, offset), entry.position());
        }
    }

    private static long position(final ConsumeQueue queue, final long offset)
    {
        return (offset * QUEUES + queue.queueId()) * 64;
    }
}
