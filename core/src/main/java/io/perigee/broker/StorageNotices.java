package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogRetention;
import io.perigee.protocol.ErrorCode;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logs that an older log was raised, and what a filling disk causes. Part of {@link Housekeeping}.
 */
final class StorageNotices
{
    private static final long DISK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final LogRetention retention;
    private final RecordVersions versions;
    private final Consumer<String> noticeHandler;
    private int reportedVersion;
    private long reportedEarlyCount;
    private boolean hasReportedRefusal;
    private long nextDiskNoticeNs;

    StorageNotices(final BrokerContext ctx, final CommitLog log)
    {
        retention = log.retention();
        versions = ctx.versions();
        noticeHandler = ctx.noticeHandler();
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

        final String notice = nowNs - nextDiskNoticeNs >= 0 ? takeDiskNotice() : null;
        if (null != notice)
        {
            nextDiskNoticeNs = nowNs + DISK_INTERVAL_NS;
            noticeHandler.accept(notice);
        }
    }

    /** Null if nothing has changed. */
    private String takeDiskNotice()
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
                ": the disk is nearly full, so messages are refused: free some space" :
                "the disk has room for messages again";
        }

        return null;
    }
}
