package io.perigee.broker.simulation;

import io.perigee.broker.history.History;
import io.perigee.broker.history.QueueHistory;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.SteppedConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * A group that starts at the end of the queues while messages are sent. It has one member at a time, and checks the
 * invariant: a group gets all that was sent after its start.
 */
final class ClusterNewGroup implements ClientProcess.Program, FaultPlan.Client
{
    private static final int NOT_STARTED = -1;

    private final Simulation simulation;
    private final History history;
    private final int queueCount;
    private final long startNs;
    private final String name;
    private final ClientProcess process;
    private final BitSet received = new BitSet();
    private final long[] checkedOffsets;
    private PerigeeClient client;
    private SteppedConsumer consumer;
    /** Of the first message that was sent after {@code start()} had returned. */
    private int firstId = NOT_STARTED;

    ClusterNewGroup(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final History history,
        final long startNs,
        final int number)
    {
        this.simulation = simulation;
        this.history = history;
        this.startNs = startNs;
        queueCount = ClusterRun.BROKERS * swarm.queueCount();
        checkedOffsets = new long[queueCount];
        name = "new-group-" + number;
        process = new ClientProcess(simulation, network, swarm, name, number, this);
    }

    @Override
    public ClientProcess process()
    {
        return process;
    }

    @Override
    public void configure(final ClientContext context)
    {
        context.set(ClientContext.ROUTE_INTERVAL, ClusterRun.ROUTE_INTERVAL_NS);
    }

    @Override
    public void start(final PerigeeClient newClient)
    {
        client = newClient;
    }

    @Override
    public int step()
    {
        if (simulation.nowNs() < startNs)
        {
            return 0;
        }
        if (null == consumer)
        {
            consumer = new SteppedConsumer(client, settings());
        }

        int workCount = consumer.step();
        if (NOT_STARTED == firstId && consumer.isStarted())
        {
            firstId = history.sent().count() + 1;
            simulation.trace().record(TraceKind.GROUP_STARTED, process.actor().id(), firstId);
        }
        while (consumer.call())
        {
            workCount++;
        }

        return workCount;
    }

    @Override
    public void close()
    {
        if (null != consumer)
        {
            consumer.close();
            process.ended();
        }
    }

    /** A member that has got nothing may have reached no broker, and then its start has died with it. */
    @Override
    public void died()
    {
        consumer = null;
        firstId = received.isEmpty() ? NOT_STARTED : firstId;
    }

    boolean isStarted()
    {
        return NOT_STARTED != firstId;
    }

    /** Only after the queues have got their last messages. */
    boolean hasAll()
    {
        return isStarted() && IntStream.range(0, queueCount).allMatch(this::hasAllOf);
    }

    @Override
    public String toString()
    {
        return name + " has started before message " + firstId + ", and lacks " + IntStream.range(0, queueCount)
            .filter((queue) -> !hasAllOf(queue))
            .mapToObj((queue) -> "message " + history.queue(queue).id(checkedOffsets[queue]) + " of queue " + queue)
            .toList();
    }

    private boolean hasAllOf(final int queue)
    {
        final QueueHistory messages = history.queue(queue);
        for (; checkedOffsets[queue] < messages.length(); checkedOffsets[queue]++)
        {
            final int id = (int)messages.id(checkedOffsets[queue]);
            if (id >= firstId && !received.get(id))
            {
                return false;
            }
        }

        return true;
    }

    private DefaultMQPushConsumer settings()
    {
        final DefaultMQPushConsumer settings = new DefaultMQPushConsumer(name);
        settings.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        // Waiting would stop the time of the simulation.
        settings.setAwaitTerminationMillisWhenShutdown(0);
        settings.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            messages.forEach((message) -> received.set((int)new UnsafeBuffer(message.getBody()).getLong(0)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        try
        {
            settings.subscribe(BrokerSwarm.topicName(0), "*");
        }
        catch (final MQClientException ex)
        {
            throw new AssertionError(ex);
        }

        return settings;
    }
}
