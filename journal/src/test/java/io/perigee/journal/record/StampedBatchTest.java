package io.perigee.journal.record;

import com.sun.management.ThreadMXBean;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Each way to read a batch record gives the microseconds and the sender of each message. */
class StampedBatchTest
{
    private static final long POSITION = 1L << 35;
    private static final int[] NAME_LENGTHS = {0, 1, 15, 16, 47, 48, 143};
    /** Near the store time, at both limits of a header's field, and a year away. */
    private static final long[] DISTANCES_US = {0, 1 << 20, 1 << 21, 1L << 45};

    private final EntryReader reader = new EntryReader();
    private final List<List<Object>> expected = new ArrayList<>();

    @Test
    void shouldGiveTimesAndSenderInEachForm()
    {
        for (int seed = 0; seed < 1_000; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final UnsafeBuffer record = batch(random);
            assertEquals(RecordDefect.NONE, RecordVerifier.verifyHeader(record, 0, record.capacity()), "seed " + seed);
            assertEquals(RecordDefect.NONE, RecordVerifier.verifyEntries(record, 0, record.capacity()), "seed " + seed);

            assertEquals(expected, read(record), "seed " + seed);
            final List<Integer> distances = new ArrayList<>();
            final MessageCursor cursor = new MessageCursor().wrap(record, 0, POSITION);
            while (cursor.next())
            {
                assertEquals(expected.get(distances.size()), describe(cursor.view()), "seed " + seed);
                assertEquals(cursor.length(), cursor.view().length(), "seed " + seed);
                distances.add(cursor.distance());
            }

            final int first = random.nextInt(expected.size());
            assertEquals(
                expected.subList(first, expected.size()), read(excerpt(record, distances.get(first))), "seed " + seed);
        }
    }

    @Test
    void shouldGiveThemWithoutAllocating()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final SplittableRandom random = new SplittableRandom(1);
        long least = Long.MAX_VALUE;
        long sum = 0;
        for (int round = 0; round < 100; round++)
        {
            final UnsafeBuffer record = batch(random);
            assertTrue(reader.wrap(record, 0, record.capacity(), POSITION) && reader.moveTo(reader.firstOffset()));
            final RecordView view = reader.expand();
            final long before = threads.getCurrentThreadAllocatedBytes();
            sum += view.bornTimestampNs() - view.storeTimestampNs() + ("u".contentEquals(view.sender()) ? 1 : 0);
            final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            least = view.sender().isEmpty() ? least : Math.min(least, allocated);
        }
        assertEquals(0, least, "with the sum " + sum);
    }

    @Test
    void shouldFindEntriesAlikeThatDifferInTheirBornTimes()
    {
        int longest = 0;
        for (int seed = 0; seed < 100; seed++)
        {
            final UnsafeBuffer record = batch(new SplittableRandom(seed));
            longest = Math.max(
                longest, BatchLayout.countAlike(record, 0, RecordLayout.bodyOffset(record, 0), record.capacity()));
        }
        assertTrue(longest > 10, longest + " were alike");
    }

    @Test
    void shouldKeepTheStoreTimeBesideAnImpossibleBornTime()
    {
        for (final long bornUs : List.of(Long.MIN_VALUE, Long.MAX_VALUE))
        {
            assertEquals(999, RecordTimes.bornField(1_800_000_000_000_999L, bornUs) & 1023);
            assertEquals(Long.signum(bornUs), Long.signum(RecordTimes.bornField(1_800_000_000_000_999L, bornUs)));
        }
    }

    /** Also checks the copy that a handler gets when it reads the header of a message. */
    private List<List<Object>> read(final UnsafeBuffer record)
    {
        final List<List<Object>> messages = new ArrayList<>();
        assertTrue(reader.wrap(record, 0, record.capacity(), POSITION));
        for (boolean hasEntry = reader.moveTo(reader.firstOffset()); hasEntry;
            hasEntry = reader.expandNext() || reader.moveTo(reader.endOffset()))
        {
            final RecordView view = reader.expand();
            messages.add(describe(view));
            if (0 != messages.size() % 3)
            {
                final byte[] copy = new byte[view.length()];
                view.buffer().getBytes(view.offset(), copy);
                assertEquals(messages.getLast(), describe(new RecordView().wrap(new UnsafeBuffer(copy), 0)));
            }
        }
        return messages;
    }

    private static UnsafeBuffer excerpt(final UnsafeBuffer record, final int distance)
    {
        final BatchExcerpt excerpt = new BatchExcerpt();
        excerpt.measure(record, 0, distance, BatchExcerpt.Scope.TOPIC, Long.MAX_VALUE, 1 << 20, Long.MAX_VALUE);
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[excerpt.length()]);
        assertTrue(new BatchExcerpt().copy(record, 0, distance, POSITION, copy, 0, copy.capacity()));
        return copy;
    }

    private UnsafeBuffer batch(final SplittableRandom random)
    {
        final String name = "u".repeat(NAME_LENGTHS[random.nextInt(NAME_LENGTHS.length)]);
        final SenderField sender = new SenderField(name);
        final long storeUs = random.nextLong(1L << 50, 1L << 51);
        final long bornUs = storeUs + DISTANCES_US[random.nextInt(DISTANCES_US.length)] * random.nextInt(-1, 2) +
            random.nextInt(-2_000, 2_000);
        final boolean isPlain = random.nextBoolean();
        final BatchBuilder entries = new BatchBuilder();
        entries.begin(sender, 1, 0, 0);
        final List<String> payloads = new ArrayList<>();
        for (int i = random.nextInt(2, 30); i > 0; i--)
        {
            final int propertiesLength = isPlain || 0 == random.nextInt(4) ? 0 : 24;
            payloads.add("p".repeat(propertiesLength) + (isPlain ? 10 + i : "b".repeat(random.nextInt(20))));
            final UnsafeBuffer payload = new UnsafeBuffer(payloads.getLast().getBytes());
            assertTrue(entries.add(0, 0, 0, propertiesLength, payload, 0, payload.capacity()));
        }

        int entry = BatchLayout.FIRST_ENTRY_OFFSET + sender.length();
        final UnsafeBuffer record = new UnsafeBuffer(new byte[entry + entries.pack()]);
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(record);
        header.moveTo(0, 0, 0);
        header.type(entries.type()).termAndTopic(1, 1).storeTimestampAndQueue(storeUs / 1000, 0)
            .extension(random.nextInt(2), 0, 0, 0, RecordTimes.bornField(storeUs, bornUs)).stamp(sender);
        entries.write(record, entry);
        header.publish(record.capacity(), 0, 0);

        expected.clear();
        for (final String payload : payloads)
        {
            final short offsetUs = (short)random.nextInt();
            record.putShort(entry + BatchLayout.SHORT_HEADER_LENGTH - Short.BYTES, offsetUs);
            expected.add(List.of(POSITION + entry, storeUs * 1000, storeUs / 1000,
                (bornUs + offsetUs) * 1000, (bornUs + offsetUs) / 1000, name, payload));
            entry += BatchLayout.entryLength(record, entry);
        }
        return record;
    }

    private static List<Object> describe(final RecordView view)
    {
        return List.of(view.position(), view.storeTimestampNs(), view.storeTimestampMs(), view.bornTimestampNs(),
            view.bornTimestampMs(), view.sender().toString(),
            view.buffer().getStringWithoutLengthAscii(view.keysOffset(), view.propertiesLength() + view.bodyLength()));
    }
}
