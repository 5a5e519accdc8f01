package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.HotTail;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.BatchExcerpt;
import org.agrona.collections.Hashing;

import java.util.Arrays;

/**
 * The excerpts that tail readers have measured last, by the position of their first message. A measurement visits each
 * entry, so the subscribers of a queue share it. It cannot become wrong, because committed records never change. Owned
 * by the delivery agent.
 */
final class SharedExcerpts
{
    private static final int SLOTS = 256;
    private static final long NONE = -1;

    private final HotTail hotTail;
    private final long[] positions = new long[SLOTS];
    private final BatchExcerpt[] excerpts = new BatchExcerpt[SLOTS];

    SharedExcerpts(final HotTail hotTail)
    {
        this.hotTail = hotTail;
        Arrays.fill(positions, NONE);
        Arrays.setAll(excerpts, (slot) -> new BatchExcerpt());
    }

    /** As {@link HotTail#measure}. Returns null if the record has left the window. */
    BatchExcerpt measure(
        final ConsumeQueueEntry entry,
        final BatchExcerpt.Scope scope,
        final long maxCount,
        final int maxLength,
        final long credit)
    {
        final int slot = Hashing.hash(entry.position(), SLOTS - 1);
        final BatchExcerpt excerpt = excerpts[slot];
        final boolean isKnown = entry.position() == positions[slot] &&
            excerpt.isResultFor(scope, maxCount, maxLength, credit);
        final boolean isInWindow =
            isKnown ? hotTail.isInWindow(entry) : hotTail.measure(excerpt, entry, scope, maxCount, maxLength, credit);
        positions[slot] = isInWindow ? entry.position() : NONE;

        return isInWindow ? excerpt : null;
    }
}
