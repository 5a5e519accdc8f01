package io.perigee.broker.append;

import io.perigee.journal.record.BatchLayout;
import io.perigee.platform.invariant.Transitions;

import java.util.concurrent.TimeUnit;

/**
 * Decides when the next force of sync flush starts. Producers that wait for their acknowledgements fall into two
 * groups if it always starts at once: one is forced while the other sends, so each message waits for two forces. They
 * become one group if a force waits for as many sends as the last one has acknowledged.
 * <p>
 * A single producer with one send at a time never waits. Others wait for at most half of a short force, and seldom if
 * those sends do not arrive in time.
 * <p>
 * A force costs processor time. So while the sequencer is behind its producers, and appends a long run in every duty
 * cycle, short forces start at most once in {@link #MAX_WAIT_NS}. Part of the sequencer.
 */
public final class GroupCommit
{
    static final long MAX_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Consecutive duty cycles that append this much have a backlog. A single one may have only a long message. */
    static final int BACKLOG_LENGTH = BatchLayout.MAX_LENGTH / 2;
    /** Most forces between two attempts. */
    static final int MAX_PAUSE = 256;
    /** Factor on the pause after a wait in vain. A useful wait halves it, so more than two in three must be useful. */
    private static final int PAUSE_GROWTH = 4;
    /** The estimate of a short force grows by this part with each longer one. */
    private static final int ESTIMATE_DIVISOR = 16;

    private enum State
    {
        /** The flusher forces whatever is there. */
        FREE,
        /** A force runs, after which the flusher waits. */
        FORCING,
        /** The flusher waits for sends. */
        GATHERING
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.FREE, State.FORCING)
        .from(State.FORCING, State.GATHERING, State.FREE)
        .from(State.GATHERING, State.FORCING, State.FREE);

    private final FlushGate gate;
    private State state = State.FREE;
    /** Sends that were appended, that the current force covers, that are durable, and that end the wait. */
    private long sendCount;
    private long forcingCount;
    private long durableCount;
    private long dueCount;
    /** End of the current force; the last durable position while the flusher is free. */
    private long position;
    private long lastAppendPosition;
    private long forceStartNs;
    /** When the last force has ended. */
    private long sinceNs;
    private long shortForceNs = 2 * MAX_WAIT_NS;
    private boolean wasLong;
    private boolean hasWaited;
    private int pause = 1;
    private int forcesToPass;

    public GroupCommit(final FlushGate gate)
    {
        this.gate = gate;
    }

    public void onSends(final int count)
    {
        sendCount += count;
    }

    /** Something was appended that must be forced. */
    public void onAppend()
    {
        if (State.FREE == state)
        {
            gate.wakeFlusher();
        }
    }

    /** Start the next force if it is due. To be called in each duty cycle, after the appends. */
    public void update(final long appendPosition, final long durablePosition, final long nowNs)
    {
        final boolean isLong = appendPosition - lastAppendPosition >= BACKLOG_LENGTH;
        final boolean isPaced = isLong && wasLong && shortForceNs < MAX_WAIT_NS / 2;
        wasLong = isLong;
        lastAppendPosition = appendPosition;
        if (State.FREE == state)
        {
            forcesToPass = isPaced ? 0 : forcesToPass;
            pass(appendPosition, durablePosition, nowNs);
        }
        else if (State.FORCING == state && durablePosition >= position)
        {
            onForced(appendPosition <= durablePosition ? sendCount : forcingCount, nowNs);
        }
        if (State.GATHERING == state && appendPosition > durablePosition &&
            (!isPaced || nowNs - forceStartNs >= MAX_WAIT_NS))
        {
            gather(appendPosition, nowNs);
        }
    }

    /** Let the flusher force whatever is there, until {@link #update} is called again. */
    public void stop()
    {
        if (State.FREE != state)
        {
            transition(State.FREE);
            gate.holdAfter(Long.MAX_VALUE);
        }
    }

    private void pass(final long appendPosition, final long durablePosition, final long nowNs)
    {
        if (forcesToPass > 0)
        {
            forcesToPass -= durablePosition == position ? 0 : 1;
            position = durablePosition;
        }
        else if (appendPosition > durablePosition)
        {
            durableCount = sendCount;
            force(appendPosition, nowNs);
        }
    }

    private void onForced(final long newDurableCount, final long nowNs)
    {
        shortForceNs = Math.min(nowNs - forceStartNs, shortForceNs + shortForceNs / ESTIMATE_DIVISOR + 1);
        dueCount = sendCount + newDurableCount - durableCount;
        durableCount = newDurableCount;
        sinceNs = nowNs;
        hasWaited = false;
        transition(State.GATHERING);
    }

    private void gather(final long appendPosition, final long nowNs)
    {
        if (sendCount >= dueCount)
        {
            pause = hasWaited ? Math.max(1, pause / 2) : pause;
            force(appendPosition, nowNs);
        }
        else if (nowNs - sinceNs < Math.min(shortForceNs / 2, MAX_WAIT_NS))
        {
            hasWaited = true;
        }
        else if (hasWaited)
        {
            forcesToPass = pause;
            pause = Math.min(PAUSE_GROWTH * pause, MAX_PAUSE);
            stop();
        }
        else
        {
            force(appendPosition, nowNs);
        }
    }

    private void force(final long appendPosition, final long nowNs)
    {
        forcingCount = sendCount;
        position = appendPosition;
        forceStartNs = nowNs;
        transition(State.FORCING);
        gate.holdAfter(appendPosition);
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
