package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.replica.RecordStream;
import io.perigee.journal.replica.SegmentRepair;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.Lane;
import org.agrona.CloseHelper;

/**
 * Copies the records of one stretch of damage from another replica, in a session of its own. Waits for the disk.
 */
public final class LogRepair implements AutoCloseable
{
    /** The outcome for the first record, unless that was repaired. */
    enum Result
    {
        /** The source has not answered, or waits for a repair itself. */
        UNKNOWN,
        /** The stored record is not damaged. */
        VALID,
        /** The log of the source ends before the record. */
        BEHIND,
        /** The source has the record damaged, has removed it, or has another log. */
        MISSING
    }

    private final BrokerContext ctx;
    private final Fetch fetch;
    private final SegmentRepair segments;
    private final long logId;
    private final boolean isAtLaunch;
    private final long startPosition;
    private final long limitPosition;
    private long position;
    private long damageEndPosition;
    private boolean isDone;
    private Result result = Result.UNKNOWN;

    /**
     * @param position      of the first damaged record.
     * @param limitPosition after which nothing may be written.
     * @param isAtLaunch    whether the broker does not run yet; a member deletes its log if that repair fails.
     *                      Any other repair ends with its first session.
     */
    public LogRepair(
        final BrokerContext ctx,
        final SourceLookup source,
        final long logId,
        final long position,
        final long limitPosition,
        final boolean isAtLaunch)
    {
        this.ctx = ctx;
        this.fetch = new Fetch(ctx, source, Lane.DELIVERY);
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
        result = switch (session.endCode())
        {
            case LOG_CHANGED, LOG_BRANCHED, OFFSET_TOO_SMALL -> Result.MISSING;
            case CORRUPT -> RecordDefect.NONE == fetch.records().defect() ? Result.UNKNOWN : Result.MISSING;
            case LOG_DIVERGED -> Result.BEHIND;
            default -> Result.UNKNOWN;
        };
        // A follower may only be behind: at a launch the other members are tried, too.
        isDone = !isAtLaunch ? ErrorCode.OK != session.endCode() : (session.isMaster() || !session.hasAlternatives()) &&
            (Result.UNKNOWN != result || ErrorCode.NOT_AUTHORIZED == session.endCode());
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

    Result result()
    {
        return result;
    }

    long receivedPosition()
    {
        return fetch.records().receivedPosition();
    }

    /** End of the records that were repaired. */
    long position()
    {
        return position;
    }

    /** End of the first record that was not copied, as far as its header at the source tells. */
    long damageEndPosition()
    {
        return damageEndPosition;
    }

    /** The other replica, as the object of a sentence. */
    String source()
    {
        return fetch.session().toString();
    }

    private int repair()
    {
        final RecordStream records = fetch.records();
        int count = 0;
        while (!isDone && records.hasNext())
        {
            isDone = records.endPosition() > limitPosition || !segments.repair(records);
            result = records.endPosition() > limitPosition ? result : Result.VALID;
            records.advance();
            position = isDone ? position : records.position();
            count++;
        }
        if (!isDone && fetch.isAccepted() && position >= fetch.masterPosition())
        {
            isDone = true;
            result = position == startPosition ? Result.BEHIND : result;
        }
        damageEndPosition = records.endPosition();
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
