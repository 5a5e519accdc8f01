package io.perigee.broker.samples;

import io.perigee.broker.Broker;
import io.perigee.broker.BrokerLauncher;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.MasterAccess;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.StorageIo;
import io.perigee.nameserver.NameServer;
import io.perigee.nameserver.NameServerContext;
import io.perigee.nameserver.RegistrationAgent;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.SteppingIdleStrategy;
import io.perigee.transport.HeapCounters;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Real brokers on the directories of a {@link Sample}, a NameServer and a client, in one thread on a simulated network.
 * Any error of a server fails the call that steps it.
 */
public final class SampleCluster
{
    private static final InetSocketAddress NAME_SERVER = SimulatedHost.socketAddress("10.0.0.1", 9876);
    private static final String TOKEN = "samples";
    private static final long CYCLE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private final SimulatedNetwork network = new SimulatedNetwork(new Simulation(0), NetworkSettings.instant());
    private final List<Server> servers = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private final SplittableRandom random;
    private final long startTimeMs;
    private final int port;
    private final NameServer nameServer;
    private final PerigeeClient client;
    private long nowNs;
    private boolean isRoleChanged;

    /**
     * Create without a broker.
     *
     * @param startTimeMs of the wall clock.
     */
    public SampleCluster(final long startTimeMs)
    {
        this(startTimeMs, Sample.DEFAULT_PORT);
    }

    SampleCluster(final long startTimeMs, final int port)
    {
        this.startTimeMs = startTimeMs;
        this.port = port;
        random = new SplittableRandom(startTimeMs);
        final SimulatedHost host = network.host(NAME_SERVER.getHostString(), 0, () -> {});
        nameServer = new NameServer(new NameServerContext()
            .nanoClock(() -> nowNs)
            .random(random)
            .set(NameServerContext.MAX_BROKERS, 4)
            .set(NameServerContext.MAX_TOPICS, 128)
            .port(host.datagramTransport().bind(NAME_SERVER))
            .errorHandler(errors::add));
        client = PerigeeClient.connect(new ClientContext()
            .nameServers(NAME_SERVER.getHostString() + ':' + NAME_SERVER.getPort())
            .transport(host.clientTransport())
            .datagrams(host.datagramTransport())
            .clientId("samples")
            .set(ClientContext.ADMIN_TOKEN, TOKEN)
            .nanoClock(() -> nowNs)
            .epochClock(this::timeMs)
            .random(random)
            .idleStrategy(() -> new SteppingIdleStrategy(this::cycle)));
    }

    /** Start a standalone broker, and wait until clients can find it. */
    public SampleCluster startAlone(final StorageIo storage)
    {
        return start(context(storage, 1));
    }

    /** Everything that the brokers serve. */
    public List<String> listing()
    {
        return Listing.of(client, this::cycle);
    }

    /** Settings like those that the samples were written with, and the address of a broker from 1 on. */
    BrokerContext context(final StorageIo storage, final int broker)
    {
        final SimulatedHost host = network.host("127.0.0." + broker, 0, () -> {});
        return new BrokerContext()
            .journal(new JournalContext()
                .set(JournalContext.DIRECTORY, Sample.DIRECTORY)
                .set(JournalContext.SEGMENT_LENGTH, 128 * 1024)
                .set(JournalContext.NEW_LOG_ID, random.nextLong(1, Long.MAX_VALUE))
                .set(JournalContext.QUEUE_PAGE_POOL, 256 * 1024L)
                .storageIo(storage)
                .epochClock(this::timeMs))
            // The monotonic clock of each cluster starts at 0, as after a boot.
            .transport(host.serverTransport(port + 10 * broker, startTimeMs))
            .masterAccess(
                new MasterAccess(host.clientTransport(), host.datagramTransport(), List.of(NAME_SERVER), random))
            .counterFactory(new HeapCounters())
            .nanoClock(() -> nowNs)
            .epochClock(this::timeMs)
            .errorHandler(errors::add)
            .terminationHook(this::onTermination)
            .set(BrokerContext.THREADING, ThreadingMode.INVOKER)
            .set(BrokerContext.ADMIN_TOKEN, TOKEN)
            .set(BrokerContext.INCARNATION, startTimeMs)
            .set(BrokerContext.RING_CAPACITY, 16)
            .set(BrokerContext.SLAB_LENGTH, 16 * 1024)
            .set(BrokerContext.MAX_SESSIONS, 32)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, 32 * 1024);
    }

    /** The addresses of the three members of a Raft group. */
    String members()
    {
        return "1=127.0.0.1:" + (port + 10) + ",2=127.0.0.2:" + (port + 20) + ",3=127.0.0.3:" + (port + 30);
    }

    /** Launch brokers, and wait until all are registered. */
    SampleCluster start(final BrokerContext... contexts)
    {
        for (final BrokerContext context : contexts)
        {
            servers.add(new Server(context));
        }
        await(() -> servers.stream().allMatch(Server::isRegistered));
        return this;
    }

    /** Give the client's next links an identity. */
    void identify(final Identity identity)
    {
        network.identify(NAME_SERVER.getHostString(), identity);
    }

    PerigeeClient client()
    {
        return client;
    }

    void await(final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean())
        {
            cycle();
        }
    }

    /** End the brokers as an operator would. */
    void stop()
    {
        servers.forEach((server) -> server.launcher.broker().close());
    }

    /** Wait until a broker wants to restart in another role. */
    void awaitRoleChange()
    {
        await(() -> isRoleChanged);
    }

    private void onTermination(final ErrorCode code)
    {
        isRoleChanged |= ErrorCode.ROLE_CHANGED == code;
        if (ErrorCode.ROLE_CHANGED != code)
        {
            errors.add(new AssertionError("a broker has ended with " + code));
        }
    }

    private long timeMs()
    {
        return startTimeMs + TimeUnit.NANOSECONDS.toMillis(nowNs);
    }

    private void cycle()
    {
        nowNs += CYCLE_NS;
        servers.forEach(Server::doWork);
        nameServer.doWork();
        if (!errors.isEmpty() || nowNs > TIMEOUT_NS)
        {
            throw new AssertionError("the cluster has failed or hangs", errors.isEmpty() ? null : errors.get(0));
        }
    }

    /** A broker from its launch on. */
    private final class Server
    {
        private final BrokerContext context;
        private final BrokerLauncher launcher;
        private RegistrationAgent registration;

        Server(final BrokerContext context)
        {
            this.context = context;
            launcher = new BrokerLauncher(context);
        }

        boolean isRegistered()
        {
            return null != registration && launcher.broker().isReady() && registration.registeredCount() > 0;
        }

        void doWork()
        {
            final Broker broker = launcher.broker();
            if (null == broker)
            {
                launcher.doWork();
            }
            else if (null == registration)
            {
                registration = new RegistrationAgent(broker.registration()
                    .transport(context.masterAccess().datagrams())
                    .nameServers(List.of(NAME_SERVER))
                    .incarnation(random.nextLong())
                    .errorHandler(errors::add));
            }
            else
            {
                broker.invoke();
                registration.doWork();
            }
        }
    }
}
