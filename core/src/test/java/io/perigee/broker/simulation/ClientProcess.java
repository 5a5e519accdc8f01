package io.perigee.broker.simulation;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.SteppingIdleStrategy;
import io.perigee.sim.TraceKind;
import io.perigee.sim.server.SimulatedNameServer;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

import static io.perigee.client.ClientContext.CLOSE_TIMEOUT;
import static io.perigee.client.ClientContext.COMMIT_INTERVAL;
import static io.perigee.client.ClientContext.CONNECT_TIMEOUT;
import static io.perigee.client.ClientContext.KEEP_ALIVE_INTERVAL;
import static io.perigee.client.ClientContext.LONG_POLL;
import static io.perigee.client.ClientContext.NAMESERVER_RESEND;
import static io.perigee.client.ClientContext.NAMESERVER_TIMEOUT;
import static io.perigee.client.ClientContext.RECONNECT_MAX;
import static io.perigee.client.ClientContext.RECONNECT_MIN;
import static io.perigee.client.ClientContext.SESSION_TIMEOUT;
import static org.junit.jupiter.api.Assertions.fail;

/**
 * A client process that dies and restarts.
 */
final class ClientProcess
{
    private static final long RESTART_MAX_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MIN_MESSAGE_LIMIT = 1024;

    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final BrokerSwarm swarm;
    private final String name;
    private final String address;
    private final RandomGenerator random;
    private final SimulatedClock clock;
    private final Program program;
    private final SimulatedActor actor;
    private SimulatedHost host;
    private int lives;

    /** The program of the process. */
    interface Program
    {
        /**
         * Change the settings of the next client.
         *
         * @param context with the settings of all programs.
         */
        default void configure(final ClientContext context)
        {
        }

        /**
         * The process has started.
         *
         * @param client that is new.
         */
        void start(PerigeeClient client);

        /**
         * One duty cycle.
         *
         * @return how much was done.
         */
        int step();

        /** The process has died. */
        void died();
    }

    ClientProcess(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final String name,
        final int number,
        final Program program)
    {
        this.simulation = simulation;
        this.network = network;
        this.swarm = swarm;
        this.name = name;
        this.program = program;
        address = "10.0.1." + number;
        random = simulation.random(name);
        clock = simulation.clock(name);
        actor = simulation.actor(name, () -> null == host ? 0 : program.step());
        simulation.queue().schedule(random.nextLong(1, RESTART_MAX_NS), this::start);
    }

    SimulatedActor actor()
    {
        return actor;
    }

    RandomGenerator random()
    {
        return random;
    }

    String address()
    {
        return address;
    }

    boolean isUp()
    {
        return null != host;
    }

    void crash()
    {
        if (null != host)
        {
            simulation.trace().record(TraceKind.CLIENT_CRASHED, actor.id(), lives);
            leave();
        }
    }

    /** The program has ended itself. */
    void ended()
    {
        simulation.trace().record(TraceKind.CLIENT_CLOSED, actor.id(), lives);
        leave();
    }

    private void leave()
    {
        host.crash();
        host = null;
        program.died();
        simulation.queue().schedule(random.nextLong(1, RESTART_MAX_NS), this::start);
    }

    private void start()
    {
        lives++;
        host = network.host(address, actor);
        final ClientContext context = new ClientContext().set(ClientContext.LOGS_FAULTS, false)
            .nameServers(SimulatedNameServer.ADDRESSES)
            .clientId(name + '-' + lives)
            .maxInFlight(random.nextInt(1, 100))
            .maxMessageLengthBytes(Math.max(MIN_MESSAGE_LIMIT, swarm.maxBodyLength()))
            .creditBytes(random.nextInt(4 * 1024, 32 * 1024))
            .set(LONG_POLL, TimeUnit.MILLISECONDS.toNanos(100))
            .set(KEEP_ALIVE_INTERVAL, swarm.keepAliveIntervalNs())
            .set(SESSION_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(600))
            .set(CONNECT_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(400))
            .set(NAMESERVER_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(200))
            .set(NAMESERVER_RESEND, TimeUnit.MILLISECONDS.toNanos(20))
            .set(RECONNECT_MIN, TimeUnit.MILLISECONDS.toNanos(5))
            .set(RECONNECT_MAX, TimeUnit.MILLISECONDS.toNanos(100))
            .set(COMMIT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(10))
            .set(CLOSE_TIMEOUT, 0L)
            .transport(host.clientTransport())
            .datagrams(host.datagramTransport())
            .nanoClock(clock)
            .epochClock(clock)
            .random(random)
            .idleStrategy(() -> new SteppingIdleStrategy(() -> fail("a client waits, which would stop the time")));
        program.configure(context);
        program.start(PerigeeClient.connect(context));
        actor.wake();
    }
}
