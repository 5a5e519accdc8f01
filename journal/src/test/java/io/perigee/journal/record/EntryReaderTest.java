package io.perigee.journal.record;

import io.perigee.journal.record.BatchExcerpt.Scope;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EntryReaderTest
{
    private static final long POSITION = 1L << 35;
    private static final long STORE_MS = 1L << 40;
    private static final int SEEDS = 200;
    private static final List<Function<RecordView, Object>> ACCESSORS = List.of(
        (view) -> RecordLayout.flags(view.buffer(), view.offset()),
        RecordView::offset, RecordView::length, RecordView::type, RecordView::topicId,
        RecordView::queueId, RecordView::queueOffset, RecordView::position, RecordView::term,
        RecordView::storeTimestampNs, RecordView::bornTimestampNs, (view) -> view.sender().toString(),
        RecordView::storeTimestampMs, RecordView::bornTimestampMs, RecordView::producerId, RecordView::producerSequence,
        RecordView::producerEpoch, RecordView::tagHash, RecordView::userFlag, RecordView::reconsumeCount,
        RecordView::keysOffset, RecordView::keysLength, RecordView::propertiesOffset, RecordView::propertiesLength,
        RecordView::bodyOffset, RecordView::bodyLength, RecordView::originLength, RecordView::toString,
        EntryReaderTest::properties,
        (view) -> view.buffer().capacity(),
        (view) -> view.property("a"),
        (view) -> bytes(view.buffer(), view.offset(), view.length()),
        (view) -> bytes(view.buffer(), view.keysOffset(), view.keysLength()),
        (view) -> bytes(view.buffer(), view.propertiesOffset(), view.propertiesLength()),
        (view) -> bytes(view.buffer(), view.bodyOffset(), view.bodyLength()),
        (view) -> bytes(new UnsafeBuffer(view.buffer()), view.offset(), view.length()),
        (view) -> bytes(new UnsafeBuffer(view.buffer().addressOffset(), view.length()), view.offset(), view.length()),
        (view) -> view.buffer().byteBuffer()
            .slice(view.buffer().wrapAdjustment() + view.bodyOffset(), view.bodyLength()));

    private EntryReader reader = new EntryReader();
    private final BatchExcerpt excerpt = new BatchExcerpt();
    private final UnsafeBuffer expanded = new UnsafeBuffer(ByteBuffer.allocateDirect(BatchLayout.MAX_LENGTH));
    private int inQueueCount;

    @Test
    void shouldShowEachEntryAsRecordThatMessageHasAlone()
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final TestBatch batch = batch(new SplittableRandom(seed));
            assertMessages(batch, batch.record(), 0, batch.messages().size(), seed);
        }
        assertTrue(inQueueCount > SEEDS, inQueueCount + " have followed in their queue");
    }

    @Test
    void shouldShowEntriesOfOneLengthThatDifferInTopicQueueOffsetOrKeys()
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final int[] offsets = new int[2];
            final List<TestMessage> messages = IntStream.range(0, 40).mapToObj((i) ->
            {
                final int queueId = random.nextInt(10) / 9;
                final int keysLength = 1 + random.nextInt(10) / 9;
                return new TestMessage(TestBatch.TOPIC_ID + i / 30, queueId, offsets[queueId]++, i, -i, STORE_MS,
                    "k".repeat(keysLength), "", Integer.toHexString(16 + i).repeat(9 - keysLength));
            }).toList();
            final TestBatch batch = new TestBatch(seed % 3, 0, STORE_MS, messages);
            assertMessages(batch, batch.record(), 0, messages.size(), seed);
        }
    }

    @Test
    void shouldAnswerEachReadOfBufferAsRecordThatMessageHasAlone() throws IllegalAccessException
    {
        final List<Method> reads = Stream.of(DirectBuffer.class.getMethods())
            .filter((method) -> method.getName().matches("(get|parse|check|bounds).*"))
            .sorted(Comparator.comparing(Method::toString)).toList();
        final Set<Method> compared = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final TestBatch batch = batch(random);
            final UnsafeBuffer record = batch.record();
            record.putInt(RecordLayout.CRC_OFFSET, ~seed);
            record.putInt(RecordLayout.PREV_CRC_OFFSET, -seed);
            reader.wrap(record, 0, record.capacity(), POSITION);
            for (int i = 0, entry = FIRST_ENTRY_OFFSET; reader.moveTo(entry); i++, entry = reader.endOffset())
            {
                final UnsafeBuffer alone = batch.alone(i, POSITION + entry);
                alone.putInt(RecordLayout.CRC_OFFSET, ~seed);
                alone.putInt(RecordLayout.PREV_CRC_OFFSET, -seed);
                final DirectBuffer shown = reader.expand().buffer();
                for (int k = 0; k < 3; k++)
                {
                    final Method method = reads.get(random.nextInt(reads.size()));
                    final int first = 0 == random.nextInt(4) ? 0 : RecordLayout.headerLength(alone, 0) - 1;
                    final int index = random.nextInt(first, alone.capacity());
                    final int length = random.nextInt(12);
                    final String expected = read(method, alone, index, length);
                    if (!expected.contains("OutOfBounds"))
                    {
                        assertEquals(expected, read(method, shown, index, length), "seed " + seed + ": " + method);
                        compared.add(method);
                    }
                }
            }
            reader = new EntryReader();
        }
        assertEquals(Set.copyOf(reads), compared);
    }

    @Test
    void shouldShowMessagesOfExcerptWithinItsLimits()
    {
        int withModelCount = 0;
        for (int seed = 0; seed < 4 * SEEDS; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final TestBatch batch = batch(random);
            final UnsafeBuffer record = batch.record();
            final Scope scope = Scope.values()[seed % Scope.values().length];
            final int first = random.nextInt(batch.messages().size());
            final int distance = batch.distance(first);
            excerpt.measure(record, 0, distance, scope, Long.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);
            assertEquals(countInScope(batch, first, scope), excerpt.count(), "seed " + seed);

            final int maxCount = random.nextInt(1, 20);
            final int maxLength = random.nextInt(900);
            final int credit = random.nextInt(1, 2000);
            excerpt.measure(record, 0, distance, scope, maxCount, maxLength, credit);
            final int end = first + excerpt.count();
            if (end > first)
            {
                assertTrue(excerpt.count() <= maxCount && excerpt.length() <= maxLength, "seed " + seed);
                assertEquals(lengthAlone(batch, first, end), excerpt.expandedLength(), "seed " + seed);
                assertEquals(batch.distance(end) - distance, excerpt.entriesLength(), "seed " + seed);
                assertTrue(lengthAlone(batch, first, end - 1) < credit, "seed " + seed);
                final UnsafeBuffer copy = new UnsafeBuffer(ByteBuffer.allocateDirect(excerpt.length()));
                assertTrue(new BatchExcerpt().copy(record, 0, distance, POSITION, copy, 0, copy.capacity()));
                assertEquals(copy.capacity(), RecordView.check(copy, 0, copy.capacity()), "seed " + seed);
                assertMessages(batch, copy, first, end, seed);
                withModelCount += reader.firstOffset() > FIRST_ENTRY_OFFSET ? 1 : 0;
            }
        }
        assertTrue(withModelCount > SEEDS / 4, withModelCount + " had models");
    }

    @Test
    void shouldStayWithinArbitraryBytes()
    {
        final SplittableRandom random = new SplittableRandom(1);
        int shownCount = 0;
        for (int i = 0; i < 10 * SEEDS; i++)
        {
            final TestBatch batch = batch(random);
            final UnsafeBuffer record = batch.record();
            final int distance = batch.distance(random.nextInt(batch.messages().size()));
            excerpt.measure(record, 0, distance, Scope.TOPIC, Long.MAX_VALUE, Short.MAX_VALUE, Long.MAX_VALUE);
            final int length = excerpt.length();
            for (int flips = random.nextInt(30); flips > 0; flips--)
            {
                record.putByte(random.nextInt(record.capacity()), (byte)random.nextInt());
            }
            final UnsafeBuffer target = new UnsafeBuffer(new byte[length + 2 * Long.BYTES]);
            excerpt.copy(record, 0, distance, POSITION, target, 0, length);
            assertEquals(0, target.getLong(length) | target.getLong(length + Long.BYTES), "round " + i);

            assertTrue(reader.wrap(record, 0, record.capacity(), POSITION));
            for (boolean hasEntry = reader.moveTo(FIRST_ENTRY_OFFSET); hasEntry;
                hasEntry = reader.expandNext() || reader.moveTo(reader.endOffset()))
            {
                final RecordView view = reader.expand();
                final ByteBuffer body = bytes(view.buffer(), view.bodyOffset(), view.bodyLength());
                assertTrue(reader.endOffset() <= record.capacity(), "round " + i);
                assertEquals(view.length(), RecordView.check(view.buffer(), view.offset(), view.length()));
                assertEquals(body, bytes(view.buffer(), view.bodyOffset(), view.bodyLength()), "round " + i);
                shownCount++;
            }
        }
        assertTrue(shownCount > SEEDS);
    }

    @Test
    void shouldReadBodyInPlaceAfterHandlerHasMovedView()
    {
        final TestMessage message = new TestMessage(TestBatch.TOPIC_ID, 0, 0, 0, 0, STORE_MS, "", "", "0102");
        final UnsafeBuffer record = new TestBatch(0, 0, STORE_MS, List.of(message,
            new TestMessage(TestBatch.TOPIC_ID, 0, 1, 0, 0, STORE_MS, "", "", "0304"))).record();
        assertTrue(reader.wrap(record, 0, record.capacity(), POSITION) && reader.moveTo(FIRST_ENTRY_OFFSET));
        reader.expand().wrap(record, 0);
        assertTrue(reader.expandNext());

        final RecordView view = reader.expand();
        assertEquals(3, view.buffer().getByte(view.bodyOffset()));
        record.putByte(BatchLayout.payloadOffset(record, reader.offset()), (byte)9);
        assertEquals(9, view.buffer().getByte(view.bodyOffset()));
    }

    @Test
    void shouldShowLaterMessagesThroughWrapperOfFirst()
    {
        final UnsafeBuffer record = new TestBatch(0, 0, STORE_MS, List.of(
            new TestMessage(TestBatch.TOPIC_ID, 0, 0, 0, 0, STORE_MS, "", "", "0102"),
            new TestMessage(TestBatch.TOPIC_ID, 0, 1, 0, 0, STORE_MS, "", "", "0304"))).record();
        assertTrue(reader.wrap(record, 0, record.capacity(), POSITION) && reader.moveTo(FIRST_ENTRY_OFFSET));
        final UnsafeBuffer wrapper = new UnsafeBuffer(reader.expand().buffer());

        assertTrue(reader.expandNext());
        assertEquals(3, wrapper.getByte(reader.expand().bodyOffset()));
        assertEquals(1, RecordLayout.queueOffset(wrapper, 0));
    }

    /** Calls the accessors of each message in another order. */
    private void assertMessages(
        final TestBatch batch, final UnsafeBuffer record, final int first, final int end, final int seed)
    {
        final String text = "seed " + seed;
        final Random random = new Random(seed);
        // The last three reveal the memory, after which a reader copies each message.
        final List<Function<RecordView, Object>> accessors =
            new ArrayList<>(ACCESSORS.subList(0, ACCESSORS.size() - 3 * (seed % 2)));
        reader = new EntryReader();
        assertTrue(reader.wrap(record, 0, record.capacity(), POSITION));
        long position = POSITION + batch.distance(first);
        final RecordView view = reader.moveTo(reader.firstOffset()) ? reader.expand() : null;
        for (int i = first; i < end; i++)
        {
            if (i > first && reader.expandNext())
            {
                assertTrue(isSameQueue(batch.messages().get(i - 1), batch.messages().get(i)), text);
                inQueueCount++;
            }
            else if (i > first)
            {
                assertFalse(isSameQueue(batch.messages().get(i - 1), batch.messages().get(i)), text);
                assertTrue(reader.moveTo(reader.endOffset()), text);
                reader.expand();
            }
            expanded.putBytes(0, batch.alone(i, position).byteArray());
            final RecordView alone = new RecordView().wrap(expanded, 0);
            Collections.shuffle(accessors, random);
            accessors.forEach((accessor) -> assertEquals(accessor.apply(alone), accessor.apply(view), text));
            position += reader.endOffset() - reader.offset();
        }
        assertFalse(reader.expandNext() || reader.moveTo(reader.endOffset()), text);
    }

    /** Returns the result or the exception of a method, and the contents of its targets. */
    private static String read(final Method method, final DirectBuffer buffer, final int index, final int length)
        throws IllegalAccessException
    {
        final byte[] bytes = new byte[2 * length];
        final StringBuilder text = new StringBuilder();
        final Map<Class<?>, Object> values = Map.of(int.class, length, byte[].class, bytes, Appendable.class, text,
            ByteBuffer.class, ByteBuffer.wrap(bytes), MutableDirectBuffer.class, new UnsafeBuffer(bytes),
            ByteOrder.class, 0 == length % 2 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
        final Object[] arguments = Stream.of(method.getParameterTypes()).map(values::get).toArray();
        arguments[0] = index;
        try
        {
            final Object result = method.invoke(buffer, arguments);
            return result + Arrays.toString(bytes) + text;
        }
        catch (final InvocationTargetException ex)
        {
            return ex.getCause().toString();
        }
    }

    private static long countInScope(final TestBatch batch, final int first, final Scope scope)
    {
        final List<TestMessage> messages = batch.messages();
        final UnsafeBuffer record = batch.record();
        final IntPredicate isInScope = switch (scope)
        {
            case SHORT -> (i) -> BatchLayout.isShort(record, batch.distance(i));
            case QUEUE -> (i) -> isSameQueue(messages.get(first), messages.get(i));
            case TOPIC -> (i) -> messages.get(first).topicId() == messages.get(i).topicId();
        };
        return IntStream.range(first, messages.size()).takeWhile(isInScope).count();
    }

    private static boolean isSameQueue(final TestMessage one, final TestMessage other)
    {
        return one.topicId() == other.topicId() && one.queueId() == other.queueId();
    }

    private static ByteBuffer bytes(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return ByteBuffer.wrap(bytes);
    }

    private static Map<String, String> properties(final RecordView view)
    {
        final Map<String, String> properties = new HashMap<>();
        view.properties(properties);
        return properties;
    }

    private static int lengthAlone(final TestBatch batch, final int first, final int end)
    {
        return IntStream.range(first, end).map((i) -> batch.alone(i, 0).capacity()).sum();
    }

    /** Messages whose neighbours often have the same length and born time. */
    private static List<TestMessage> similar()
    {
        return IntStream.range(0, 30).mapToObj((i) -> new TestMessage(TestBatch.TOPIC_ID, 1,
            1000 + i, 3, 4, STORE_MS + i / 11, "", "", Integer.toHexString(16 + i).repeat(i / 7 * 3))).toList();
    }

    /** Any batch, a similar one, or one with three tags in which a second topic continues the offsets of the first. */
    private static TestBatch batch(final SplittableRandom random)
    {
        final TestBatch any = TestBatch.random(random, new long[TestBatch.QUEUES], 30);
        if (0 != random.nextInt(3))
        {
            return random.nextBoolean() ? any : new TestBatch(any.producerId(), any.sequence(), STORE_MS, similar());
        }
        final List<TestMessage> tagged = IntStream.range(0, 20).mapToObj((i) -> new TestMessage(
            TestBatch.TOPIC_ID + i / 14, 1, 1000 + i, random.nextInt(3), 4, STORE_MS + i / 11, "k".repeat(i % 5),
            "01006102006" + random.nextInt(3) + "7a", Integer.toHexString(16 + i).repeat(random.nextInt(12)))).toList();
        return new TestBatch(any.producerId(), any.sequence(), STORE_MS, tagged, true);
    }
}
