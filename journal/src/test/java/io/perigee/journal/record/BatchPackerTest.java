package io.perigee.journal.record;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BatchPackerTest
{
    private static final long STORE_MS = 1L << 40;
    private static final int SEEDS = 500;
    private static final int GUARD_LENGTH = 1024;

    private final MessageCursor cursor = new MessageCursor();
    private final EntryReader reader = new EntryReader();

    @Test
    void shouldShowEachMessageAsItWasSent()
    {
        int deltaCount = 0;
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final TestBatch batch = batch(new SplittableRandom(seed));
            final UnsafeBuffer record = batch.record();
            assertTrue(BatchLayout.hasValidEntries(record, 0, record.capacity()), "seed " + seed);
            assertTrue(reader.wrap(record, 0, record.capacity(), 0));
            cursor.wrap(record, 0, 0);
            for (int i = 0; i < batch.messages().size(); i++)
            {
                final TestMessage message = batch.messages().get(i);
                assertTrue(cursor.next() && reader.moveTo(cursor.distance()), "seed " + seed);
                assertArrayEquals(batch.alone(i, cursor.position()).byteArray(),
                    Arrays.copyOf(cursor.view().buffer().byteArray(), cursor.length()), "seed " + seed);
                assertEquals(message, TestMessage.of(reader.expand()), "seed " + seed);
                assertEquals(message, fieldsOfCursor(record, message), "seed " + seed);
                assertEquals(message.queueOffset(), reader.queueOffset(), "seed " + seed);
                assertAlike(record, cursor.distance());
                deltaCount += BatchLayout.isDelta(record, cursor.distance()) ? 1 : 0;
            }
            assertFalse(cursor.next());
        }
        assertTrue(deltaCount > SEEDS, deltaCount + " were delta entries");
    }

    @Test
    void shouldStoreOnlyThePartOfThePropertiesThatDiffers()
    {
        for (int prefix = 0; prefix < 20; prefix++)
        {
            for (int suffix = 0; suffix < 20; suffix++)
            {
                final TestBatch batch = pair("aa".repeat(prefix) + "%s" + "bb".repeat(suffix));
                assertEquals(16, batch.length() - batch.distance(1), prefix + " and " + suffix);
            }
        }
    }

    @Test
    void shouldRejectDeltaEntryInRecordThatIsNotPacked()
    {
        final UnsafeBuffer record = pair("%s").record();
        assertEquals(RecordDefect.NONE, RecordVerifier.verifyEntries(record, 0, record.capacity()));

        record.putByte(RecordLayout.TYPE_OFFSET, (byte)RecordType.BATCH);
        assertEquals(RecordDefect.ENTRIES, RecordVerifier.verifyEntries(record, 0, record.capacity()));
    }

    @Test
    void shouldStayWithinRecordAndTargetIfHeadersAreDamaged()
    {
        int acceptedCount = 0;
        for (int seed = 0; seed < 4 * SEEDS; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final UnsafeBuffer record = batch(random).record();
            final List<Integer> entries = new ArrayList<>();
            cursor.wrap(record, 0, 0);
            while (cursor.next())
            {
                entries.add(cursor.distance());
            }
            for (int i = random.nextInt(1, 3); i > 0; i--)
            {
                final int index = entries.get(random.nextInt(entries.size())) + random.nextInt(32);
                record.byteArray()[Math.min(index, record.capacity() - 1)] ^= (byte)(1 << random.nextInt(Byte.SIZE));
            }

            final boolean isValid = BatchLayout.hasValidEntries(record, 0, record.capacity());
            acceptedCount += isValid ? 1 : 0;
            assertTrue(reader.wrap(record, 0, record.capacity(), 0));
            int entry = FIRST_ENTRY_OFFSET;
            for (; reader.moveTo(entry); entry = reader.endOffset())
            {
                final int length = reader.expandedLength();
                final UnsafeBuffer copy = expandBetweenGuards(record, entry, length, (byte)0);
                assertEquals(copy, expandBetweenGuards(record, entry, length, (byte)-1), "seed " + seed);
                assertTrue(!isValid || length == RecordView.check(copy, 0, length), "seed " + seed);
            }
            assertTrue(!isValid || record.capacity() == entry, "seed " + seed);
        }
        assertTrue(acceptedCount > SEEDS && acceptedCount < 3 * SEEDS, acceptedCount + " were accepted");
    }

    /** The guards surround the source, and follow the target. */
    private static UnsafeBuffer expandBetweenGuards(
        final UnsafeBuffer record, final int entry, final int length, final byte guard)
    {
        final byte[] source = new byte[record.capacity() + 2 * GUARD_LENGTH];
        final byte[] target = new byte[length + GUARD_LENGTH];
        Arrays.fill(source, guard);
        Arrays.fill(target, guard);
        record.getBytes(0, source, GUARD_LENGTH, record.capacity());
        final UnsafeBuffer copy = new UnsafeBuffer(target, 0, length);

        assertTrue(BatchLayout.expand(
            new UnsafeBuffer(source, GUARD_LENGTH, record.capacity()), 0, entry, 0, copy, 0, length));
        assertTrue(Arrays.equals(source, 0, GUARD_LENGTH, target, length, target.length));
        return copy;
    }

    private TestMessage fieldsOfCursor(final UnsafeBuffer record, final TestMessage sent)
    {
        assertEquals(sent.body().length() / 2, cursor.bodyLength());

        return new TestMessage(cursor.topicId(), cursor.queueId(), cursor.queueOffset(), cursor.tagHash(),
            BatchLayout.userFlag(record, 0, cursor.distance()), sent.bornTimestampMs(),
            cursor.buffer().getStringWithoutLengthUtf8(cursor.keysOffset(), cursor.keysLength()),
            TestMessage.hex(cursor.buffer(), cursor.keysOffset() + cursor.keysLength(), cursor.propertiesLength()),
            sent.body());
    }

    private void assertAlike(final UnsafeBuffer record, final int first)
    {
        for (int i = 1; i < BatchLayout.countAlike(record, 0, first, record.capacity()); i++)
        {
            final int entry = first + i * cursor.storedLength();
            assertEquals(cursor.queueOffset() + i, BatchLayout.queueOffset(record, 0, entry));
            assertEquals(cursor.tagHash(), BatchLayout.tagHash(record, 0, entry));
            assertEquals(cursor.length(), BatchLayout.expandedLength(record, 0, entry));
        }
    }

    private static TestBatch pair(final String properties)
    {
        return new TestBatch(0, 0, STORE_MS, List.of(
            new TestMessage(1, 0, 0, 0, 0, STORE_MS, "k", properties.formatted("01"), ""),
            new TestMessage(1, 0, 1, 0, 0, STORE_MS, "", properties.formatted("0203"), "")), true);
    }

    /** Variations of the same properties, with lengths on both sides of the limits of a delta entry. */
    private static TestBatch batch(final SplittableRandom random)
    {
        final int odds = random.nextInt(2, 30);
        final int scale = List.of(2, 20, 280).get(random.nextInt(3));
        final String common = hex(random, random.nextInt(2 * scale + 10));
        final long[][] nextOffsets = {{5, 1L << 46}, {900, 0}};
        final List<TestMessage> messages = new ArrayList<>();
        for (int i = random.nextInt(2, 12); i > 0; i--)
        {
            final int from = 2 * random.nextInt(common.length() / 2 + 1);
            final int to = Math.min(common.length(), from + 2 * random.nextInt(10));
            final String properties = 0 == random.nextInt(odds) ?
                "" : common.substring(0, from) + hex(random, random.nextInt(scale)) + common.substring(to);
            final int topic = 0 == random.nextInt(odds) ? 1 : 0;
            final int queue = 0 == random.nextInt(odds) ? 1 : 0;
            messages.add(new TestMessage(1 + topic, queue, nextOffsets[topic][queue]++, -random.nextInt(2),
                0 == random.nextInt(odds) ? random.nextInt() : 0, STORE_MS + i / 5,
                "k".repeat(random.nextInt(scale)), properties, hex(random, random.nextInt(scale))));
        }
        final int producerId = random.nextInt(2);
        return new TestBatch(producerId, producerId, STORE_MS, messages, true);
    }

    private static String hex(final SplittableRandom random, final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
