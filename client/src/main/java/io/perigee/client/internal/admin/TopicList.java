package io.perigee.client.internal.admin;

import io.perigee.client.TopicInfo;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * Lists the topics of a broker by their ids, with several requests in flight.
 */
final class TopicList
{
    private static final int WINDOW = 32;

    private TopicList()
    {
    }

    /**
     * @param sender starts to describe the topic with an id.
     * @param waiter waits for the answer.
     */
    static List<TopicInfo> read(final IntFunction<PendingRequest> sender, final UnaryOperator<PendingRequest> waiter)
    {
        final List<TopicInfo> topics = new ArrayList<>();
        final Queue<PendingRequest> inFlight = new ArrayDeque<>();
        int topicCount = 1;
        int nextId = 1;
        while (nextId <= topicCount || !inFlight.isEmpty())
        {
            while (inFlight.size() < WINDOW && nextId <= topicCount)
            {
                inFlight.add(sender.apply(nextId++));
            }
            final PendingRequest request = waiter.apply(inFlight.remove());
            topicCount = request.topicCount();
            nextId = Math.max(nextId, request.nextId());
            if (ErrorCode.TOPIC_NOT_FOUND != request.status())
            {
                topics.add(PendingRequest.check(request, "the list of topics").topic());
            }
        }

        return topics;
    }
}
