package io.perigee.broker.append;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.log.LogFlusher;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.Position;
import org.agrona.concurrent.status.AtomicCounter;

import static io.perigee.broker.config.BrokerContext.FLUSH_INTERVAL;
import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;
import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.REST_NS;

/**
 * Decides when the log is forced to the disk (fsync), on a thread of its own. Each duty cycle has these steps:
 * <ol>
 * <li>The flusher pauses while the {@link FlushGate} is closed for a cut, which truncates the log. Afterwards it forces
 *     the tail window, the mapped buffer that holds the newest records.
 * <li>In sync flush a force is due at once, unless {@link GroupCommit} waits for more sends. In async flush it is due
 *     on an interval, and earlier if much was appended, so that the appender always has space.
 * <li>The {@link LogFlusher} forces all records up to the append position, which becomes the durable position.
 * </ol>
 * Invariants:
 * <ul>
 * <li>The durable position is published only after its force has returned.
 * <li>The durable position never passes the append position, and goes back only at a cut.
 * </ul>
 */
public final class Flusher implements Duty
{
    /**
     * The log is forced before the flush interval is over once the unforced bytes reach the segment length divided by
     * this number.
     */
    private static final int URGENT_DIVISOR = 4;

    private final LogFlusher logFlusher;
    private final FlushGate gate;
    private final BrokerPositions positions;
    private final ReplicaState replica;
    private final Position append;
    private final Position durable;
    private final AtomicCounter forces;
    private final AtomicCounter pulls;
    private final LatencyTracer tracer;
    private final boolean isSync;
    private final long intervalNs;
    private final long urgentLength;
    private CacheBudget cacheBudget;
    private long nextFlushNs;
    private boolean isCut;

    public Flusher(final BrokerContext ctx, final LogFlusher logFlusher, final FlushGate gate)
    {
        this.gate = gate;
        this.logFlusher = logFlusher;
        this.positions = ctx.positions();
        this.replica = ctx.replica();
        this.append = positions.append();
        this.durable = positions.durable();
        this.forces = ctx.counters().forces();
        this.pulls = ctx.counters().pulls();
        this.tracer = ctx.tracer();
        this.isSync = FlushMode.SYNC == ctx.get(FLUSH_MODE);
        this.intervalNs = ctx.get(FLUSH_INTERVAL);
        this.urgentLength = ctx.journal().get(SEGMENT_LENGTH) / URGENT_DIVISOR;
        durable.reset(logFlusher.forcedPosition());
    }

    @Override
    public void onStart(final long nowNs)
    {
        cacheBudget = new CacheBudget(nowNs);
        nextFlushNs = nowNs + intervalNs;
    }

    @Override
    public int perform(final long nowNs)
    {
        if (!gate.isOpen())
        {
            isCut = true;
            return 0;
        }
        if (isCut)
        {
            // The log was truncated, which has overwritten the removed records with zeros in the mapped file. These
            // zeros must be on the disk before a record of the new term can be committed.
            logFlusher.forceWindow();
            isCut = false;
        }

        final long appendPosition = append.get();
        final long durablePosition = durable.get();
        // Even with async flush, the log is forced to disk at once in two cases. First, at the start of a term: its
        // first records must be durable before clients are served, so that a crash cannot cause a term number to be
        // reused. Second, if sends wait for slaves, because slaves receive only records that are durable here.
        final boolean isDue = isSync && !gate.isHeld(durablePosition) ||
            replica.requiredSlaves > 0 || nowNs - nextFlushNs >= 0 ||
            appendPosition - durablePosition >= urgentLength || durablePosition < positions.term().readyPosition();
        if (appendPosition <= durablePosition || !isDue)
        {
            return 0;
        }
        nextFlushNs = nowNs + intervalNs;
        // Without readers, the cache takes no time from them, and each of these messages will be read late.
        logFlusher.cacheAll(!isSync && 0 == replica.requiredSlaves &&
            (0 == pulls.get() || cacheBudget.onWrite(appendPosition - durablePosition, nowNs)));
        logFlusher.force(appendPosition);
        tracer.onDurable(appendPosition);
        durable.set(appendPosition);
        forces.increment();
        return 1;
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        final long durablePosition = durable.get();
        if (isSync || isCut)
        {
            return FOREVER;
        }
        if (durablePosition < positions.term().readyPosition())
        {
            return REST_NS;
        }

        return append.get() > durablePosition ? nextFlushNs - nowNs : FOREVER;
    }

    /** Whether so much is unforced that async flush does not wait for its interval. Any agent. */
    public boolean isUrgent()
    {
        return append.get() - durable.get() >= urgentLength;
    }

    @Override
    public void onClose()
    {
        if (!logFlusher.hasFailed() && gate.isOpen())
        {
            logFlusher.force(append.get());
            durable.set(logFlusher.forcedPosition());
        }
    }

    @Override
    public String roleName()
    {
        return "flusher";
    }
}
