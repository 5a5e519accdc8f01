package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A topic at one broker or several.
 *
 * @param queues     number of them.
 * @param permission what clients may do at one of the brokers.
 * @param messages   that were ever stored.
 */
public record TopicSum(int queues, int permission, long messages)
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The topics of a broker in the order of their creation. */
    public static Map<String, TopicSum> list(final Admin admin)
    {
        final Map<String, TopicSum> topics = new LinkedHashMap<>();
        admin.listTopics().forEach((topic) -> topics.put(topic.name(), of(admin, topic)));
        return topics;
    }

    public static TopicSum of(final Admin admin, final TopicInfo topic)
    {
        return new TopicSum(topic.queueCount(), topic.permission(), messages(admin, topic));
    }

    public TopicSum add(final TopicSum other)
    {
        return new TopicSum(queues + other.queues, permission | other.permission, messages + other.messages);
    }

    private static long messages(final Admin admin, final TopicInfo topic)
    {
        final List<AdminRequest> requests = new ArrayList<>();
        for (int queueId = 0; queueId < topic.queueCount(); queueId++)
        {
            requests.add(admin.requestMaxOffset(topic.topicId(), queueId));
        }

        await(admin, requests);

        return requests.stream().mapToLong((request) -> Math.max(0, request.queueOffset())).sum();
    }

    /** Wait until a broker has answered all requests. */
    private static void await(final Admin admin, final List<AdminRequest> requests)
    {
        final IdleStrategy idleStrategy = new BackoffIdleStrategy(100, 10, 1_000, MAX_PARK_NS);
        final long startNs = System.nanoTime();
        for (final AdminRequest request : requests)
        {
            while (!request.isDone())
            {
                if (System.nanoTime() - startNs > TIMEOUT_NS)
                {
                    throw new PerigeeException(ErrorCode.BROKER_UNREACHABLE, "no report of the ends of its queues");
                }
                idleStrategy.idle(admin.poll());
            }
        }
    }
}
