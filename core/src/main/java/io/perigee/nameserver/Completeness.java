package io.perigee.nameserver;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a route may lack brokers: after the start of the NameServer, while brokers send their topics,
 * and while a topic is created at one broker after the other.
 * Each of these ends after a bounded time.
 * <p>
 * A NameServer stores nothing, so the brokers carry the size of its table over a restart: each reply contains the
 * number of brokers and their longest beat interval, and each beat repeats them.
 */
final class Completeness
{
    /** Twice the default beat interval. */
    static final long WARM_UP_NS = TimeUnit.SECONDS.toNanos(1);
    /** Longest time between the creation of a topic at one broker and at the next. */
    static final long CREATION_NS = TimeUnit.MILLISECONDS.toNanos(1500);
    /** Longest time that a broker needs to send all its topics. */
    static final long LOADING_NS = TimeUnit.SECONDS.toNanos(5);

    /** By which a beat may be late. */
    private static final long BEAT_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** By which the first beat over TLS may be later still, because a new process has slow handshakes. */
    private static final long HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(3);

    /** When each topic was last created at a broker; the oldest first. */
    private final Map<String, Long> createdNs = new LinkedHashMap<>();
    private final BrokerTable table;
    private final long startNs;
    private final long brokerTimeoutNs;
    private final long handshakeNs;
    private boolean hasNewBroker;
    private boolean hasOldBroker;
    private int awaitedCount;
    private int awaitedIntervalMs;

    Completeness(final BrokerTable table, final long startNs, final long brokerTimeoutNs, final boolean hasTls)
    {
        this.handshakeNs = hasTls ? HANDSHAKE_NS : 0;
        this.table = table;
        this.startNs = startNs;
        this.brokerTimeoutNs = brokerTimeoutNs;
    }

    /**
     * A process has registered for the first time.
     *
     * @param lastBrokerCount in the last reply that it got from this address; 0 for none.
     * @param lastIntervalMs  in that reply.
     */
    void onBroker(final int topicCount, final int lastBrokerCount, final int lastIntervalMs)
    {
        final boolean isNew = 0 == topicCount && 0 == lastBrokerCount;
        hasNewBroker |= isNew;
        hasOldBroker |= !isNew;
        awaitedCount = Math.max(awaitedCount, lastBrokerCount);
        awaitedIntervalMs = Math.max(awaitedIntervalMs, lastIntervalMs);
    }

    void onTopicCreated(final String topicName, final long nowNs)
    {
        createdNs.remove(topicName);
        createdNs.put(topicName, nowNs);
        final Iterator<Long> times = createdNs.values().iterator();
        while (nowNs - times.next() >= CREATION_NS)
        {
            times.remove();
        }
    }

    /**
     * @param topicName empty for the list of all brokers.
     */
    boolean isPartial(final String topicName, final long nowNs)
    {
        final boolean isNewCluster = hasNewBroker && !hasOldBroker;
        final long warmUpNs = WARM_UP_NS + (hasNewBroker || hasOldBroker ? 0 : handshakeNs);
        return nowNs - startNs < warmUpNs && !isNewCluster || isAwaitingBrokers(nowNs) ||
            !topicName.isEmpty() && (isLoading(topicName, nowNs) || isBeingCreated(topicName, nowNs));
    }

    /** Brokers that are registered or awaited. */
    int brokerCount(final long nowNs)
    {
        return isAwaitingBrokers(nowNs) ? awaitedCount : table.brokerCount();
    }

    /** The longest beat interval of the brokers that are registered or awaited. */
    int beatIntervalMs(final long nowNs)
    {
        int longestMs = isAwaitingBrokers(nowNs) ? awaitedIntervalMs : 0;
        for (final BrokerEntry entry : table.entries())
        {
            longestMs = Math.max(longestMs, entry.beatIntervalMs());
        }

        return longestMs;
    }

    private boolean isAwaitingBrokers(final long nowNs)
    {
        return table.brokerCount() < awaitedCount && nowNs - startNs <
            Math.min(TimeUnit.MILLISECONDS.toNanos(awaitedIntervalMs) + BEAT_DELAY_NS + handshakeNs, brokerTimeoutNs);
    }

    /** Only the placements name the brokers that were away when this NameServer started. */
    boolean isAwaitingPlacements(final long nowNs)
    {
        return table.entries().stream()
            .anyMatch((entry) -> !entry.hasSentPlacements() && nowNs - entry.firstBeatNs() < LOADING_NS) &&
            table.entries().stream().noneMatch((entry) -> nowNs - entry.firstBeatNs() >= LOADING_NS);
    }

    private boolean isLoading(final String topicName, final long nowNs)
    {
        return table.entries().stream().anyMatch((entry) ->
            !entry.isLoaded() && nowNs - entry.firstBeatNs() < LOADING_NS && null == entry.topic(topicName));
    }

    private boolean isBeingCreated(final String topicName, final long nowNs)
    {
        final Long lastNs = createdNs.get(topicName);
        return null != lastNs && nowNs - lastNs < CREATION_NS &&
            table.entries().stream().anyMatch((entry) -> null != entry.topic(topicName)) &&
            table.masters().values().stream().anyMatch((entry) -> null == entry.topic(topicName));
    }
}
