package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.shared.WindowCopies;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.WindowLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class WindowReaderTest
{
    private static final int LENGTH = 128 * 1024;
    private static final int LONG_RECORD = 48 * 1024;
    private static final long EPOCH = 7;
    private static final int THREADS = 4;

    private final UnsafeBuffer window = new UnsafeBuffer(new byte[LENGTH + WindowLayout.HEADER_LENGTH]);
    private final WindowCopies copies = new WindowCopies();
    private final WindowReader reader = newReader();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

    WindowReaderTest()
    {
        set(WindowLayout.EPOCH_OFFSET, EPOCH);
    }

    @AfterEach
    void stopThreads()
    {
        threads.shutdownNow();
    }

    @Test
    void shouldShowOnlyVisibleRecords()
    {
        put(0, 128, 0);
        put(128, 128, 1);
        set(WindowLayout.VISIBLE_OFFSET, 128);

        assertEquals(0, nextOffset());
        assertEquals(WindowReader.END, reader.record());
        set(WindowLayout.VISIBLE_OFFSET, 256);
        assertEquals(1, nextOffset());
    }

    @Test
    void shouldLoseARecordAsSoonAsTheBrokerMayOverwriteIt()
    {
        put(0, 128, 0);
        set(WindowLayout.VISIBLE_OFFSET, 128);
        set(WindowLayout.RESERVED_OFFSET, LENGTH);
        assertEquals(0, nextOffset());

        reader.seek(0);
        set(WindowLayout.RESERVED_OFFSET, LENGTH + RecordLayout.ALIGNMENT);
        assertEquals(WindowReader.LOST, reader.record());
    }

    @Test
    void shouldLoseALongRecordThatIsOvertakenAfterItsHeaderWasRead()
    {
        put(0, LONG_RECORD, 0);
        set(WindowLayout.VISIBLE_OFFSET, LONG_RECORD);
        window.putLong(LONG_RECORD - Long.BYTES, 42);
        assertEquals(0, reader.whole(reader.record(), LONG_RECORD));
        assertEquals(42, reader.buffer().getLong(LONG_RECORD - Long.BYTES));

        reader.seek(0);
        final int header = reader.record();
        set(WindowLayout.RESERVED_OFFSET, 2 * LENGTH);
        assertEquals(WindowReader.LOST, reader.whole(header, LONG_RECORD));
    }

    @Test
    void shouldLoseAllRecordsWhenTheBrokerStartsAgain()
    {
        put(0, 128, 0);
        set(WindowLayout.VISIBLE_OFFSET, 128);
        set(WindowLayout.EPOCH_OFFSET, EPOCH + 1);

        assertEquals(WindowReader.LOST, reader.record());
    }

    @Test
    void shouldFindTheRecordOfAnEntryAndPassTheUnusedEndOfASegment()
    {
        final int start = LENGTH - 160;
        put(start, 128, 5);
        BatchLayout.putEntry(window, start + 112, 112, 1, false, 8, 0);
        put(LENGTH, 64, 6);
        set(WindowLayout.VISIBLE_OFFSET, LENGTH + 64);

        reader.seek(start + 112);

        assertEquals(5, nextOffset());
        assertEquals(6, nextOffset());
        assertEquals(LENGTH + 64, reader.position());
    }

    @Test
    void shouldStayWithinItsBuffersForArbitraryBytes()
    {
        for (int seed = 0; seed < 500; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            for (int position = 0; position < 4096; position += 128)
            {
                put(position, 128, position);
            }
            for (int i = 0; i < 8; i++)
            {
                window.putShort(128 * random.nextInt(32) + 2 * random.nextInt(32), (short)random.nextInt());
            }
            set(WindowLayout.VISIBLE_OFFSET, 4096);
            // Its copies are new, because these records have changed.
            final WindowReader reader = new WindowReader(window, LENGTH, EPOCH, new WindowCopies());
            reader.seek(RecordLayout.ALIGNMENT * random.nextInt(4));
            for (int record = reader.record(); record >= 0; record = reader.record())
            {
                final int length = RecordLayout.length(reader.buffer(), record);
                assertTrue(length >= RecordLayout.HEADER_LENGTH && reader.position() + length <= 4096, "seed " + seed);
                reader.pass(length);
            }
        }
    }

    @Test
    void shouldCopyARecordOnceForTheReadersOfAThread()
    {
        final WindowReader other = newReader();
        for (int position = 0; position < LENGTH; position += 128)
        {
            put(position, 128, position);
            set(WindowLayout.VISIBLE_OFFSET, position + 128);
            assertEquals(position, nextOffset());
            window.putLong(position + RecordLayout.QUEUE_OFFSET_OFFSET, -1);

            assertEquals(position, nextOffset(other));
        }
    }

    @Test
    void shouldKeepTheRecordOfAHandlerThatPollsOtherReaders()
    {
        fill(128);
        final List<WindowReader> others = List.of(newReader(), newReader());
        others.forEach(WindowReader::record);
        final int record = reader.record();

        for (int position = 0; position < LENGTH; position += 128)
        {
            assertEquals(position, nextOffset(others.get(0)));
            assertEquals(position, nextOffset(others.get(1)));
            assertEquals(0, RecordLayout.queueOffset(reader.buffer(), record));
        }
    }

    @Test
    void shouldHideTheWritesOfAHandlerFromOtherReaders()
    {
        fill(128);
        final WindowReader other = newReader();

        final int record = reader.whole(reader.record(), 128);
        new UnsafeBuffer(reader.buffer(), record, 128).putLong(RecordLayout.QUEUE_OFFSET_OFFSET, -1);

        assertEquals(0, nextOffset(other));
        assertEquals(0, nextOffset());
    }

    @Test
    void shouldNotShowTheCopyOfTheLastStartOfTheBroker()
    {
        put(0, 128, 1);
        set(WindowLayout.VISIBLE_OFFSET, 128);
        assertEquals(1, nextOffset());

        put(0, 128, 2);
        set(WindowLayout.EPOCH_OFFSET, EPOCH + 1);

        assertEquals(2, nextOffset(new WindowReader(window, LENGTH, EPOCH + 1, copies)));
    }

    @Test
    void shouldNotShareBytesThatWereOverwrittenWhileTheyWereCopied()
    {
        fill(128);
        final WindowReader later = newReader();
        later.seek(1024);
        window.putLong(1024 + RecordLayout.QUEUE_OFFSET_OFFSET, -1);
        set(WindowLayout.RESERVED_OFFSET, LENGTH + 128);
        assertEquals(WindowReader.LOST, reader.record());
        put(1024, 128, 1024);

        assertEquals(1024, nextOffset(later));
    }

    @Test
    void shouldLeaveTheCopyOfItsLastThreadAlone() throws ExecutionException, InterruptedException
    {
        final WindowReader moved = newReader();
        put(0, 128, 0);
        set(WindowLayout.VISIBLE_OFFSET, 128);
        assertEquals(nextOffset(), nextOffset(moved));
        put(128, 128, 1);
        set(WindowLayout.VISIBLE_OFFSET, 256);

        assertEquals(1, threads.submit(() -> nextOffset(moved)).get());

        assertEquals(1, nextOffset());
        assertNotEquals(reader.buffer().addressOffset(), moved.buffer().addressOffset());
    }

    @Test
    void shouldHaveOneCopyForEachOpenReader()
    {
        fill(128);
        final WindowReader other = newReader();
        for (int i = 0; i < 20; i++)
        {
            final WindowReader closed = newReader();
            closed.seek(i * 4096);
            closed.record();
            closed.close();
            closed.close();
            assertEquals(WindowReader.LOST, closed.record());
        }

        final Set<Long> addresses = new HashSet<>();
        for (int position = 0; position < LENGTH; position += 128)
        {
            other.seek(LENGTH - 128 - position);
            assertEquals(LENGTH - 128, nextOffset() + nextOffset(other));
            addresses.addAll(List.of(reader.buffer().addressOffset(), other.buffer().addressOffset()));
        }
        assertEquals(2, addresses.size());
    }

    @Test
    void shouldShowEachReaderItsOwnRecordsInAnyOrderOfReads()
    {
        for (int seed = 0; seed < 30; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final WindowCopies shared = new WindowCopies();
            final List<WindowReader> readers =
                Stream.generate(() -> new WindowReader(window, LENGTH, EPOCH, shared)).limit(1 + seed % 6).toList();
            final List<Long> positions = new ArrayList<>();
            for (long end = 0; end < 5 * LENGTH;)
            {
                positions.add(end);
                end = append(end, random);
                for (int i = random.nextInt(3 * readers.size()); i > 0; i--)
                {
                    final WindowReader any = readers.get(random.nextInt(readers.size()));
                    final long position = any.position();
                    final int result = readAndCheck(any);
                    assertTrue(WindowReader.END == result == (position == end), "seed " + seed);
                    assertTrue(WindowReader.LOST != result || end - position > LENGTH, "seed " + seed);
                    if (WindowReader.LOST == result || 0 == random.nextInt(50))
                    {
                        any.seek(positions.get(Math.max(0, positions.size() - 1 - random.nextInt(40))));
                    }
                }
            }
        }
    }

    @Test
    void shouldShowEachReaderItsOwnRecordsWhileReadersMoveBetweenThreads()
        throws ExecutionException, InterruptedException
    {
        fill(1024);
        final List<WindowReader> readers =
            new ArrayList<>(Stream.generate(this::newReader).limit(2 * THREADS).toList());
        for (int round = 0; round < 100; round++)
        {
            Collections.rotate(readers, 1);
            final List<Callable<Object>> tasks = Stream.iterate(0, (i) -> i + 2).limit(THREADS)
                .map((i) -> Executors.callable(() -> readInTurns(readers.subList(i, i + 2)))).toList();
            for (final Future<Object> task : threads.invokeAll(tasks))
            {
                task.get();
            }
        }
    }

    private void readInTurns(final List<WindowReader> readers)
    {
        for (int i = 0; i < 1000; i++)
        {
            final WindowReader next = readers.get(i / 7 % 2);
            if (WindowReader.END == readAndCheck(next))
            {
                next.seek(0);
            }
        }
        final WindowReader brief = newReader();
        assertEquals(0, nextOffset(brief));
        brief.close();
    }

    /** Returns the result of the read. Each record has its position as its queue offset, and as its last word. */
    private static int readAndCheck(final WindowReader reader)
    {
        final int header = reader.record();
        if (header < 0)
        {
            return header;
        }
        final int length = RecordLayout.length(reader.buffer(), header);
        final boolean isInPlace = length <= BatchLayout.MAX_LENGTH && 0 != length % 3;
        final int record = isInPlace ? header : reader.whole(header, length);
        if (record >= 0)
        {
            assertEquals(reader.position(), RecordLayout.queueOffset(reader.buffer(), record));
            assertEquals(reader.position(), reader.buffer().getLong(record + length - Long.BYTES));
            reader.pass(length);
        }
        return record;
    }

    /** Returns the next position. */
    private long append(final long position, final SplittableRandom random)
    {
        final int room = LENGTH - (int)(position % LENGTH);
        final int wanted = 128 + (random.nextInt(0 == random.nextInt(20) ? LONG_RECORD : 1600) & -Long.BYTES);
        final int length = room - wanted < 128 ? room - RecordLayout.ALIGNMENT * random.nextInt(7) : wanted;
        final long end = RecordLayout.nextPosition(position + length, LENGTH);
        set(WindowLayout.RESERVED_OFFSET, end);
        put(position, length, position);
        set(WindowLayout.VISIBLE_OFFSET, end);
        return end;
    }

    private void fill(final int recordLength)
    {
        for (int position = 0; position < LENGTH; position += recordLength)
        {
            put(position, recordLength, position);
        }
        set(WindowLayout.VISIBLE_OFFSET, LENGTH);
    }

    private WindowReader newReader()
    {
        return new WindowReader(window, LENGTH, EPOCH, copies);
    }

    private long nextOffset()
    {
        return nextOffset(reader);
    }

    private static long nextOffset(final WindowReader reader)
    {
        final int record = reader.record();
        reader.pass(RecordLayout.length(reader.buffer(), record));
        return RecordLayout.queueOffset(reader.buffer(), record);
    }

    private void put(final long position, final int length, final long queueOffset)
    {
        final int offset = (int)(position % LENGTH);
        window.setMemory(offset, length, (byte)0);
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(window);
        header.moveTo(offset, 0, 0);
        header.type(RecordType.MESSAGE).termAndTopic(1, 1).queueOffset(queueOffset).publish(length, 0, 0);
        if (length > RecordLayout.HEADER_LENGTH)
        {
            window.putLong(offset + length - Long.BYTES, position);
        }
    }

    private void set(final int field, final long value)
    {
        window.putLong(LENGTH + field, value);
    }
}
