package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.EpochClock;

/**
 * The wall clock of an embedded driver. After the whole process was suspended, the driver would time out all clients in
 * the same process before their threads can send a heartbeat, and close their resources. So this clock never runs
 * further ahead of their last certain heartbeat than the timeout allows.
 * <p>
 * It is also the driver's own heartbeat, by which other processes time the driver out. So it lags no more than that,
 * and not at all after short pauses.
 */
final class GraceClock implements EpochClock
{
    /** Running time in which each client of this process sends a heartbeat: two of Aeron's intervals. */
    static final long WINDOW_MS = 1_000;
    /** The driver reads its clock every millisecond. A longer step counts as this much running time. */
    private static final long MAX_STEP_MS = WINDOW_MS / 4;

    private final EpochClock clock;
    private final long maxLeadMs;
    private long lastReadMs;
    private long windowStartMs;
    private long windowRunMs;
    /** Start of the last whole window. */
    private long certainHeartbeatMs;

    GraceClock(final EpochClock clock, final long clientTimeoutMs)
    {
        this.clock = clock;
        maxLeadMs = clientTimeoutMs - clientTimeoutMs / 10;
        lastReadMs = clock.time();
        windowStartMs = lastReadMs;
        certainHeartbeatMs = lastReadMs;
    }

    /** Nearly all calls are by the driver's conductor, so the lock is free. */
    @Override
    public synchronized long time()
    {
        final long nowMs = clock.time();
        if (nowMs < lastReadMs)
        {
            // The clock was set back, and the heartbeats follow it.
            windowStartMs = Math.min(windowStartMs, nowMs);
            certainHeartbeatMs = Math.min(certainHeartbeatMs, nowMs);
        }
        else
        {
            windowRunMs += Math.min(nowMs - lastReadMs, MAX_STEP_MS);
        }
        lastReadMs = nowMs;

        if (windowRunMs >= WINDOW_MS)
        {
            certainHeartbeatMs = windowStartMs;
            windowStartMs = nowMs;
            windowRunMs = 0;
        }

        return Math.min(nowMs, certainHeartbeatMs + maxLeadMs);
    }
}
