package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.replica.RecordStream;
import io.perigee.journal.replica.SegmentRepair;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;

/**
 * Copies the records of one stretch of damage from the master again, in a session of its own. Waits for the disk.
 */
public final class LogRepair implements AutoCloseable
{
    private final BrokerContext ctx;
    private final Fetch fetch;
    private final SegmentRepair segments;
    private final long logId;
    private final boolean isAtLaunch;
    private final long startPosition;
    private final long limitPosition;
    private long position;
    private boolean isDone;

    /**
     * @param position      of the first damaged record.
     * @param limitPosition after which nothing may be written.
     * @param isAtLaunch    whether the broker does not run yet; a member deletes its log if that repair fails.
     */
    public LogRepair(
        final BrokerContext ctx,
        final long logId,
        final long position,
        final long limitPosition,
        final boolean isAtLaunch)
    {
        this.ctx = ctx;
        this.fetch = new Fetch(ctx);
        this.segments = new SegmentRepair(ctx.journal());
        this.logId = logId;
        this.startPosition = position;
        this.isAtLaunch = isAtLaunch;
        this.position = position;
        this.limitPosition = limitPosition;
    }

    /** Do a bounded part; waits for the master if that is away. */
    public int doWork(final long nowNs)
    {
        final MasterSession session = fetch.session();
        if (session.isOpen())
        {
            return fetch.poll(nowNs) + repair();
        }

        final int workCount = session.connect(nowNs);
        if (session.isOpen())
        {
            fetch.requestLog(logId, position, 0, 0, 0);
        }
        // A follower may only be behind: the other members are tried, too.
        isDone = (session.isMaster() || !session.hasAlternatives()) && switch (session.endCode())
        {
            case LOG_CHANGED, LOG_BRANCHED, LOG_DIVERGED, OFFSET_TOO_SMALL, CORRUPT, NOT_AUTHORIZED -> true;
            default -> false;
        };
        return workCount;
    }

    public boolean isDone()
    {
        return isDone;
    }

    public boolean hasRepaired()
    {
        return segments.repairedCount() > 0;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(fetch, segments);
        if (hasRepaired())
        {
            ctx.counters().repairedRecords().getAndAdd(segments.repairedCount());
            fetch.report("repaired the log from position " + startPosition + " to " + position +
                " with the records of another replica: check the device");
        }
    }

    private int repair()
    {
        final RecordStream records = fetch.records();
        int count = 0;
        while (!isDone && records.hasNext())
        {
            isDone = records.endPosition() > limitPosition || !segments.repair(records);
            records.advance();
            position = isDone ? position : records.position();
            count++;
        }
        isDone |= fetch.isAccepted() && position >= fetch.masterPosition();
        fetch.acknowledge(0);
        if (isDone && isAtLaunch && !hasRepaired() && !fetch.session().isMaster())
        {
            // The caller deletes its log then, which is safe only while the group has a leader.
            isDone = false;
            fetch.session().end(ErrorCode.NOT_LEADER);
        }
        return count;
    }
}
