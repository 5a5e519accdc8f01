package io.perigee.broker.simulation;

import io.perigee.broker.history.History;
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
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads all queues of some brokers after the last message was sent, with the routes of a single NameServer.
 */
final class ClusterReader implements ClientProcess.Program
{
    private static final int POLL_LIMIT = 64;

    private final Simulation simulation;
    private final BrokerSwarm swarm;
    private final History history;
    private final String nameServer;
    private final List<String> brokerNames;
    private final long[] ends;
    private final ClientProcess process;
    private final Map<String, Subscriber> subscribers = new TreeMap<>();
    private PerigeeClient client;
    private TopicRoutes routes;
    private Set<BrokerInfo> brokers = Set.of();

    ClusterReader(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final History history,
        final String nameServer,
        final List<String> brokerNames,
        final long[] ends,
        final int number)
    {
        this.simulation = simulation;
        this.swarm = swarm;
        this.history = history;
        this.nameServer = nameServer;
        this.brokerNames = brokerNames;
        this.ends = ends;
        process = new ClientProcess(simulation, network, swarm, "reader-" + number, number, this);
    }

    /** The brokers of the topic, as the NameServer last described them. */
    Set<BrokerInfo> brokers()
    {
        return brokers;
    }

    /** Whether all queues are read; their ends are known then. */
    boolean isDone()
    {
        if (subscribers.size() < brokerNames.size())
        {
            return false;
        }

        for (final Map.Entry<String, Subscriber> entry : subscribers.entrySet())
        {
            final Subscriber subscriber = entry.getValue();
            final int topicId = subscriber.topicId(BrokerSwarm.topicName(0));
            for (int queueId = 0; queueId < swarm.queuesPerTopic(); queueId++)
            {
                final long end = subscriber.maxOffset(topicId, queueId);
                if (end < 0 || end != subscriber.nextOffset(topicId, queueId))
                {
                    return false;
                }

                ends[ClusterRun.queue(swarm, entry.getKey(), queueId)] = end;
            }
        }

        return true;
    }

    @Override
    public void configure(final ClientContext context)
    {
        context.nameServers(nameServer).set(ClientContext.ROUTE_INTERVAL, ClusterRun.ROUTE_INTERVAL_NS);
    }

    @Override
    public void start(final PerigeeClient newClient)
    {
        client = newClient;
        routes = client.followRoutes(this::onRoute);
        routes.add(BrokerSwarm.topicName(0));
    }

    @Override
    public int step()
    {
        int workCount = routes.poll();
        for (final Map.Entry<String, Subscriber> entry : subscribers.entrySet())
        {
            workCount += entry.getValue().poll((record) -> onMessage(entry.getKey(), record), POLL_LIMIT);
        }

        return workCount;
    }

    @Override
    public void died()
    {
        throw new AssertionError("there are no faults any more");
    }

    private void onRoute(final String topic, final List<BrokerInfo> found, final ErrorCode code)
    {
        brokers = Set.copyOf(found);
        for (final BrokerInfo broker : found)
        {
            if (brokerNames.contains(broker.name()))
            {
                subscribers.computeIfAbsent(broker.name(), (name) ->
                    client.addSubscriber(new Subscription().broker(name).topic(topic).fromEarliest()));
            }
        }
    }

    private void onMessage(final String brokerName, final RecordView record)
    {
        final int queue = ClusterRun.queue(swarm, brokerName, record.queueId());
        final long id = history.onRead(queue, record, history.era());
        simulation.trace().record(TraceKind.READ, process.actor().id(), id, record.queueOffset());
    }
}
