package io.perigee.journal.queue;

import io.perigee.journal.log.LogFixture;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.LimitedStorage;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * More queues with messages than their process may open files.
 */
class ConsumeQueueFilesTest
{
    private static final int LIMIT = 32;
    private static final int QUEUES = 4 * LIMIT;
    private static final int ENTRIES = ConsumeQueuePage.ENTRIES + 10;

    private final SimulatedStorageIo disk = new SimulatedStorageIo();
    private final LimitedStorage process = new LimitedStorage(disk, LIMIT);

    @Test
    void shouldServeReadersOfAllQueuesAtOnce()
    {
        disk.createDirectories(LogFixture.DIRECTORY, true);
        try (ConsumeQueueStore store = ConsumeQueueStore.open(LogFixture.context(process.storageIo, 4096)))
        {
            final List<ConsumeQueue> waiting = new ArrayList<>(List.of(store.queues("T", 1, QUEUES)));
            for (int i = 0; i < QUEUES * ENTRIES; i++)
            {
                store.replay(waiting.get(i % QUEUES), i / QUEUES, i, RecordLayout.HEADER_LENGTH, 0);
            }
            store.doWork();
            assertTrue(store.writeOpenPages(QUEUES));
            assertTrue(IntStream.range(0, 4 * QUEUES).anyMatch((i) -> store.force()));

            final ConsumeQueueEntry entry = new ConsumeQueueEntry();
            for (int round = 0; round < QUEUES; round++)
            {
                waiting.removeIf((queue) ->
                    ConsumeQueue.FOUND == queue.read(0, entry) && queue.queueId() == entry.position());
                store.doWork();
            }
            assertEquals(List.of(), waiting);
        }
        assertEquals(0, process.openFiles.get());
    }
}
