package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.HotTail;
import io.perigee.broker.delivery.pull.Prefetch;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.BatchExcerpt;
import io.perigee.journal.record.KeyView;

import static io.perigee.journal.log.BatchCache.NOT_COPIED;

/**
 * Serves pulls that have caught up: it reads what was just written, from memory. The {@link CatchUpReader} takes over
 * whatever may lie on the disk or cannot be served.
 */
public final class TailReader
{
    private final CommitLog log;
    private final HotTail hotTail;
    private final RecordPublisher publisher;
    private final BatchExcerpt excerpt = new BatchExcerpt();
    private final ConsumeQueueEntry entry;
    private final KeyView key = new KeyView();

    public TailReader(final CommitLog log, final HotTail hotTail, final RecordPublisher publisher)
    {
        this.log = log;
        this.hotTail = hotTail;
        this.entry = hotTail.newSharedEntry();
        this.publisher = publisher;
    }

    /** As {@link PullSource#send}. */
    boolean send(final QueueCursor cursor, final long nowNs)
    {
        final ConsumeQueue queue = cursor.entries();
        final long maxOffset = queue.maxOffset();
        final long offset = cursor.nextOffset;
        if (offset >= cursor.limitOffset(maxOffset) && !isFrameDue(cursor))
        {
            cursor.pull.transition(PullSession.State.LONG_POLL, "all messages were sent");
            return false;
        }
        if (!cursor.pull.hasCredit() && offset < maxOffset)
        {
            cursor.pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return false;
        }
        // In this order, so that the first message after a silence takes no branch that the compiler has left out.
        if (!queue.isEntryInMemory(offset) && nowNs - cursor.pull.lastActivityNs >= Prefetch.RESIDENT_NS &&
            !cursor.selection.covers(offset))
        {
            cursor.isCatchingUp = true;
            return false;
        }

        return sendFrame(cursor, queue, maxOffset);
    }

    private boolean sendFrame(final QueueCursor cursor, final ConsumeQueue queue, final long maxOffset)
    {
        final long hotPosition = hotTail.startPosition();
        final long endOffset = cursor.limitOffset(maxOffset);
        long offset = cursor.nextOffset;
        long matchedEnd = offset;
        publisher.begin(cursor.pull);
        while (publisher.hasRoom() && (offset < matchedEnd || (offset = cursor.nextCandidate(offset)) < endOffset))
        {
            final boolean startsRange = offset >= matchedEnd;
            matchedEnd = startsRange ? Math.min(endOffset, cursor.matchedEnd(offset)) : matchedEnd;
            final int result = startsRange && cursor.selection.tryRead(offset, entry) ?
                ConsumeQueue.FOUND : queue.read(offset, entry);
            if (ConsumeQueue.FOUND != result || entry.isLost() || entry.recordPosition() < hotPosition)
            {
                if (publisher.isEmpty())
                {
                    stop(cursor, result);
                }
                break;
            }
            publisher.budget().onMessages(1);
            cursor.position = entry.position();
            final long maxCount = maxOffset - offset;
            final int count = offset < matchedEnd ? add(cursor, offset, maxCount) : take(cursor, offset, maxCount);
            if (0 == count)
            {
                break;
            }
            offset += count;
        }

        return cursor.send(publisher, offset, maxOffset);
    }

    /** A client that was behind gets a frame at the end of the queue, even if it wanted none of the last messages. */
    private static boolean isFrameDue(final QueueCursor cursor)
    {
        cursor.pull.isUnconfirmed |= cursor.nextOffset > cursor.reportedOffset;
        cursor.reportedOffset = QueueCursor.END_REPORTED;

        return cursor.pull.isUnconfirmed;
    }

    /** Add the message of the entry to the frame, with its neighbours if possible, or pass it. Returns their number. */
    private int take(final QueueCursor cursor, final long offset, final long maxCount)
    {
        boolean isWanted = cursor.selection.covers(offset) || cursor.selection.wantsTag(entry.tagHash());
        if (isWanted && cursor.needsKey(offset))
        {
            // The key is valid if the message is still in the window afterwards.
            log.findKeyInWindow(key, entry.position(), entry.distance());
            isWanted = cursor.selection.wantsKey(key.buffer(), key.offset(), key.length());
            if (!log.isInWindow(entry.recordPosition()))
            {
                cursor.isCatchingUp = true;
                return 0;
            }
        }

        return isWanted ? add(cursor, offset, maxCount) : 1;
    }

    private int add(final QueueCursor cursor, final long offset, final long maxCount)
    {
        final boolean isMeasured = cursor.mayStartExcerpt(entry, offset) && log.measureInWindow(excerpt,
            entry.recordPosition(), entry.distance(), cursor.scope, maxCount, publisher.room(), publisher.creditLeft());
        return publisher.add(entry, NOT_COPIED, isMeasured ? excerpt : null);
    }

    private static void stop(final QueueCursor cursor, final int result)
    {
        if (ConsumeQueue.NOT_READY == result)
        {
            cursor.pull.transition(PullSession.State.UNREADABLE, "the next file of the queue is opened");
        }
        else
        {
            cursor.isCatchingUp = true;
        }
    }
}
