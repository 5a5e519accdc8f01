package io.perigee.gateway.access;

import io.perigee.protocol.Delay;

import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Counts the messages of one user that are not due. As at a broker, they are counted in slots of due times that grow
 * with the delay, so there are some hundreds at most.
 */
final class WaitingMessages
{
    private static final long MIN_SLOT_MS = 128;
    private static final int SLOTS_PER_DELAY = 16;
    /** A broker does not report its levels, so these are the default ones. */
    private static final int[] LEVELS_S =
        { 1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1200, 1800, 3600, 7200 };

    private final TreeMap<Long, Long> countByEndMs = new TreeMap<>();
    private long count;

    long count(final long nowMs)
    {
        while (!countByEndMs.isEmpty() && countByEndMs.firstKey() < nowMs)
        {
            count -= countByEndMs.pollFirstEntry().getValue();
        }
        return count;
    }

    /** Returns the action that takes the amount back: 1 for a message, or its bytes. */
    Runnable add(final long amount, final int delayKind, final long delay, final long nowMs)
    {
        final long delayMs = Math.min(Delay.MAX_MS, switch (delayKind)
        {
            case Delay.LEVEL -> TimeUnit.SECONDS.toMillis(LEVELS_S[(int)Math.min(delay, LEVELS_S.length) - 1]);
            case Delay.AFTER -> delay;
            default -> Math.max(delay, nowMs) - nowMs;
        });
        final long slotMs = Long.highestOneBit(Math.max(MIN_SLOT_MS, delayMs / SLOTS_PER_DELAY));
        final long endMs = nowMs + delayMs | slotMs - 1;
        change(endMs, amount);
        return () -> change(endMs, -amount);
    }

    private void change(final long endMs, final long amount)
    {
        countByEndMs.merge(endMs, amount, Long::sum);
        count += amount;
    }
}
