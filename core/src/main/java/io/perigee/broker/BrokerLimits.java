package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.settings.FormerSettings;

/**
 * A view of the settings of a broker's limits, as version 0.1 grouped them.
 *
 * @deprecated use {@code get} and {@code set} with the settings of {@link BrokerContext}.
 */
@Deprecated(since = "0.2")
public final class BrokerLimits
{
    public static final String RING_CAPACITY_PROP_NAME = "perigee.broker.ring.capacity";
    public static final int RING_CAPACITY_DEFAULT = 16 * 1024;
    public static final String SLAB_LENGTH_PROP_NAME = "perigee.broker.slab.length";
    public static final int SLAB_LENGTH_DEFAULT = 8 * 1024 * 1024;
    public static final String MAX_MESSAGE_LENGTH_PROP_NAME = "perigee.broker.max.message.length";
    public static final int MAX_MESSAGE_LENGTH_DEFAULT = 4 * 1024 * 1024;
    public static final String MAX_ATTRIBUTES_LENGTH_PROP_NAME = "perigee.broker.max.attributes.length";
    public static final int MAX_ATTRIBUTES_LENGTH_DEFAULT = 64 * 1024;
    public static final String LARGE_MESSAGES_PROP_NAME = "perigee.broker.large.messages";
    public static final int LARGE_MESSAGES_DEFAULT = 4;
    public static final String MAX_SESSIONS_PROP_NAME = "perigee.broker.max.sessions";
    public static final int MAX_SESSIONS_DEFAULT = 1000;
    public static final String MAX_IN_FLIGHT_PROP_NAME = "perigee.broker.max.in.flight";
    public static final int MAX_IN_FLIGHT_DEFAULT = 16 * 1024;
    public static final String MAX_FLOWS_PROP_NAME = "perigee.broker.max.flows";
    public static final int MAX_FLOWS_DEFAULT = 1024;
    public static final String MAX_TOPICS_PROP_NAME = "perigee.broker.max.topics";
    public static final int MAX_TOPICS_DEFAULT = 10_000;
    public static final String MAX_QUEUES_PER_TOPIC_PROP_NAME = "perigee.broker.max.queues.per.topic";
    public static final int MAX_QUEUES_PER_TOPIC_DEFAULT = 1024;
    public static final String MAX_QUEUES_PROP_NAME = "perigee.broker.max.queues";
    public static final int MAX_QUEUES_DEFAULT = 32 * 1024;
    public static final String MAX_GROUPS_PROP_NAME = "perigee.broker.max.groups";
    public static final int MAX_GROUPS_DEFAULT = 10_000;
    public static final String MAX_SEARCHES_PROP_NAME = "perigee.broker.max.searches";
    public static final int MAX_SEARCHES_DEFAULT = 16;
    public static final String MAX_FORCE_LENGTH_PROP_NAME = "perigee.broker.max.force.length";
    public static final long MAX_FORCE_LENGTH_DEFAULT = 16 * 1024 * 1024;
    public static final String TRUSTED_TAIL_LENGTH_PROP_NAME = "perigee.broker.trusted.tail.length";
    public static final long TRUSTED_TAIL_LENGTH_DEFAULT = 64 * 1024 * 1024;
    public static final String COLD_READ_RATE_PROP_NAME = "perigee.broker.cold.read.rate";
    public static final long COLD_READ_RATE_DEFAULT = 0;

    private final BrokerContext context;
    private long maxForceLengthBytes = MAX_FORCE_LENGTH_DEFAULT;
    private long coldReadRateBytes = COLD_READ_RATE_DEFAULT;

    BrokerLimits(final BrokerContext context)
    {
        this.context = context;
    }

    public int ringCapacity()
    {
        return context.get(BrokerContext.RING_CAPACITY);
    }

    public BrokerLimits ringCapacity(final int value)
    {
        context.set(BrokerContext.RING_CAPACITY, value);
        return this;
    }

    public int slabLengthBytes()
    {
        return context.get(BrokerContext.SLAB_LENGTH);
    }

