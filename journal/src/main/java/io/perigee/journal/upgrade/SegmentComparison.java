package io.perigee.journal.upgrade;

import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordVerifier;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;

/**
 * Reads converted segments from their files as a broker does, and compares each record with the old one.
 */
final class SegmentComparison implements AutoCloseable
{
    private final Path newDirectory;
    private final int segmentLength;
    private final SegmentReader oldSegments;
    private final SegmentReader newSegments;
    private final RecordVerifier verifier = new RecordVerifier();
    private final OldRecord oldRecord = new OldRecord();
    private final RecordView newRecord = new RecordView();
    private long position;
    private int lastCrc;

    SegmentComparison(
        final StorageIo storageIo, final Path oldDirectory, final Path newDirectory, final int segmentLength)
    {
        this.newDirectory = newDirectory;
        this.segmentLength = segmentLength;
        oldSegments = new SegmentReader(storageIo, oldDirectory, segmentLength);
        newSegments = new SegmentReader(storageIo, newDirectory, segmentLength);
    }

    /**
     * Compare the next segment.
     *
     * @param start  of the segment.
     * @param oldEnd of its old records, which were verified, without padding.
     * @param newEnd of its new records, with padding.
     * @throws JournalException of kind FAILED at the first difference.
     */
    void compare(final long start, final long oldEnd, final long newEnd)
    {
        position = start;
        for (long oldPosition = start; oldPosition < oldEnd; oldPosition += oldRecord.length())
        {
            if (oldPosition - position >= RecordLayout.HEADER_LENGTH)
            {
                check(RecordType.TERM == readNew().type() && position == oldPosition);
            }
            readOld(oldPosition);
            readNew();
            check(hasSamePlace() && hasSameContent());
        }
        if (newEnd - position >= RecordLayout.HEADER_LENGTH)
        {
            check(RecordType.PADDING == readNew().type());
        }
    }

    @Override
    public void close()
    {
        oldSegments.close();
        newSegments.close();
    }

    private void readOld(final long oldPosition)
    {
        oldRecord.wrap(oldSegments.buffer(), load(oldSegments, oldPosition, OldRecord.HEADER_LENGTH));
        check(RecordDefect.NONE == oldRecord.verifyHeader(oldPosition, available(oldPosition)));
        oldRecord.wrap(oldSegments.buffer(),
            load(oldSegments, oldPosition, OldRecord.HEADER_LENGTH + oldRecord.payloadLength()));
    }

    private RecordView readNew()
    {
        final int header = load(newSegments, position, RecordLayout.HEADER_LENGTH);
        check(RecordDefect.NONE == RecordVerifier.verifyHeader(newSegments.buffer(), header, available(position)));
        final int offset = load(newSegments, position, RecordLayout.contentLength(newSegments.buffer(), header));
        check(lastCrc == RecordLayout.prevCrc(newSegments.buffer(), offset) && RecordDefect.NONE ==
            verifier.verify(newSegments.buffer(), newSegments.view(), offset, available(position), position));

        lastCrc = RecordLayout.crc(newSegments.buffer(), offset);
        position += RecordLayout.length(newSegments.buffer(), offset);
        return newRecord.wrap(newSegments.buffer(), offset);
    }

    private boolean hasSamePlace()
    {
        return oldRecord.type() == newRecord.type() &&
            oldRecord.term() == newRecord.term() &&
            oldRecord.topicId() == newRecord.topicId() &&
            oldRecord.queueId() == newRecord.queueId() &&
            oldRecord.queueOffset() == newRecord.queueOffset() &&
            oldRecord.storeTimestampMs() == newRecord.storeTimestampMs();
    }

    private boolean hasSameContent()
    {
        final int oldPayload = oldRecord.offset() + OldRecord.HEADER_LENGTH;
        final int newPayload = newRecord.keysOffset();
        final int length = oldRecord.payloadLength();
        return oldRecord.bornTimestampMs() == newRecord.bornTimestampMs() &&
            oldRecord.tagHash() == newRecord.tagHash() &&
            oldRecord.userFlag() == newRecord.userFlag() &&
            oldRecord.keysLength() == newRecord.keysLength() &&
            oldRecord.propertiesLength() == newRecord.propertiesLength() &&
            oldRecord.bodyLength() == newRecord.bodyLength() &&
            oldSegments.view().limit(oldPayload + length).position(oldPayload).equals(
                newSegments.view().limit(newPayload + length).position(newPayload));
    }

    private int available(final long start)
    {
        return segmentLength - (int)(start & segmentLength - 1);
    }

    private int load(final SegmentReader reader, final long start, final int length)
    {
        final int offset = reader.load(start, length);
        check(SegmentReader.MISSING != offset);
        return offset;
    }

    private void check(final boolean isSame)
    {
        if (!isSame)
        {
            throw new JournalException(JournalException.Kind.FAILED, "the converted log in " + newDirectory +
                " differs from the old one near position " + position +
                ", so the directory keeps its old format: check the device, and repeat the upgrade");
        }
    }
}
