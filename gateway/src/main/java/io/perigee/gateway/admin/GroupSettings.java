package io.perigee.gateway.admin;

import io.perigee.gateway.remoting.JsonObject;

import java.util.Map;

/**
 * The settings of a consumer group that pop consumers and Apache's proxy use. Other consumers bring their own.
 *
 * @param maxRetries before a message becomes a dead letter.
 * @param isOrderly  whether the messages of a queue are consumed one after the other.
 */
record GroupSettings(int maxRetries, boolean isOrderly)
{
    static final GroupSettings DEFAULT = new GroupSettings(16, false);

    static GroupSettings of(final JsonObject config)
    {
        return new GroupSettings(
            config.intValue("retryMaxTimes", DEFAULT.maxRetries), config.isTrue("consumeMessageOrderly"));
    }

    /** A part of RocketMQ's {@code SubscriptionGroupConfig}. */
    Object toJson(final String group)
    {
        return Map.of("groupName", group, "retryMaxTimes", maxRetries, "consumeMessageOrderly", isOrderly);
    }
}
