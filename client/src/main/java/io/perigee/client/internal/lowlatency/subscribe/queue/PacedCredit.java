package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.journal.record.RecordLayout;

import java.util.concurrent.TimeUnit;

/**
 * The credit of a conflated queue. Values grow old while they wait for the application, so the credit halves when a
 * slow application has had values waiting all the time. Otherwise it doubles: a long distance needs all of it.
 */
final class PacedCredit
{
    /** An application that uses up its credit sooner is not slow. */
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Admits one record. */
    private static final int MIN_BYTES = RecordLayout.HEADER_LENGTH;

    private int halvings;
    private long renewalNs;
    private long seenDrainCount;
    private boolean hasApplicationWaited = true;

    int bytes(final int maxBytes)
    {
        return maxBytes >> halvings;
    }

    /**
     * @param drainCount polls so far that have found no more messages.
     * @param isKeeping  whether the application still has values of the queue to work on.
     */
    void onValues(final long drainCount, final boolean isKeeping)
    {
        hasApplicationWaited |= drainCount != seenDrainCount && !isKeeping;
        seenDrainCount = drainCount;
    }

    /** Half of the credit is used up. */
    void renew(final int maxBytes, final long nowNs)
    {
        if (hasApplicationWaited || nowNs - renewalNs < SLOW_NS)
        {
            halvings = Math.max(0, halvings - 1);
        }
        else if (bytes(maxBytes) > MIN_BYTES)
        {
            halvings++;
        }
        hasApplicationWaited = false;
        renewalNs = nowNs;
    }
}
