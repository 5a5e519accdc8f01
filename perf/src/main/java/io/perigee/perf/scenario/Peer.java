package io.perigee.perf.scenario;

import java.util.Locale;

/**
 * Takes the same load in turn, for comparison.
 */
public enum Peer
{
    /** A recorded publication, and a replay of the recording that follows it. */
    ARCHIVE("Aeron Archive"),
    /** A replicated service that answers each message, beside a Raft group. */
    CLUSTER("Aeron Cluster"),
    /** Perigee through {@code Publisher} and {@code Subscriber}, beside its classic API. */
    PUBLISHER("Publisher"),
    /** Perigee without slaves, beside a master with some. */
    ALONE("Standalone"),
    /** Perigee without credentials, or without the feature of a {@link UseCase}. */
    PLAIN("Plain"),
    /** A transaction for each poll, beside steps. */
    KAFKA("Kafka"),
    /** A stream and a consumer for each prefix, beside watch lists. */
    NATS("NATS JetStream"),

    /** Apache's NameServer and broker, beside a broker with a gateway. */
    ROCKETMQ("RocketMQ");

    private final String title;

    Peer(final String title)
    {
        this.title = title;
    }

    /** Name in tables. */
    public String title()
    {
        return title;
    }

    /** Name in options, reports and files. */
    public String label()
    {
        return name().toLowerCase(Locale.ROOT);
    }
}
