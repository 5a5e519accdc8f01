package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.Prefetcher;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.BatchExcerpt;
import io.perigee.journal.record.KeyView;
import io.perigee.protocol.ErrorCode;

import static io.perigee.journal.log.BatchCache.NOT_COPIED;

/**
 * Serves pulls whose next messages may lie on the disk: it reads what was prefetched, and sends only verified bytes.
 * The frames are those of the {@link TailReader}, which takes over when a pull has caught up.
 */
public final class CatchUpReader
{
    private static final int MAX_REMOVED_PER_SCAN = 512;

    private final VerifiedRecordReader records;
    private final ConsumeQueueEntry entry;
    private final RecordPublisher publisher;
    private final Prefetcher prefetcher;
    private final BatchExcerpt excerpt = new BatchExcerpt();
    private final KeyView key = new KeyView();

    public CatchUpReader(
        final VerifiedRecordReader records, final RecordPublisher publisher, final Prefetcher prefetcher)
    {
        this.records = records;
        this.entry = records.entry();
        this.publisher = publisher;
        this.prefetcher = prefetcher;
    }

    /** The first step of each frame. Returns false if the pull ends, because retention has passed it. */
    public boolean begin(final QueueCursor cursor, final long nowNs)
    {
        cursor.pull.prefetch.forgetIfOld(nowNs);
        if (cursor.nextOffset < cursor.entries().minOffset())
        {
            endRemoved(cursor);
            return false;
        }
        return true;
    }

    /** Send prefetched messages of a pull that has credit, as {@link PullSource#send} does. */
    public boolean sendFrame(final CursorSource source, final long maxOffset)
    {
        final QueueCursor cursor = source.cursor;
        final long endOffset = Math.min(maxOffset, cursor.pull.prefetch.end());
        long offset = cursor.nextOffset;
        publisher.begin(cursor.pull);
        while (publisher.hasRoom() && (offset = source.nextCandidate(offset)) < endOffset)
        {
            publisher.budget().onMessages(1);
            final int result = read(cursor, offset);
            if (VerifiedRecordReader.VALID != result && publisher.isEmpty())
            {
                cursor.nextOffset = offset;
                stop(cursor, result);
                return false;
            }
            final int count = VerifiedRecordReader.VALID == result ? take(source, offset, endOffset) : 0;
            if (0 == count)
            {
                break;
            }
            cursor.position = entry.position();
            offset += count;
        }

        return cursor.send(publisher, offset, maxOffset);
    }

    /** Send a frame without messages, which moves the client on to the next offset. */
    public boolean sendProgress(final QueueCursor cursor, final long position, final long maxOffset)
    {
        return publisher.sendProgress(cursor.pull, position, cursor.nextOffset, maxOffset);
    }

    /** Check a message that another agent could not read. If that fails again, the pull waits for a repair or ends. */
    public boolean checkNext(final QueueCursor cursor)
    {
        // The other agent has read the segment, which may have been damaged since a copy was made.
        publisher.budget().cache().clear();
        final int result = records.read(cursor, cursor.nextOffset);
        if (VerifiedRecordReader.VALID != result)
        {
            stop(cursor, result);
        }
        return VerifiedRecordReader.VALID == result;
    }

    boolean findStart(final QueueCursor cursor)
    {
        return cursor.startSearch.isFound(cursor, records, prefetcher);
    }

    /** As {@link PullSource#send}. A pull that has caught up sends nothing here. */
    boolean send(final QueueCursor cursor, final long nowNs)
    {
        final PullSession pull = cursor.pull;
        final long maxOffset = cursor.entries().maxOffset();
        if (!begin(cursor, nowNs))
        {
            return false;
        }
        if (cursor.nextOffset >= maxOffset || isAtTail(cursor))
        {
            cursor.isCatchingUp = false;
            return false;
        }
        if (!pull.hasCredit())
        {
            pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return false;
        }
        if (cursor.nextOffset >= pull.prefetch.end())
        {
            prefetcher.await(pull, cursor.nextOffset);
            return false;
        }

        prefetcher.stayAhead(pull, cursor.nextOffset);
        return sendFrame(cursor.source(), maxOffset);
    }

    /** Add the last message to the frame, with its neighbours if possible, or pass it. Returns their number. */
    private int take(final CursorSource source, final long offset, final long endOffset)
    {
        final QueueCursor cursor = source.cursor;
        if (!cursor.selection.wantsTag(entry.tagHash()) || cursor.needsKey(offset) && !wantsKey(cursor))
        {
            return 1;
        }

        final int copy = 0 == entry.distance() ? NOT_COPIED : records.offset();
        final boolean isMeasured = cursor.mayStartExcerpt(entry, offset);
        if (isMeasured)
        {
            final long maxCount = Math.min(endOffset, source.excerptLimit(offset)) - offset;
            excerpt.measure(records.buffer(), copy, entry.distance(), cursor.scope,
                maxCount, publisher.room(), publisher.creditLeft());
        }
        return publisher.add(entry, copy, isMeasured ? excerpt : null);
    }

    private boolean wantsKey(final QueueCursor cursor)
    {
        key.wrap(records.buffer(), records.offset() + entry.distance(), entry.distance() > 0);
        return cursor.selection.wantsKey(key.buffer(), key.offset(), key.length());
    }

    /** A stretch is read to its end: the start of the hot tail moves on before the tail reader has its turn. */
    private boolean isAtTail(final QueueCursor cursor)
    {
        final long prefetchedOffset = cursor.pull.prefetch.end();
        return cursor.nextOffset + 1 >= prefetchedOffset &&
            records.isHot(cursor.queue, cursor.nextOffset, prefetchedOffset);
    }

    /** A record of its own is verified before its first part. Each part of an entry needs the copy of its record. */
    private int read(final QueueCursor cursor, final long queueOffset)
    {
        final int result = records.readEntry(cursor.queue, queueOffset);
        final boolean isToVerify = VerifiedRecordReader.VALID == result &&
            (0 == cursor.pull.partOffset || entry.distance() > 0) && cursor.selection.wantsTag(entry.tagHash());
        return isToVerify ? records.verify(cursor.queue, queueOffset) : result;
    }

    private void stop(final QueueCursor cursor, final int result)
    {
        if (VerifiedRecordReader.UNREADABLE == result)
        {
            cursor.pull.transition(PullSession.State.UNREADABLE, "a part of the queue is opened or repaired");
        }
        else if (VerifiedRecordReader.REMOVED == result)
        {
            endRemoved(cursor);
        }
        else
        {
            cursor.pull.damagedPosition = records.entry().position();
            cursor.nextOffset++;
            cursor.pull.partOffset = 0;
            cursor.pull.end(ErrorCode.CORRUPT);
        }
    }

    /** The client goes on at the first message that is left. A queue that waits for a repair may not know it yet. */
    private void endRemoved(final QueueCursor cursor)
    {
        long next = Math.max(cursor.nextOffset, cursor.entries().minOffset());
        final long endOffset = next + MAX_REMOVED_PER_SCAN;
        while (next < endOffset && records.isRemoved(cursor.queue, next))
        {
            next++;
        }
        cursor.nextOffset = next;
        cursor.pull.partOffset = 0;
        cursor.pull.end(ErrorCode.OFFSET_TOO_SMALL);
    }
}
