package io.perigee.broker.checkpoint;

import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.pipeline.Position;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.MAX_WAIT_NS;

/**
 * Writes the durable position to the checkpoint file, so that the next start can tell rot from a torn tail. Each record
 * carries such a mark, too, but none follows the last records: 50 ms after the last force they are covered here. Part
 * of housekeeping.
 */
public final class DurableMarks
{
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final CheckpointWriter checkpoints;
    private final Position durable;
    private final AtomicCounter marks;
    private long seenPosition;
    private long seenNs;
    private long markedNs;
    private long cycleNs;

    public DurableMarks(final CheckpointWriter checkpoints, final Position durable, final AtomicCounter marks)
    {
        this.checkpoints = checkpoints;
        this.durable = durable;
        this.marks = marks;
    }

    void onStart(final long nowNs)
    {
        seenPosition = durable.get();
        seenNs = nowNs;
        cycleNs = nowNs;
        markedNs = nowNs;
    }

    /**
     * Write a mark, if it is time. Waits for the disk then.
     *
     * @param nowNs time of the cycle.
     */
    void perform(final long nowNs)
    {
        final long position = durable.get();
        if (position != seenPosition)
        {
            seenPosition = position;
            // The force has ended during the thread's last sleep.
            seenNs = nowNs - Math.min(nowNs - cycleNs, MAX_WAIT_NS);
        }
        cycleNs = nowNs;
        if (position > checkpoints.current().durablePosition() &&
            (nowNs - seenNs >= QUIET_NS || nowNs - markedNs >= INTERVAL_NS))
        {
            checkpoints.mark(position);
            markedNs = nowNs;
            marks.increment();
        }
    }

    /** Time until a mark is due, unless the log is forced again. */
    long dueInNs(final long nowNs)
    {
        return seenPosition > checkpoints.current().durablePosition() ? seenNs + QUIET_NS - nowNs : FOREVER;
    }
}
