package io.perigee.broker.simulation;

import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;
import io.perigee.common.message.MessageQueue;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.Trace;
import io.perigee.sim.TraceKind;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the queues of keys for all producers, and checks the invariant: one key, one queue, while the set of brokers
 * is unchanged.
 */
final class ClusterKeys
{
    static final int COUNT = 24;

    private final MessageQueueSelector selector = new SelectMessageQueueByHash();
    private final Map<Key, Choice> choices = new HashMap<>();
    private final Trace trace;
    private final boolean areBrokersSteady;

    /**
     * @param areBrokersSteady false if faults can take a broker out of routes. Then only routes with the same brokers
     *                         must agree.
     */
    ClusterKeys(final Trace trace, final boolean areBrokersSteady)
    {
        this.trace = trace;
        this.areBrokersSteady = areBrokersSteady;
    }

    /**
     * @param queues that a selector of the producer gets.
     */
    MessageQueue select(final SimulatedActor producer, final List<MessageQueue> queues, final int key)
    {
        final MessageQueue queue = selector.select(queues, null, key);
        final Set<String> brokers =
            areBrokersSteady ? Set.of() : queues.stream().map(MessageQueue::getBrokerName).collect(Collectors.toSet());
        final Choice first = choices.computeIfAbsent(new Key(key, brokers), (added) -> new Choice(producer, queue));
        if (!first.queue.equals(queue))
        {
            throw new AssertionError("key " + key + " is in two queues: " + first.producer.name() + " chose " +
                first.queue + ", and " + producer.name() + " chooses " + queue + " of " + queues.size());
        }
        if (areBrokersSteady && first.producer != producer)
        {
            trace.record(TraceKind.KEY_SHARED, producer.id(), key);
        }

        return queue;
    }

    private record Key(int key, Set<String> brokers)
    {
    }

    private record Choice(SimulatedActor producer, MessageQueue queue)
    {
    }
}
