package io.perigee.nameserver;

/**
 * The constants and accessors that {@link NameServerContext} had in version 0.1.
 *
 * @deprecated use {@code get} and {@code set} with the settings of the context.
 */
@Deprecated(since = "0.2")
public sealed interface FormerNameServerAccessors permits NameServerContext
{
    String BROKER_TIMEOUT_PROP_NAME = "perigee.nameserver.broker.timeout";
    long BROKER_TIMEOUT_DEFAULT_NS = 120_000_000_000L;
    String SCAN_INTERVAL_PROP_NAME = "perigee.nameserver.scan.interval";
    long SCAN_INTERVAL_DEFAULT_NS = 10_000_000_000L;
    String MAX_BROKERS_PROP_NAME = "perigee.nameserver.max.brokers";
    int MAX_BROKERS_DEFAULT = 256;
    String MAX_TOPICS_PROP_NAME = "perigee.nameserver.max.topics";
    int MAX_TOPICS_DEFAULT = 1_000_000;

    default long brokerTimeoutNs()
    {
        return context().get(NameServerContext.BROKER_TIMEOUT);
    }

    default NameServerContext brokerTimeoutNs(final long value)
    {
        return context().set(NameServerContext.BROKER_TIMEOUT, value);
    }

    default long scanIntervalNs()
    {
        return context().get(NameServerContext.SCAN_INTERVAL);
    }

    default NameServerContext scanIntervalNs(final long value)
    {
        return context().set(NameServerContext.SCAN_INTERVAL, value);
    }

    default int maxBrokers()
    {
        return context().get(NameServerContext.MAX_BROKERS);
    }

    default NameServerContext maxBrokers(final int value)
    {
        return context().set(NameServerContext.MAX_BROKERS, value);
    }

    default int maxTopics()
    {
        return context().get(NameServerContext.MAX_TOPICS);
    }

    default NameServerContext maxTopics(final int value)
    {
        return context().set(NameServerContext.MAX_TOPICS, value);
    }

    private NameServerContext context()
    {
        return (NameServerContext)this;
    }
}
