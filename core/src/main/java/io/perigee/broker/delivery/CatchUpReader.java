package io.perigee.broker.delivery;

import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.record.MessageCursor;
import io.perigee.protocol.ErrorCode;

/**
 * Serves pulls whose next messages may lie on the disk: it reads what the prefetcher has brought into memory, and
 * verifies every record. Every pull starts here; the {@link TailReader} takes over when it has caught up. A pull with a
 * SQL filter stays, and gets the messages that the {@link FilterEvaluator} has selected. A pull of last values
 * stays while the {@link LastValueReader} serves it.
 */
final class CatchUpReader implements PullReader
{
    private static final int MAX_REMOVED_PER_SCAN = 512;

    private final VerifiedRecordReader records;
    private final RecordPublisher publisher;
    private final LastValueReader lastValues;

    CatchUpReader(final VerifiedRecordReader records, final RecordPublisher publisher, final LastValueFeed feed)
    {
        this.records = records;
        this.publisher = publisher;
        this.lastValues = new LastValueReader(feed, new LastValuePublisher(publisher));
    }

    @Override
    public boolean send(final PullSession pull, final long nowNs)
    {
        records.begin();
        if (null != pull.startSearch && !pull.startSearch.isFound(pull, records))
        {
            return false;
        }
        if (null != pull.lastValues)
        {
            return lastValues.send(pull);
        }
        if (nowNs - pull.prefetchedNs >= TailReader.RESIDENT_NS)
        {
            pull.prefetchedOffset = 0;
        }

        final ConsumeQueue queue = pull.queue().consumeQueue();
        final long maxOffset = queue.maxOffset();
        if (pull.nextOffset < queue.minOffset())
        {
            endRemoved(pull);
            return false;
        }
        return null == pull.scan ? sendStretch(pull, maxOffset) : sendMatches(pull, maxOffset, nowNs);
    }

    private boolean sendStretch(final PullSession pull, final long maxOffset)
    {
        pull.skipUnwanted();
        long offset = pull.nextOffset;
        if (offset >= maxOffset || isAtTail(pull))
        {
            pull.isCatchingUp = false;
            return false;
        }
        if (!pull.hasCredit())
        {
            pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return false;
        }
        if (offset >= pull.prefetchedOffset)
        {
            pull.prefetch(offset);
            return false;
        }

        final long endOffset = Math.min(maxOffset, pull.prefetchedOffset);
        publisher.begin(pull);
        while (publisher.hasRoom() && (offset = pull.nextCandidate(offset)) < endOffset)
        {
            final int result = read(pull, offset);
            if (VerifiedRecordReader.VALID != result)
            {
                if (publisher.isEmpty())
                {
                    pull.nextOffset = offset;
                    stop(pull, result);
                    return false;
                }
                break;
            }
            if (!take(pull, offset))
            {
                break;
            }
            offset++;
        }

        final boolean isSent = publisher.send(offset, maxOffset);
        if (isSent)
        {
            pull.onReported(maxOffset);
        }
        return isSent;
    }

    /** Add the message that was read to the frame, or pass it. Returns false if the frame is finished. */
    private boolean take(final PullSession pull, final long offset)
    {
        boolean isWanted = pull.wants(records.entry().tagHash());
        if (isWanted && pull.needsKey(offset))
        {
            final MessageCursor message = records.message();
            isWanted = pull.selection.wantsKey(message.buffer(), message.keysOffset(), message.keysLength());
        }

        return isWanted ? publisher.add(records.entry()) : publisher.skip();
    }

    /** Release the files that were read last. */
    void release()
    {
        records.release();
    }

