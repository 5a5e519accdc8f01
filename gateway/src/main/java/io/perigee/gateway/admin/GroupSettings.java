package io.perigee.gateway.admin;

import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The settings of a consumer group that pop consumers and Apache's proxy use. Other consumers bring their own.
 *
 * @param maxRetries  before a message becomes a dead letter.
 * @param isOrderly   whether the messages of a queue are consumed one after the other.
 * @param retryPolicy RocketMQ's {@code GroupRetryPolicy}, which the proxy passes to its clients.
 */
record GroupSettings(int maxRetries, boolean isOrderly, Map<String, ?> retryPolicy)
{
    static final GroupSettings DEFAULT = new GroupSettings(16, false);

    private static final String CUSTOMIZED = "CUSTOMIZED";

    GroupSettings(final int maxRetries, final boolean isOrderly)
    {
        this(maxRetries, isOrderly, Map.of("type", CUSTOMIZED));
    }

    static GroupSettings of(final JsonObject config)
    {
        return new GroupSettings(config.intValue("retryMaxTimes", DEFAULT.maxRetries),
            config.isTrue("consumeMessageOrderly"), retryPolicy(config.object("groupRetryPolicy")));
    }

    /** Refuse the settings that change what RocketMQ does, and would have no effect here. */
    static void checkSupported(final JsonObject config)
    {
        refuseIf("false".equals(config.text("consumeEnable", "")),
            "consumeEnable=false: stop the consumers, or take the group out of the policy");
        refuseIf(config.intValue("retryQueueNums", 1) < 1,
            "retryQueueNums below 1: set maxReconsumeTimes to 0 in the consumers");
        refuseIf(0 != config.longValue("brokerId", 0), "a brokerId other than 0: the gateway chooses the replica");
        refuseIf("false".equals(config.text("notifyConsumerIdsChangedEnable", "")),
            "notifyConsumerIdsChangedEnable=false: leave it out");
        if (!config.object("attributes").isEmpty())
        {
            throw Refusal.invalid("groups have no attributes, so leave them out");
        }
    }

    /** A part of RocketMQ's {@code SubscriptionGroupConfig}. */
    Object toJson(final String group)
    {
        final Map<String, Object> config = toJson();
        config.put("groupName", group);

        return config;
    }

    Map<String, Object> toJson()
    {
        return new TreeMap<>(Map.of("retryMaxTimes", maxRetries, "consumeMessageOrderly", isOrderly,
            "groupRetryPolicy", new TreeMap<>(retryPolicy)));
    }

    /** Keeps only the part that the type selects. */
    private static Map<String, ?> retryPolicy(final JsonObject policy)
    {
        final String type = policy.text("type", CUSTOMIZED);
        if (CUSTOMIZED.equals(type))
        {
            final List<Long> delaysMs = policy.object("customizedRetryPolicy").longValues("next");
            return delaysMs.isEmpty() ?
                Map.of("type", type) : Map.of("type", type, "customizedRetryPolicy", Map.of("next", delaysMs));
        }
        if (!"EXPONENTIAL".equals(type))
        {
            throw Refusal.invalid("the type of groupRetryPolicy must be CUSTOMIZED or EXPONENTIAL");
        }

        final JsonObject growth = policy.object("exponentialRetryPolicy");
        final Map<String, Long> values = new TreeMap<>();
        Stream.of("initial", "max", "multiplier").filter((name) -> null != growth.text(name, null))
            .forEach((name) -> values.put(name, growth.longValue(name)));

        return values.isEmpty() ? Map.of("type", type) : Map.of("type", type, "exponentialRetryPolicy", values);
    }

    private static void refuseIf(final boolean isSet, final String settingAndFix)
    {
        if (isSet)
        {
            throw new Refusal(ResultCode.REQUEST_CODE_NOT_SUPPORTED, "Perigee does not support " + settingAndFix);
        }
    }
}
