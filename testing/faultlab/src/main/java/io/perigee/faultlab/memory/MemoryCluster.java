package io.perigee.faultlab.memory;

import io.perigee.broker.Broker;
import io.perigee.broker.BrokerFixture;
import io.perigee.broker.StepClient;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.journal.storage.StorageIo;
import io.perigee.nameserver.NameServer;
import io.perigee.nameserver.NameServerContext;
import io.perigee.nameserver.RegistrationAgent;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SteppingIdleStrategy;
import io.perigee.transport.DatagramTransport;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import static io.perigee.client.ClientContext.SESSION_TIMEOUT;
import static io.perigee.nameserver.NameServerContext.BROKER_TIMEOUT;
import static io.perigee.nameserver.NameServerContext.MAX_BROKERS;
import static io.perigee.nameserver.NameServerContext.MAX_TOPICS;

/**
 * The real broker, a NameServer and a client in one thread, on storage whose faults the caller chooses. Without {@link
 * #close()} the broker ends as after a kill.
 */
final class MemoryCluster
{
    static final Path DIRECTORY = Path.of("/data");
    private static final String HOST = "10.0.0.3";
    private static final int PORT = 9876;
    private static final String REPAIRED = "built again from the log";
    private static final int MAX_CYCLES = 20_000;
    private static final long CYCLE_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long NEVER_NS = TimeUnit.HOURS.toNanos(1);

    private final BrokerFixture server;
    private final NameServer nameServer;
    private final RegistrationAgent registration;
    private final PerigeeClient client;

    /**
     * Recover and serve a data directory.
     *
     * @param storage  with the data directory {@link #DIRECTORY}, which may be missing.
     * @param settings of the broker.
     * @param nowNs    that its clock begins with.
     * @throws io.perigee.journal.storage.JournalException if the broker refuses to start.
     */
    MemoryCluster(final StorageIo storage, final MemorySettings settings, final long nowNs)
    {
        server = new BrokerFixture(
            settings.flushMode(), (context) -> settings.apply(context, storage, nowNs), nowNs);
        final SimulatedHost host = server.network().host(HOST, 0, () -> {});
        final DatagramTransport datagrams = host.datagramTransport();
        final InetSocketAddress address = SimulatedHost.socketAddress(HOST, PORT);
        nameServer = new NameServer(new NameServerContext()
            .nanoClock(server::nowNs)
            .random(new SplittableRandom(nowNs))
            .set(BROKER_TIMEOUT, NEVER_NS)
            .set(MAX_BROKERS, 1)
            .set(MAX_TOPICS, MemorySettings.MAX_TOPICS + 2)
            .port(datagrams.bind(address))
            .errorHandler(server.errors::add));
        registration = new RegistrationAgent(new RegistrationContext()
            .nanoClock(server::nowNs)
            .transport(datagrams)
            .nameServers(List.of(address))
            .topics(server.broker().topics())
            .address(server.address())
            .term(() -> server.broker().isReady() ? server.broker().term() : 0)
            .brokerName("b0")
            .incarnation(nowNs)
            .errorHandler(server.errors::add));
        client = PerigeeClient.connect(new ClientContext().set(ClientContext.LOGS_FAULTS, false)
            .nameServers(HOST + ':' + PORT)
            .transport(host.clientTransport())
            .datagrams(datagrams)
            .clientId("faultlab")
            .maxInFlight(MemorySettings.MAX_IN_FLIGHT)
            .maxMessageLengthBytes(MemorySettings.MAX_BODY_LENGTH)
            .nanoClock(server::nowNs)
            .epochClock(server::epochMs)
            .random(new SplittableRandom(nowNs))
            .idleStrategy(() -> new SteppingIdleStrategy(() -> cycle(CYCLE_NS)))
            .set(SESSION_TIMEOUT, NEVER_NS));
    }

    PerigeeClient client()
    {
        return client;
    }

    StepClient joinWithSteps(final String group)
    {
        return StepClient.join(server, group);
    }

    /** Step everything until a condition holds; false if it never does, or the broker has ended its process. */
    boolean await(final BooleanSupplier condition)
    {
        for (int i = 0; i < MAX_CYCLES && isAlive() && !condition.getAsBoolean(); i++)
        {
            cycle(CYCLE_NS);
        }

        return isAlive() && condition.getAsBoolean();
    }

    /** Step one agent once. */
    void step(final int agent)
    {
        server.step(agent);
    }

    /** Advance the clock, in steps that no timer can miss. */
    void pass(final long durationNs)
    {
        final long endNs = nowNs() + durationNs;
        final long stepNs = Math.max(CYCLE_NS, durationNs / 64);
        while (nowNs() < endNs && isAlive())
        {
            cycle(stepNs);
        }
        runUntilIdle();
    }

    /** Step every agent until all are idle. */
    void runUntilIdle()
    {
        server.runUntilIdle();
    }

    Broker broker()
    {
        return server.broker();
    }

    /** End of the last record that was appended. */
    long appendPosition()
    {
        return server.counter(BrokerCounters.TYPE_APPEND);
    }

    /** End of the records that were forced. */
    long durablePosition()
    {
        return server.counter(BrokerCounters.TYPE_DURABLE);
    }

    long nowNs()
    {
        return server.nowNs();
    }

    boolean isAlive()
    {
        return server.terminations.isEmpty();
    }

    /** The reason why the broker has ended its process, and its errors. */
    String reports()
    {
        return server.terminations + " " + server.errors;
    }

    void checkEndedBy(final ErrorCode code)
    {
        if (isAlive() || code != server.terminations.get(0))
        {
            throw new AssertionError("the broker has not ended by " + code + ", but has reported " + reports());
        }
    }

    /** Whether the broker has reported, before anything else, that it has rebuilt consume queues from its log. */
    boolean hasRepaired()
    {
        return !server.errors.isEmpty() && String.valueOf(server.errors.get(0).getMessage()).contains(REPAIRED);
    }

    /** Fail if the broker has reported anything but repairs. */
    void checkSound()
    {
        if (!server.errors.isEmpty() && !hasRepaired() || !isAlive())
        {
            throw new AssertionError("the broker has reported " + reports(),
                server.errors.isEmpty() ? null : server.errors.get(0));
        }
    }

    /** End the broker as an operator would. */
    void close()
    {
        server.stop();
    }

    private void cycle(final long durationNs)
    {
        server.cycle(durationNs);
        registration.doWork();
        nameServer.doWork();
    }
}
