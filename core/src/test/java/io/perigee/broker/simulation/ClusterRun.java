package io.perigee.broker.simulation;

import io.perigee.broker.history.History;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.server.SimulatedNameServer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * One run of a seed: three brokers, two NameServers, ten producers, a group of three consumers and two groups that
 * start later, first with faults, then without, until all messages were read. In a third of the runs no fault hits a
 * broker.
 */
final class ClusterRun extends SeedRunner.Run
{
    static final int BROKERS = 3;
    static final long ROUTE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long MIN_EVENTS = 5_000;
    private static final long MIN_ACKNOWLEDGED = 200;
    private static final long FAULTY_MIN_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long FAULTY_BUDGET_NS = TimeUnit.SECONDS.toNanos(600);
    /** Time after the last fault in which every send succeeds, and all routes become complete. */
    private static final long RECOVERY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LAST_MESSAGES = 10;
    /** Messages of a backlog that the group must consume within the time of each wait. */
    private static final long MIN_CONSUMED = 100;
    private static final int CONSUMERS = 3;
    private static final int NEW_GROUPS = 2;
    private static final long NEW_GROUP_MIN_NS = TimeUnit.MILLISECONDS.toNanos(1_200);
    private static final long NEW_GROUP_MAX_NS = TimeUnit.MILLISECONDS.toNanos(2_500);
    /** Longer than a start waits for a broker. */
    private static final long LATE_BROKER_NS = TimeUnit.SECONDS.toNanos(4);
    private static final long NAMESERVER_DOWN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SimulatedNetwork network;
    private final History history;
    private final List<SimulatedBroker> brokers = new ArrayList<>();
    private final Int2ObjectHashMap<BrokerRules> rules = new Int2ObjectHashMap<>();
    private final List<SimulatedProducer> producers = new ArrayList<>();
    private final GroupHistory group;
    private final List<ClusterNewGroup> newGroups = new ArrayList<>();
    private final FaultPlan faults;
    private int nextClient = 1;

    ClusterRun(final long seed)
    {
        super(seed, BrokerSwarm::drawCluster);
        network = new SimulatedNetwork(simulation, swarm.network());
        network.tap(this::onFrame);
        history = History.ofClassicProducers(BROKERS * swarm.queueCount());
        final List<SimulatedNameServer> nameServers = SimulatedNameServer.launchAll(simulation, network);
        final Map<String, GroupRules> groupRules = new HashMap<>();
        for (int i = 0; i < BROKERS; i++)
        {
            final SimulatedBroker broker =
                new SimulatedBroker(simulation, network, swarm, history, "b" + i, "10.0.0." + (1 + i));
            final BrokerRules ofBroker = new BrokerRules(simulation.trace(), broker, swarm.isSync());
            brokers.add(broker);
            rules.put(broker.actorId(), ofBroker);
            groupRules.put("b" + i, ofBroker.groups());
        }

        final RandomGenerator random = simulation.random("cluster");
        final boolean areBrokersSteady = 0 == random.nextInt(3);
        final ClusterKeys keys = new ClusterKeys(simulation.trace(), areBrokersSteady);
        while (producers.size() < swarm.publisherCount())
        {
            producers.add(new SimulatedProducer(simulation, network, swarm, history, keys, nextClient++));
        }

        group = new GroupHistory(
            "group", simulation.random("group").nextBoolean(), history, BROKERS * swarm.queueCount());
        final List<FaultPlan.Client> clients = new ArrayList<>(producers);
        while (clients.size() < producers.size() + CONSUMERS)
        {
            clients.add(new SimulatedConsumer(simulation, network, swarm, group, groupRules, nextClient++));
        }

        while (newGroups.size() < NEW_GROUPS)
        {
            addNewGroup(random, nameServers);
        }
        clients.addAll(newGroups);
        faults = new FaultPlan(simulation, network, swarm,
            areBrokersSteady ? FaultPlan.OF_STEADY_BROKERS : FaultPlan.OF_CLUSTER, brokers, nameServers, clients);
    }

    /** Number of a queue among those of all brokers. */
    static int queue(final BrokerSwarm swarm, final String brokerName, final int queueId)
    {
        return Integer.parseInt(brokerName.substring(1)) * swarm.queueCount() + queueId;
    }

