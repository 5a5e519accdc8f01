package io.perigee.broker.delivery;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.filter.SqlFilter;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.MessageCursor;
import io.perigee.pipeline.Duty;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Compiles SQL filters, and finds the messages that pass them. So this agent allocates and waits for the disk, and the
 * data path does not. Each pull gets a turn of about the same work, however costly its filter is.
 */
final class FilterEvaluator implements Duty
{
    /** In the steps of {@link SqlFilter#cost}. */
    private static final long COST_OF_TURN = 600_000;
    private static final int COST_OF_MESSAGE = 64;
    private static final int BYTES_PER_STEP = 8;

    /** Bounded by the {@link FilterAdapter}. */
    private final ManyToOneConcurrentLinkedQueue<SessionFilter> uncompiled = new ManyToOneConcurrentLinkedQueue<>();
    private final PrefetchQueue scans;
    private final VerifiedRecordReader records;
    private final Runnable signal;
    private final AtomicCounter examinedMessages;
    private final AtomicCounter passedMessages;

    /** @param signal wakes this agent. */
    FilterEvaluator(
        final BrokerContext ctx, final PrefetchQueue scans, final VerifiedRecordReader records, final Runnable signal)
    {
        this.scans = scans;
        this.records = records;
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
            filter.compile();
        }

        final PullSession pull = scans.next();
        if (null != pull)
        {
            examine(pull);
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

    private void examine(final PullSession pull)
    {
        final FilterScan scan = pull.scan;
        final SqlFilter filter = scan.filter.compiled();
        final ConsumeQueueEntry entry = records.entry();
        final long maxOffset = pull.queue().consumeQueue().maxOffset();
        scan.matches.clear();
        scan.isStuck = false;
        records.begin();

        long offset = pull.prefetchOffset;
        for (long cost = 0; offset < maxOffset && cost < COST_OF_TURN; offset++)
        {
            MessageCursor message = records.nextOfBatch(pull.queue(), offset);
            if (null == message)
            {
                if (VerifiedRecordReader.VALID != records.read(pull, offset))
                {
                    scan.isStuck = true;
                    break;
                }
                message = pull.wants(entry.tagHash()) ? records.message() : null;
            }

            scan.position = null == message ? entry.position() : message.position();
            cost += COST_OF_MESSAGE;
            if (null != message && pull.wants(message.tagHash()))
            {
                cost += message.storedLength() / BYTES_PER_STEP + filter.cost(message);
                if (filter.accepts(message))
                {
                    scan.matches.set((int)(offset - pull.prefetchOffset));
                }
            }
        }

        filter.release();
        pull.prefetchedOffset = offset;
        examinedMessages.getAndAddRelease(offset - pull.prefetchOffset);
        passedMessages.getAndAddRelease(scan.matches.cardinality());
    }
}
