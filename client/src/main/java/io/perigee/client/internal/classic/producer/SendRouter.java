package io.perigee.client.internal.classic.producer;

import io.perigee.client.Publisher;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Starts each attempt of a send. Belongs to the agent's cycle.
 * <ol>
 * <li>Choose a queue of the send's route. The send fails here if the route has no queue for it.</li>
 * <li>Pass the send to the {@link BrokerSends} of that queue, which returns it for a further attempt.</li>
 * </ol>
 */
final class SendRouter
{
    /** The sends at each broker that a route has ever named, by {@link TargetBroker#index}. */
    final List<BrokerSends> brokers = new ArrayList<>();
    private final Map<String, TargetBroker> brokersByName = new HashMap<>();
    private final Function<String, Publisher> publishers;
    private final TopicRoutes topicRoutes;
    private final LatencyFaults faults;
    private final NanoClock cycle;

    SendRouter(
        final Function<String, Publisher> publishers,
        final TopicRoutes topicRoutes,
        final LatencyFaults faults,
        final NanoClock cycle)
    {
        this.publishers = publishers;
        this.topicRoutes = topicRoutes;
        this.faults = faults;
        this.cycle = cycle;
    }

    /** The broker of a name. The first call opens its publisher. */
    TargetBroker broker(final String name)
    {
        return brokersByName.computeIfAbsent(name, (key) ->
        {
            final TargetBroker broker = new TargetBroker(brokers.size(), name, publishers.apply(name), faults, cycle);
            brokers.add(new BrokerSends(broker, topicRoutes, cycle, this::enqueue));
            return broker;
        });
    }

    /** Start an attempt that the transport may take at once. Must not be called during a poll. */
    void offer(final SendOperation send)
    {
        if (choose(send))
        {
            brokerOf(send).offerOrAdd(send);
        }
    }

    /** Start an attempt that waits for its turn. */
    void enqueue(final SendOperation send)
    {
        if (choose(send))
        {
            brokerOf(send).enqueue(send);
        }
    }

    BrokerSends brokerOf(final SendOperation send)
    {
        return brokers.get(send.target().broker().index);
    }

    /** Returns false if there is no broker for the send, which has failed then. */
    private boolean choose(final SendOperation send)
    {
        final Exception misplacement = SendFailure.misplaced(send);
        if (null != misplacement)
        {
            send.completeExceptionally(misplacement);
            return false;
        }
        final boolean isChosen = null != send.choose(cycle.nanoTime());
        if (!isChosen)
        {
            send.completeExceptionally(SendFailure.refused(
                send.route().isEmpty() ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.QUEUE_NOT_FOUND,
                send.route().topic(), ""));
        }
        return isChosen;
    }
}
