package io.perigee.broker.timer;

import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.journal.log.CommitLog;
import io.perigee.pipeline.Position;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;

/**
 * Loads the timer that a recall names. After retention has removed its first record, the index has the copy. Part of
 * ingress.
 */
final class RecallLoader
{
    /** A loaded position: the index has no such timer. */
    static final long NO_TIMER = -1;
    /** A loaded position: damage hides the timer, so the recall is stored without a comparison. */
    static final long UNKNOWN = -2;
    /** A loaded position: the recall names no committed record, but may name a newer one. */
    static final long UNCOMMITTED = -3;

    /** How long a session waits for the index, and keeps others from it. */
    private static final long MAX_LOOKUP_NS = TimeUnit.SECONDS.toNanos(1);

    private final CommitLog log;
    private final RecordLoader loader;
    private final TimerTable table;
    private final TimerLoad lookup;
    private final Position commit;
    private final NanoClock clock;
    private final TimerKey key = new TimerKey();
    private final TimerKey limit = new TimerKey();
    private long lookupEndNs;
    private TimerSpan[] lookupSpans;

    RecallLoader(
        final BrokerContext ctx,
        final CommitLog log,
        final RecordLoader loader,
        final TimerTable table,
        final TimerLoad lookup)
    {
        this.log = log;
        this.loader = loader;
        this.table = table;
        this.lookup = lookup;
        commit = ctx.positions().commit();
        clock = ctx.nanoClock();
    }

    /** Set the loaded position of a recall; false while its frame must wait. */
    boolean isLoaded(final BrokerEvent recall)
    {
        if (recall.namedPosition > 0 && isRemoved(recall.namedPosition))
        {
            return isLookedUp(recall);
        }

        final int result = loader.loadNamed(recall.session.load, recall.namedPosition);
        recall.loadedPosition = RecordLoader.LOADED == result ? recall.namedPosition :
            RecordLoader.NO_RECORD == result ? UNCOMMITTED : UNKNOWN;
        return RecordLoader.LOADING != result;
    }

    /** Any agent. */
    boolean isRemoved(final long position)
    {
        return position < log.minPosition();
    }

    private boolean isLookedUp(final BrokerEvent recall)
    {
        if (lookup.isFree())
        {
            lookupEndNs = clock.nanoTime() + MAX_LOOKUP_NS;
            lookupSpans = table.spans();
            limit.setAfter(recall.delay, recall.namedPosition);
            lookup.submit(key.set(limit.dueMs, limit.order, log.minPosition()), limit, commit.get(), true);
            return false;
        }

        final boolean isOwn = lookup.isAwaited() && recall.delay == limit.dueMs && recall.namedPosition == limit.order;
        final boolean isAnswered = isOwn && lookup.isAnswered();
        if (!isAnswered && clock.nanoTime() - lookupEndNs < 0)
        {
            return false;
        }

        recall.loadedPosition = !isAnswered ? UNKNOWN : lookup.keys.size() > 0 ? lookup.keys.get(0, key).position() :
            TimerScanner.NOTHING_HIDDEN == lookup.hiddenPosition ? NO_TIMER : UNKNOWN;
        lookup.end();
        // The timer may have moved past the end of the lookup, which is then repeated.
        return isOwn && (NO_TIMER != recall.loadedPosition || lookupSpans == table.spans());
    }
}
