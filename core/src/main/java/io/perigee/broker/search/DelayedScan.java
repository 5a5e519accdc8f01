package io.perigee.broker.search;

import io.perigee.broker.timer.WaitingTimers;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

/** Finds the next delayed messages whose keys contain a text. Part of the {@link Searcher}. */
final class DelayedScan implements WaitingTimers.Visitor
{
    private final WaitingTimers timers;
    private final KeyText text;
    private final FoundRecords found;

    DelayedScan(final WaitingTimers timers, final SearchRequest search)
    {
        this.timers = timers;
        text = new KeyText(search.key, search.keyLength);
        found = search.records;
    }

    /** Do a slice; returns null if it needs another one. */
    ErrorCode step(final long commitPosition, final boolean mayWait)
    {
        final boolean isLoaded = timers.isLoaded(commitPosition);
        if (isLoaded ? !timers.step(this) : mayWait)
        {
            return null;
        }

        if (isLoaded)
        {
            found.nextDueTimestampMs = timers.nextDueTimestampMs();
        }
        timers.close();
        return isLoaded ? ErrorCode.OK : ErrorCode.INDEX_NOT_READY;
    }

    @Override
    public boolean onMessage(final RecordView timer, final long position, final long dueTimestampMs)
    {
        if (text.isInKeyOf(timer))
        {
            if (found.isFull())
            {
                return false;
            }
            found.addPreview(timer, position, dueTimestampMs);
        }

        return true;
    }
}
