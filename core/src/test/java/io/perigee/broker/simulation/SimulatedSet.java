package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.history.History;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.SteppingIdleStrategy;
import io.perigee.sim.server.SimulatedNameServer;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Replicas of one log, NameServers and clients in one simulation. */
public abstract class SimulatedSet
{
    final Simulation simulation;
    public final SimulatedNetwork network;
    final BrokerSwarm swarm;
    final History history;
    public final List<SimulatedNameServer> nameServers;
    public final List<SimulatedReplica> replicas = new ArrayList<>();
    final List<SimulatedPublisher> publishers = new ArrayList<>();
    final List<ReplicaReader> readers = new ArrayList<>();
    /** Of all replicas, from their next start on. */
    public Consumer<BrokerContext> settings = (ctx) -> {};
    int nextClient = 1;

    private final long[] groupOffsets;
    private final long checkIntervalNs;
    private final long timeoutNs;

    SimulatedSet(final Simulation simulation, final BrokerSwarm swarm, final long checkMs, final long timeoutS)
    {
        this.simulation = simulation;
        this.swarm = swarm;
        checkIntervalNs = TimeUnit.MILLISECONDS.toNanos(checkMs);
        timeoutNs = TimeUnit.SECONDS.toNanos(timeoutS);
        network = new SimulatedNetwork(simulation, swarm.network());
        network.makeHostsRemote();
        network.tap(this::onFrame);
        history = new History(true, swarm.queueCount());
        groupOffsets = new long[swarm.queueCount()];
        nameServers = SimulatedNameServer.launchAll(simulation, network);
    }

    abstract void pass(long durationNs);

    /** Wait until all replicas have the same log, byte for byte, and return the one that writes it. */
    public abstract SimulatedReplica awaitEqualLogs();

    abstract void onFrame(int senderId, int receiverId, DirectBuffer buffer, int offset, int length);

    final SimulatedReplica addReplica(final int number, final Consumer<BrokerContext> ownSettings)
    {
        replicas.add(new SimulatedReplica(simulation, network, number, (ctx) ->
        {
            swarm.apply(ctx);
            ctx.journal().set(JournalContext.SEGMENT_LENGTH, swarm.segmentLength())
                .set(JournalContext.SCRUB_INTERVAL, TimeUnit.SECONDS.toNanos(1));
            ownSettings.accept(ctx.set(BrokerContext.SLAVE_READ_LAG, 2L * swarm.segmentLength()));
        }));

        return replicas.get(replicas.size() - 1);
    }

    SimulatedPublisher addPublisher(final ErrorCode... allowed)
    {
        final SimulatedPublisher publisher =
            new SimulatedPublisher(simulation, network, swarm, history, (actor) -> false, nextClient++);
        publisher.allow(Set.of(allowed));
        publishers.add(publisher);
        return publisher;
    }

    ReplicaReader addReader(final boolean isMember)
    {
        final ReplicaReader reader = new ReplicaReader(
            simulation, network, swarm, history, isMember ? groupOffsets : null, replicas, nextClient++);
        readers.add(reader);
        return reader;
    }

    /** A client of the test itself: the simulation runs while its methods wait. */
    PerigeeClient client()
    {
        final SimulatedHost host = network.host("10.0.3.1", nameServers.get(0).actor().id(), () -> {});

        return PerigeeClient.connect(new ClientContext().set(ClientContext.LOGS_FAULTS, false)
            .nameServers(SimulatedNameServer.ADDRESSES).clientId("operator")
            .set(ClientContext.ADMIN_TOKEN, "token")
            .set(ClientContext.RECONNECT_MAX, TimeUnit.MILLISECONDS.toNanos(200))
            .transport(host.clientTransport()).datagrams(host.datagramTransport())
            .nanoClock(simulation.clock("operator")).epochClock(simulation.clock("operator"))
            .random(simulation.random("operator" + simulation.nowNs()))
            .idleStrategy(() -> new SteppingIdleStrategy(() -> pass(TimeUnit.MICROSECONDS.toNanos(500)))));
    }

    /** Fail unless a condition, which may take long to evaluate, soon holds. */
    void await(final BooleanSupplier isDone, final String complaint)
    {
        final long endNs = simulation.nowNs() + timeoutNs;
        while (!isDone.getAsBoolean())
        {
            if (simulation.nowNs() > endNs)
            {
                throw new AssertionError(complaint + ": " + replicas + " " + readers);
            }
            pass(checkIntervalNs);
        }
    }

    /** Read all queues to their ends, and check the history. */
    void verify()
    {
        await(() -> publishers.stream().allMatch(SimulatedPublisher::isDone), "a publisher still waits");
        awaitEqualLogs();
        addReader(false);
        await(() -> readers.stream().allMatch(ReplicaReader::isAtEnd), "not everything was read");
        history.verify(
            IntStream.range(0, swarm.queueCount()).mapToLong((queue) -> history.queue(queue).length()).toArray());
    }

    /** Let each publisher send single messages until more than so many have succeeded. */
    void awaitSends(final long count)
    {
        final long acknowledged = history.acknowledgedCount();
        await(() ->
        {
            publishers.forEach((publisher) -> publisher.finish(1));
            return history.acknowledgedCount() > acknowledged + count;
        }, "no send succeeds");
    }
}
