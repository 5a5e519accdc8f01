package io.perigee.journal.record;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BatchLayoutTest
{
    private static final long POSITION = 1L << 35;
    private static final int SEEDS = 200;

    private final MessageCursor cursor = new MessageCursor();

    @Test
    void shouldExpandEntryToRecordThatMessageHasAlone()
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final TestBatch batch = batch(new SplittableRandom(seed));
            final UnsafeBuffer record = batch.record();
            assertEquals(RecordDefect.NONE, RecordVerifier.verifyHeader(record, 0, record.capacity()));
            assertTrue(BatchLayout.hasValidEntries(record, 0, record.capacity()));

            cursor.wrap(record, 0, POSITION);
            for (int i = 0; i < batch.messages().size(); i++)
            {
                final TestMessage message = batch.messages().get(i);
                assertTrue(cursor.next());
                assertEquals(POSITION + batch.distance(i), cursor.position());
                assertEquals(message.queueId(), cursor.queueId());
                assertEquals(message.queueOffset(), cursor.queueOffset());
                assertEquals(message.tagHash(), cursor.tagHash());
                assertArrayEquals(batch.alone(i, cursor.position()).byteArray(),
                    Arrays.copyOf(cursor.view().buffer().byteArray(), cursor.length()), "seed " + seed);
            }
            assertFalse(cursor.next());
        }
    }

    @Test
    void shouldAcceptOnlyEntriesThatAreSafeToRead()
    {
        int acceptedCount = 0;
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final UnsafeBuffer record = batch(random).record();
            for (int i = random.nextInt(1, 20); i > 0; i--)
            {
                final int index = random.nextInt(BatchLayout.FIRST_ENTRY_OFFSET, record.capacity());
                record.putByte(index, (byte)random.nextInt());
            }
            if (BatchLayout.hasValidEntries(record, 0, record.capacity()))
            {
                acceptedCount++;
                int length = BatchLayout.FIRST_ENTRY_OFFSET;
                for (cursor.wrap(record, 0, POSITION); cursor.next(); length += cursor.storedLength())
                {
                    assertEquals(cursor.length(), RecordView.check(cursor.view().buffer(), 0, cursor.length()));
                }
                assertEquals(record.capacity(), length, "seed " + seed);
            }
        }
        assertTrue(acceptedCount > 0 && acceptedCount < SEEDS, acceptedCount + " were accepted");
    }

    @Test
    void shouldExpandArbitraryBytesWithinGivenLength()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final UnsafeBuffer source = new UnsafeBuffer(new byte[512]);
        int expandedCount = 0;
        for (int i = 0; i < 10 * SEEDS; i++)
        {
            random.nextBytes(source.byteArray());
            final int entry = random.nextInt(BatchLayout.FIRST_ENTRY_OFFSET, source.capacity()) & -Long.BYTES;
            source.putShort(entry + Integer.BYTES, (short)random.nextInt(300));
            final int length =
                BatchLayout.expandedLength(new UnsafeBuffer(Arrays.copyOf(source.byteArray(), 1024)), 0, entry);
            final UnsafeBuffer target = new UnsafeBuffer(new byte[length]);

            assertFalse(BatchLayout.hasValidEntries(source, 0, source.capacity()));
            assertFalse(BatchLayout.expand(source, 0, entry, POSITION, target, 0, length - Long.BYTES));
            expandedCount += BatchLayout.expand(source, 0, entry, POSITION, target, 0, length) ? 1 : 0;
        }
        assertTrue(expandedCount > 0);
    }

    @Test
    void shouldRejectHeaderWithOtherFlagsOrAttributes()
    {
        for (final int bit : new int[] {RecordLayout.FLAGS_OFFSET * 8, RecordLayout.FLAGS_OFFSET * 8 + 4,
            RecordLayout.FLAGS_OFFSET * 8 + 5, RecordLayout.KEYS_LENGTH_OFFSET * 8,
            RecordLayout.PROPERTIES_LENGTH_OFFSET * 8, RecordLayout.LENGTH_OFFSET * 8 + 14})
        {
            final UnsafeBuffer record = batch(new SplittableRandom(bit)).record();
            record.byteArray()[bit / 8] ^= (byte)(1 << bit % 8);
            assertEquals(RecordDefect.HEADER, RecordVerifier.verifyHeader(record, 0, Integer.MAX_VALUE), "bit " + bit);
        }
    }

    private static TestBatch batch(final SplittableRandom random)
    {
        return TestBatch.random(random, random.longs(TestBatch.QUEUES, 0, 1L << 47).toArray(), 30);
    }
}
