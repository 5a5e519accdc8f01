package io.perigee.client.internal.classic.producer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes that a producer has in flight to those that were stored in a third of the send timeout. A caller
 * that is faster than its link then waits, and its sends do not expire in the queue. If nothing is stored for half of
 * the timeout, the cause is an outage and no slow link, and the pace limits nothing. Thread-safe.
 */
final class SendPace
{
    /** These bytes may always be in flight. They fill the default window of a link. */
    static final long MIN_BYTES = 512 * 1024;
    /** A limit is valid for this time. */
    static final long REVIEW_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final AtomicLong storedBytes = new AtomicLong();
    private final AtomicBoolean isReviewing = new AtomicBoolean();
    private final long windowNs;
    private final long outageNs;
    private volatile long maxBytes = MIN_BYTES;
    private volatile long reviewNs;
    private long seenBytes = -1;
    private long progressNs;
    private long windowStartNs;
    private long windowStartBytes;
    private long lastWindowBytes;

    SendPace(final long sendTimeoutNs, final long nowNs)
    {
        windowNs = Math.max(1, sendTimeoutNs / 3);
        outageNs = sendTimeoutNs / 2;
        windowStartNs = nowNs;
        reviewNs = nowNs;
    }

    void onStored(final int lengthBytes)
    {
        storedBytes.addAndGet(lengthBytes);
    }

    /** Call only when more than {@link #MIN_BYTES} would be in flight: an idle producer has no outage. */
    long maxBytes(final long nowNs)
    {
        if (nowNs - reviewNs >= 0 && isReviewing.compareAndSet(false, true))
        {
            review(nowNs);
            isReviewing.set(false);
        }
        return maxBytes;
    }

    private void review(final long nowNs)
    {
        final long bytes = storedBytes.get();
        if (bytes != seenBytes)
        {
            seenBytes = bytes;
            progressNs = nowNs;
        }
        if (nowNs - windowStartNs >= windowNs)
        {
            lastWindowBytes = (long)((double)(bytes - windowStartBytes) * windowNs / (nowNs - windowStartNs));
            windowStartNs = nowNs;
            windowStartBytes = bytes;
        }

        maxBytes = nowNs - progressNs >= outageNs ?
            Long.MAX_VALUE : Math.max(MIN_BYTES, Math.max(lastWindowBytes, bytes - windowStartBytes));
        reviewNs = nowNs + REVIEW_NS;
    }
}
