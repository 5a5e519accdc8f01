package io.perigee.broker.delivery.pull;

import io.perigee.broker.watch.Selection;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.StoragePages;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The part of the log that the prefetcher brings into memory for one request. A source adds its next records until the
 * stretch is full. A batch record that another pull has just added counts, but is not read again. Owned by the
 * prefetcher.
 */
public final class Stretch
{
    private static final int MAX_LENGTH = 1024 * 1024;
    private static final int STRETCHES_IN_SEGMENT = 4;
    private static final int REMEMBERED_STRETCHES = 16;
    private static final long REMEMBERED_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long NO_BATCH = -1;

    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final UnsafeBuffer lengthField = new UnsafeBuffer(new byte[Integer.BYTES]);
    private final LogReader reader;
    private final HotTail hotTail;
    private final int segmentLength;
    /** The batch records that were read lately, by their first pages. */
    private final long[] batchPositions;
    private final int[] batchLengths;
    private long clearedNs;
    private long lastBatchPosition;
    private long limitPosition;
    private long maxLength;
    private long length;
    private long readLength;

    Stretch(final LogReader reader, final HotTail hotTail, final int segmentLength)
    {
        this.reader = reader;
        this.hotTail = hotTail;
        this.segmentLength = segmentLength;
        batchPositions = new long[REMEMBERED_STRETCHES * fullLength(segmentLength) / StoragePages.PAGE_LENGTH];
        batchLengths = new int[batchPositions.length];
        Arrays.fill(batchPositions, NO_BATCH);
    }

    /** Bytes of the log for one reader before the next has its turn. */
    public static int fullLength(final int segmentLength)
    {
        return Math.min(MAX_LENGTH, segmentLength / STRETCHES_IN_SEGMENT);
    }

    /**
     * Add the messages of a queue, up to its end or to the hot tail. The stretch holds at least one message, even if
     * its entry is not valid: delivery handles that. A single message is read whether it is selected or not.
     *
     * @return the queue offset after them.
     */
    public long addMessages(final ConsumeQueue queue, final long fromOffset, final Selection selection)
    {
        long offset = fromOffset;
        while (ConsumeQueue.FOUND == queue.read(offset, entry) && !entry.isLost() &&
            entry.recordPosition() < limitPosition)
        {
            if (entry.recordPosition() != lastBatchPosition)
            {
                if (isFull())
                {
                    return offset;
                }
                length += 0 == maxLength || selection.wantsTag(entry.tagHash()) ? addRecordOfEntry() : 0;
            }
            if (0 == maxLength)
            {
                break;
            }
            length += ConsumeQueueEntry.LENGTH;
            readLength += ConsumeQueueEntry.LENGTH;
            offset++;
        }
        return offset + 1;
    }

    /** Add consecutive records, at least one, and return the position after them. */
    public long addRecords(final long fromPosition)
    {
        long position = fromPosition;
        do
        {
            final int available = segmentLength - (int)(position & segmentLength - 1);
            final int recordLength = Math.min(Math.max(storedLength(position), RecordLayout.HEADER_LENGTH), available);
            read(position, recordLength);
            position = RecordLayout.nextPosition(position + recordLength, segmentLength);
            length = position - fromPosition;
        }
        while (length < maxLength && position < limitPosition);

        return position;
    }

    /** As {@link LogReader#startAround}. */
    public long startAround(final long position)
    {
        return reader.startAround(position);
    }

    /** The start of the first intact record after a damaged one in its segment, or else that of the next segment. */
    public long startAfter(final long damagedPosition, final long endPosition)
    {
        final long limit = Math.min(endPosition, (damagedPosition & -segmentLength) + segmentLength);
        long position = damagedPosition + RecordLayout.ALIGNMENT;
        while (position < limit && reader.verifiedAt(position) <= 0)
        {
            position += RecordLayout.ALIGNMENT;
        }
        return position;
    }

    /** @param isSingle whether it holds only one message or record. */
    void begin(final boolean isSingle, final long nowNs)
    {
        // The clock may start at any number.
        if (Math.abs(nowNs - clearedNs) >= REMEMBERED_NS)
        {
            clearedNs = nowNs;
            Arrays.fill(batchPositions, NO_BATCH);
        }
        lastBatchPosition = NO_BATCH;
        limitPosition = hotTail.prefetchLimit();
        maxLength = isSingle ? 0 : fullLength(segmentLength);
        length = 0;
        readLength = 0;
    }

    boolean isFull()
    {
        return maxLength > 0 && length >= maxLength;
    }

    /** Returns the bytes that were read. */
    long end()
    {
        reader.release();
        return readLength;
    }

    /** A batch record is read whole, as delivery verifies all of it. */
    private int addRecordOfEntry()
    {
        final long position = entry.recordPosition();
        if (0 == entry.distance())
        {
            return read(position, entry.length());
        }

        final int slot = (int)(position / StoragePages.PAGE_LENGTH) & batchPositions.length - 1;
        if (position != batchPositions[slot])
        {
            batchPositions[slot] = position;
            batchLengths[slot] =
                read(position, Math.min(Math.max(entry.distance(), storedLength(position)), BatchLayout.MAX_LENGTH));
        }
        lastBatchPosition = position;
        return batchLengths[slot];
    }

    /** The length is not verified. Delivery stops at a record that is damaged or removed. */
    private int storedLength(final long position)
    {
        return reader.copy(position, Integer.BYTES, lengthField, 0) ?
            RecordLayout.length(lengthField, 0) & -RecordLayout.ALIGNMENT : 0;
    }

    private int read(final long position, final int recordLength)
    {
        final int pagesLength = reader.prefetch(position, recordLength);
        readLength += pagesLength;
        return pagesLength;
    }
}
