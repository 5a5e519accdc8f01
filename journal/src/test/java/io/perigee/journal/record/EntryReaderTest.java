package io.perigee.journal.record;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EntryReaderTest
{
    private static final long POSITION = 1L << 35;
    private static final long STORE_MS = 1L << 40;
    private static final int SEEDS = 200;

    private final EntryReader reader = new EntryReader();
    private final BatchExcerpt excerpt = new BatchExcerpt();
    private int alikeCount;

    @Test
    void shouldShowEachEntryAsRecordThatMessageHasAlone()
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final TestBatch batch = batch(new SplittableRandom(seed));
            assertMessages(batch, batch.record(), 0, batch.messages().size(), seed);
        }
        assertTrue(alikeCount > SEEDS, alikeCount + " were alike");
    }

    @Test
    void shouldShowMessagesOfExcerptWithinItsLimits()
    {
        int messageCount = 0;
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final TestBatch batch = batch(random);
            final int first = random.nextInt(batch.messages().size());
            final int maxCount = random.nextInt(1, 20);
            final int maxLength = random.nextInt(600);
            final int credit = random.nextInt(1, 2000);
            excerpt.measure(batch.record(), 0, batch.distance(first), maxCount, maxLength, credit);
            final int end = first + excerpt.count();
            messageCount += excerpt.count();
            if (end > first)
            {
                assertTrue(excerpt.count() <= maxCount && excerpt.length() <= maxLength, "seed " + seed);
                assertEquals(lengthAlone(batch, first, end), excerpt.expandedLength(), "seed " + seed);
                assertTrue(lengthAlone(batch, first, end - 1) < credit, "seed " + seed);
                assertMessages(batch, copyExcerpt(batch, first), first, end, seed);
            }
        }
        assertTrue(messageCount > SEEDS, messageCount + " were in excerpts");
    }

    @Test
    void shouldStayWithinArbitraryBytes()
    {
        final SplittableRandom random = new SplittableRandom(1);
        int shownCount = 0;
        for (int i = 0; i < 10 * SEEDS; i++)
        {
            final UnsafeBuffer record = batch(random).record();
            for (int flips = random.nextInt(30); flips > 0; flips--)
            {
                record.putByte(random.nextInt(record.capacity()), (byte)random.nextInt());
            }
            excerpt.measure(record, 0, FIRST_ENTRY_OFFSET, Long.MAX_VALUE, Short.MAX_VALUE, Long.MAX_VALUE);
            assertTrue(excerpt.length() <= record.capacity(), "round " + i);

            assertTrue(reader.wrap(record, 0, record.capacity(), POSITION));
            for (int next = FIRST_ENTRY_OFFSET; reader.moveTo(next) && reader.isShort(); next = reader.endOffset())
            {
                final RecordView view = reader.expand();
                do
                {
                    assertTrue(reader.endOffset() <= record.capacity(), "round " + i);
                    assertEquals(reader.expandedLength(), RecordView.check(view.buffer(), 0, view.length()));
                    shownCount++;
                }
                while (reader.expandNextAlike());
            }
        }
        assertTrue(shownCount > SEEDS);
    }

    @Test
    void shouldNotContinueWithViewThatHandlerHasMoved()
    {
        final TestMessage message = new TestMessage(TestBatch.TOPIC_ID, 0, 0, 0, 0, STORE_MS, "", "", "0102");
        final UnsafeBuffer record = new TestBatch(0, 0, STORE_MS, List.of(message,
            new TestMessage(TestBatch.TOPIC_ID, 0, 1, 0, 0, STORE_MS, "", "", "0304"))).record();
        assertTrue(reader.wrap(record, 0, record.capacity(), POSITION) && reader.moveTo(FIRST_ENTRY_OFFSET));

        reader.expand().wrap(record, 0);
        assertFalse(reader.expandNextAlike());
        reader.expand();
        assertTrue(reader.expandNextAlike());
    }

    private void assertMessages(
        final TestBatch batch, final UnsafeBuffer record, final int first, final int end, final int seed)
    {
        assertTrue(reader.wrap(record, 0, record.capacity(), POSITION));
        RecordView view = null;
        for (int i = first; i < end; i++)
        {
            if (i > first && reader.expandNextAlike())
            {
                alikeCount++;
            }
            else
            {
                assertTrue(reader.moveTo(i == first ? FIRST_ENTRY_OFFSET : reader.endOffset()), "seed " + seed);
                view = reader.expand();
            }
            final UnsafeBuffer alone = batch.alone(i, POSITION + batch.distance(i));
            final byte[] bytes = new byte[view.length()];
            view.buffer().getBytes(view.offset(), bytes);
            assertArrayEquals(alone.byteArray(), bytes, "seed " + seed);
            assertEquals(RecordLayout.bodyOffset(alone, 0), view.bodyOffset(), "seed " + seed);
            assertEquals(RecordLayout.bodyLength(alone, 0), view.bodyLength(), "seed " + seed);
            assertEquals(view.queueOffset(), reader.queueOffset(), "seed " + seed);
        }
        assertFalse(reader.expandNextAlike() || reader.moveTo(reader.endOffset()), "seed " + seed);
    }

    private UnsafeBuffer copyExcerpt(final TestBatch batch, final int first)
    {
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[excerpt.length()]);
        copy.putBytes(0, batch.record(), 0, FIRST_ENTRY_OFFSET);
        copy.putBytes(FIRST_ENTRY_OFFSET, batch.record(), batch.distance(first), excerpt.length() - FIRST_ENTRY_OFFSET);
        BatchExcerpt.putHeader(copy, 0, excerpt.length(), POSITION);
        return copy;
    }

    private static int lengthAlone(final TestBatch batch, final int first, final int end)
    {
        return IntStream.range(first, end).map((i) -> batch.alone(i, 0).capacity()).sum();
    }

    /** Any batch, or one whose neighbours often have the same length and born time. */
    private static TestBatch batch(final SplittableRandom random)
    {
        final TestBatch any = TestBatch.random(random, new long[TestBatch.QUEUES], 30);
        final List<TestMessage> similar = IntStream.range(0, 30).mapToObj((i) -> new TestMessage(TestBatch.TOPIC_ID, 1,
            1000 + i, 3, 4, STORE_MS + i / 11, "", "", Integer.toHexString(16 + i).repeat(i / 7 * 3))).toList();

        return random.nextBoolean() ? any : new TestBatch(any.producerId(), any.sequence(), STORE_MS, similar);
    }
}
