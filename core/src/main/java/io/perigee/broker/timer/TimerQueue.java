package io.perigee.broker.timer;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;

/**
 * The timers of the next seconds, in their order. The index supplies those that were appended before a window of time
 * was opened, and later ones are added directly. So no timer waits for the index, unless the queue overflows. Part of
 * the sequencer.
 * <pre>
 *   keys   ── cursor ──── all are here ──── complete ──── being loaded ──── limit ──── only in the index ──►
 * </pre>
 */
final class TimerQueue
{
    /** Length of a window. The next one opens after half of it, which covers a slow force on the loader's thread. */
    static final long WINDOW_MS = 4_000;
    private static final int PREFETCHES_PER_SEGMENT = 16;

    private final TimerHeap heap;
    private final TimerLoad load;
    private final TimerPrefetch prefetch;
    private final CommitLog log;
    private final int prefetchLength;
    private final int refillSize;
    private final TimerKey complete = new TimerKey();
    private final TimerKey first = new TimerKey();
    private final TimerKey key = new TimerKey();
    /** End of the log when the window was opened. */
    private long openedPosition;
    /** The records of its timers before this position are in memory; and the same after the open prefetch. */
    private long prefetchedPosition;
    private long requestedPosition;
    /** The open load reads the records before this position from their segments. */
    private long loadLimit;
    /** The greatest of its loads. */
    private long hiddenPosition;

    TimerQueue(final TimerLoader loader, final CommitLog log)
    {
        final int maxSize = loader.maxQueueSize();
        this.log = log;
        load = loader.load;
        prefetch = loader.prefetch;
        prefetchLength = log.context().get(JournalContext.SEGMENT_LENGTH) / PREFETCHES_PER_SEGMENT;
        heap = new TimerHeap(maxSize);
        refillSize = maxSize / 2;
        clear();
    }

    void clear()
    {
        load.end();
        heap.clear();
        complete.set(heap.limit);
    }

    /** @param hasTimers whether the log has any after the cursor. */
    void begin(final TimerKey cursor, final boolean hasTimers)
    {
        clear();
        hiddenPosition = TimerScanner.NOTHING_HIDDEN;
        prefetchedPosition = log.prefetchLimit();
        requestedPosition = prefetchedPosition;
        complete.set(heap.limit.set(cursor));
        heap.laterDueMs = hasTimers ? cursor.dueMs : Long.MAX_VALUE;
    }

    /** Load the timers after a cursor and ignore the answer. Not between {@link #begin} and {@link #clear()}. */
    void rehearse(final TimerKey cursor, final long commitPosition)
    {
        if (load.isAnswered())
        {
            load.end();
        }
        if (load.isFree())
        {
            load.submit(cursor, key.setBefore(cursor.dueMs + WINDOW_MS), commitPosition, false);
        }
    }

    /** Add a timer that was appended just now. */
    void add(final TimerKey timer)
    {
        heap.add(timer);
        if (heap.limit.isBefore(complete))
        {
            complete.set(heap.limit);
        }
    }

    /** The first timer, if it is due; otherwise null. Valid until the next call of any method. */
    TimerKey peek(final long timeMs)
    {
        return hasFirst() && first.dueMs <= timeMs ? first : null;
    }

    void removeFirst()
    {
        heap.removeFirst();
    }

    boolean isEmpty()
    {
        return 0 == heap.size() && Long.MAX_VALUE == heap.laterDueMs && !isLoading();
    }

    /** No timer is due before this time; the largest number without any. */
    long nextDueMs()
    {
        return hasFirst() ? first.dueMs : isLoading() ? complete.dueMs : heap.laterDueMs;
    }

    /** When the queue has a timer or needs the index; the largest number without timers. */
    long nextWorkMs()
    {
        return Math.min(nextDueMs(), Long.MAX_VALUE == heap.laterDueMs ? Long.MAX_VALUE : openingMs());
    }

    /** Take the answer of the index, move the window, and ask for what it lacks. */
    void refill(final long timeMs, final long appendPosition)
    {
        if (load.isAnswered())
        {
            takeAnswer();
        }
        prefetch();

        if (!isLoading() && timeMs < openingMs())
        {
            // No timer lies in between.
            key.setBefore(Math.min(timeMs + WINDOW_MS, heap.laterDueMs));
            complete.set(heap.limit.set(complete.isBefore(key) ? key : complete));
        }
        else if (load.isFree() && (heap.size() < refillSize || !hasFirst()))
        {
            if (!isLoading())
            {
                openedPosition = appendPosition;
                heap.limit.setBefore(timeMs + WINDOW_MS);
                heap.laterDueMs = Long.MAX_VALUE;
            }
            loadLimit = log.prefetchLimit();
            load.submit(complete, heap.limit, openedPosition, complete.dueMs - timeMs < WINDOW_MS / 4);
        }
    }

    /** Whether it may lack timers whose records wait for a repair. */
    boolean hasGap()
    {
        return TimerScanner.NOTHING_HIDDEN != hiddenPosition;
    }

    /** Whether one of those may be the recall of a message. */
    boolean mayLackRecall(final TimerKey timer)
    {
        return timer.order < hiddenPosition;
    }

    /** Whether the record of one of its timers is in memory outside the tail window. */
    boolean isPrefetched(final TimerKey timer)
    {
        return timer.position() < prefetchedPosition;
    }

    /** Under load a record leaves the tail window within a second, which may be before its timer is due. */
    private void prefetch()
    {
        if (prefetch.isAnswered())
        {
            prefetch.end();
            prefetchedPosition = requestedPosition;
        }
        final long limit = log.prefetchLimit();
        if (!prefetch.isFree() || limit - prefetchedPosition < prefetchLength)
        {
            return;
        }

        for (int i = 0; i < heap.size(); i++)
        {
            final long position = heap.get(i, key).position();
            if (position >= prefetchedPosition && position < limit)
            {
                prefetch.positions.addLong(position);
            }
        }
        requestedPosition = limit;
        if (prefetch.positions.isEmpty())
        {
            prefetchedPosition = limit;
        }
        else
        {
            prefetch.submit();
        }
    }

    private void takeAnswer()
    {
        final TimerHeap keys = load.keys;
        hiddenPosition = Math.max(hiddenPosition, load.hiddenPosition);
        prefetchedPosition = Math.min(prefetchedPosition, loadLimit);
        requestedPosition = Math.min(requestedPosition, loadLimit);
        for (int i = 0; i < keys.size(); i++)
        {
            heap.add(keys.get(i, key));
        }

        if (keys.limit.isBefore(heap.limit))
        {
            complete.set(keys.limit);
        }
        else
        {
            complete.set(heap.limit);
            heap.laterDueMs = Math.min(heap.laterDueMs, keys.laterDueMs);
        }
        load.end();
    }

    /** An answer that is still due belongs to the current window, even if an overflow has made it useless. */
    private boolean isLoading()
    {
        return complete.isBefore(heap.limit) || load.isAwaited();
    }

    private long openingMs()
    {
        return heap.laterDueMs - WINDOW_MS / 2;
    }

    private boolean hasFirst()
    {
        return heap.size() > 0 && heap.get(0, first).isBefore(complete);
    }
}
