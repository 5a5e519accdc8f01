package io.perigee.broker.search;

import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.RecordSearch;
import org.agrona.BitUtil;
import org.agrona.ExpandableArrayBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** The answer to a {@link RecordSearch}. Part of a {@link SearchRequest}. */
final class FoundRecords
{
    /** Of the rows; the last one may exceed it. */
    private static final int MAX_LENGTH = 128 * 1024;
    /** About so many bytes of a body are listed. */
    private static final int PREVIEW_LENGTH = 256;

    final ExpandableArrayBuffer rows = new ExpandableArrayBuffer();
    int length;
    /** Of last values: also those without a row. */
    int matchCount;
    long nextDueTimestampMs = RecordSearch.COMPLETE;

    private int rowCount;

    boolean isFull()
    {
        return rowCount >= RecordSearch.MAX_ROWS || length >= MAX_LENGTH;
    }

    void addWhole(final RecordView record)
    {
        add(record, record.length(), record.position(), 0);
    }

    void addPreview(final RecordView record, final long position, final long dueTimestampMs)
    {
        final int most = BitUtil.align(record.bodyOffset() - record.offset() + PREVIEW_LENGTH, RecordLayout.ALIGNMENT);
        add(record, Math.min(most, record.length()), position, dueTimestampMs);
    }

    private void add(final RecordView record, final int recordLength, final long position, final long dueTimestampMs)
    {
        final int start = length + RecordSearch.RECORD_OFFSET;
        rows.putLong(length, dueTimestampMs, LITTLE_ENDIAN);
        rows.putInt(length + RecordSearch.BODY_LENGTH_OFFSET, record.bodyLength(), LITTLE_ENDIAN);
        rows.putBytes(start, record.buffer(), record.offset(), recordLength);
        rows.putInt(start + RecordLayout.LENGTH_OFFSET, recordLength, LITTLE_ENDIAN);
        rows.putLong(start + RecordLayout.DELIVERED_POSITION_OFFSET, position, LITTLE_ENDIAN);
        length = start + recordLength;
        rowCount++;
    }
}
