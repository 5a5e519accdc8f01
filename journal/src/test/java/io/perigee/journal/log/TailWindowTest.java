package io.perigee.journal.log;

import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StoragePages;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The appender comes round to the oldest records of the window.
 */
class TailWindowTest
{
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int PAYLOAD_LENGTH = 300;
    private static final int RECORD_LENGTH = RecordLayout.recordLength(PAYLOAD_LENGTH);

    private final SimulatedStorageIo storageIo = new SimulatedStorageIo();
    private final LogFixture fixture = new LogFixture(LogFixture.context(storageIo, SEGMENT_LENGTH));

    @Test
    void shouldKeepPageThatFlusherWritesAgain()
    {
        fixture.appendMany(0, 10, PAYLOAD_LENGTH);
        fixture.force();
        assertTrue(fixture.durablePosition % StoragePages.PAGE_LENGTH > RECORD_LENGTH);
        prepareSegments();
        while (LogAppender.NOT_READY != fixture.appender.claim(PAYLOAD_LENGTH))
        {
            fixture.appender.abandon();
            fixture.append(fixture.positions.size(), PAYLOAD_LENGTH);
        }
        assertTrue(fixture.appender.appendPosition() > SEGMENT_LENGTH - RECORD_LENGTH, "the window is full");
        fixture.force();

        storageIo.kill();
        LogFixture.loseWindow(storageIo);
        final LogFixture next = new LogFixture(LogFixture.context(storageIo, SEGMENT_LENGTH));
        assertEquals(LongStream.range(0, fixture.positions.size()).boxed().toList(), next.recovered);
    }

    @Test
    void shouldReadSegmentIfAppenderOvertakesReader()
    {
        fixture.appendMany(0, 20, PAYLOAD_LENGTH);
        final OvertakenBuffer target = new OvertakenBuffer();
        final int number = 10;
        assertTrue(fixture.reader.copy(fixture.positions.get(number), RECORD_LENGTH, target, 0));
        assertTrue(target.isOvertaken);
        assertEquals(number, RecordLayout.queueOffset(target, 0));
    }

    @Test
    void shouldNotShowAnEarlierRecordInPlaceOfAMissingBody()
    {
        fixture.append(0, 4 * PAYLOAD_LENGTH);
        fixture.append(100, PAYLOAD_LENGTH);
        final LogReader reader = fixture.reader;
        final int last = RecordLayout.HEADER_LENGTH + PAYLOAD_LENGTH - 1;
        reader.at(fixture.positions.get(0));
        reader.at(fixture.positions.get(1));

        assertThrows(IndexOutOfBoundsException.class, () -> reader.buffer().getByte(reader.offset() + last));
        assertTrue(reader.loadBody());
        assertEquals((byte)(100 + PAYLOAD_LENGTH - 1), reader.buffer().getByte(reader.offset() + last));
    }

    @Test
    void shouldNotLoadABodyWhoseEndIsNotWrittenYet()
    {
        fixture.appendMany(0, StoragePages.PAGE_LENGTH / RECORD_LENGTH - 1, PAYLOAD_LENGTH);
        final int payloadLength = 4 * PAYLOAD_LENGTH;
        final long position = fixture.append(1, payloadLength);
        final LogReader reader = fixture.reader;
        reader.at(position);
        fixture.log.flusher().force(StoragePages.PAGE_LENGTH);
        prepareSegments();
        while (reader.isInWindow(position))
        {
            fixture.append(fixture.positions.size(), PAYLOAD_LENGTH);
        }

        assertFalse(reader.loadBody());
        fixture.force();
        assertTrue(reader.loadBody());
        assertEquals((byte)(payloadLength - 1),
            reader.buffer().getByte(reader.offset() + RecordLayout.HEADER_LENGTH + payloadLength - 2));
    }

    private void prepareSegments()
    {
        for (long nowNs = 0; fixture.log.usablePosition() < 2 * SEGMENT_LENGTH; nowNs += LogPreparer.PACE_NS)
        {
            fixture.log.preparer().doWork(nowNs);
        }
    }

    /** Lets the appender overwrite the whole window just before the first copy. */
    private final class OvertakenBuffer extends UnsafeBuffer
    {
        private boolean isOvertaken;

        private OvertakenBuffer()
        {
            super(new byte[RECORD_LENGTH]);
        }

        @Override
        public void putBytes(final int index, final DirectBuffer source, final int sourceIndex, final int length)
        {
            if (!isOvertaken)
            {
                isOvertaken = true;
                fixture.appendMany(1000, 2 * SEGMENT_LENGTH / RECORD_LENGTH, PAYLOAD_LENGTH);
            }
            super.putBytes(index, source, sourceIndex, length);
        }
    }
}
