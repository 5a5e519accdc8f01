package io.perigee.broker.state;

import io.perigee.protocol.ErrorCode;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Hands refusals and changes from any agent to housekeeping. Refusals use preallocated entries, of which a principal
 * gets only a share; the rest is counted. Changes are never dropped: ingress holds further ones back.
 */
public final class AuditQueue
{
    private static final int SHARES = 64;
    private static final int REFUSALS_PER_SHARE = 16;
    private static final int MAX_REFUSALS = SHARES * REFUSALS_PER_SHARE;
    private static final int MAX_CHANGES = 1024;

    private final Queue<Entry> free = new ManyToManyConcurrentArrayQueue<>(2 * MAX_REFUSALS);
    private final Queue<Entry> refusals = new ManyToOneConcurrentArrayQueue<>(MAX_REFUSALS);
    private final AtomicIntegerArray usedByShare = new AtomicIntegerArray(SHARES);
    private final AtomicLong dropped = new AtomicLong();
    private final Queue<Entry> changes = new ConcurrentLinkedQueue<>();
    private final AtomicInteger changeCount = new AtomicInteger();
    private final BrokerCounters counters;
    private final EpochClock clock;
    private final boolean isEnabled;

    /** A refusal or change. Its topic, group and detail may be null. */
    public static final class Entry
    {
        public long timeMs;
        public Caller caller;
        public String action;
        public String topic;
        public String group;
        public String detail;
        public ErrorCode result;
    }

    /** @param isEnabled false to count only. */
    public AuditQueue(final BrokerCounters counters, final EpochClock clock, final boolean isEnabled)
    {
        this.counters = counters;
        this.clock = clock;
        this.isEnabled = isEnabled;
        for (int i = 0; isEnabled && i < MAX_REFUSALS; i++)
        {
            free.add(new Entry());
        }
    }

    /** Does not allocate. */
    public void onRefusal(
        final Caller caller, final String action, final String topic, final String group, final ErrorCode result)
    {
        (ErrorCode.QUOTA_EXCEEDED == result ? counters.quotaHits() : counters.accessRefusals()).increment();
        final Entry entry = usedByShare.get(share(caller)) < REFUSALS_PER_SHARE ? free.poll() : null;
        if (null != entry)
        {
            usedByShare.incrementAndGet(share(caller));
            entry.topic = topic;
            entry.group = group;
            refusals.add(fill(entry, caller, action, result));
        }
        else if (isEnabled)
        {
            dropped.incrementAndGet();
        }
    }

    /** @param change has its topic, group and detail. */
    public void onChange(final Caller caller, final String action, final Entry change, final ErrorCode result)
    {
        if (isEnabled)
        {
            changeCount.incrementAndGet();
            changes.add(fill(change, caller, action, result));
        }
    }

    /** Whether another change may enter the ring. */
    public boolean hasRoomForChange()
    {
        return changeCount.get() < MAX_CHANGES;
    }

    /** The oldest change; null without one. Housekeeping only. */
    public Entry pollChange()
    {
        final Entry change = changes.poll();
        if (null != change)
        {
            changeCount.decrementAndGet();
        }

        return change;
    }

    /**
     * Take the refusals. Housekeeping only.
     *
     * @param reader must not keep an entry.
     * @return how many others were dropped since the last call.
     */
    public long drainRefusals(final Consumer<Entry> reader)
    {
        Entry entry;
        for (int i = refusals.size(); i > 0 && null != (entry = refusals.poll()); i--)
        {
            reader.accept(entry);
            usedByShare.decrementAndGet(share(entry.caller));
            free.offer(entry);
        }

        return dropped.getAndSet(0);
    }

    private Entry fill(final Entry entry, final Caller caller, final String action, final ErrorCode result)
    {
        entry.timeMs = clock.time();
        entry.caller = caller;
        entry.action = action;
        entry.result = result;
        return entry;
    }

    private static int share(final Caller caller)
    {
        return Hashing.hash(caller.principal().hashCode(), SHARES - 1);
    }
}