    public BrokerLimits slabLengthBytes(final int value)
    {
        context.set(BrokerContext.SLAB_LENGTH, value);
        return this;
    }

    public int maxMessageLengthBytes()
    {
        return context.get(BrokerContext.MAX_MESSAGE_LENGTH);
    }

    public BrokerLimits maxMessageLengthBytes(final int value)
    {
        context.set(BrokerContext.MAX_MESSAGE_LENGTH, value);
        return this;
    }

    public int maxAttributesLengthBytes()
    {
        return context.get(BrokerContext.MAX_ATTRIBUTES_LENGTH);
    }

    public BrokerLimits maxAttributesLengthBytes(final int value)
    {
        FormerSettings.setNearest(context, BrokerContext.MAX_ATTRIBUTES_LENGTH, value);
        return this;
    }

    public int largeMessageCount()
    {
        return context.get(BrokerContext.LARGE_MESSAGES);
    }

    public BrokerLimits largeMessageCount(final int value)
    {
        context.set(BrokerContext.LARGE_MESSAGES, value);
        return this;
    }

    public int maxSessions()
    {
        return context.get(BrokerContext.MAX_SESSIONS);
    }

    public BrokerLimits maxSessions(final int value)
    {
        context.set(BrokerContext.MAX_SESSIONS, value);
        return this;
    }

    public int maxInFlightPerSession()
    {
        return context.get(BrokerContext.MAX_IN_FLIGHT);
    }

    public BrokerLimits maxInFlightPerSession(final int value)
    {
        context.set(BrokerContext.MAX_IN_FLIGHT, value);
        return this;
    }

    public int maxFlowsPerSession()
    {
        return context.get(BrokerContext.MAX_PULLS);
    }

    public BrokerLimits maxFlowsPerSession(final int value)
    {
        context.set(BrokerContext.MAX_PULLS, value);
        return this;
    }

    public int maxTopics()
    {
        return context.get(BrokerContext.MAX_TOPICS);
    }

    public BrokerLimits maxTopics(final int value)
    {
        context.set(BrokerContext.MAX_TOPICS, value);
        return this;
    }

    public int maxQueuesPerTopic()
    {
        return context.get(BrokerContext.MAX_QUEUES_PER_TOPIC);
    }

    public BrokerLimits maxQueuesPerTopic(final int value)
    {
        FormerSettings.setNearest(context, BrokerContext.MAX_QUEUES_PER_TOPIC, value);
        return this;
    }

    public int maxQueues()
    {
        return context.get(BrokerContext.MAX_QUEUES);
    }

    public BrokerLimits maxQueues(final int value)
    {
        context.set(BrokerContext.MAX_QUEUES, value);
        return this;
    }

    public int maxGroups()
    {
        return context.get(BrokerContext.MAX_GROUPS);
    }

    public BrokerLimits maxGroups(final int value)
    {
        context.set(BrokerContext.MAX_GROUPS, value);
        return this;
    }

    public int maxSearches()
    {
        return context.get(BrokerContext.MAX_SEARCHES);
    }

    public BrokerLimits maxSearches(final int value)
    {
        context.set(BrokerContext.MAX_SEARCHES, value);
        return this;
    }

    public long trustedTailLengthBytes()
    {
        return context.get(BrokerContext.HOT_TAIL_LENGTH);
    }

    public BrokerLimits trustedTailLengthBytes(final long value)
    {
        context.set(BrokerContext.HOT_TAIL_LENGTH, value);
        return this;
    }

    public long maxForceLengthBytes()
    {
        return maxForceLengthBytes;
    }

    public BrokerLimits maxForceLengthBytes(final long value)
    {
        FormerSettings.warnIgnored(MAX_FORCE_LENGTH_PROP_NAME);
        maxForceLengthBytes = value;
        return this;
    }

    public long coldReadRateBytes()
    {
        return coldReadRateBytes;
    }

    public BrokerLimits coldReadRateBytes(final long value)
    {
        FormerSettings.warnIgnored(COLD_READ_RATE_PROP_NAME);
        coldReadRateBytes = value;
        return this;
    }
}
