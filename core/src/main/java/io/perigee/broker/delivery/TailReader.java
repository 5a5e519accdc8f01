package io.perigee.broker.delivery;

import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;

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
        if (nowNs - pull.lastActivityNs >= RESIDENT_NS && !queue.isEntryInMemory(offset))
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
            if (pull.wants(entry.tagHash()) ? !publisher.add(entry) : !publisher.skip())
            {
                break;
            }
            offset++;
        }

        return publisher.send(offset, maxOffset);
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
