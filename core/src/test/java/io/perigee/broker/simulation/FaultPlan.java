package io.perigee.broker.simulation;

import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;
import io.perigee.sim.server.SimulatedNameServer;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Injects faults at random times until it is stopped. Each run has its own mixture.
 */
final class FaultPlan
{
    /** The longest step of a wall clock. */
    static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final long PAUSE_MAX_NS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final long HANG_MIN_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The longest hang is so many times the shortest; short ones are as frequent as long ones. */
    private static final double HANG_RANGE = 100;
    private static final long PARTITION_MAX_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long NAMESERVER_RESTART_MAX_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long NAMESERVER_STOP_MAX_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long NAMESERVER_PERIOD_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_WEIGHT = 10;

    static final Set<Fault> OF_ONE_BROKER = EnumSet.range(Fault.LOSE_LINK, Fault.TERM_ENDS);
    static final Set<Fault> OF_CLUSTER = EnumSet.of(
        Fault.LOSE_LINK, Fault.CLOG_LINK, Fault.BROKER_DIES, Fault.BROKER_DIES_ANSWERING, Fault.BROKER_IS_CLOSED,
        Fault.TERM_ENDS, Fault.CLIENT_DIES, Fault.CLIENT_IS_CLOSED, Fault.NAMESERVER_STOPS, Fault.CLIENT_HANGS,
        Fault.BROKER_HANGS, Fault.CLIENT_IS_CUT_OFF, Fault.BROKER_IS_CUT_OFF);
    /** None of them takes a broker out of the routes. */
    static final Set<Fault> OF_STEADY_BROKERS = EnumSet.of(
        Fault.LOSE_LINK, Fault.CLOG_LINK, Fault.CLIENT_DIES, Fault.CLIENT_IS_CLOSED, Fault.NAMESERVER_DIES,
        Fault.NAMESERVER_STOPS, Fault.CLIENT_HANGS, Fault.CLIENT_IS_CUT_OFF);

    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final BrokerSwarm swarm;
    private final Fault[] kinds;
    private final int[] weights;
    private final List<SimulatedBroker> brokers;
    private final List<SimulatedNameServer> nameServers;
    private final List<? extends Client> clients;
    private final RandomGenerator random;
    private int totalWeight;
    private long endNs;
    private boolean isStopped;

    /** A client that dies, pauses and is closed. */
    interface Client
    {
        ClientProcess process();

        /** End the process as it should be ended. */
        void close();
    }

    FaultPlan(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final Set<Fault> kinds,
        final List<SimulatedBroker> brokers,
        final List<SimulatedNameServer> nameServers,
        final List<? extends Client> clients)
    {
        this.simulation = simulation;
        this.network = network;
        this.swarm = swarm;
        this.kinds = kinds.toArray(new Fault[0]);
        this.brokers = brokers;
        this.nameServers = nameServers;
        this.clients = clients;
        weights = new int[kinds.size()];
        random = simulation.random("faults");
        for (int i = 0; i < weights.length; i++)
        {
            weights[i] = random.nextBoolean() ? 0 : random.nextInt(1, MAX_WEIGHT);
            totalWeight += weights[i];
        }

        scheduleNext();
    }

    void stop()
    {
        isStopped = true;
    }

    /** When the last fault that takes time is over. */
    long endNs()
    {
        return endNs;
    }

    private void scheduleNext()
    {
        final long delayNs = (long)(-Math.log(1 - random.nextDouble()) * swarm.faultIntervalNs());
        simulation.queue().schedule(1 + delayNs, this::onDue);
    }

    private void onDue()
    {
        if (!isStopped)
        {
            if (totalWeight > 0)
            {
                apply(kinds[choose()]);
            }

            scheduleNext();
        }
    }

    private int choose()
    {
        int ticket = random.nextInt(totalWeight);
        int fault = 0;
        while (ticket >= weights[fault])
        {
            ticket -= weights[fault++];
        }

        return fault;
    }

