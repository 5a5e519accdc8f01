package io.perigee.perf.scenario;

/**
 * A number that shapes the load of a run.
 */
public enum LoadCount
{
    TOPICS(1, 1),
    /** Queues of each topic. */
    QUEUES(1, 16),
    /** Producers on each publisher host. Each of them sends to all topics. */
    PRODUCERS(1, 1),
    /** Threads that share the producers. */
    THREADS(1, 1),
    /** Consumers that divide a topic within one subscription. */
    CONSUMERS(1, 1),
    /** Different keys of each topic: 0 for none, or {@link #UNIQUE}. */
    KEYS(0, LoadCount.UNIQUE),
    /** Keys on the watch lists of a subscription; 0 if it reads all messages. */
    WATCHED_KEYS(0, 0),
    TAGS(0, 8),
    /** Messages that are due at the same time. */
    BURST_SIZE(1, 1),
    /** Different bodies. */
    PAYLOADS(1, 1),
    /** The part of a body that has random bytes. */
    RANDOM_PERCENT(0, 0),
    /** Subscriptions that start with the measurement, and read from the first message. */
    LATE_SUBSCRIBERS(0, 0),
    /** Messages that are stored for the late subscriptions after the warm-up. */
    BACKLOG(0, 0),
    /** Messages that the other subscriptions may lag at full load; 0 for 8 MiB of bodies, or the window. */
    MAX_LAG(0, 0),
    PUBLISHER_HOSTS(1, 1),
    /** Hosts that divide the subscriptions; 0 if these run beside the first publisher. */
    SUBSCRIBER_HOSTS(0, 0);

    /** Each message has a key of its own. */
    public static final int UNIQUE = Integer.MAX_VALUE;

    private final int uniformDefault;
    private final int mixedDefault;

    LoadCount(final int uniformDefault, final int mixedDefault)
    {
        this.uniformDefault = uniformDefault;
        this.mixedDefault = mixedDefault;
    }

    int defaultValue(final boolean isMixed)
    {
        return isMixed ? mixedDefault : uniformDefault;
    }
}
