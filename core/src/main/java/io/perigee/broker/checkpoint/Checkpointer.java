package io.perigee.broker.checkpoint;

import io.perigee.broker.Housekeeping;
import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.log.LogRetention;
import io.perigee.journal.storage.JournalException;
import io.perigee.pipeline.Duty;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.CHECKPOINT_INTERVAL;
import static io.perigee.broker.config.BrokerContext.CHECKPOINT_LENGTH;
import static io.perigee.broker.config.BrokerContext.FULL_DISK_PAUSE_NS;
import static io.perigee.platform.idle.WaitPlan.FOREVER;

/**
 * Follows the log and makes checkpoints, so that a start has little to read and old segments can be removed. Runs on
 * the thread of {@link Housekeeping} and waits for the disk.
 */
public final class Checkpointer implements Duty
{
    /** The log is followed in stretches, so that the thread can rest in between. */
    private static final long FOLLOW_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Least time between two checkpoints, however fast the log grows, unless retention waits for them. */
    private static final long MIN_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Slices of the log that are followed between two waits for the disk. */
    private static final int SLICES_PER_STEP = 64;
    /** After a slice of last values. The hot thread applies them too, and needs more than half of a shared core. */
    private static final long REST_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private final LogFollower follower;
    private final CheckpointTask task;
    private final DurableMarks marks;
    private final LogRetention retention;
    private final ErrorHandler errorHandler;
    private final AtomicCounter checkpointPosition;
    private final AtomicCounter isRunning;
    private final long intervalNs;
    private final long pauseNs;
    private final long restNs;
    private final long intervalLength;
    private boolean isBehind;
    private int slicesSinceStep;
    private long followLimit;
    private long nextFollowNs;
    private long nextCheckpointNs;
    private long pausedUntilNs;

    public Checkpointer(
        final BrokerContext ctx,
        final LogFollower follower,
        final CheckpointTask task,
        final DurableMarks marks,
        final LogRetention retention,
        final long startCheckpointPosition)
    {
        this.follower = follower;
        this.task = task;
        this.marks = marks;
        this.retention = retention;
        this.errorHandler = ctx.errorHandler();
        this.checkpointPosition = ctx.counters().checkpointPosition();
        this.isRunning = ctx.counters().checkpointRunning();
        this.intervalNs = ctx.get(CHECKPOINT_INTERVAL);
        this.restNs = ctx.cpuBudget().areCoresShared() ? REST_NS : 0;
        this.pauseNs = Math.min(MIN_PAUSE_NS, intervalNs);
        this.intervalLength = ctx.get(CHECKPOINT_LENGTH);
        checkpointPosition.setRelease(startCheckpointPosition);
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextFollowNs = nowNs;
        pausedUntilNs = nowNs;
        nextCheckpointNs = nowNs + intervalNs;
        marks.onStart(nowNs);
    }

    @Override
    public int perform(final long nowNs)
    {
        marks.perform(nowNs);
        if (nowNs - pausedUntilNs < 0)
        {
            return 0;
        }
        if (follower.isRestDue())
        {
            follower.onRest();
            pausedUntilNs = nowNs + restNs;
            return 0;
        }

        try
        {
            return task.isActive() ? step(nowNs) : follow(nowNs);
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
            errorHandler.onError(ex);
            task.abandon();
            task.releaseOlderSnapshot(retention.wantedPosition());
            isRunning.setRelease(0);
            pausedUntilNs = nowNs + FULL_DISK_PAUSE_NS;
            return 0;
        }
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        final long restInNs = pausedUntilNs - nowNs;
        return restInNs > 0 ? restInNs : task.isActive() ? FOLLOW_INTERVAL_NS : FOREVER;
    }

    @Override
    public String roleName()
    {
        return "checkpoint";
    }

    /** End of the records that were read for the next snapshot. Any agent. */
    public long followedPosition()
    {
        return follower.position();
    }

    /**
     * Make a last checkpoint at the end of the log. All agents have stopped, and everything is dispatched and durable.
     */
    public void finish()
    {
        task.abandon();
        while (follower.follow(follower.limit()))
        {
            // Until the end of the log.
        }
        if (follower.position() > checkpointPosition.get() && !follower.isInBatch() &&
            follower.isDurable(follower.position()))
        {
            isRunning.setRelease(1);
            task.begin();
            while (!task.step())
            {
                // All steps at once.
            }
            isRunning.setRelease(0);
            checkpointPosition.setRelease(follower.position());
        }
    }

    private int step(final long nowNs)
    {
        // Forces take long on a busy disk: records that leave the tail window meanwhile would have to be read from it.
        final long limit = follower.limit();
        while (!task.needsMetadata() && slicesSinceStep < SLICES_PER_STEP && follower.follow(limit))
        {
            slicesSinceStep++;
            if (follower.isRestDue())
            {
                return 1;
            }
        }

        final int sliceCount = slicesSinceStep;
        slicesSinceStep = 0;
        if (task.awaitsLog())
        {
            return sliceCount;
        }
        if (task.step())
        {
            isRunning.setRelease(0);
            checkpointPosition.setRelease(task.position());
            nextCheckpointNs = nowNs + intervalNs;
        }

        return 1;
    }

    private int follow(final long nowNs)
    {
        final boolean isPressed = follower.isPressed();
        if (!isBehind || isPressed)
        {
            if (nowNs - nextFollowNs < 0 && !isPressed)
            {
                return 0;
            }
            nextFollowNs = nowNs + FOLLOW_INTERVAL_NS;
            followLimit = follower.limit();
        }
        int sliceCount = isPressed ? SLICES_PER_STEP : 1;
        do
        {
            isBehind = follower.follow(followLimit);
        }
        while (isBehind && --sliceCount > 0 && !follower.isRestDue());

        if (isDue(nowNs))
        {
            isRunning.setRelease(1);
            task.begin();
            return 1;
        }
        // Work wakes an appender that waits for this reader.
        return isBehind || isPressed && !follower.isPressed() ? 1 : 0;
    }

    private boolean isDue(final long nowNs)
    {
        final long length = follower.position() - checkpointPosition.get();
        return !follower.isInBatch() && (length > 0 && nowNs - nextCheckpointNs >= 0 ||
            length >= intervalLength && (hasPaused(nowNs) || isAwaited()) ||
            length >= 0 && freesSegment() && hasPaused(nowNs));
    }

    /** The log may never grow again. Two checkpoints at its end free the segment, so they do not repeat. */
    private boolean freesSegment()
    {
        return isAwaited() && retention.wantedPosition() <= follower.position();
    }

    private boolean isAwaited()
    {
        return retention.wantedPosition() > task.olderSnapshotPosition();
    }

    private boolean hasPaused(final long nowNs)
    {
        return nowNs - (nextCheckpointNs - intervalNs + pauseNs) >= 0;
    }
}
