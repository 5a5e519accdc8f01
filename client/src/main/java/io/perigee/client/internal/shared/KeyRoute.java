package io.perigee.client.internal.shared;

import io.perigee.client.BrokerInfo;
import io.perigee.client.GroupAssignment.Queue;
import io.perigee.client.KeyQueues;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;

/**
 * The queues of a topic at all its brokers, and the one among them that a key belongs to. Each sender places its keys
 * here, so that none maps them to the queues of its own broker only. Brokers that are away or drained count too, so
 * that no key moves. Immutable.
 */
public final class KeyRoute
{
    private final List<Queue> queues = new ArrayList<>();

    /**
     * @param brokers a complete route, sorted by name.
     */
    public KeyRoute(final String topic, final List<BrokerInfo> brokers)
    {
        for (final BrokerInfo broker : brokers)
        {
            for (int queueId = 0; queueId < broker.writeQueueCount(); queueId++)
            {
                queues.add(new Queue(topic, broker.name(), queueId));
            }
        }
    }

    /**
     * The queue of a key, for a sender that lists the queues of a complete route itself.
     *
     * @param allQueues sorted by broker name and queue id.
     */
    public static <Q> Q select(final Object key, final List<Q> allQueues)
    {
        return allQueues.get(KeyQueues.indexOf(key, allQueues.size()));
    }

    /** The queue of a key in a topic that has one broker, or whose senders choose the broker. */
    public static int withinBroker(final DirectBuffer key, final int offset, final int length, final int queueCount)
    {
        return KeyQueues.indexOf(key, offset, length, Math.max(1, queueCount));
    }

    public boolean isEmpty()
    {
        return queues.isEmpty();
    }

    /** The route must not be empty. */
    public Queue queueOf(final String key)
    {
        return select(key, queues);
    }

    /** Allocates nothing. The route must not be empty. */
    public Queue queueOf(final DirectBuffer key, final int offset, final int length)
    {
        return queues.get(KeyQueues.indexOf(key, offset, length, queues.size()));
    }
}
