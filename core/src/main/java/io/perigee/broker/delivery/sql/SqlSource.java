package io.perigee.broker.delivery.sql;

import io.perigee.broker.delivery.pull.PrefetchQueue;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.queue.CursorSource;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.delivery.queue.QueuePulls;

import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/**
 * The messages of a queue that pass a SQL filter. The {@link FilterEvaluator} takes the place of the prefetcher: it
 * examines a stretch while the pull waits, and leaves the result here. The catch-up reader sends the matches.
 */
final class SqlSource extends CursorSource
{
    /** A client hears this often how far the messages were examined, if none passes. */
    private static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    final SessionFilter filter;
    /** Messages that have passed, counted from the start of the stretch. */
    final BitSet matches = new BitSet();
    /** Whether the message after the stretch could not be read. */
    boolean isStuck;
    /** Position of the last message that was examined. */
    long examinedPosition;

    private final PullSession pull;
    private final PrefetchQueue scans;
    private long reportedOffset;
    private long reportedNs;
    private boolean hasReported;

    SqlSource(
        final QueueCursor cursor,
        final QueuePulls pulls,
        final SessionFilter filter,
        final PrefetchQueue scans,
        final long nowNs)
    {
        super(cursor, pulls);
        this.pull = cursor.pull;
        this.filter = filter;
        this.scans = scans;
        this.reportedOffset = cursor.nextOffset;
        this.reportedNs = nowNs;
    }

    @Override
    public AddedValues addedValues()
    {
        return AddedValues.NEVER;
    }

    @Override
    public void beginTurn()
    {
        // The evaluator examines all messages, so the pull does not follow the router.
    }

    @Override
    public void onTick(final long nowNs)
    {
        if (PullSession.State.LONG_POLL == pull.state() && cursor.nextOffset > reportedOffset)
        {
            pulls.scheduler.interrupt(pull, "its filter has left messages out");
        }
    }

    @Override
    protected boolean sendMessages(final long nowNs)
    {
        final long maxOffset = cursor.entries().maxOffset();
        if (!pulls.catchUp.begin(cursor, nowNs))
        {
            return false;
        }
        if (cursor.nextOffset < pull.prefetch.end())
        {
            cursor.nextOffset = nextCandidate(cursor.nextOffset);
            cursor.position = examinedPosition;
        }

        final boolean isSent;
        if (cursor.nextOffset < pull.prefetch.end() && pull.hasCredit())
        {
            isSent = pulls.catchUp.sendFrame(this, maxOffset);
        }
        else if (isReportDue(cursor.nextOffset >= maxOffset, nowNs))
        {
            isSent = pulls.catchUp.sendProgress(cursor, examinedPosition, maxOffset);
        }
        else
        {
            awaitMatches(maxOffset);
            return false;
        }

        if (isSent)
        {
            reportedOffset = cursor.nextOffset;
            reportedNs = nowNs;
            hasReported |= cursor.nextOffset >= maxOffset;
        }
        return isSent;
    }

    /** The result is the end of the stretch if no further message has passed. */
    @Override
    protected long nextCandidate(final long queueOffset)
    {
        final int index = matches.nextSetBit((int)(queueOffset - pull.prefetch.from()));
        return index < 0 ? pull.prefetch.end() : pull.prefetch.from() + index;
    }

    @Override
    protected long excerptLimit(final long queueOffset)
    {
        return pull.prefetch.from() + matches.nextClearBit((int)(queueOffset - pull.prefetch.from()));
    }

    /** The first arrival at the end of the queue is reported at once: a client may wait for it. */
    private boolean isReportDue(final boolean isAtEnd, final long nowNs)
    {
        return pull.isUnconfirmed && isAtEnd ||
            cursor.nextOffset > reportedOffset && (nowNs - reportedNs >= REPORT_INTERVAL_NS || !hasReported && isAtEnd);
    }

    private void awaitMatches(final long maxOffset)
    {
        if (cursor.nextOffset >= maxOffset)
        {
            pull.transition(PullSession.State.LONG_POLL, "all messages were examined");
        }
        else if (!pull.hasCredit())
        {
            pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
        }
        else if (!isStuck || cursor.nextOffset != pull.prefetch.end() || pulls.catchUp.checkNext(cursor))
        {
            scans.await(pull, cursor.nextOffset);
        }
    }
}
