package io.perigee.sim.server;

import io.perigee.nameserver.NameServer;
import io.perigee.nameserver.NameServerContext;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

import static io.perigee.nameserver.NameServerContext.BROKER_TIMEOUT;
import static io.perigee.nameserver.NameServerContext.SCAN_INTERVAL;

/**
 * A NameServer's process and its restarts. Each start begins without routes.
 */
public final class SimulatedNameServer
{
    public static final String ADDRESSES = "10.0.2.1:9876;10.0.2.2:9876";
    private static final int COUNT = 2;
    private static final int PORT = 9876;
    private static final String HOST = "10.0.2.";

    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final String address;
    private final SimulatedClock clock;
    private final RandomGenerator random;
    private final SimulatedActor actor;
    private SimulatedHost host;
    private NameServer nameServer;

    /** Start the NameServer with a number, from 1. */
    public SimulatedNameServer(final Simulation simulation, final SimulatedNetwork network, final int number)
    {
        this.simulation = simulation;
        this.network = network;
        address = HOST + number;
        clock = simulation.clock(address);
        random = simulation.random(address);
        actor = simulation.actor(address, () -> null == nameServer ? 0 : nameServer.doWork());
        start();
    }

    public static List<SimulatedNameServer> launchAll(final Simulation simulation, final SimulatedNetwork network)
    {
        return List.of(
            new SimulatedNameServer(simulation, network, 1), new SimulatedNameServer(simulation, network, COUNT));
    }

    public static List<InetSocketAddress> addresses()
    {
        return List.of(SimulatedHost.socketAddress(HOST + 1, PORT), SimulatedHost.socketAddress(HOST + COUNT, PORT));
    }

    public SimulatedActor actor()
    {
        return actor;
    }

    public String address()
    {
        return address;
    }

    /** Die, and return after a random time. */
    public void crash(final long maxDownNs)
    {
        if (null != host)
        {
            final long downNs = random.nextLong(1, maxDownNs);
            simulation.trace().record(TraceKind.NAMESERVER_STOPPED, actor.id(), downNs);
            kill();
            simulation.queue().schedule(downNs, this::start);
        }
    }

    /** Die until the next {@link #start()}. */
    public void kill()
    {
        host.crash();
        host = null;
        nameServer = null;
    }

    public InetSocketAddress socketAddress()
    {
        return SimulatedHost.socketAddress(address, PORT);
    }

    public void start()
    {
        host = network.host(address, actor);
        nameServer = new NameServer(new NameServerContext()
            .set(BROKER_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(1_200))
            .set(SCAN_INTERVAL, TimeUnit.MILLISECONDS.toNanos(100))
            .nanoClock(clock)
            .random(random)
            .port(host.datagramTransport().bind(socketAddress()))
            .errorHandler(SimulatedNameServer::onError));
    }

    private static void onError(final Throwable error)
    {
        throw new AssertionError("a NameServer reported an error", error);
    }
}
