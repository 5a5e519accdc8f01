package io.perigee.journal.queue;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.LogFixture;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import static io.perigee.journal.JournalContext.QUEUE_FILE_ENTRIES;
import static io.perigee.journal.JournalContext.QUEUE_PAGE_POOL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConsumeQueueTest
{
    private static final int FILE_ENTRIES = 400;

    private final SimulatedStorageIo storageIo = new SimulatedStorageIo();
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();

    @Test
    void shouldReadNewEntry()
    {
        try (ConsumeQueueStore store = open(64))
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            assertEquals(ConsumeQueue.ABSENT, queue.read(0, entry));
            assertTrue(queue.append(0, 4096, 144, -7));
            assertEquals(ConsumeQueue.FOUND, queue.read(0, entry));
            assertEquals(4096, entry.position());
            assertEquals(144, entry.length());
            assertEquals(-7, entry.tagHash());
            assertEquals(ConsumeQueue.ABSENT, queue.read(1, entry));
            assertEquals(ConsumeQueue.ABSENT, queue.read(-1, entry));
            assertEquals(1, queue.maxOffset());
            assertEquals(0, queue.minOffset());
            assertSame(queue, store.queue("T", 1, 0));
        }
    }

    @Test
    void shouldReadFromPagesAndFilesAlike()
    {
        try (ConsumeQueueStore store = open(64))
        {
            final ConsumeQueue queue = store.queue("T", 1, 3);
            for (int offset = 0; offset < 2100; offset++)
            {
                assertTrue(append(queue, offset));
                if (0 == offset % 450)
                {
                    store.doWork();
                }
            }
            assertEntries(queue, 0, 2100);
            store.doWork();
            assertEntries(queue, 0, 2100);
            assertEquals(List.of(PositionName.of(0), PositionName.of(8000), PositionName.of(16000),
                PositionName.of(24000), PositionName.of(32000)), storageIo.list(directory("T", 3)));
        }
    }

    @Test
    void shouldServeQueuesAndPlacesInTurnsFromFewKeptBlocks()
    {
        final ConsumeQueueEntry shared = new ConsumeQueueEntry(4);
        final SplittableRandom random = new SplittableRandom(1);
        try (ConsumeQueueStore store = open(64))
        {
            for (int step = 0; step < 30_000; step++)
            {
                final int queueId = random.nextInt(6);
                final ConsumeQueue queue = store.queue("T", 1, queueId);
                assertTrue(queue.append(queue.maxOffset(), position(queue.maxOffset()), 8, queueId));
                if (0 == step % 300)
                {
                    store.doWork();
                }

                final long offset = Math.max(0, queue.maxOffset() - 1 - random.nextInt(700));
                assertEquals(ConsumeQueue.FOUND, queue.read(offset, shared), "step " + step);
                assertEquals(position(offset), shared.position(), "step " + step);
                assertEquals(queueId, shared.tagHash(), "step " + step);
            }
        }
    }

    @Test
    void shouldKeepABlockUntilItsCheckChanges()
    {
        final ConsumeQueueEntry shared = new ConsumeQueueEntry(4);
        try (ConsumeQueueStore store = open(64))
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            for (int offset = 0; offset < FILE_ENTRIES; offset++)
            {
                assertTrue(append(queue, offset));
            }
            while (queue.isEntryInMemory(FILE_ENTRIES - 1))
            {
                store.doWork();
            }
            assertEquals(ConsumeQueue.FOUND, queue.read(0, shared));
            assertEquals(ConsumeQueue.FOUND, queue.read(FILE_ENTRIES - 1, shared));
            storageIo.flipBit(directory("T", 0).resolve(PositionName.of(0)), ConsumeQueueEntry.LENGTH, 0);

            assertEquals(ConsumeQueue.FOUND, queue.read(1, shared));
            assertEquals(position(1), shared.position());

            assertEquals(ConsumeQueue.NOT_READY, queue.read(1, entry));
            assertEquals(ConsumeQueue.FOUND, queue.read(FILE_ENTRIES - 1, shared));
            assertEquals(ConsumeQueue.NOT_READY, queue.read(1, shared));
        }
    }

    @Test
    void shouldNeedNoFileWithoutMessages()
    {
        try (ConsumeQueueStore store = open(64))
        {
            for (int queueId = 0; queueId < 10_000; queueId++)
            {
                assertEquals(0, store.queue("T", 1, queueId).maxOffset());
            }
        }
        assertEquals(0, storageIo.writeCount());
        assertFalse(storageIo.exists(LogFixture.DIRECTORY));
    }

    @Test
    void shouldFindOrCreateAllQueuesOfATopic()
    {
        try (ConsumeQueueStore store = open(64))
        {
            final ConsumeQueue known = store.queue("T", 1, 1);
            final ConsumeQueue[] queues = store.queues("T", 1, 3);
            assertEquals(3, queues.length);
            assertSame(known, queues[1]);
            for (int queueId = 0; queueId < 3; queueId++)
            {
                assertSame(queues[queueId], store.queue("T", 1, queueId));
                append(queues[queueId], 0);
            }
            // Each exactly once.
            assertFalse(store.writeOpenPages(2));
            assertTrue(store.writeOpenPages(1));
            for (int queueId = 0; queueId < 3; queueId++)
            {
                assertEquals(1, queues[queueId].files().endOffset());
            }
            assertSame(queues[2], store.queues("T", 1, 3)[2]);
            assertThrows(IllegalArgumentException.class, () -> store.queues("..", 1, 3));
        }
    }

    @Test
    void shouldNeedOneBlockForOneMessage()
    {
        final int queueCount = 500;
        try (ConsumeQueueStore store = ConsumeQueueStore.open(LogFixture.context(storageIo, 4096)))
        {
            for (int queueId = 0; queueId < queueCount; queueId++)
            {
                store.replay(store.queue("T", 1, queueId), 0, 0, 1, 0);
            }
        }
        final long bytes = Long.MAX_VALUE - storageIo.usableSpaceBytes(LogFixture.DIRECTORY);
        assertTrue(bytes > 0 && bytes * (10_000 / queueCount) < 1L << 30, bytes + " bytes");
        assertTrue(storageIo.open(directory("T", 7).resolve(PositionName.of(0))).lengthBytes() <= 16_000);
    }

    @Test
    void shouldRejectEntryWithoutFreePage()
    {
        try (ConsumeQueueStore store = open(64))
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            int offset = 0;
            while (append(queue, offset))
            {
                offset++;
            }
            assertEquals(64 * ConsumeQueuePage.ENTRIES, offset);
            assertFalse(append(queue, offset));
            assertEntries(queue, 0, offset);
            assertTrue(store.doWork() > 0);
            assertTrue(append(queue, offset));
            assertEntries(queue, 0, offset + 1);
        }
    }

    @Test
    @Tag("long")
    void shouldBoundThePagesOfOneQueue()
    {
        try (ConsumeQueueStore store = open(2 * ConsumeQueue.PAGE_SLOTS))
        {
            final int entries = ConsumeQueuePage.ENTRIES;
            // A high rate in another queue lets the pool grow to its bound.
            store.doWork(0);
            final ConsumeQueue other = store.queue("T", 1, 1);
            while (append(other, (int)other.maxOffset()))
            {
                assertTrue(other.maxOffset() > 0);
            }
            store.doWork(ConsumeQueuePageWriter.INTERVAL_NS);
            while (store.doWork() > 0)
            {
                assertTrue(storageIo.writeCount() > 0);
            }

            final ConsumeQueue queue = store.queue("T", 1, 0);
            int offset = 0;
            while (append(queue, offset))
            {
                offset++;
            }
            assertEquals(ConsumeQueue.PAGE_SLOTS * entries, offset);
            assertEntries(queue, 0, offset);
            assertTrue(store.doWork() > 0);
            assertTrue(append(queue, offset));
            // The first files were closed for the later ones.
            assertEntries(queue, offset - 500 * entries, offset + 1);
        }
    }

    @Test
    void shouldBufferEntriesWhileHousekeepingWaits()
    {
        try (ConsumeQueueStore store = open(16 * 1024))
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            for (int offset = 0; offset < 400_000; offset++)
            {
                assertTrue(append(queue, offset), "no room for entry " + offset);
            }
        }
    }

    @Test
    void shouldServeMoreQueuesThanThereArePages()
    {
        final int queueCount = 200;
        try (ConsumeQueueStore store = open(64))
        {
            for (int round = 0; round < 5; round++)
            {
                for (int queueId = 0; queueId < queueCount; queueId++)
                {
                    final ConsumeQueue queue = store.queue("T", 1, queueId);
                    for (int i = 0; i < 7; i++)
                    {
                        final int offset = round * 7 + i;
                        store.replay(queue, offset, position(offset), offset + 1, offset * 3L);
                    }
                }
            }
            for (int queueId = 0; queueId < queueCount; queueId++)
            {
                assertEntries(store.queue("T", 1, queueId), 0, 35);
            }
        }
    }

    @Test
    void shouldIgnoreRepeatedEntries()
    {
        try (ConsumeQueueStore store = open(64))
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            for (int offset = 0; offset < 10; offset++)
            {
                append(queue, offset);
            }
            assertTrue(queue.append(5, 1, 1, 1));
            assertEntries(queue, 0, 10);
            assertThrows(JournalException.class, () -> queue.append(11, 1, 1, 1));
        }
    }

    @Test
    void shouldStartAtAnyOffset()
    {
        try (ConsumeQueueStore store = open(64))
        {
            final ConsumeQueue queue = store.queue("T", 1, 0);
            for (int offset = 1234; offset < 2000; offset++)
            {
                assertTrue(append(queue, offset));
            }
            assertEquals(1234, queue.minOffset());
            assertEquals(ConsumeQueue.ABSENT, queue.read(1233, entry));
            assertEntries(queue, 1234, 2000);
            store.doWork();
            assertEntries(queue, 1234, 2000);
        }
    }

    @Test
    void shouldReplayOverFiles()
    {
        final List<Integer> lengths = new ArrayList<>(List.of(450, 1000, 999));
        for (final int length : lengths)
        {
            try (ConsumeQueueStore store = open(64))
            {
                final ConsumeQueue queue = store.queue("T", 1, 0);
                for (int offset = 0; offset < length; offset++)
                {
                    store.replay(queue, offset, position(offset), offset + 1, offset * 3L);
                }
                assertEntries(queue, 0, length);
                assertEquals(ConsumeQueue.ABSENT, queue.read(length, entry));
            }
        }
        assertEquals(3, storageIo.list(directory("T", 0)).size());
        assertEquals(999, storageIo.open(directory("T", 0).resolve(PositionName.of(16000))).map(0, 8000)
            .buffer().getInt(198 * ConsumeQueueEntry.LENGTH + 8));
    }

    @Test
    void shouldReplayAfterCrash()
    {
        for (int seed = 0; seed < 30; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            for (int round = 0; round < 4; round++)
            {
                final ConsumeQueueStore store = open(64);
                final ConsumeQueue queue = store.queue("T", 1, 0);
                final int length = random.nextInt(1500);
                for (int offset = 0; offset < length; offset++)
                {
                    store.replay(queue, offset, position(offset), offset + 1, offset * 3L);
                }
                assertEntries(queue, 0, length);
                storageIo.crash(random);
            }
        }
    }

    @Test
    void shouldDeleteQueuesWithAllFiles()
    {
        try (ConsumeQueueStore store = open(64))
        {
            final ConsumeQueue[] queues = store.queues("T", 1, 2);
            final ConsumeQueue other = store.queue("U", 2, 0);
            for (int offset = 0; offset < 2 * FILE_ENTRIES + 10; offset++)
            {
                assertTrue(append(queues[0], offset));
                assertTrue(append(other, offset));
                store.doWork();
            }
            assertTrue(store.writeOpenPages(10));
            forceAll(store);
            assertTrue(storageIo.exists(directory("T", 0)));
            store.delete(List.of(queues));

            assertFalse(storageIo.exists(directory("T", 0).getParent()));
            assertEquals(ConsumeQueue.ABSENT, queues[0].read(2 * FILE_ENTRIES + 5, entry));
            assertEquals(queues[0].maxOffset(), queues[0].minOffset());
            assertEntries(other, 0, 2 * FILE_ENTRIES + 10);
            forceAll(store);
            final String later = ConsumeQueueStore.laterDirectory("T", 7);
            assertEquals(0, store.queues(later, 7, 1)[0].maxOffset());
            assertThrows(IllegalArgumentException.class, () -> store.queues(".7", 7, 1));
        }
        // Nor does its open page come back when the store is closed.
        assertFalse(storageIo.exists(directory("T", 0).getParent()));
    }

    @Test
    void shouldRefuseNamesThatAreNoTopics()
    {
        try (ConsumeQueueStore store = open(64))
        {
            for (final String name : new String[]{"", "..", "a/b", "a b", "x".repeat(128), "\u00fc"})
            {
                assertThrows(IllegalArgumentException.class, () -> store.queue(name, 1, 0));
            }
            assertThrows(IllegalArgumentException.class, () -> store.queue("T", 1, -1));
            store.queue("%RETRY%group-1_x", 1, 0);
        }
    }

    private ConsumeQueueStore open(final int pages)
    {
        final JournalContext context = LogFixture.context(storageIo, 4096);
        context.set(QUEUE_PAGE_POOL, pages * 4096L).set(QUEUE_FILE_ENTRIES, FILE_ENTRIES);
        return ConsumeQueueStore.open(context);
    }

    private static boolean append(final ConsumeQueue queue, final long offset)
    {
        return queue.append(offset, position(offset), (int)offset + 1, offset * 3);
    }

    private static long position(final long offset)
    {
        return offset * 144;
    }

    private void assertEntries(final ConsumeQueue queue, final int from, final int to)
    {
        for (int offset = from; offset < to; offset++)
        {
            assertEquals(ConsumeQueue.FOUND, queue.read(offset, entry));
            assertEquals(position(offset), entry.position());
            assertEquals(offset + 1, entry.length());
            assertEquals(offset * 3L, entry.tagHash());
        }
    }

    private static Path directory(final String topic, final int queueId)
    {
        return LogFixture.DIRECTORY.resolve(DirectoryLayout.CONSUME_QUEUES)
            .resolve(topic).resolve(Integer.toString(queueId));
    }

    static void forceAll(final ConsumeQueueStore store)
    {
        boolean isDone = false;
        while (!isDone)
        {
            isDone = store.force();
        }
    }
}
