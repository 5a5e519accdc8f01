package io.perigee.broker.member;

import io.perigee.broker.append.FlushGate;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.Signals;
import io.perigee.journal.log.CommitLog;
import io.perigee.pipeline.Duty;
import io.perigee.platform.idle.WaitPlan;

/**
 * Cuts the log of a follower. Part of housekeeping, which owns the checkpoint file; it borrows the appender, the
 * flusher and their positions meanwhile.
 */
public final class LogCutter implements Duty
{
    private static final long NONE = -1;

    private final CommitLog log;
    private final BrokerPositions positions;
    private final FlushGate gate;
    private final Signals signals;
    private volatile long position = NONE;

    public LogCutter(final CommitLog log, final BrokerPositions positions, final FlushGate gate, final Signals signals)
    {
        this.signals = signals;
        this.log = log;
        this.positions = positions;
        this.gate = gate;
    }

    /** Sequencer: start a cut, and leave the log alone while {@link #isCutting()}. */
    public void cut(final long newPosition)
    {
        gate.close();
        position = newPosition;
        signals.wakeHousekeeping();
    }

    public boolean isCutting()
    {
        return NONE != position;
    }

    @Override
    public int perform(final long nowNs)
    {
        if (!isCutting() || !gate.isFlusherIdle())
        {
            return 0;
        }

        log.cut(position);
        positions.durable().reset(position);
        positions.append().reset(position);
        gate.open();
        position = NONE;

        return 1;
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        return isCutting() ? WaitPlan.MIN_TICK_NS : WaitPlan.FOREVER;
    }

    @Override
    public String roleName()
    {
        return "cutter";
    }
}
