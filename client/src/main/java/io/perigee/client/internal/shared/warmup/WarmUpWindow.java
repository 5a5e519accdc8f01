package io.perigee.client.internal.shared.warmup;

import java.util.concurrent.TimeUnit;

/**
 * Limits the scratch messages in flight, so that they form no queue in front of real messages on a slow link or disk.
 * It times one message after the other. The window grows while their answers are nearly as quick as the quickest one,
 * and is halved otherwise. Belongs to one thread.
 */
public final class WarmUpWindow
{
    private static final long MAX_QUEUE_NS = TimeUnit.MILLISECONDS.toNanos(8);
    private static final int MIN = 2;
    /** More than the longest burst. */
    private static final int MAX = 512;

    private final WarmUpTime time;
    private int limit = MIN;
    private long sentCount;
    private long answeredCount;
    /** The number of the message that is timed; 0 for none. */
    private long timedNumber;
    private long timedSinceNs;
    private long quickestNs = Long.MAX_VALUE;

    public WarmUpWindow(final WarmUpTime time)
    {
        this.time = time;
    }

    public boolean hasRoom()
    {
        return sentCount - answeredCount < limit;
    }

    /** Whether the path has kept up with the traffic. */
    public boolean isWide()
    {
        return limit >= MAX / 2;
    }

    public long sentCount()
    {
        return sentCount;
    }

    public void onSend()
    {
        sentCount++;
        if (0 == timedNumber)
        {
            timedNumber = sentCount;
            timedSinceNs = time.elapsedNs();
        }
    }

    /** @param count of all answers so far. */
    public void onAnswers(final long count)
    {
        answeredCount = count;
        if (0 != timedNumber && count >= timedNumber)
        {
            final long waitNs = time.elapsedNs() - timedSinceNs;
            quickestNs = Math.min(quickestNs, waitNs);
            limit = Math.clamp(waitNs - quickestNs > MAX_QUEUE_NS ? limit / 2 : limit + limit / 2, MIN, MAX);
            timedNumber = 0;
        }
    }
}
