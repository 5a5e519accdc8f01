package io.perigee.server.command.rocketmq;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Limit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the topics that an import creates at one broker, and reports the limits that they exceed to the plan. */
final class BrokerCapacity
{
    private static final List<ErrorCode> UNLISTED = List.of(ErrorCode.NOT_AUTHORIZED, ErrorCode.ACCESS_DENIED);

    private final Map<String, String> settings = new HashMap<>();
    private final Plan plan;
    private final String broker;
    private long topicCount;
    private long queueCount;
    private boolean hasNewTopics;

    BrokerCapacity(final Plan plan, final String broker, final Admin admin, final List<TopicInfo> present)
    {
        this.plan = plan;
        this.broker = broker;
        topicCount = present.size();
        queueCount =
            present.stream().mapToLong((topic) -> Math.max(topic.readQueueCount(), topic.writeQueueCount())).sum();
        try
        {
            admin.listSettings().forEach((setting) -> settings.put(setting.name(), setting.value()));
        }
        catch (final PerigeeException ex)
        {
            if (!UNLISTED.contains(ex.code()))
            {
                throw ex;
            }
            plan.show("skip", new Plan.Entry("check", "limits", broker, ex.getMessage()));
        }
    }

    void addTopic(final String name, final int queues)
    {
        hasNewTopics = true;
        topicCount++;
        queueCount += queues;
        check(Limit.QUEUES_PER_TOPIC, queues, "topic " + name);
    }

    /** A broker that is past a lowered limit can keep its topics. */
    void checkTotals()
    {
        if (hasNewTopics)
        {
            check(Limit.TOPICS, topicCount, "the import");
            check(Limit.QUEUES, queueCount, "the import");
        }
    }

    private void check(final Limit limit, final long needed, final String subject)
    {
        final String allowed = settings.get(limit.setting());
        if (null != allowed && needed > Long.parseLong(allowed))
        {
            plan.exceed(new Plan.Entry(
                "limit", limit.setting(), broker, "is " + allowed + ", but " + subject + " needs " + needed));
        }
    }
}
