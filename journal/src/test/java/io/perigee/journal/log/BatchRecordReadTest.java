package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.index.KeyIndex;
import io.perigee.journal.index.KeyLookup;
import io.perigee.journal.index.MessageKeys;
import io.perigee.journal.inspect.InspectedRecord;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.TestBatch;
import io.perigee.journal.record.TestMessage;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BatchRecordReadTest
{
    private static final int SEGMENT_LENGTH = 8192;

    private final SimulatedStorageIo storageIo = new SimulatedStorageIo();
    private final JournalContext context = LogFixture.context(storageIo, SEGMENT_LENGTH);
    private final CommitLog log = LogFixture.open(context, (record) -> {});
    private final LogReader reader = log.newReader();
    private final MessageReader messages = new MessageReader(reader);
    private final SplittableRandom random = new SplittableRandom(1);
    private final long[] nextOffsets = new long[TestBatch.QUEUES];
    private final TreeMap<Long, TestMessage> sent = new TreeMap<>();

    @AfterEach
    void close()
    {
        log.close();
    }

    @Test
    void shouldFindMessagesOnlyAtTheirPositions()
    {
        fill(3 * SEGMENT_LENGTH);
        final UnsafeBuffer target = new UnsafeBuffer(new byte[SEGMENT_LENGTH]);
        for (long position = -Long.BYTES; position < log.appendPosition(); position += Integer.BYTES)
        {
            final int length = messages.verifiedAt(position);
            assertEquals(sent.containsKey(position), length > 0 && messages.message().isAtMessage(), "at " + position);
            if (sent.containsKey(position))
            {
                final TestMessage message = sent.get(position);
                assertEquals(message, TestMessage.of(messages.message().view()));
                assertTrue(messages.copyBody(target, 0));
                assertEquals(message.body(), TestMessage.hex(target, 0, message.body().length() / 2));
                assertTrue(reader.copyMessage(position, messages.message().distance(), length, target, Long.BYTES));
                assertEquals(message, TestMessage.of(new RecordView().wrap(target, Long.BYTES)));
            }
        }
    }

    @Test
    void shouldNotTakeBodyForEntry()
    {
        final int distance = BatchLayout.FIRST_ENTRY_OFFSET + BatchLayout.SHORT_HEADER_LENGTH;
        final UnsafeBuffer body = new UnsafeBuffer(new byte[BatchLayout.entryLength(false, 1)]);
        BatchLayout.putEntry(body, 0, distance, 1, false, 1, 0);
        final List<Long> positions = new TestBatch(0, 0, 0, List.of(
            TestMessage.plain(1, 0, 0, body.byteArray()), TestMessage.plain(1, 0, 1, new byte[1]))).append(log);

        assertEquals(LogReader.DAMAGED, messages.verifiedAt(distance));
        assertTrue(messages.verifiedAt(positions.get(1)) > 0);
        assertEquals(LogReader.DAMAGED, messages.verifiedAt(distance));
        assertTrue(messages.verifiedAt(positions.get(0)) > 0);
    }

    @Test
    void shouldLoseOnlyMessagesOfDamagedRecord()
    {
        fill(3 * SEGMENT_LENGTH);
        final int length = reader.verifiedAt(0);
        assertTrue(messages.verifiedAt(sent.firstKey()) > 0);
        storageIo.flipBit(
            LogFixture.DIRECTORY.resolve(DirectoryLayout.COMMIT_LOG).resolve(PositionName.of(0)), length - 1, 0);
        messages.release();

        sent.keySet().forEach((position) -> assertEquals(position > length, messages.verifiedAt(position) > 0));
        messages.verifiedAt(sent.firstKey());
        assertEquals("has a wrong checksum", reader.defect());
    }

    @Test
    void shouldTakeWrongEntriesWithValidChecksumForDamage()
    {
        final TestBatch batch = TestBatch.random(random, nextOffsets, 5);
        final LogAppender appender = log.appender();
        final int offset = LogFixture.claim(log, batch.length() - RecordLayout.HEADER_LENGTH);
        batch.write(appender.header(), appender.buffer(), offset);
        appender.buffer().putByte(offset + batch.distance(1) + Short.BYTES, (byte)0);
        log.flusher().force(appender.publish(0));

        assertEquals(LogReader.DAMAGED, messages.verifiedAt(BatchLayout.FIRST_ENTRY_OFFSET));
        assertEquals(RecordDefect.ENTRIES.toString(), reader.defect());
        assertEquals(RecordDefect.ENTRIES, log.newScanner().verify(0));
    }

    @Test
    void shouldFindEntriesByKey()
    {
        fill(3 * SEGMENT_LENGTH);
        try (KeyIndex index = new KeyIndex(log))
        {
            final long end = log.appendPosition();
            while (index.indexedPosition() < end)
            {
                assertNotEquals(0, index.doWork(end, end, end));
            }
            final KeyLookup lookup = index.newLookup();
            sent.values().stream().map(TestMessage::keys).filter((key) -> !key.isEmpty()).distinct().forEach((key) ->
                assertEquals(
                    sent.descendingMap().entrySet().stream().filter((it) -> key.equals(it.getValue().keys()))
                        .map(Map.Entry::getKey).toList(),
                    find(lookup, key)));
        }
    }

    @Test
    void shouldInspectEachMessage()
    {
        fill(2 * SEGMENT_LENGTH);
        final JournalInspector inspector = new JournalInspector(storageIo, LogFixture.DIRECTORY);
        final long second = sent.higherKey(sent.firstKey());
        final InspectedRecord entry = inspector.record(second);
        assertEquals(sent.get(second), TestMessage.of(new RecordView().wrap(entry.record(), 0)));
        assertEquals(0, entry.enclosingPosition());
        assertFalse(inspector.record(second + Integer.BYTES).isValid());

        final List<Long> positions = new ArrayList<>();
        inspector.records(second, (record) ->
            RecordType.MESSAGE != RecordLayout.type(record.record(), 0) || positions.add(record.position()));
        assertEquals(List.copyOf(sent.tailMap(second).keySet()), positions);
    }

    private static List<Long> find(final KeyLookup lookup, final String key)
    {
        lookup.key(MessageKeys.KIND_KEY, TestBatch.TOPIC_ID, new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8)), 0,
            key.length()).begin(0, Long.MAX_VALUE, KeyLookup.MAX_COUNT);
        boolean isOver = false;
        while (!isOver)
        {
            isOver = lookup.doWork();
        }
        return IntStream.range(0, lookup.count()).mapToObj(lookup::position).toList();
    }

    private void fill(final int length)
    {
        while (log.appendPosition() < length)
        {
            final TestBatch batch = TestBatch.random(random, nextOffsets, 12);
            final List<Long> positions = batch.append(log);
            IntStream.range(0, positions.size()).forEach((i) -> sent.put(positions.get(i), batch.messages().get(i)));
        }
        log.flusher().force(log.appendPosition());
    }
}
