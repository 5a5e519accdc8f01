package io.perigee.broker.delivery.log;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullScheduler;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullLogDecoder;
import org.agrona.collections.ArrayListUtil;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayList;

/** The pulls in log order: opens them, wakes those that wait for the log to grow, and counts them. */
public final class LogPulls
{
    private final ArrayList<PullSession> pulls = new ArrayList<>();
    private final AtomicCounter readerCount;
    private final AtomicCounter lagBytes;
    private final LogPullAdapter adapter;
    private final LogOrderReader reader;
    private final PullScheduler scheduler;
    private final Position dispatch;
    private long endPosition;
    private long nextTickNs;

    public LogPulls(
        final BrokerContext ctx,
        final LogPullAdapter adapter,
        final LogOrderReader reader,
        final PullScheduler scheduler)
    {
        this.readerCount = ctx.counters().logOrderReaders();
        this.lagBytes = ctx.counters().logOrderLagBytes();
        this.adapter = adapter;
        this.reader = reader;
        this.scheduler = scheduler;
        this.dispatch = ctx.positions().dispatch();
    }

    /** Returns the status with which the session must end, or OK. It may have one pull that walks the log. */
    public ErrorCode open(final DeliverySession session, final PullLogDecoder frame, final long nowNs)
    {
        if (!session.pulls.isEmpty())
        {
            return ErrorCode.REQUEST_INVALID;
        }

        final PullSession pull = adapter.open(session, frame, reader, nowNs);
        scheduler.add(pull, nowNs);
        pulls.add(pull);
        nextTickNs = nowNs;
        return ErrorCode.OK;
    }

    /** Wake the waiting pulls if the log has grown, and at each tick: a mark may be due, or a right withdrawn. */
    public void beginCycle(final long nowNs)
    {
        if (!pulls.isEmpty() && (endPosition != dispatch.get() || nowNs - nextTickNs >= 0))
        {
            endPosition = dispatch.get();
            nextTickNs = nowNs + LogOrderReader.MARK_INTERVAL_NS;
            wake();
        }
    }

    private void wake()
    {
        long slowestPosition = endPosition;
        for (int i = pulls.size() - 1; i >= 0; i--)
        {
            final PullSession pull = pulls.get(i);
            if (PullSession.State.LONG_POLL == pull.state())
            {
                scheduler.wake(pull, "the log may have grown");
            }
            else if (PullSession.State.ENDED == pull.state())
            {
                ArrayListUtil.fastUnorderedRemove(pulls, i);
            }
            else if (PullSession.State.ENDING != pull.state())
            {
                slowestPosition = Math.min(slowestPosition, pull.source().position());
            }
        }

        readerCount.setRelease(pulls.size());
        lagBytes.setRelease(endPosition - slowestPosition);
    }
}
