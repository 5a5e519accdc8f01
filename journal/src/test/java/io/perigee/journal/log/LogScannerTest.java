package io.perigee.journal.log;

import io.perigee.journal.record.DurableMark;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.OpenFiles;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageFile;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.zip.CRC32C;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A search for records in a segment and the tail window.
 */
class LogScannerTest
{
    private static final int SEGMENT_LENGTH = 1024 * 1024;
    private static final int PAYLOAD_LENGTH = 300;

    private final SimulatedStorageIo storageIo = new SimulatedStorageIo();
    private int reads;

    @Test
    void shouldReadEachPartOnce()
    {
        final LogFixture fixture = open();
        fixture.appendMany(0, 1000, PAYLOAD_LENGTH);
        storageIo.kill();

        final SegmentTable segments = new SegmentTable(SEGMENT_LENGTH);
        final Path segment = LogFixture.DIRECTORY.resolve(DirectoryLayout.COMMIT_LOG).resolve(PositionName.of(0));
        segments.add(new LogSegment(
            0, SEGMENT_LENGTH, segment, new OpenFiles(storageIo, (path) -> counted(storageIo.open(path)))));
        segments.window(counted(storageIo.open(LogFixture.DIRECTORY.resolve(DirectoryLayout.WINDOW_FILE))));
        final LogScanner scanner = new LogScanner(segments);
        int found = 0;
        long record = scanner.search(RecordLayout.ALIGNMENT, SEGMENT_LENGTH);
        while (LogScanner.NOT_FOUND != record)
        {
            found++;
            record = scanner.search(record + scanner.length(), SEGMENT_LENGTH);
        }
        assertEquals(999, found);
        assertTrue(reads < 30, reads + " reads");
    }

    @Test
    void shouldIgnoreRecordInBodyOfLastLap()
    {
        assertBodyIsIgnored(PAYLOAD_LENGTH);
    }

    @Test
    void shouldIgnoreRecordInBodyWithoutHeader()
    {
        // The last record ends in that body.
        assertBodyIsIgnored(PAYLOAD_LENGTH + 100);
    }

    private void assertBodyIsIgnored(final int lastPayloadLength)
    {
        final LogFixture fixture = open();
        fixture.append(0, PAYLOAD_LENGTH);
        final int offset = LogFixture.claim(fixture.log, PAYLOAD_LENGTH);
        fixture.write(1, offset, PAYLOAD_LENGTH);
        final int forgedOffset = offset + RecordLayout.HEADER_LENGTH + 200;
        forge(fixture.appender.buffer(), forgedOffset, SEGMENT_LENGTH + forgedOffset);
        fixture.appender.publish(0);
        while (fixture.appender.appendPosition() <= SEGMENT_LENGTH - RecordLayout.recordLength(PAYLOAD_LENGTH))
        {
            fixture.append(2, PAYLOAD_LENGTH);
        }
        fixture.force();
        fixture.append(2, lastPayloadLength);
        final long end = fixture.appender.appendPosition();
        assertTrue(end > SEGMENT_LENGTH && end < SEGMENT_LENGTH + forgedOffset, "end " + end);
        storageIo.kill();

        try (CommitLog log = LogFixture.open(LogFixture.context(storageIo, SEGMENT_LENGTH), (record) -> {}))
        {
            assertEquals(end, log.recoveredPosition());
        }
    }

    /** A record that claims that the log before it was durable. */
    private static void forge(final UnsafeBuffer buffer, final int offset, final long position)
    {
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(buffer);
        header.moveTo(offset, 0, 0);
        header.type(RecordType.MESSAGE).termAndTopic(1, 0).queueOffset(0).storeTimestampAndQueue(0, 0)
            .tagHashAndUserFlag(0, 0).bornDelayAndLengths(0, 0, 0);
        final CRC32C crc32c = new CRC32C();
        for (int i = RecordLayout.CRC_BEGIN_OFFSET; i < RecordLayout.HEADER_LENGTH; i++)
        {
            crc32c.update(buffer.getByte(offset + i));
        }
        final int crc = RecordLayout.crcAt(crc32c.getValue(), position);
        header.publish(RecordLayout.HEADER_LENGTH, crc, DurableMark.encode(position, crc));
    }

    private StorageFile counted(final StorageFile file)
    {
        return (StorageFile)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{StorageFile.class}, (proxy, method, arguments) ->
            {
                reads += "read".equals(method.getName()) ? 1 : 0;
                return method.invoke(file, arguments);
            });
    }

    private LogFixture open()
    {
        return new LogFixture(LogFixture.context(storageIo, SEGMENT_LENGTH));
    }
}
