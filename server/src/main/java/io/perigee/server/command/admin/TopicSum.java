package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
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
    private static final int WINDOW = 32;

    /** The topics of a broker in the order of their creation. */
    public static Map<String, TopicSum> list(final Admin admin)
    {
        return of(admin, admin.listTopics());
    }

    /** Some topics of a broker by name, in the given order. The requests for small topics are sent together. */
    public static Map<String, TopicSum> of(final Admin admin, final List<TopicInfo> topics)
    {
        final Map<String, TopicSum> sums = new LinkedHashMap<>();
        final Queue<AdminRequest> inFlight = new ArrayDeque<>();
        int requestedCount = 0;
        for (final TopicInfo topic : topics)
        {
            while (requestedCount < topics.size() && inFlight.size() < Math.max(WINDOW, topic.queueCount()))
            {
                final TopicInfo next = topics.get(requestedCount++);
                for (int queueId = 0; queueId < next.queueCount(); queueId++)
                {
                    inFlight.add(admin.requestMaxOffset(next.topicId(), queueId));
                }
            }

            final List<AdminRequest> requests = new ArrayList<>();
            while (requests.size() < topic.queueCount())
            {
                requests.add(inFlight.remove());
            }
            await(admin, requests);
            sums.put(topic.name(), new TopicSum(topic.queueCount(), topic.permission(),
                requests.stream().mapToLong((request) -> Math.max(0, request.queueOffset())).sum()));
        }
        return sums;
    }

    public TopicSum add(final TopicSum other)
    {
        return new TopicSum(queues + other.queues, permission | other.permission, messages + other.messages);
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
                if (Thread.currentThread().isInterrupted())
                {
                    throw new PerigeeException(ErrorCode.INTERRUPTED, "");
                }
                if (System.nanoTime() - startNs > TIMEOUT_NS)
                {
                    throw new PerigeeException(ErrorCode.BROKER_UNREACHABLE, "no report of the ends of its queues");
                }
                idleStrategy.idle(admin.poll());
            }
        }
    }
}
