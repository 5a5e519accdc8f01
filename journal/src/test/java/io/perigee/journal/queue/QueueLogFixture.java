package io.perigee.journal.queue;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogFixture;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.journal.JournalContext.QUEUE_FILE_ENTRIES;
import static io.perigee.journal.JournalContext.QUEUE_PAGE_POOL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A log with the consume queues of one topic, over several runs of its process, all on one thread. Every message is
 * forced at once and remembered for comparison.
 */
final class QueueLogFixture
{
    static final int TOPIC_ID = 7;
    static final int FILE_ENTRIES = 400;
    static final int QUEUES = 3;
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int MAX_CYCLES = 100_000;

    final SimulatedStorageIo storageIo = new SimulatedStorageIo();
    final List<List<long[]>> expected = new ArrayList<>();
    ConsumeQueueStore store;
    CommitLog log;
    private final long[] checkpointOffsets = new long[QUEUES];
    private final long[] checkpointMinOffsets = new long[QUEUES];
    private final long[] replayedOffsets = new long[QUEUES];
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private long durablePosition;

    QueueLogFixture()
    {
        for (int i = 0; i < QUEUES; i++)
        {
            expected.add(new ArrayList<>());
        }
        storageIo.createDirectories(LogFixture.DIRECTORY, true);
        start();
    }

    /** Start the process: queues as of the checkpoint, then entries for the rest of the log. */
    void start()
    {
        final JournalContext context = LogFixture.context(storageIo, SEGMENT_LENGTH);
        context.set(QUEUE_PAGE_POOL, 64 * 4096L).set(QUEUE_FILE_ENTRIES, FILE_ENTRIES);
        store = ConsumeQueueStore.open(context);
        for (int i = 0; i < QUEUES; i++)
        {
            store.restore(queue(i), checkpointMinOffsets[i], checkpointOffsets[i]);
            replayedOffsets[i] = checkpointOffsets[i];
        }
        log = LogFixture.open(context, this::replay);
        log.appender().term(log.lastTerm() + 1);
        durablePosition = log.recoveredPosition();
        store.log(log);
    }

    ConsumeQueue queue(final int queueId)
    {
        return store.queue("T", TOPIC_ID, queueId);
    }

    Path directory(final int queueId)
    {
        return LogFixture.DIRECTORY.resolve(DirectoryLayout.CONSUME_QUEUES).resolve("T").resolve("" + queueId);
    }

    Path file(final int queueId, final int index)
    {
        return directory(queueId).resolve(PositionName.of((long)index * FILE_ENTRIES * ConsumeQueueEntry.LENGTH));
    }

    Path checks(final int queueId, final int index)
    {
        return file(queueId, index).resolveSibling(file(queueId, index).getFileName() + ConsumeQueueFile.CHECKS_SUFFIX);
    }

    /** Append messages to a queue, force them and index them. */
    void append(final int queueId, final int count)
    {
        append(queueId, count, true);
    }

    /** Append and force messages that are never committed, and so get no entries. */
    void appendUncommitted(final int queueId, final int count)
    {
        append(queueId, count, false);
        final List<long[]> entries = expected.get(queueId);
        entries.subList(entries.size() - count, entries.size()).clear();
    }

    private void append(final int queueId, final int count, final boolean isCommitted)
    {
        for (int i = 0; i < count; i++)
        {
            final List<long[]> entries = expected.get(queueId);
            final int payloadLength = 8 + (entries.size() * 7 + queueId) % 60;
            LogFixture.claim(log, payloadLength);

            final long tagHash = entries.size() * 31L + queueId;
            log.appender().header().type(RecordType.MESSAGE)
                .termAndTopic(0, TOPIC_ID)
                .queueOffset(entries.size())
                .storeTimestampAndQueue(0, queueId)
                .tagHashAndUserFlag(tagHash, 0)
                .bornDelayAndLengths(0, 0, 0);
            final long position = log.appender().position();
            final long end = log.appender().publish(durablePosition);
            entries.add(new long[]{position, end - position, tagHash});
            if (isCommitted)
            {
                store.replay(queue(queueId), entries.size() - 1, position, (int)(end - position), tagHash);
            }
        }
        durablePosition = log.appendPosition();
        log.flusher().force(durablePosition);
    }

    void checkpoint()
    {
        final long[] offsets = new long[QUEUES];
        final long[] minOffsets = new long[QUEUES];
        for (int i = 0; i < QUEUES; i++)
        {
            offsets[i] = expected.get(i).size();
            minOffsets[i] = queue(i).minOffset();
        }
        while (!store.writeOpenPages(1))
        {
            store.doWork();
        }
        while (!store.force())
        {
            store.doWork();
        }
        System.arraycopy(offsets, 0, checkpointOffsets, 0, QUEUES);
        System.arraycopy(minOffsets, 0, checkpointMinOffsets, 0, QUEUES);
    }

    /** Write a checkpoint and close. */
    void stop()
    {
        checkpoint();
        store.close();
        log.close();
    }

    /** Assert that every entry is readable and correct. */
    void assertReadable()
    {
        for (int queueId = 0; queueId < QUEUES; queueId++)
        {
            final ConsumeQueue queue = queue(queueId);
            assertEquals(expected.get(queueId).size(), queue.maxOffset());
            for (long offset = queue.minOffset(); offset < queue.maxOffset(); offset++)
            {
                assertEntry(queueId, offset);
            }
        }
    }

    /** Assert that an entry is readable, perhaps after a rebuild, and correct. */
    void assertEntry(final int queueId, final long offset)
    {
        final String name = "queue " + queueId + " offset " + offset;
        assertEquals(ConsumeQueue.FOUND, read(queueId, offset), name);
        final long[] wanted = expected.get(queueId).get((int)offset);
        assertEquals(wanted[0], entry.position(), name);
        assertEquals(wanted[1], entry.length(), name);
        assertEquals(wanted[2], entry.tagHash(), name);
    }

    int read(final int queueId, final long offset)
    {
        int result = queue(queueId).read(offset, entry);
        for (int i = 0; i < MAX_CYCLES && ConsumeQueue.NOT_READY == result; i++)
        {
            final long readiness = store.readiness();
            while (readiness == store.readiness())
            {
                assertTrue(store.doWork() > 0, "nobody repairs offset " + offset + " of queue " + queueId);
            }
            result = queue(queueId).read(offset, entry);
        }
        return result;
    }

    ConsumeQueueEntry entry()
    {
        return entry;
    }

    /** Remove the log before a position. */
    void trim(final long position)
    {
        int workCount = store.trim(position) ? 0 : 1;
        for (int i = 0; i < MAX_CYCLES && (0 == i || workCount > 0); i++)
        {
            workCount = store.doWork();
        }
        assertTrue(store.trim(position));
    }

    private void replay(final LogReader record)
    {
        final UnsafeBuffer buffer = record.buffer();
        final int offset = record.offset();
        if (RecordType.MESSAGE == RecordLayout.type(buffer, offset))
        {
            final int queueId = RecordLayout.queueId(buffer, offset);
            final long queueOffset = RecordLayout.queueOffset(buffer, offset);
            if (queueOffset >= replayedOffsets[queueId])
            {
                replayedOffsets[queueId] = queueOffset + 1;
                store.replay(queue(queueId), queueOffset, record.position(), record.length(),
                    RecordLayout.tagHash(buffer, offset));
            }
        }
    }
}
