package io.perigee.broker.append;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.log.LogPreparer;
import io.perigee.journal.storage.JournalException;
import io.perigee.pipeline.Duty;
import io.perigee.platform.idle.WaitPlan;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.function.BooleanSupplier;

import static io.perigee.broker.config.BrokerContext.FULL_DISK_PAUSE_NS;
import static io.perigee.journal.JournalContext.METADATA_RESERVE;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Prepares the log ahead of the append position, and tells the sequencer how much can still be appended. It has a
 * thread of its own, so that producers never wait behind a checkpoint, a search or a reader of old messages.
 */
public final class Preparer implements Duty
{
    private final LogPreparer log;
    private final AppendBudget space;
    private final BooleanSupplier isRefusing;
    private final BooleanSupplier isFullForQueues;
    private final ErrorHandler errorHandler;
    private final AtomicCounter forces;
    private final long metadataReserve;
    private long fullUntilNs;
    private boolean isFull;

    /**
     * Create.
     *
     * @param ctx             with the settings.
     * @param log             to prepare.
     * @param space           to publish.
     * @param isRefusing      whether the disk is so full that no message may be accepted, although there is some space.
     * @param isFullForQueues whether entries of consume queues find no space.
     */
    public Preparer(
        final BrokerContext ctx,
        final LogPreparer log,
        final AppendBudget space,
        final BooleanSupplier isRefusing,
        final BooleanSupplier isFullForQueues)
    {
        this.log = log;
        this.space = space;
        this.isRefusing = isRefusing;
        this.isFullForQueues = isFullForQueues;
        this.errorHandler = ctx.errorHandler();
        this.forces = ctx.counters().forces();
        this.metadataReserve = Math.min(ctx.journal().get(METADATA_RESERVE), ctx.journal().get(SEGMENT_LENGTH));
        space.preparedPosition(log.preparedPosition());
    }

    @Override
    public void onStart(final long nowNs)
    {
        fullUntilNs = nowNs;
    }

    @Override
    public int perform(final long nowNs)
    {
        final boolean isQueueWaiting = isFullForQueues.getAsBoolean();
        final int workCount = isQueueWaiting || nowNs - fullUntilNs < 0 ? log.handOut() : prepare(nowNs);
        final boolean isLimited = isFull || isQueueWaiting;
        final long prepared = log.preparedPosition();
        space.preparedPosition(prepared);
        space.spaceLimit(isLimited ? Math.max(0, prepared - metadataReserve) : AppendBudget.UNLIMITED);
        space.messageLimit(isRefusing.getAsBoolean() ? 0 : space.spaceLimit());
        space.isExhausted(isLimited && log.isHandedOut());
        return workCount;
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        return isFull || isFullForQueues.getAsBoolean() ? WaitPlan.REST_NS : log.dueInNs(nowNs);
    }

    private int prepare(final long nowNs)
    {
        try
        {
            final int workCount = log.doWork(nowNs, forces.get());
            isFull = false;
            return workCount;
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
            if (!isFull)
            {
                errorHandler.onError(ex);
            }
            isFull = true;
            fullUntilNs = nowNs + FULL_DISK_PAUSE_NS;
            return 0;
        }
    }

    @Override
    public String roleName()
    {
        return "preparer";
    }
}
