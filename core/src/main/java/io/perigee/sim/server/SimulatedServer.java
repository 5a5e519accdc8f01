package io.perigee.sim.server;

import io.perigee.broker.Broker;
import io.perigee.broker.BrokerLauncher;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.MasterAccess;
import io.perigee.journal.JournalContext;
import io.perigee.nameserver.RegistrationAgent;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The process of a broker of any role, over all its lives. Each step runs its agents in a random order, and leaves some
 * out, as threads would. A subclass gives it a disk, and decides when it starts and dies.
 */
public abstract class SimulatedServer
{
    public static final Path DIRECTORY = Path.of("/sim/data");
    public static final int PORT = 9000;
    public static final String ADMIN_TOKEN = "token";

    protected final Simulation simulation;
    protected final RandomGenerator random;

    private final long hashSeed;
    private final SimulatedNetwork network;
    private final List<InetSocketAddress> nameServers;
    private final String address;
    private final SimulatedClock clock;
    private final SimulatedActor actor;
    private SimulatedHost host;
    private BrokerContext ctx;
    private BrokerLauncher launcher;
    private Broker broker;
    private RegistrationAgent registration;
    private boolean isEnding;
    private long lives;
    private long boots;

    /**
     * A process that does not run yet.
     *
     * @param number of its host, from 1.
     */
    @SuppressWarnings("this-escape") // No actor runs before the simulation does.
    protected SimulatedServer(
        final Simulation simulation,
        final SimulatedNetwork network,
        final int number,
        final List<InetSocketAddress> nameServers)
    {
        this.simulation = simulation;
        this.network = network;
        this.nameServers = nameServers;
        address = address(number);
        random = simulation.random(address);
        hashSeed = simulation.random(address + ".hash").nextLong();
        clock = simulation.clock(address);
        actor = simulation.actor(address, this::step).idleMaxNs(TimeUnit.MILLISECONDS.toNanos(3));
    }

    public static String address(final int number)
    {
        return "10.0.0." + number;
    }

    public final SimulatedActor actor()
    {
        return actor;
    }

    public final String address()
    {
        return address;
    }

    /** Null unless it runs. */
    public final Broker broker()
    {
        return broker;
    }

    /** Of the last start. */
    public final BrokerContext context()
    {
        return ctx;
    }

    public final boolean isReady()
    {
        return null != broker && broker.isReady();
    }

    public final void record(final TraceKind kind)
    {
        simulation.trace().record(kind, actor.id(), lives);
    }

    /** One duty cycle, also while the process is down. It calls {@link #doWork()}. */
    protected abstract int step();

    /** Add the storage, the error handler and further settings to the context of a new life. */
    protected abstract void configure(BrokerContext context);

    /** The broker of this life has been launched. */
    protected void onLaunched()
    {
    }

    /** Step one agent. */
    protected int invoke(final int agent)
    {
        return broker.invoke(agent);
    }

    /** Whether the process exists; its broker may not be launched yet. */
    protected final boolean isAlive()
    {
        return null != host;
    }

    /** Whether the broker has asked to end its process. */
    protected final boolean isEnding()
    {
        return isEnding;
    }

    /** Begin a life. */
    protected final void start()
    {
        lives++;
        isEnding = false;
        host = network.host(address, actor);
        ctx = new BrokerContext()
            .journal(new JournalContext()
                .set(JournalContext.DIRECTORY, DIRECTORY)
                .set(JournalContext.NEW_LOG_ID, 1_000L * actor.id() + lives)
                .epochClock(clock))
            .transport(host.serverTransport(PORT, boots))
            .masterAccess(new MasterAccess(host.clientTransport(), host.datagramTransport(), nameServers, random))
            .hashSeed(hashSeed)
            .counterFactory(new SimulatedCounters())
            .nanoClock(clock)
            .epochClock(clock)
            .terminationHook((code) -> isEnding = true)
            .set(BrokerContext.THREADING, ThreadingMode.INVOKER)
            .set(BrokerContext.ADMIN_TOKEN, ADMIN_TOKEN)
            .set(BrokerContext.INCARNATION, lives);
        configure(ctx);
        launcher = new BrokerLauncher(ctx);
    }

    /** Close a broker that runs, as an operator would. {@link #crash(boolean)} then ends the process. */
    protected final void closeBroker()
    {
        registration.onClose();
        broker.close();
    }

    /** End the life at once. */
    protected final void crash(final boolean isPowerLoss)
    {
        record(isPowerLoss ? TraceKind.BROKER_POWER_LOST : TraceKind.BROKER_KILLED);
        host.crash();
        host = null;
        broker = null;
        boots += isPowerLoss ? 1 : 0;
    }

    protected final int doWork()
    {
        return null == host ? 0 : null == broker ? launch() : invokeAgents();
    }

    private int launch()
    {
        final int workCount = launcher.doWork();
        if (null != host && null != launcher.broker())
        {
            broker = launcher.broker();
            onLaunched();
            record(TraceKind.BROKER_STARTED);
            registration = new RegistrationAgent(broker.registration()
                .transport(host.datagramTransport())
                .nameServers(nameServers)
                .incarnation(1_000L * actor.id() + lives)
                .set(RegistrationContext.BEAT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(300))
                .set(RegistrationContext.RESEND_INTERVAL, TimeUnit.MILLISECONDS.toNanos(20))
                .errorHandler((refused) -> onRefused(refused.getMessage())));
        }

        return workCount;
    }

    /** A NameServer has refused the registration. */
    protected void onRefused(final String reason)
    {
    }

    private int invokeAgents()
    {
        int workCount = registration.doWork();
        final int agentCount = null == broker ? 0 : broker.agentCount();
        // Time stands still in a step, so an idle agent stays idle until another one has worked.
        int idleAgents = 0;
        for (int i = 0; null != broker && i < 2 * agentCount; i++)
        {
            final int agent = random.nextInt(agentCount);
            if (0 == (idleAgents & 1 << agent))
            {
                final int done = invoke(agent);
                workCount += done;
                idleAgents = done > 0 ? 0 : idleAgents | 1 << agent;
            }
        }

        return workCount;
    }
}
