package io.perigee.broker.delivery.sql;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.HotTail;
import io.perigee.broker.delivery.pull.Prefetch;
import io.perigee.broker.delivery.pull.PrefetchQueue;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.Stretch;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.delivery.queue.VerifiedRecordReader;
import io.perigee.broker.filter.SqlFilter;
import io.perigee.journal.log.BatchCache;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordLayout;
import io.perigee.pipeline.Duty;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Compiles SQL filters, and finds the messages that pass them. So this agent allocates and waits for the disk, and the
 * data path does not. Each pull gets a turn of about the same work, however costly its filter is.
 */
public final class FilterEvaluator implements Duty
{
    /** In the steps of {@link SqlFilter#cost}. */
    private static final long COST_OF_TURN = 600_000;
    private static final int COST_OF_MESSAGE = 64;
    private static final int BYTES_PER_STEP = 8;

    public final PrefetchQueue scans;

    /** Bounded by the {@link FilterAdapter}. */
    private final ManyToOneConcurrentLinkedQueue<SessionFilter> uncompiled = new ManyToOneConcurrentLinkedQueue<>();
    private final CommitLog log;
    private final HotTail hotTail;
    private final Runnable signal;
    private final AtomicCounter examinedMessages;
    private final AtomicCounter passedMessages;
    /** Created with the first filter, because of the length of its cache. */
    private VerifiedRecordReader records;

    /** @param signal wakes this agent. */
    public FilterEvaluator(final BrokerContext ctx, final CommitLog log, final HotTail hotTail, final Runnable signal)
    {
        this.scans = new PrefetchQueue(signal);
        this.log = log;
        this.hotTail = hotTail;
        this.signal = signal;
        this.examinedMessages = ctx.counters().filterExamined();
        this.passedMessages = ctx.counters().filterPassed();
    }

    /** Have a filter compiled. Delivery only. */
    void compile(final SessionFilter filter)
    {
        uncompiled.offer(filter);
        signal.run();
    }

    @Override
    public int perform(final long nowNs)
    {
        final SessionFilter filter = uncompiled.poll();
        if (null != filter)
        {
            if (null == records)
            {
                final BatchCache cache = new BatchCache(log.identity().segmentLength(), 0);
                records = new VerifiedRecordReader(hotTail, log.newReader(), cache, null);
            }
            filter.compile();
        }

        final PullSession pull = scans.next();
        if (null != pull)
        {
            examine((SqlSource)pull.source(), pull.prefetch);
            records.release();
            scans.complete(pull);
        }
        return (null == filter ? 0 : 1) + (null == pull ? 0 : 1);
    }

    @Override
    public String roleName()
    {
        return "filter";
    }

    /** A turn also ends after a stretch of records, so that the pulls of other queues find them in the cache. */
    private void examine(final SqlSource source, final Prefetch request)
    {
        final QueueCursor cursor = source.cursor;
        final SqlFilter filter = source.filter.compiled();
        final ConsumeQueueEntry entry = records.entry();
        final long maxOffset = cursor.entries().maxOffset();
        source.matches.clear();
        source.isStuck = false;

        long room = Stretch.fullLength(log.identity().segmentLength());
        long recordPosition = -1;
        long offset = request.from();
        for (long cost = 0; offset < maxOffset && cost < COST_OF_TURN && room > 0; offset++)
        {
            if (VerifiedRecordReader.VALID != records.read(cursor, offset))
            {
                source.isStuck = true;
                break;
            }

            source.examinedPosition = entry.position();
            cost += COST_OF_MESSAGE;
            if (cursor.selection.wantsTag(entry.tagHash()))
            {
                if (recordPosition != entry.recordPosition())
                {
                    recordPosition = entry.recordPosition();
                    room -= RecordLayout.length(records.buffer(), records.offset());
                }
                final MessageCursor message = records.message();
                cost += message.storedLength() / BYTES_PER_STEP + filter.cost(message);
                if (filter.accepts(message))
                {
                    source.matches.set((int)(offset - request.from()));
                }
            }
        }

        filter.release();
        request.answer(offset, false);
        examinedMessages.getAndAddRelease(offset - request.from());
        passedMessages.getAndAddRelease(source.matches.cardinality());
    }
}