    private void apply(final Fault fault)
    {
        final boolean isPowerLoss = random.nextDouble() < swarm.powerLossShare();
        // The time is as random as another number.
        final SimulatedBroker broker = brokers.get((int)(simulation.nowNs() % brokers.size()));
        switch (fault)
        {
            case LOSE_LINK -> network.loseLink();
            case CLOG_LINK -> network.clogLink(lasting(random.nextLong(1, PAUSE_MAX_NS)));
            case BROKER_DIES -> broker.die(isPowerLoss);
            case BROKER_DIES_IN_STORAGE -> broker.dieInStorage(isPowerLoss);
            case BROKER_DIES_ANSWERING -> broker.dieAnswering(isPowerLoss);
            case BROKER_DIES_IN_CHECKPOINT -> broker.dieInCheckpoint(isPowerLoss);
            case BROKER_IS_CLOSED -> broker.close();
            case TERM_ENDS -> broker.endTerm();
            case FORCE_FAILS -> broker.failForce();
            case CLOCK_STEPS -> stepClock(broker);
            case CLIENT_DIES -> anyClient().process().crash();
            case CLIENT_PAUSES -> anyClient().process().actor().pause(lasting(random.nextLong(1, PAUSE_MAX_NS)));
            case CLIENT_IS_CLOSED -> anyClient().close();
            case SNAPSHOT_ROTS -> broker.damageSnapshot();
            case QUEUE_ROTS -> broker.damageQueue();
            case NAMESERVER_DIES -> crashNameServer(NAMESERVER_RESTART_MAX_NS);
            case NAMESERVER_STOPS -> crashNameServer(NAMESERVER_STOP_MAX_NS);
            case BROKER_HANGS -> broker.hang(lasting(hangNs()));
            case CLIENT_HANGS -> hangClient(lasting(hangNs()));
            case CLIENT_IS_CUT_OFF -> cutOff(anyClient().process(), broker);
            case BROKER_IS_CUT_OFF -> cutOff(broker, anyNameServer());
        }
    }

    private long lasting(final long durationNs)
    {
        endNs = Math.max(endNs, simulation.nowNs() + durationNs);
        return durationNs;
    }

    /** Spares every second period: a NameServer that never outlives its warm-up gives no complete route. */
    private void crashNameServer(final long maxDownNs)
    {
        if (0 == simulation.nowNs() / NAMESERVER_PERIOD_NS % 2)
        {
            anyNameServer().crash(lasting(maxDownNs));
        }
    }

    private long hangNs()
    {
        return (long)(HANG_MIN_NS * Math.pow(HANG_RANGE, random.nextDouble()));
    }

    private void hangClient(final long durationNs)
    {
        final SimulatedActor actor = anyClient().process().actor();
        simulation.trace().record(TraceKind.CLIENT_HUNG, actor.id(), durationNs);
        actor.pause(durationNs);
    }

    private void cutOff(final ClientProcess client, final SimulatedBroker broker)
    {
        final long durationNs = lasting(random.nextLong(1, PARTITION_MAX_NS));
        simulation.trace().record(TraceKind.CLIENT_CUT_OFF, client.actor().id(), durationNs);
        network.partition(client.address(), broker.address(), durationNs);
    }

    private void cutOff(final SimulatedBroker broker, final SimulatedNameServer nameServer)
    {
        final long durationNs = lasting(random.nextLong(1, PARTITION_MAX_NS));
        simulation.trace().record(TraceKind.BROKER_CUT_OFF, broker.actorId(), durationNs);
        network.partition(broker.address(), nameServer.address(), durationNs);
    }

    private void stepClock(final SimulatedBroker broker)
    {
        final long deltaMs = random.nextLong(-HOUR_MS, HOUR_MS);
        simulation.trace().record(TraceKind.CLOCK_STEP, broker.actorId(), deltaMs);
        broker.clock().stepEpochMs(deltaMs);
    }

    private Client anyClient()
    {
        return clients.get(random.nextInt(clients.size()));
    }

    private SimulatedNameServer anyNameServer()
    {
        return nameServers.get(random.nextInt(nameServers.size()));
    }

    /** Kinds of faults. */
    enum Fault
    {
        LOSE_LINK, CLOG_LINK, BROKER_DIES, BROKER_DIES_IN_STORAGE, BROKER_DIES_ANSWERING, BROKER_IS_CLOSED,
        FORCE_FAILS, CLOCK_STEPS, CLIENT_DIES, CLIENT_PAUSES, CLIENT_IS_CLOSED, NAMESERVER_DIES, SNAPSHOT_ROTS,
        QUEUE_ROTS,
        BROKER_DIES_IN_CHECKPOINT, TERM_ENDS,
        NAMESERVER_STOPS, BROKER_HANGS, CLIENT_HANGS, CLIENT_IS_CUT_OFF, BROKER_IS_CUT_OFF
    }
}
