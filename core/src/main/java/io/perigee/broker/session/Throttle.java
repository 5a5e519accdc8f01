package io.perigee.broker.session;

import io.perigee.protocol.access.Quotas;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

/**
 * Holds a session or pull to the rate of its user. After a frame it pauses until the rate covers all of the user's
 * frames up to that one, so sessions take turns and none starves. Owned by the receiver of the lane.
 */
public final class Throttle
{
    /** Unused time that a user may catch up on. It covers the sleep of an idle broker. */
    private static final long BURST_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final User user;
    private final AtomicCounter quotaHits;
    private long bytesPerSecond;
    private long resumeNs;

    public Throttle(final User user, final AtomicCounter quotaHits)
    {
        this.user = user;
        this.quotaHits = quotaHits;
    }

    public boolean isPaused(final long nowNs)
    {
        return isLimited(nowNs) && resumeNs - nowNs > 0;
    }

    public void onBytes(final long lengthBytes, final long nowNs)
    {
        if (isLimited(nowNs))
        {
            resumeNs = nowNs + Math.max(user.usedUntilNs - nowNs, -BURST_NS) + lengthBytes * SECOND_NS / bytesPerSecond;
            user.usedUntilNs = resumeNs;
            if (resumeNs - nowNs > 0)
            {
                quotaHits.increment();
            }
        }
    }

    /** A new rate starts without the debt of the last one, and a new throttle waits for the debt of its user. */
    private boolean isLimited(final long nowNs)
    {
        final long quota = user.rights().quotas().bytesPerSecond();
        if (quota != user.bytesPerSecond)
        {
            user.bytesPerSecond = quota;
            user.usedUntilNs = nowNs - BURST_NS;
        }
        if (quota != bytesPerSecond)
        {
            bytesPerSecond = quota;
            resumeNs = user.usedUntilNs;
        }

        return Quotas.UNLIMITED != quota;
    }
}
