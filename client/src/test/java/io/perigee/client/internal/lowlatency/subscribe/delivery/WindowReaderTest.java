package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.WindowLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class WindowReaderTest
{
    private static final int LENGTH = 128 * 1024;
    private static final int LONG_RECORD = 48 * 1024;
    private static final long EPOCH = 7;

    private final UnsafeBuffer window = new UnsafeBuffer(new byte[LENGTH + WindowLayout.HEADER_LENGTH]);
    private final WindowReader reader = new WindowReader(window, LENGTH, EPOCH);

    WindowReaderTest()
    {
        set(WindowLayout.EPOCH_OFFSET, EPOCH);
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
            reader.seek(RecordLayout.ALIGNMENT * random.nextInt(4));
            for (int record = reader.record(); record >= 0; record = reader.record())
            {
                final int length = RecordLayout.length(reader.buffer(), record);
                assertTrue(length >= RecordLayout.HEADER_LENGTH && reader.position() + length <= 4096, "seed " + seed);
                reader.pass(length);
            }
        }
    }

    private long nextOffset()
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
    }

    private void set(final int field, final long value)
    {
        window.putLong(LENGTH + field, value);
    }
}
