package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.log.CommitLog;
import org.agrona.CloseHelper;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/** Repairs the damage that readers find in a running replica, one stretch at a time. Waits for the disk. */
public final class DamageRepairs implements AutoCloseable
{
    private static final int MAX_DAMAGES = 64;
    private static final int MAX_TIMEOUTS = 15;

    private final ManyToOneConcurrentArrayQueue<Long> damages = new ManyToOneConcurrentArrayQueue<>(MAX_DAMAGES);
    private final BrokerContext ctx;
    private final CommitLog log;
    private LogRepair repair;
    private long repairPosition = -1;
    private long nextRepairNs;

    public DamageRepairs(final BrokerContext ctx, final CommitLog log)
    {
        this.ctx = ctx;
        this.log = log;
    }

    /** Have the record at a position repaired. Any agent; with too many at once, the next reader reports it again. */
    public void onDamage(final long position)
    {
        damages.offer(position);
    }

    @Override
    public void close()
    {
        CloseHelper.close(repair);
    }

    public int doWork(final long nowNs)
    {
        if (null == repair)
        {
            final Long position = damages.poll();
            // Readers report the same damage again and again.
            if (null == position || repairPosition == position && nowNs - nextRepairNs < 0)
            {
                return null == position ? 0 : 1;
            }
            repairPosition = position;
            nextRepairNs = nowNs;
            repair = new LogRepair(ctx, log.logId(), position,
                Math.min(ctx.positions().commit().get(), ctx.positions().durable().get()), false);
        }

        final int workCount = repair.doWork(nowNs);
        // No replica may have the records, and other damage waits.
        if (repair.isDone() || nowNs - nextRepairNs >= MAX_TIMEOUTS * ctx.get(BrokerContext.SLAVE_TIMEOUT))
        {
            repair.close();
            repair = null;
            nextRepairNs = nowNs + ctx.get(BrokerContext.SLAVE_TIMEOUT);
        }
        return workCount;
    }
}
