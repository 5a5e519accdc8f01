package io.perigee.broker.delivery.pull;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.pipeline.Duty;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Brings the next messages of catch-up readers into memory, so that this agent waits for the disk and the data path
 * does not. Each reader gets a {@link Stretch} at a time, in turn with the others, and the next one while it sends.
 * Delivery calls the methods that take a pull.
 */
public final class Prefetcher implements Duty
{
    /** Pulls that need one message first: most of them have caught up. */
    final PrefetchQueue singles;
    final PrefetchQueue stretches;

    private final HotTail hotTail;
    private final Stretch stretch;
    private final AtomicCounter prefetchedBytes;

    /** @param signal wakes this agent. */
    public Prefetcher(final BrokerContext ctx, final CommitLog log, final HotTail hotTail, final Runnable signal)
    {
        this.hotTail = hotTail;
        singles = new PrefetchQueue(signal);
        stretches = new PrefetchQueue(signal);
        stretch = new Stretch(log.newReader(), hotTail, log.identity().segmentLength());
        prefetchedBytes = ctx.counters().prefetchedBytes();
    }

    /** Let a pull wait for the messages from its cursor on. */
    public void await(final PullSession pull, final long cursor)
    {
        (0 == pull.prefetch.end() ? singles : stretches).await(pull, cursor);
    }

    /** Let a pull wait for one message. */
    public void awaitOne(final PullSession pull, final long cursor)
    {
        singles.await(pull, cursor);
    }

    /** Request the next stretch of a pull while it sends the newest one. */
    public void stayAhead(final PullSession pull, final long cursor)
    {
        if (pull.prefetch.isNextDue(cursor))
        {
            stretches.add(pull, pull.prefetch.end());
        }
    }

    /** Whether the next record of a log stream is in memory. If not, its pull waits for it. */
    public boolean hasRecord(final PullSession pull, final long position, final long nowNs)
    {
        pull.prefetch.forgetIfOld(nowNs);
        if (position >= pull.prefetch.end() && position < hotTail.startPosition())
        {
            await(pull, position);
            return false;
        }
        stayAhead(pull, position);
        return true;
    }

    @Override
    public int perform(final long nowNs)
    {
        return serve(singles, nowNs) + serve(stretches, nowNs);
    }

    @Override
    public String roleName()
    {
        return "prefetcher";
    }

    private int serve(final PrefetchQueue requests, final long nowNs)
    {
        final PullSession pull = requests.next();
        if (null == pull)
        {
            return 0;
        }

        stretch.begin(singles == requests, nowNs);
        final long end = pull.source().prefetch(pull.prefetch.from(), stretch);
        pull.prefetch.answer(end, stretch.isFull());
        prefetchedBytes.getAndAddRelease(stretch.end());
        requests.complete(pull);
        return 1;
    }
}
