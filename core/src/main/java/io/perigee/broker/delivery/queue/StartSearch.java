package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.Prefetcher;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.protocol.ErrorCode;

/**
 * Checks that the messages before the start of a pull are those that its client has read or passed. A crash may have
 * taken them back, and another term may have put others in their place: then the client is sent to the first message of
 * a later term.
 */
final class StartSearch
{
    private static final long NOT_FOUND_YET = -1;
    private static final long REMOVED_TERM = 0;
    /** The message is damaged. It was durable before, so no crash has taken it back. */
    private static final long DAMAGED_TERM = Long.MAX_VALUE;

    private final long lastTerm;
    private final boolean isPassed;
    private boolean isSearching;
    private long lowOffset;
    private long highOffset;

    /**
     * Create for a pull that starts at its next offset if that is right.
     *
     * @param lastTerm of the last message before that offset, as far as the client knows.
     * @param isPassed whether the client may not have read that message, which may then be of an earlier term.
     */
    StartSearch(final long lastTerm, final boolean isPassed)
    {
        this.lastTerm = lastTerm;
        this.isPassed = isPassed;
    }

    /**
     * Go on with the search.
     *
     * @return true if the pull starts at its next offset; false if it waits for a message or ends.
     */
    boolean isFound(final QueueCursor cursor, final VerifiedRecordReader records, final Prefetcher prefetcher)
    {
        final ConsumeQueue queue = cursor.entries();
        if (!isSearching)
        {
            final long maxOffset = queue.maxOffset();
            final long term = cursor.nextOffset > maxOffset ?
                REMOVED_TERM : termAt(cursor.nextOffset - 1, cursor, records, prefetcher);
            if (NOT_FOUND_YET == term)
            {
                return false;
            }
            if (isUnchanged(term, cursor.nextOffset - 1 < queue.minOffset()))
            {
                cursor.startSearch = null;
                cursor.pull.prefetch.forget();
                cursor.pull.isUnconfirmed = true;
                return true;
            }
            isSearching = true;
            lowOffset = queue.minOffset();
            highOffset = Math.min(cursor.nextOffset, maxOffset);
        }

        while (lowOffset < highOffset)
        {
            final long middle = lowOffset + highOffset >>> 1;
            final long term = termAt(middle, cursor, records, prefetcher);
            if (NOT_FOUND_YET == term)
            {
                return false;
            }
            if (term > lastTerm)
            {
                highOffset = middle;
            }
            else
            {
                lowOffset = middle + 1;
            }
        }
        cursor.nextOffset = lowOffset;
        cursor.pull.end(ErrorCode.OFFSET_MOVED);
        return false;
    }

    /** If the message has left the log, so has everything that may have been taken back. */
    private boolean isUnchanged(final long term, final boolean isRemoved)
    {
        return term == lastTerm || DAMAGED_TERM == term || isPassed && term > 0 && term < lastTerm ||
            REMOVED_TERM == term && isRemoved;
    }

    private long termAt(
        final long queueOffset,
        final QueueCursor cursor,
        final VerifiedRecordReader records,
        final Prefetcher prefetcher)
    {
        if (queueOffset + 1 != cursor.pull.prefetch.end() && !records.isHot(cursor.queue, queueOffset, 0))
        {
            prefetcher.awaitOne(cursor.pull, queueOffset);
            return NOT_FOUND_YET;
        }

        int result = records.readEntry(cursor.queue, queueOffset);
        final boolean hasEntry = VerifiedRecordReader.VALID == result;
        result = hasEntry ? records.verify(cursor.queue, queueOffset) : result;
        // The client does not need the message before its start, so that repair is not awaited.
        if (VerifiedRecordReader.UNREADABLE == result && (isSearching || !hasEntry))
        {
            cursor.pull.transition(PullSession.State.UNREADABLE, "a part of the queue is opened or repaired");
            return NOT_FOUND_YET;
        }
        if (VerifiedRecordReader.VALID == result)
        {
            return records.term();
        }
        return VerifiedRecordReader.REMOVED == result ? REMOVED_TERM : DAMAGED_TERM;
    }
}
