package io.perigee.journal.queue;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.LogFixture;
import io.perigee.journal.storage.FileStorageIo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import static io.perigee.journal.JournalContext.DIRECTORY;
import static io.perigee.journal.JournalContext.QUEUE_FILE_ENTRIES;
import static io.perigee.journal.JournalContext.QUEUE_PAGE_POOL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Dispatcher, delivery and housekeeping on three threads, with so few pages that they are recycled under the reader.
 */
class ConsumeQueueConcurrencyTest
{
    private static final long ENTRIES = 1_000_000;
    private static final int QUEUES = 3;
    private static final int LAG = 500;
    private static final int FILE_ENTRIES = 2000;
    private static final int KEPT = 50_000;
    private static final int REQUEST_CYCLES = 500_000;

    @TempDir
    Path directory;

    @Test
    void shouldNotReadRecycledPage() throws Exception
    {
        final JournalContext context = LogFixture.context(new FileStorageIo(), 4096).set(DIRECTORY, directory);
        context.set(QUEUE_PAGE_POOL, 64 * 4096L).set(QUEUE_FILE_ENTRIES, FILE_ENTRIES);
        final AtomicBoolean isDone = new AtomicBoolean();
        final ExecutorService executor = Executors.newFixedThreadPool(2);
        try (ConsumeQueueStore store = ConsumeQueueStore.open(context))
        {
            final ConsumeQueue[] queues = new ConsumeQueue[QUEUES];
            for (int i = 0; i < QUEUES; i++)
            {
                queues[i] = store.queue("T", 1, i);
            }
            final Future<?> housekeeping = executor.submit(() -> work(store, isDone));
            final Future<Long> reader = executor.submit(() -> read(queues, isDone));
            append(queues, housekeeping);
            isDone.set(true);
            assertTrue(reader.get(10, TimeUnit.SECONDS) > 0);
            housekeeping.get(10, TimeUnit.SECONDS);
        }
        finally
        {
            isDone.set(true);
            executor.shutdown();
            assertTrue(executor.awaitTermination(10, TimeUnit.SECONDS));
        }
    }

    /** The files of the queue are missing, so that each read is a new request as soon as the last one is served. */
    @Test
    void shouldServeRequestsWhileAReaderAddsOne() throws Exception
    {
        final JournalContext context = LogFixture.context(new FileStorageIo(), 4096).set(DIRECTORY, directory);
        final ExecutorService executor = Executors.newSingleThreadExecutor();
        try (ConsumeQueueStore store = ConsumeQueueStore.open(context))
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            store.restore(queue, 0, 1);
            final Future<?> housekeeping = executor.submit(() ->
            {
                for (int i = 0; i < REQUEST_CYCLES; i++)
                {
                    store.doWork();
                }
            });

            final ConsumeQueueEntry entry = new ConsumeQueueEntry();
            while (!housekeeping.isDone())
            {
                assertEquals(ConsumeQueue.NOT_READY, queue.read(0, entry));
            }
            housekeeping.get();
        }
        finally
        {
            executor.shutdown();
        }
    }

    private static void append(final ConsumeQueue[] queues, final Future<?> housekeeping)
    {
        for (long i = 0; i < ENTRIES; i++)
        {
            final int queueId = (int)(i % QUEUES);
            final long offset = i / QUEUES;
            while (!queues[queueId].append(offset, offset * 8, (int)offset, offset * QUEUES + queueId))
            {
                assertTrue(!housekeeping.isDone(), "housekeeping has failed");
                Thread.yield();
            }
        }
    }

    /** Housekeeping with checkpoints and retention, which delete files while the reader uses them. */
    private static void work(final ConsumeQueueStore store, final AtomicBoolean isDone)
    {
        boolean isWritten = false;
        long minPosition = 0;
        for (long cycle = 0; !isDone.get(); cycle++)
        {
            if (0 == store.doWork())
            {
                Thread.yield();
            }
            if (0 == cycle % 64)
            {
                isWritten = isWritten ? !store.force() : store.writeOpenPages(QUEUES);
                final long max = store.queue("T", 1, 0).maxOffset();
                minPosition = Math.max(minPosition, (max - KEPT) * 8);
                store.trim(minPosition);
            }
        }
    }

    private static long read(final ConsumeQueue[] queues, final AtomicBoolean isDone)
    {
        final ConsumeQueueEntry entry = new ConsumeQueueEntry();
        final SplittableRandom random = new SplittableRandom(1);
        long count = 0;
        while (!isDone.get())
        {
            final int queueId = random.nextInt(QUEUES);
            final long max = queues[queueId].maxOffset();
            if (max > 0)
            {
                final long offset = Math.max(0, max - 1 - random.nextInt(0 == random.nextInt(9) ? 100_000 : LAG));
                final int result = queues[queueId].read(offset, entry);
                if (ConsumeQueue.ABSENT == result)
                {
                    assertTrue(offset < queues[queueId].minOffset());
                }
                else
                {
                    assertEquals(ConsumeQueue.FOUND, result);
                    assertEquals(offset * 8, entry.position());
                    assertEquals((int)offset, entry.length());
                    assertEquals(offset * QUEUES + queueId, entry.tagHash());
                    count++;
                }
            }
        }
        return count;
    }
}
