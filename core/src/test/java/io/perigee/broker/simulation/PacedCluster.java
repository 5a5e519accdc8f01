package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.server.SimulatedNameServer;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.DatagramTransport;
import org.agrona.concurrent.SystemEpochClock;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * A simulated cluster for clients with threads and real clocks. Its thread lets simulated time follow real time, and
 * clients reach the simulated network under the same lock. The seed decides the delays of the network and the order in
 * which brokers accept a client, but a run does not repeat exactly.
 */
public final class PacedCluster implements TestCluster
{
    private static final long TICK_NS = TimeUnit.MICROSECONDS.toNanos(200);
    /** Simulated time does not make up for a stall of the machine, so that servers see no timeouts. */
    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_ACCEPT_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(30);
    /** The end of a simulated link may overtake its last frames. Here they arrive first, as they do with Aeron. */
    private static final long LINGER_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long NAMESERVER_DOWN_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private final Topology topology;
    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final List<SimulatedNameServer> nameServers;
    private final List<SimulatedReplica> brokers = new ArrayList<>();
    private final SimulatedActor clients;
    private final RandomGenerator random;
    private final Thread thread = new Thread(this::run, "simulation");
    private volatile Throwable failure;
    private volatile boolean isClosed;

    /** Returns when all brokers are ready. */
    public PacedCluster(final Topology topology, final long seed)
    {
        this.topology = topology;
        simulation = new Simulation(seed);
        random = simulation.random("accept");
        network = new SimulatedNetwork(simulation, NetworkSettings.calm());
        nameServers = SimulatedNameServer.launchAll(simulation, network);
        clients = simulation.actor("clients", () -> 0);
        topology.processNames().forEach(this::addBroker);
        advanceUntil(this::isReady);
        thread.start();
    }

    @Override
    public Topology topology()
    {
        return topology;
    }

    @Override
    public void connect(final MQAdminMethods client)
    {
        client.setNamesrvAddr(SimulatedNameServer.ADDRESSES);
        client.contextSource(this::newClientContext);
    }

    @Override
    public synchronized void restartNameServers()
    {
        nameServers.forEach((nameServer) -> nameServer.crash(NAMESERVER_DOWN_NS));
        advance(NAMESERVER_DOWN_NS);
    }

    @Override
    public synchronized void restartBroker()
    {
        advanceUntil(this::isReady);
        final SimulatedReplica broker = Topology.RAFT_GROUP == topology ?
            brokers.stream().filter(SimulatedReplica::isLeader).findFirst().orElseThrow() :
            brokers.get(topology.processNames().indexOf("b0"));
        broker.isHeld = true;
        broker.close();
        advanceUntil(this::hasLeader);
        broker.isHeld = false;
        advanceUntil(this::isReady);
    }

    @Override
    public void check()
    {
        if (null != failure)
        {
            throw new AssertionError("the cluster of seed " + simulation.seed() + " has failed", failure);
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        while (thread.isAlive())
        {
            LockSupport.parkNanos(TICK_NS);
        }
        check();
    }

    private synchronized ClientContext newClientContext()
    {
        final SimulatedHost host = network.host("10.0.1.1", clients);

        return new ClientContext()
            .transport(locked(ClientTransport.class, host.clientTransport(), 0))
            .datagrams(locked(DatagramTransport.class, host.datagramTransport(), 0));
    }

    private void addBroker(final String name)
    {
        final int number = brokers.size() + 1;
        final SimulatedReplica broker = new SimulatedReplica(simulation, network, number, (ctx) ->
        {
            ctx.journal()
                .set(JournalContext.SEGMENT_LENGTH, 1024 * 1024)
                .set(JournalContext.QUEUE_PAGE_POOL, 1024 * 1024L)
                .set(JournalContext.QUEUE_FILE_ENTRIES, 200)
                .epochClock(SystemEpochClock.INSTANCE);
            ctx.epochClock(SystemEpochClock.INSTANCE)
                .set(BrokerContext.NAME, name)
                .set(BrokerContext.MAX_MESSAGE_LENGTH, 64 * 1024)
                .set(BrokerContext.DELAY_LEVELS, DELAYS_NS);
            if (Topology.RAFT_GROUP == topology)
            {
                ctx.set(BrokerContext.MEMBER_ID, number).set(BrokerContext.MEMBERS, brokers.stream()
                    .map((member) -> member.number + "=" + RaftSet.address(member)).collect(Collectors.joining(",")));
            }
        });
        broker.storage = new SimulatedStorageIo()
        {
            @Override
            protected void rememberMapped()
            {
                // Only a power loss needs the former content of mapped pages, which is slow to keep.
            }
        };
        brokers.add(broker);
    }

    private boolean isReady()
    {
        return brokers.stream().allMatch(SimulatedReplica::isReady) && hasLeader();
    }

    private boolean hasLeader()
    {
        return Topology.RAFT_GROUP != topology || brokers.stream().anyMatch(SimulatedReplica::isLeader);
    }

    private void run()
    {
        long lastNs = System.nanoTime();
        while (!isClosed)
        {
            LockSupport.parkNanos(TICK_NS);
            final long nowNs = System.nanoTime();
            advance(Math.min(nowNs - lastNs, MAX_STEP_NS));
            lastNs = nowNs;
        }
    }

    private synchronized void advance(final long durationNs)
    {
        final long endNs = simulation.nowNs() + durationNs;
        simulation.queue().scheduleAt(endNs, () -> {});
        try
        {
            advanceUntil(() -> simulation.nowNs() >= endNs);
        }
        catch (final RuntimeException | AssertionError error)
        {
            failure = null == failure ? error : failure;
        }
    }

    private void advanceUntil(final BooleanSupplier isDone)
    {
        if (!simulation.runUntil(isDone, TIMEOUT_NS))
        {
            throw new AssertionError("the cluster of seed " + simulation.seed() + " is not ready: " + brokers);
        }
    }

    /**
     * A view of a part of the network that takes the lock for each call, as do the links and ports that it returns.
     *
     * @param acceptedNs before which a link is not connected.
     */
    private <T> T locked(final Class<T> type, final T part, final long acceptedNs)
    {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type},
            (proxy, method, arguments) -> call(part, method, arguments, acceptedNs)));
    }

    private synchronized Object call(
        final Object part, final Method method, final Object[] arguments, final long acceptedNs) throws Throwable
    {
        if (simulation.nowNs() < acceptedNs && "isConnected".equals(method.getName()))
        {
            return false;
        }

        if ("close".equals(method.getName()) && !(part instanceof DatagramPort))
        {
            // The agents of a broker would end on an interrupted thread.
            final boolean isInterrupted = Thread.interrupted();
            advance(LINGER_NS);
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }

        try
        {
            final Object result = method.invoke(part, arguments);
            if (result instanceof ClientLink link)
            {
                final long delayNs = Topology.ONE_BROKER == topology ? 0 : random.nextLong(MAX_ACCEPT_DELAY_NS);
                return locked(ClientLink.class, link, simulation.nowNs() + delayNs);
            }
            return result instanceof DatagramPort port ? locked(DatagramPort.class, port, 0) : result;
        }
        catch (final InvocationTargetException ex)
        {
            throw ex.getCause();
        }
    }
}
