package io.perigee.broker.append;

import io.perigee.platform.idle.Waiter;

/**
 * How the sequencer talks to the flusher: wakes it, and keeps it from forcing while sends gather or the log is cut.
 */
public final class FlushGate
{
    private final Waiter flusher;
    /** Odd while the gate is closed. Written by the sequencer, or by the cutter before it reports the end of a cut. */
    private volatile long turn;
    /** Written by the flusher: the last turn that it has seen between two forces. */
    private volatile long seenTurn;
    private volatile long holdPosition = Long.MAX_VALUE;

    public FlushGate(final Waiter flusher)
    {
        this.flusher = flusher;
    }

    /** Sequencer: something was appended. */
    public void wakeFlusher()
    {
        flusher.wake();
    }

    /** Sequencer: have the log forced up to a position, and begin no further force of sync flush after that. */
    public void holdAfter(final long position)
    {
        holdPosition = position;
        flusher.wake();
    }

    /** Flusher: whether the next force of sync flush waits for more sends. */
    public boolean isHeld(final long durablePosition)
    {
        return durablePosition >= holdPosition;
    }

    /** Sequencer: let no other force begin. */
    public void close()
    {
        turn = turn + 1;
        flusher.wake();
    }

    /** Sequencer: whether the flusher has seen that the gate is closed, and so forces nothing. */
    public boolean isFlusherIdle()
    {
        return seenTurn == turn;
    }

    /** Sequencer: let the flusher go on. */
    public void open()
    {
        turn = turn + 1;
        flusher.wake();
    }

    /**
     * Flusher: whether a force may begin.
     *
     * @return false while the gate is closed.
     */
    public boolean isOpen()
    {
        final long current = turn;
        if (current != seenTurn)
        {
            seenTurn = current;
        }

        return 0 == (current & 1);
    }
}
