package io.perigee.broker.search;

import io.perigee.broker.topic.Topic;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;

import static io.perigee.journal.record.RecordTimes.US_PER_MS;

/**
 * Collects a <i>bound</i>: the place at which a period starts or ends, in one queue or in all queues of a topic. The
 * caller finds the offset in each queue. A bound is <i>final</i> when no further message can precede it.
 */
final class BoundSearch
{
    /** After which a client searches again for an offset, or for a time that has passed. */
    private static final long RETRY_MS = 20;

    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private SearchRequest search;
    private Topic topic;
    private int queueId;
    private int endQueueId;
    private long dispatchPosition;
    private long logStartUs;
    private long firstPosition;
    private long queueOffset;
    private boolean hasLaterMessage;
    private boolean lacksOffset;

    /** Whether the broker's time has reached that of a search, so that only undispatched messages can precede it. */
    static boolean isPast(final SearchRequest search)
    {
        return SearchRequest.KIND_TIME_BOUND == search.kind && timeUs(search) <= search.nextStoreTimestampUs;
    }

    /**
     * @param endPosition of the dispatched log, read before any queue.
     * @param startUs     store time of the first record of the log; the highest number if it cannot be read.
     */
    void begin(
        final SearchRequest next,
        final Topic searched,
        final long startPosition,
        final long endPosition,
        final long startUs)
    {
        search = next;
        topic = searched;
        queueId = Math.max(0, search.queueId);
        endQueueId = SearchRequest.ALL_QUEUES == search.queueId ? topic.storedQueueCount() : queueId + 1;
        dispatchPosition = endPosition;
        logStartUs = startUs;
        search.lastPosition = -1;
        firstPosition = Math.max(startPosition, endPosition - 1);
        hasLaterMessage = false;
        lacksOffset = false;
    }

    /** The queue whose offset is needed next; null when the answer is complete. */
    ConsumeQueue queue()
    {
        return queueId < endQueueId ? topic.queue(queueId).consumeQueue() : null;
    }

    /**
     * Take the offset of the first message after the bound, and turn to the next queue.
     *
     * @param endOffset of the queue when the offset was found.
     * @return false if the queue cannot be read now.
     */
    boolean tryAdd(final long offset, final long endOffset)
    {
        final ConsumeQueue queue = queue();
        final boolean isByTime = SearchRequest.KIND_TIME_BOUND == search.kind;
        final long minOffset = queue.minOffset();
        final long next = offset < endOffset ? positionOf(queue, offset) : Long.MAX_VALUE;
        final long previous = offset > minOffset ? positionOf(queue, offset - 1) : 0;
        if (next < 0 || previous < 0)
        {
            return false;
        }

        queueOffset = offset;
        firstPosition = Math.min(firstPosition, next);
        search.lastPosition = offset > minOffset ? Math.max(search.lastPosition, previous) : search.lastPosition;
        search.isCut |= isByTime ?
            offset <= minOffset && minOffset > 0 && timeUs(search) <= logStartUs : search.position < minOffset;
        hasLaterMessage |= next < dispatchPosition;
        lacksOffset |= search.position > endOffset && Long.MAX_VALUE != search.position;
        queueId++;

        return true;
    }

    /**
     * Write the answer, after the last queue.
     *
     * @param isStale whether this replica may lack messages, so that the end of its queues is not the latest one.
     */
    void end(final boolean isStale)
    {
        search.addRow(firstPosition, queueOffset, logStartUs, search.topicId, search.queueId);
        if (SearchRequest.KIND_TIME_BOUND != search.kind)
        {
            search.ageMs = lacksOffset || isStale && Long.MAX_VALUE == search.position ? RETRY_MS : 0;
        }
        else if (!isPast(search))
        {
            search.ageMs = 1 + (timeUs(search) - search.nextStoreTimestampUs) / US_PER_MS;
        }
        else
        {
            search.ageMs = hasLaterMessage || dispatchPosition >= search.appendPosition ? 0 : RETRY_MS;
        }
        topic = null;
    }

    private long positionOf(final ConsumeQueue queue, final long offset)
    {
        return ConsumeQueue.FOUND == queue.read(offset, entry) ? entry.position() : -1;
    }

    private static long timeUs(final SearchRequest search)
    {
        return search.beginTimestampMs * US_PER_MS + search.position;
    }
}
