package io.perigee.broker.delivery;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.pipeline.Duty;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Brings the next messages of catch-up readers into memory: entries of their consume queues, and the records that these
 * point to. So this agent waits for the disk, and the data path does not. Each reader gets a stretch at a time, in turn
 * with the others.
 */
final class Prefetcher implements Duty
{
    /** Bytes of pages and entries for one reader before the next has its turn; less where segments are short. */
    private static final int STRETCH_LENGTH = 1024 * 1024;
    private static final int STRETCHES_IN_SEGMENT = 4;
    private static final long NO_BATCH = -1;

    private final PrefetchQueue single;
    private final PrefetchQueue stretches;
    private final LogReader reader;
    private final HotTail hotTail;
    private final int segmentLength;
    private final int stretchLength;
    private final AtomicCounter prefetchedBytes;
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final UnsafeBuffer lengthField = new UnsafeBuffer(new byte[Integer.BYTES]);
    /** Of the batch record that was prefetched last in this cycle. */
    private long batchPosition;

    /**
     * Create for the queues of delivery.
     *
     * @param single    pulls that need one message first: most of them have caught up.
     * @param stretches pulls that need as many messages as they may have.
     */
    Prefetcher(
        final BrokerContext ctx,
        final PrefetchQueue single,
        final PrefetchQueue stretches,
        final LogReader reader,
        final HotTail hotTail)
    {
        this.single = single;
        this.stretches = stretches;
        this.reader = reader;
        this.hotTail = hotTail;
        this.segmentLength = ctx.journal().get(SEGMENT_LENGTH);
        this.stretchLength = Math.min(STRETCH_LENGTH, segmentLength / STRETCHES_IN_SEGMENT);
        this.prefetchedBytes = ctx.counters().prefetchedBytes();
    }

    @Override
    public int perform(final long nowNs)
    {
        int workCount = 0;
        batchPosition = NO_BATCH;
        final PullSession next = single.next();
        if (null != next)
        {
            prefetchOne(next);
            single.complete(next);
            workCount++;
        }
        final PullSession behind = stretches.next();
        if (null != behind)
        {
            prefetchStretch(behind);
            stretches.complete(behind);
            workCount++;
        }
        if (workCount > 0)
        {
            reader.release();
        }

        return workCount;
    }

    @Override
    public String roleName()
    {
        return "prefetcher";
    }

    /** Prefetch one message, whether the pull wants it or not. */
    private void prefetchOne(final PullSession first)
    {
        if (null != first.log)
        {
            prefetchLog(first, 0);
            return;
        }

        first.prefetchedOffset = first.prefetchOffset + 1;
        if (isFound(first, first.prefetchOffset))
        {
            prefetchedBytes.getAndAddRelease(prefetchRecord());
        }
    }

    /**
     * Prefetch a stretch, or up to the end of the queue or to the hot tail. It holds at least one message, even if its
     * entry is not valid: delivery handles that. It does not end inside a batch record, which the next one would count
     * again.
     */
    private void prefetchStretch(final PullSession behind)
    {
        if (null != behind.log)
        {
            prefetchLog(behind, stretchLength);
            return;
        }

        final long limitPosition = hotTail.prefetchLimit();
        long queueOffset = behind.prefetchOffset;
        long length = 0;
        boolean isMore = true;
        while (isMore)
        {
            isMore = isFound(behind, queueOffset) && entry.recordPosition() < limitPosition;
            if (isMore && behind.wants(entry.tagHash()))
            {
                length += prefetchRecord();
            }
            length += ConsumeQueueEntry.LENGTH;
            queueOffset++;
            isMore &= length < stretchLength || isInPrefetchedBatch(behind, queueOffset);
        }
        behind.prefetchedOffset = queueOffset;
        prefetchedBytes.getAndAddRelease(length);
    }

    /** Prefetch at least one whole record for a pull in log order. At its start that is the one of its bookmark. */
    private void prefetchLog(final PullSession pull, final int wantedLength)
    {
        long position = pull.prefetchOffset;
        if (LogPull.Start.SEARCH == pull.log.start)
        {
            position = reader.startAround(position);
            pull.log.cursor.recordPosition = position;
            pull.log.start = LogPull.Start.CHECK;
        }

        final long limitPosition = Math.min(position + wantedLength, hotTail.prefetchLimit());
        do
        {
            // The length is not verified. Delivery stops at a record that is damaged or removed.
            final int storedLength = reader.copy(position, Integer.BYTES, lengthField, 0) ?
                RecordLayout.length(lengthField, 0) & -RecordLayout.ALIGNMENT : 0;
            final int available = segmentLength - (int)(position & segmentLength - 1);
            final int length = Math.min(Math.max(storedLength, RecordLayout.HEADER_LENGTH), available);
            prefetchedBytes.getAndAddRelease(reader.prefetch(position, length));
            position = RecordLayout.nextPosition(position + length, segmentLength);
        }
        while (position < limitPosition);

        pull.prefetchedOffset = position;
    }

    /** Prefetch the record of the entry: all of a batch record, as delivery verifies all of it. */
    private int prefetchRecord()
    {
        final long position = entry.recordPosition();
        if (0 == entry.distance())
        {
            return reader.prefetch(position, entry.length());
        }
        if (position == batchPosition || !reader.copy(position, Integer.BYTES, lengthField, 0))
        {
            return 0;
        }
        batchPosition = position;

        // The length is not verified.
        final int length = Math.max(entry.distance(), RecordLayout.length(lengthField, 0));

        return reader.prefetch(position, Math.min(length, BatchLayout.MAX_LENGTH));
    }

    private boolean isInPrefetchedBatch(final PullSession behind, final long queueOffset)
    {
        return entry.distance() > 0 && isFound(behind, queueOffset) && batchPosition == entry.recordPosition();
    }

    private boolean isFound(final PullSession behind, final long queueOffset)
    {
        return ConsumeQueue.FOUND == behind.queue().consumeQueue().read(queueOffset, entry) && !entry.isLost();
    }
}
