package io.perigee.journal.queue;

import io.perigee.journal.log.LogFixture;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.TestBatch;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BatchRecordRebuildTest
{
    private static final int BLOCK = ConsumeQueuePage.ENTRIES;
    /** Indexes in the expected entries of the fixture. */
    private static final int DISTANCE = 3;
    private static final int RECORD_POSITION = 4;

    private final QueueLogFixture fixture = new QueueLogFixture();
    private final List<long[]> expected = fixture.expected.get(0);

    @BeforeEach
    void fill()
    {
        final SplittableRandom random = new SplittableRandom(2);
        final long[] nextOffsets = new long[QueueLogFixture.QUEUES];
        while (nextOffsets[0] < 3 * BLOCK)
        {
            TestBatch.random(random, nextOffsets, 20).append(fixture.log);
        }
        fixture.log.flusher().force(fixture.log.appendPosition());
        try (LogReader reader = fixture.log.newReader())
        {
            while (reader.next(fixture.log.appendPosition()) > 0)
            {
                dispatch(new MessageCursor().wrap(reader.buffer(), reader.offset(), reader.position()));
            }
        }
        fixture.stop();
        assertEquals(expected.get(BLOCK - 1)[RECORD_POSITION], expected.get(BLOCK)[RECORD_POSITION]);
        fixture.storageIo.flipBit(fixture.checks(0, 0), ConsumeQueueFile.CHECK_LENGTH + Integer.BYTES, 0);
    }

    @Test
    void shouldRebuildBlockThatStartsInsideBatchRecord()
    {
        fixture.start();
        for (int offset = 0; offset < expected.size(); offset++)
        {
            fixture.assertEntry(0, offset);
            assertEquals(expected.get(offset)[DISTANCE], fixture.entry().distance());
        }
        assertEquals(1, fixture.store.repairedBlocks());
    }

    @Test
    void shouldLoseOnlyEntriesOfDamagedBatchRecord()
    {
        final long damaged = expected.get(BLOCK + BLOCK / 2)[RECORD_POSITION];
        fixture.start();
        fixture.storageIo.flipBit(
            LogFixture.DIRECTORY.resolve(DirectoryLayout.COMMIT_LOG).resolve(PositionName.of(0)), damaged + 100, 0);

        for (int offset = BLOCK; offset < 2 * BLOCK; offset++)
        {
            if (damaged == expected.get(offset)[RECORD_POSITION])
            {
                assertEquals(ConsumeQueue.FOUND, fixture.read(0, offset));
                assertTrue(fixture.entry().isLost());
                assertEquals(damaged, fixture.entry().position());
            }
            else
            {
                fixture.assertEntry(0, offset);
            }
        }
    }

    private void dispatch(final MessageCursor message)
    {
        while (message.next())
        {
            fixture.expected.get(message.queueId()).add(new long[] {message.position(), message.length(),
                message.tagHash(), message.distance(), message.position() - message.distance()});
            while (!fixture.queue(message.queueId()).append(
                message.queueOffset(), message.position(), message.length(), message.tagHash(), message.distance()))
            {
                fixture.store.doWork();
            }
        }
    }
}
