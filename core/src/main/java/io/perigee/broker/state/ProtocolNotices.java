package io.perigee.broker.state;

import io.perigee.protocol.ErrorCode;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logs that programs of another protocol are refused, since a refused replica of an older release prints no versions.
 * Any host can cause a refusal, so only the latest one of each interval is logged.
 */
public final class ProtocolNotices
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private volatile String latest;
    private boolean hasReported;
    private long reportedNs;

    /** Any agent. */
    public void onRefusal(final String sentence)
    {
        latest = sentence;
    }

    /** Housekeeping only. */
    public void report(final Consumer<String> noticeHandler, final long nowNs)
    {
        final String sentence = latest;
        if (null != sentence && (!hasReported || nowNs - reportedNs >= INTERVAL_NS))
        {
            latest = null;
            hasReported = true;
            reportedNs = nowNs;
            noticeHandler.accept(ErrorCode.VERSION_UNSUPPORTED.label() + ": " + sentence);
        }
    }
}