    private boolean sendMatches(final PullSession pull, final long maxOffset, final long nowNs)
    {
        final FilterScan scan = pull.scan;
        if (pull.nextOffset < pull.prefetchedOffset)
        {
            pull.nextOffset = FilterScan.nextMatch(pull, pull.nextOffset);
        }

        final long offset = pull.nextOffset;
        final boolean isSent;
        if (offset < pull.prefetchedOffset && pull.hasCredit())
        {
            isSent = sendFrameOfMatches(pull, maxOffset);
        }
        else if (pull.isUnconfirmed && offset >= maxOffset || scan.isReportDue(offset, maxOffset, nowNs))
        {
            isSent = publisher.sendProgress(pull, scan.position, maxOffset);
        }
        else
        {
            awaitMatches(pull, maxOffset);
            return false;
        }

        if (isSent)
        {
            scan.onReported(pull.nextOffset, maxOffset, nowNs);
        }
        return isSent;
    }

    private boolean sendFrameOfMatches(final PullSession pull, final long maxOffset)
    {
        long offset = pull.nextOffset;
        publisher.begin(pull);
        while (offset < pull.prefetchedOffset)
        {
            final int result = read(pull, offset);
            if (VerifiedRecordReader.VALID != result && publisher.isEmpty())
            {
                pull.nextOffset = offset;
                stop(pull, result);
                return false;
            }
            if (VerifiedRecordReader.VALID != result || !take(pull, offset))
            {
                break;
            }

            // A record that is sent in parts must be the last before the next offset.
            offset++;
            if (!publisher.hasRoom())
            {
                break;
            }
            offset = FilterScan.nextMatch(pull, offset);
        }
        return publisher.send(offset, maxOffset);
    }

    private void awaitMatches(final PullSession pull, final long maxOffset)
    {
        final long offset = pull.nextOffset;
        if (offset >= maxOffset)
        {
            pull.transition(PullSession.State.LONG_POLL, "all messages were examined");
            return;
        }
        if (!pull.hasCredit())
        {
            pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return;
        }

        final boolean isStuck = pull.scan.isStuck && offset == pull.prefetchedOffset;
        final int result = isStuck ? records.read(pull, offset) : VerifiedRecordReader.VALID;
        if (VerifiedRecordReader.VALID == result)
        {
            pull.prefetch(offset);
        }
        else
        {
            stop(pull, result);
        }
    }

    /** A stretch is read to its end: the start of the hot tail moves on before the tail reader has its turn. */
    private boolean isAtTail(final PullSession pull)
    {
        return pull.nextOffset + 1 >= pull.prefetchedOffset &&
            records.isHot(pull.queue(), pull.nextOffset, pull.prefetchedOffset);
    }

    private int read(final PullSession pull, final long queueOffset)
    {
        final int result = records.readEntry(pull.queue(), queueOffset);
        final boolean isToVerify = VerifiedRecordReader.VALID == result && 0 == pull.partOffset &&
            pull.wants(records.entry().tagHash());
        return isToVerify ? records.verify(pull.queue(), queueOffset) : result;
    }

    private void stop(final PullSession pull, final int result)
    {
        if (VerifiedRecordReader.UNREADABLE == result)
        {
            pull.transition(PullSession.State.UNREADABLE, "a part of the queue is opened or repaired");
        }
        else if (VerifiedRecordReader.REMOVED == result)
        {
            endRemoved(pull);
        }
        else
        {
            pull.damagedPosition = records.entry().position();
            pull.nextOffset++;
            pull.partOffset = 0;
            pull.end(ErrorCode.CORRUPT);
        }
    }

    /** The client goes on at the first message that is left. A queue that waits for a repair may not know it yet. */
    private void endRemoved(final PullSession pull)
    {
        long next = Math.max(pull.nextOffset, pull.queue().consumeQueue().minOffset());
        final long endOffset = next + MAX_REMOVED_PER_SCAN;
        while (next < endOffset && records.isRemoved(pull.queue(), next))
        {
            next++;
        }
        pull.nextOffset = next;
        pull.partOffset = 0;
        pull.end(ErrorCode.OFFSET_TOO_SMALL);
    }
}
