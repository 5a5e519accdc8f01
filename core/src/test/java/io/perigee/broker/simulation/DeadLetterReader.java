package io.perigee.broker.simulation;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the dead letters of a group at all brokers, when there are no faults any more.
 */
final class DeadLetterReader implements ClientProcess.Program
{
    private static final int POLL_LIMIT = 64;

    private final Simulation simulation;
    private final GroupHistory group;
    private final ClientProcess process;
    private final Map<String, Subscriber> subscribers = new TreeMap<>();
    private PerigeeClient client;
    private TopicRoutes routes;

    DeadLetterReader(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final GroupHistory group,
        final int number)
    {
        this.simulation = simulation;
        this.group = group;
        process = new ClientProcess(simulation, network, swarm, "dead-letters-" + number, number, this);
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
        routes = client.followRoutes(this::onRoute);
        routes.add("%DLQ%" + group.name());
    }

    @Override
    public int step()
    {
        int workCount = routes.poll();
        for (final Subscriber subscriber : subscribers.values())
        {
            workCount += subscriber.poll(this::onMessage, POLL_LIMIT);
        }

        return workCount;
    }

    @Override
    public void died()
    {
        throw new AssertionError("there are no faults any more");
    }

    private void onRoute(final String topic, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        for (final BrokerInfo broker : brokers)
        {
            subscribers.computeIfAbsent(broker.name(), (name) ->
                client.addSubscriber(new Subscription().broker(name).topic(topic)));
        }
    }

    private void onMessage(final RecordView record)
    {
        final byte[] body = new byte[record.bodyLength()];
        record.buffer().getBytes(record.bodyOffset(), body);
        group.onDeadLetter(body);
        simulation.trace().record(TraceKind.DEAD_LETTER, process.actor().id(), record.queueOffset());
    }
}
