package io.perigee.client.internal.shared;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The leases of a member with an orderly listener. They outlast its sessions, subscribers and topics. The member
 * requests each again as soon as it can: to keep it for a running call, or to release it. Belongs to the I/O thread.
 */
public final class OrderlyLeases
{
    /** A lease exceeds the session timeout by this multiple of the longest recent call, in whole timeouts. */
    private static final int CALL_FACTOR = 10;
    private static final int MAX_TIMEOUTS = 12;
    private static final long MAX_GROWN_NS = TimeUnit.SECONDS.toNanos(60);
    /** A call counts as recent until the end of the next such period. */
    private static final long PERIOD_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Key(String broker, String topic, int queueId)
    {
    }

    private final Set<Key> unreleased = new HashSet<>();
    private final long minTimeoutNs;
    private final LongSupplier runningCallNs;
    private final LongConsumer onWaiting;
    private long nextCheckNs;
    private long periodEndNs;
    private long longestNs;
    private long previousLongestNs;

    /** @param runningCallNs duration of the oldest running call; 0 without one. */
    public OrderlyLeases(
        final long minTimeoutNs, final LongSupplier runningCallNs, final LongConsumer onWaiting, final long nowNs)
    {
        this.minTimeoutNs = minTimeoutNs;
        this.runningCallNs = runningCallNs;
        this.onWaiting = onWaiting;
        nextCheckNs = nowNs;
        periodEndNs = nextCheckNs;
    }

    public void poll(final long nowNs)
    {
        if (nowNs - periodEndNs >= 0)
        {
            periodEndNs = nowNs + PERIOD_NS;
            previousLongestNs = longestNs;
            longestNs = 0;
        }
        if (nowNs - nextCheckNs >= 0)
        {
            nextCheckNs = nowNs + CHECK_INTERVAL_NS;
            longestNs = Math.max(longestNs, runningCallNs.getAsLong());
        }
    }

    /** How long a lease lasts after the last frame of its session. */
    public int timeoutMs(final long sessionTimeoutNs)
    {
        final long count = 1 + CALL_FACTOR * Math.max(longestNs, previousLongestNs) / sessionTimeoutNs;
        final long grownNs = Math.min(Math.min(count, MAX_TIMEOUTS) * sessionTimeoutNs, MAX_GROWN_NS);

        return (int)TimeUnit.NANOSECONDS.toMillis(Math.max(minTimeoutNs, grownNs));
    }

    /** Whether the broker may still have a lease of this member. */
    public boolean contains(final String broker, final String topic, final int queueId)
    {
        return unreleased.contains(new Key(broker, topic, queueId));
    }

    public void add(final String broker, final String topic, final int queueId)
    {
        unreleased.add(new Key(broker, topic, queueId));
    }

    public void remove(final String broker, final String topic, final int queueId)
    {
        unreleased.remove(new Key(broker, topic, queueId));
    }

    /** The member waits for the lease of a lost owner to end. */
    public void onWaiting(final long remainingNs)
    {
        onWaiting.accept(remainingNs);
    }
}
