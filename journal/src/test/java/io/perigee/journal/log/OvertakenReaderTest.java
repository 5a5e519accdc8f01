package io.perigee.journal.log;

import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.MappedRegion;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageFile;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The appender overwrites the oldest part of a full window while the flusher writes it to the segment.
 */
class OvertakenReaderTest
{
    private static final int SEGMENT_LENGTH = 16 * 1024 * 1024;
    private static final int FRAME_LENGTH = 64 * 1024;
    private static final int PAYLOAD_LENGTH = 1900;

    private final HookedStorageIo storageIo = new HookedStorageIo();
    private final LogFixture fixture = new LogFixture(LogFixture.context(storageIo, SEGMENT_LENGTH));
    private int checks;

    @Test
    void shouldFindEachRecordAsAWholeWhileAFullWindowIsWritten()
    {
        for (long nowNs = 0; fixture.log.usablePosition() < 2 * SEGMENT_LENGTH; nowNs += 1_000_000_000L)
        {
            fixture.log.preparer().doWork(nowNs);
        }
        fill();
        assertTrue(fixture.appender.appendPosition() > SEGMENT_LENGTH - PAYLOAD_LENGTH - FRAME_LENGTH);
        storageIo.beforeWrite = () ->
        {
            fill();
            checkAll();
        };
        fixture.force();
        storageIo.beforeWrite = () -> {};
        checkAll();
        assertTrue(checks > 3, checks + " checks");
    }

    /** Only the writes past the page cache have the hook. */
    @Test
    void shouldWriteThroughThePageCacheForAllLateReadersOnRequest()
    {
        final AtomicInteger directWrites = new AtomicInteger();
        fixture.append(0, PAYLOAD_LENGTH);
        storageIo.beforeWrite = directWrites::incrementAndGet;
        fixture.force();
        assertEquals(1, directWrites.get());

        fixture.log.flusher().cacheAll(true);
        fixture.append(1, PAYLOAD_LENGTH);
        fixture.force();

        assertEquals(1, directWrites.get());
        assertEquals(fixture.appender.appendPosition(), fixture.log.flusher().forcedPosition());
    }

    private void fill()
    {
        while (LogAppender.NOT_READY != fixture.appender.claim(PAYLOAD_LENGTH))
        {
            fixture.appender.abandon();
            fixture.append(fixture.positions.size(), PAYLOAD_LENGTH);
        }
    }

    private void checkAll()
    {
        checks++;
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_LENGTH]);
        final int length = RecordLayout.recordLength(PAYLOAD_LENGTH);
        for (int i = 0; i < fixture.positions.size(); i++)
        {
            final long position = fixture.positions.get(i);
            assertEquals(length, fixture.reader.verifiedAt(position), "record " + i);
            // Neighbours are copied together.
            final int frameLength = FRAME_LENGTH / length * length;
            final boolean isInSegment = position % SEGMENT_LENGTH + frameLength <= SEGMENT_LENGTH;
            if (isInSegment && i + FRAME_LENGTH / length < fixture.positions.size() &&
                fixture.reader.copy(position, frameLength, frame, 0))
            {
                for (int j = 0; j < frameLength / length; j++)
                {
                    assertEquals(i + j, RecordLayout.queueOffset(frame, j * length));
                    assertEquals((byte)(i + j + PAYLOAD_LENGTH - 1),
                        frame.getByte(j * length + RecordLayout.HEADER_LENGTH + PAYLOAD_LENGTH - 1));
                }
            }
        }
    }

    private static final class HookedStorageIo extends SimulatedStorageIo
    {
        private Runnable beforeWrite = () -> {};

        @Override
        public StorageFile openForPages(final Path file)
        {
            return new HookedFile(super.openForPages(file));
        }

        private final class HookedFile implements StorageFile
        {
            private final StorageFile file;

            private HookedFile(final StorageFile file)
            {
                this.file = file;
            }

            @Override
            public Path path()
            {
                return file.path();
            }

            @Override
            public long lengthBytes()
            {
                return file.lengthBytes();
            }

            @Override
            public void write(final long position, final ByteBuffer source)
            {
                beforeWrite.run();
                file.write(position, source);
            }

            @Override
            public int read(final long position, final ByteBuffer target)
            {
                return file.read(position, target);
            }

            @Override
            public MappedRegion map(final long position, final int length)
            {
                return file.map(position, length);
            }

            @Override
            public void force(final long position, final long length)
            {
                file.force(position, length);
            }

            @Override
            public void close()
            {
                file.close();
            }
        }
    }
}