    @Override
    public void run()
    {
        if (!simulation.runUntil(this::hasEnough, FAULTY_BUDGET_NS))
        {
            throw new AssertionError("only " + history.acknowledgedCount() + " messages acknowledged after " +
                TimeUnit.NANOSECONDS.toSeconds(FAULTY_BUDGET_NS) + " simulated seconds with faults");
        }

        faults.stop();
        simulation.runUntil(() -> simulation.nowNs() >= faults.endNs(), FAULTY_BUDGET_NS);
        brokers.forEach(SimulatedBroker::stopStalls);
        network.settings(network.settings().healed());

        awaitWithoutFaults(() -> newGroups.stream().allMatch(ClusterNewGroup::isStarted), "a group does not start");
        producers.forEach((producer) -> producer.finish(LAST_MESSAGES, RECOVERY_NS));
        awaitWithoutFaults(() -> producers.stream().allMatch(SimulatedProducer::isDone), "some producer still waits");
        final int queueCount = BROKERS * swarm.queueCount();
        awaitWithoutFaults(() -> producers.stream().allMatch((producer) -> queueCount == producer.queueCount()),
            "some producer does not know all queues");
        awaitWithoutFaults(() -> brokers.stream().allMatch(SimulatedBroker::isDispatched), "some message is hidden");
        read();
        final BooleanSupplier isConsumed = () -> IntStream.range(0, queueCount).allMatch(group::hasConsumed);
        while (!isConsumed.getAsBoolean())
        {
            // An orderly listener pauses after each failure, so the time depends on the length of its backlog.
            final long nextCount = group.consumedCount() + MIN_CONSUMED;
            awaitWithoutFaults(() -> isConsumed.getAsBoolean() || group.consumedCount() >= nextCount,
                "not everything was consumed", group);
        }
        for (final ClusterNewGroup newGroup : newGroups)
        {
            awaitWithoutFaults(newGroup::hasAll, "a group has skipped messages:", newGroup);
        }
        new DeadLetterReader(simulation, network, swarm, group, nextClient++);
        awaitWithoutFaults(group::hasAllDeadLetters, "dead letters are missing", group);
    }

    /** Half of the groups start while all NameServers restart, or just after that. Some reach a broker only late. */
    private void addNewGroup(final RandomGenerator random, final List<SimulatedNameServer> nameServers)
    {
        final long startNs = random.nextLong(NEW_GROUP_MIN_NS, NEW_GROUP_MAX_NS);
        final ClusterNewGroup added = new ClusterNewGroup(simulation, network, swarm, history, startNs, nextClient++);
        newGroups.add(added);
        if (0 == random.nextInt(4))
        {
            network.partition(
                added.process().address(), brokers.get(random.nextInt(BROKERS)).address(), startNs + LATE_BROKER_NS);
        }
        if (random.nextBoolean())
        {
            simulation.queue().scheduleAt(startNs - random.nextLong(3 * NAMESERVER_DOWN_NS),
                () -> nameServers.forEach((nameServer) -> nameServer.crash(NAMESERVER_DOWN_NS)));
        }
    }

    private void read()
    {
        final String[] nameServers = SimulatedNameServer.ADDRESSES.split(";");
        final long[] ends = new long[BROKERS * swarm.queueCount()];
        final ClusterReader first = new ClusterReader(
            simulation, network, swarm, history, nameServers[0], List.of("b0", "b1"), ends, nextClient++);
        final ClusterReader second = new ClusterReader(
            simulation, network, swarm, history, nameServers[1], List.of("b2"), ends, nextClient++);
        awaitWithoutFaults(() -> first.isDone() && second.isDone(), "not everything was read");
        awaitWithoutFaults(() -> BROKERS == first.brokers().size() && first.brokers().equals(second.brokers()),
            "the NameServers have different routes");
        history.verify(ends);
    }

    private boolean hasEnough()
    {
        return history.acknowledgedCount() >= MIN_ACKNOWLEDGED && simulation.trace().eventCount() >= MIN_EVENTS &&
            simulation.nowNs() >= FAULTY_MIN_NS;
    }

    private void awaitWithoutFaults(final BooleanSupplier isDone, final String complaint)
    {
        awaitWithoutFaults(isDone, complaint, "");
    }

    private void awaitWithoutFaults(final BooleanSupplier isDone, final String complaint, final Object state)
    {
        if (!simulation.runUntil(isDone, 2 * RECOVERY_NS))
        {
            throw new AssertionError("without faults for " + TimeUnit.NANOSECONDS.toSeconds(2 * RECOVERY_NS) +
                " simulated seconds, and " + complaint + ' ' + state);
        }
    }

    private void onFrame(
        final int senderId, final int receiverId, final DirectBuffer buffer, final int offset, final int length)
    {
        final BrokerRules ofSender = rules.get(senderId);
        (null == ofSender ? rules.get(receiverId) : ofSender).onFrame(senderId, receiverId, buffer, offset, length);
    }
}
