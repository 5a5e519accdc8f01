package io.perigee.broker.delivery;

import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.BatchExcerpt;

import java.util.concurrent.TimeUnit;

/**
 * Serves pulls that have caught up: it reads what was just written, from memory. The {@link CatchUpReader} takes over
 * whatever may lie on the disk or cannot be served.
 */
final class TailReader implements PullReader
{
    /** After this time without activity the queue's file may have left memory. */
    static final long RESIDENT_NS = TimeUnit.SECONDS.toNanos(5);

    private final HotTail hotTail;
    private final RecordPublisher publisher;
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final BatchExcerpt excerpt = new BatchExcerpt();

    TailReader(final HotTail hotTail, final RecordPublisher publisher)
    {
        this.hotTail = hotTail;
        this.publisher = publisher;
    }

    @Override
    public boolean send(final PullSession pull, final long nowNs)
    {
        final ConsumeQueue queue = pull.queue().consumeQueue();
        final long maxOffset = queue.maxOffset();
        long offset = pull.nextOffset;
        if (offset >= maxOffset && !pull.isUnconfirmed)
        {
            pull.transition(PullSession.State.LONG_POLL, "all messages were sent");
            return false;
        }
        if (!pull.hasCredit() && offset < maxOffset)
        {
            pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return false;
        }
        // In this order, so that the first message after a silence takes no branch that the compiler has left out.
        if (!queue.isEntryInMemory(offset) && nowNs - pull.lastActivityNs >= RESIDENT_NS)
        {
            pull.isCatchingUp = true;
            return false;
        }

        final long hotPosition = hotTail.startPosition();
        publisher.begin(pull);
        while (offset < maxOffset && publisher.hasRoom())
        {
            final int result = queue.read(offset, entry);
            if (ConsumeQueue.FOUND != result || entry.isLost() || entry.recordPosition() < hotPosition)
            {
                if (publisher.isEmpty())
                {
                    stop(pull, result);
                }
                break;
            }
            final int count = take(pull, maxOffset - offset);
            if (0 == count)
            {
                break;
            }
            offset += count;
        }

        return publisher.send(offset, maxOffset);
    }

    /** Add the message of the entry to the frame, with its neighbours if possible, or pass it. Returns their number. */
    private int take(final PullSession pull, final long maxCount)
    {
        if (!pull.wants(entry.tagHash()))
        {
            return publisher.skip() ? 1 : 0;
        }
        if (pull.takesExcerpts && entry.distance() > 0 && 0 == pull.partOffset &&
            hotTail.measure(excerpt, entry, maxCount, publisher.room(), publisher.creditLeft()) && excerpt.count() > 1)
        {
            return publisher.add(entry, excerpt) ? excerpt.count() : 0;
        }

        return publisher.add(entry) ? 1 : 0;
    }

    private static void stop(final PullSession pull, final int result)
    {
        if (ConsumeQueue.NOT_READY == result)
        {
            pull.transition(PullSession.State.UNREADABLE, "the next file of the queue is opened");
        }
        else
        {
            pull.isCatchingUp = true;
        }
    }
}
