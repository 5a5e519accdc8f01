package io.perigee.broker.delivery.queue;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullScheduler;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.watch.Router;
import io.perigee.broker.watch.Selection;
import io.perigee.broker.watch.SessionList;
import io.perigee.journal.record.BatchExcerpt;
import io.perigee.protocol.DirectReportDecoder;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

/** The parts that the pulls of all queues share: their readers, and the wait for the next message. */
public final class QueuePulls
{
    /**
     * A waiting pull reports its offset after so many unwanted messages, and stays open. Its successor would have to
     * scan for itself what arrives in between.
     */
    private static final int MAX_UNREPORTED = 1024;
    /** It reports fewer after this time without a frame, so that its group can commit them. */
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(1);
    /** A pull that cannot send for so long leaves the memory of its matches to the others, if that is scarce. */
    private static final long STALLED_NS = TimeUnit.SECONDS.toNanos(1);

    public final PullScheduler scheduler;
    public final CatchUpReader catchUp;
    final TailReader tail;
    final Passes passes;
    final Router router;

    private final WakeQueue wakeQueue;
    private final LongPolls longPolls;
    private final LatencyTracer tracer;
    private final AtomicCounter longPollsWoken;

    public QueuePulls(
        final BrokerContext ctx,
        final PullScheduler scheduler,
        final TailReader tail,
        final CatchUpReader catchUp,
        final Passes passes,
        final Router router,
        final WakeQueue wakeQueue)
    {
        this.scheduler = scheduler;
        this.tail = tail;
        this.catchUp = catchUp;
        this.passes = passes;
        this.router = router;
        this.wakeQueue = wakeQueue;
        this.longPolls = new LongPolls(router);
        this.tracer = ctx.tracer();
        this.longPollsWoken = ctx.counters().longPollsWoken();
    }

    /** Wake the pulls that have new messages. */
    public int doWork()
    {
        int count = 0;
        for (TopicQueue queue = wakeQueue.poll(); null != queue; queue = wakeQueue.poll())
        {
            for (QueueCursor cursor = longPolls.poll(queue); null != cursor; cursor = longPolls.poll(queue))
            {
                onMessage(cursor);
            }
            router.onMessages(queue);
            count++;
        }
        return count + router.doWork();
    }

    /** Let a new pull select by its lists, one of which may be null. */
    public void select(final QueueCursor cursor, final SessionList keys, final SessionList tags)
    {
        cursor.selection = router.open(cursor.queue, keys, tags, () -> onMessage(cursor));
        cursor.scope = BatchExcerpt.Scope.SHORT;
        cursor.reportedOffset = cursor.nextOffset;
    }

    /** A client reports what it has read directly. With a credit it returns the pull. */
    public void onDirectReport(final DeliverySession session, final DirectReportDecoder report, final long nowNs)
    {
        final PullSession pull = session.pulls.get(report.pullId());
        if (null == pull || PullSession.State.DIRECT != pull.state())
        {
            return;
        }

        final QueueCursor cursor = ((QueueSource)pull.source()).cursor;
        final long unreadCount = cursor.entries().maxOffset() - cursor.nextOffset;
        final long readCount = Math.max(0, Math.min(report.messageCount(), unreadCount));
        cursor.queue.sentMessages += readCount;
        session.activity.messages += readCount;
        if (report.creditLimitBytes() >= 0)
        {
            takeBack(cursor, report.nextQueueOffset(), report.creditLimitBytes(), nowNs);
        }
    }

    void await(final QueueCursor cursor)
    {
        final Selection selection = cursor.selection;
        if (cursor.changes.isChanging() || selection.isRouted() && !selection.tryAwait(cursor.nextOffset))
        {
            scheduler.wake(cursor.pull, "it has a mark or a match to send");
        }
        else if (!selection.isRouted())
        {
            longPolls.add(cursor);
            wakeQueue.announceWaiter(cursor.queue);
            if (cursor.nextOffset < cursor.entries().maxOffset())
            {
                scheduler.interrupt(cursor.pull, "a message came before the announcement");
            }
        }
    }

    void stopWaiting(final QueueCursor cursor)
    {
        if (cursor.selection.isRouted())
        {
            cursor.selection.stopWaiting();
            cursor.source().skipUnwanted();
        }
        else
        {
            longPolls.remove(cursor);
        }
    }

    void checkRouted(final QueueCursor cursor, final long nowNs)
    {
        final PullSession pull = cursor.pull;
        final boolean isWaiting = PullSession.State.LONG_POLL == pull.state();
        final boolean isReportDue = nowNs - pull.lastActivityNs >= REPORT_NS && !pull.isLongPollOver(nowNs);
        if (isWaiting && cursor.selection.limitOffset() - cursor.nextOffset >= (isReportDue ? 1 : MAX_UNREPORTED))
        {
            scheduler.interrupt(pull, "the router has left messages out");
            pull.isUnconfirmed = true;
        }
        else if (!isWaiting && nowNs - pull.lastActivityNs >= STALLED_NS && router.needsMemoryOf(cursor.selection))
        {
            cursor.source().skipUnwanted();
            router.detach(cursor.selection);
        }
    }

    private void takeBack(final QueueCursor cursor, final long nextOffset, final long creditLimit, final long nowNs)
    {
        final PullSession pull = cursor.pull;
        if (nextOffset < cursor.nextOffset || nextOffset > cursor.entries().maxOffset())
        {
            scheduler.end(pull, ErrorCode.OK == cursor.readStatus() ? ErrorCode.REQUEST_INVALID : cursor.readStatus());
            return;
        }

        passes.onReturned(cursor, nowNs);
        cursor.nextOffset = nextOffset;
        cursor.position = PullSource.UNKNOWN;
        cursor.isCatchingUp = true;
        pull.creditLimit = creditLimit;
        pull.sentBytes = 0;
        pull.prefetch.forget();
        pull.nextSample = tracer.dispatchedCount();
        pull.lastActivityNs = nowNs;
        scheduler.wake(pull, "the client has returned it");
    }

    private void onMessage(final QueueCursor cursor)
    {
        scheduler.wake(cursor.pull, "a message came");
        longPollsWoken.incrementRelease();
    }
}
