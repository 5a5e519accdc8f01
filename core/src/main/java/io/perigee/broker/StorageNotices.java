package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogRetention;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Obstacle;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logs that an older log was raised, what a filling disk causes, and where the broker keeps or waits because it
 * distrusts its settings or its clock. Part of {@link Housekeeping}.
 */
final class StorageNotices
{
    private static final long DISK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long MIN_CLOCK_ERROR_MS = 1000;

    private final LogRetention retention;
    private final RecordVersions versions;
    private final Consumer<String> noticeHandler;
    private final ReplicaState replica;
    private final String trimCommand;
    private int reportedVersion;
    private long reportedTimeMs;
    private long reportedClockMs;
    private boolean hasReportedShortLog;
    private boolean hasReportedLow;
    /** The segment that a full disk or a trim waits for, since when, and the last one that was reported. */
    private long awaitedPosition;
    private long awaitedNs;
    private long reportedAwaitedPosition;
    private long reportedEarlyCount;
    private boolean hasReportedRefusal;
    private long nextDiskNoticeNs;

    StorageNotices(final BrokerContext ctx, final CommitLog log)
    {
        retention = log.retention();
        versions = ctx.versions();
        noticeHandler = ctx.noticeHandler();
        replica = ctx.replica();
        trimCommand = "'perigee broker trim " + ctx.get(BrokerContext.NAME) + " --keep SIZE'";
        reportedTimeMs = TimeUnit.NANOSECONDS.toMillis(ctx.journal().get(JournalContext.RETENTION_TIME));
        reportedVersion = 0 == log.recoveredPosition() ? versions.format().version() : versions.committed();
    }

    void onStart(final long nowNs)
    {
        nextDiskNoticeNs = nowNs;
    }

    void report(final long nowNs)
    {
        if (versions.committed() > reportedVersion)
        {
            reportedVersion = versions.committed();
            noticeHandler.accept("the log has records of version " + reportedVersion + " now");
        }

        reportRetention();
        reportClock();

        final String notice = nowNs - nextDiskNoticeNs >= 0 ? takeDiskNotice(nowNs) : null;
        if (null != notice)
        {
            nextDiskNoticeNs = nowNs + DISK_INTERVAL_NS;
            noticeHandler.accept(notice);
        }
    }

    private void reportRetention()
    {
        if (reportedTimeMs != retention.timeMs())
        {
            reportedTimeMs = retention.timeMs();
            noticeHandler.accept(JournalContext.RETENTION_TIME + " is not set, so the value " +
                JournalContext.RETENTION_TIME.format(TimeUnit.MILLISECONDS.toNanos(reportedTimeMs)) +
                " of an earlier start or of the master stays in force; set it to change that");
        }
        if (hasReportedShortLog != replica.isLogShort)
        {
            hasReportedShortLog = !hasReportedShortLog;
            noticeHandler.accept(hasReportedShortLog ? Obstacle.SHORT_LOG.sentence() : "the log is no longer short");
        }
    }

    private void reportClock()
    {
        final long errorMs = replica.ignoredClockMs;
        if (errorMs != reportedClockMs && Math.abs(errorMs) >= MIN_CLOCK_ERROR_MS)
        {
            reportedClockMs = errorMs;
            noticeHandler.accept("the wall clock is " + TimeUnit.MILLISECONDS.toSeconds(Math.abs(errorMs)) + " s " +
                (errorMs > 0 ? "ahead of" : "behind") + " the time of the delayed messages and retries, which keep " +
                "their remaining delays: check the clock");
        }
    }

    /** Null if nothing has changed. */
    private String takeDiskNotice(final long nowNs)
    {
        final long count = retention.earlyCount() - reportedEarlyCount;
        if (count > 0)
        {
            reportedEarlyCount += count;
            return "retention has removed " + count + (1 == count ? " segment" : " segments") +
                " early, because the disk was nearly full; unread messages and snapshots of services may be gone: " +
                "free some space, or set " + JournalContext.RETENTION_LENGTH;
        }
        if (hasReportedRefusal != retention.refusesMessages())
        {
            hasReportedRefusal = !hasReportedRefusal;
            return hasReportedRefusal ? ErrorCode.STORAGE_FULL.label() +
                ": the disk is nearly full, so messages are refused: free some space, or run " + trimCommand :
                "the disk has room for messages again";
        }
        if (hasReportedLow != retention.isDiskLow())
        {
            hasReportedLow = !hasReportedLow;
            if (hasReportedLow && !hasReportedRefusal)
            {
                return "the disk fills, so messages may soon be refused: free some space, or run " + trimCommand;
            }
        }

        return takeHeldNotice(nowNs);
    }

    /** Checkpoints release a segment within seconds, so a longer wait is one for records that are still needed. */
    private String takeHeldNotice(final long nowNs)
    {
        final long position = retention.isPressed() ? retention.wantedPosition() : 0;
        if (position != awaitedPosition)
        {
            awaitedPosition = position;
            awaitedNs = nowNs;
        }
        if (0 == position || position == reportedAwaitedPosition || nowNs - awaitedNs < DISK_INTERVAL_NS)
        {
            return null;
        }

        reportedAwaitedPosition = position;
        return "the segment before position " + position + " cannot be removed yet: its delayed messages, open " +
            "transactions and states of services must first be copied, and a snapshot written; free some space, " +
            "or delete their topic";
    }
}
