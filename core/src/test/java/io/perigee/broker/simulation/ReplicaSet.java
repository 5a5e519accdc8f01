package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.history.DeliveredRecords;
import io.perigee.broker.history.History;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.ReplicaRole;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;
import io.perigee.sim.server.SimulatedNameServer;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A master, its slaves, NameServers and clients in one simulation, and the rules that hold after each event.
 */
final class ReplicaSet
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

    final Simulation simulation;
    final SimulatedNetwork network;
    final History history;
    final List<SimulatedNameServer> nameServers;
    final List<SimulatedReplica> replicas = new ArrayList<>();
    final List<SimulatedPublisher> publishers = new ArrayList<>();
    final List<ReplicaReader> readers = new ArrayList<>();
    SimulatedReplica master;
    int requiredSlaves;
    /** Of all replicas, from their next start on. */
    Consumer<BrokerContext> settings = (ctx) -> {};

    private final BrokerSwarm swarm;
    private final long[] groupOffsets;
    private int nextClient = 1;

    ReplicaSet(final Simulation simulation, final BrokerSwarm swarm, final int requiredSlaves)
    {
        this.simulation = simulation;
        this.swarm = swarm;
        this.requiredSlaves = requiredSlaves;
        network = new SimulatedNetwork(simulation, swarm.network());
        network.makeHostsRemote();
        network.tap(this::onFrame);
        history = new History(true, swarm.queueCount());
        groupOffsets = new long[swarm.queueCount()];
        nameServers = SimulatedNameServer.launchAll(simulation, network);
        master = add(ReplicaRole.MASTER, (ctx) -> {});
    }

    SimulatedReplica add(final ReplicaRole role, final Consumer<BrokerContext> ownSettings)
    {
        final SimulatedReplica replica = new SimulatedReplica(simulation, network, replicas.size() + 1, (ctx) ->
        {
            swarm.apply(ctx);
            ctx.journal().set(JournalContext.SEGMENT_LENGTH, swarm.segmentLength())
                .set(JournalContext.SCRUB_INTERVAL, TimeUnit.SECONDS.toNanos(1));
            ctx.set(BrokerContext.ROLE, role)
                .set(BrokerContext.FLUSH_MODE, swarm.flushMode())
                .set(BrokerContext.REQUIRED_SLAVES, requiredSlaves)
                .set(BrokerContext.SLAVE_READ_LAG, 2L * swarm.segmentLength());
            settings.andThen(ownSettings).accept(ctx);
        });
        replicas.add(replica);
        return replica;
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

    List<SimulatedReplica> slaves()
    {
        return replicas.stream().filter((replica) -> master != replica).toList();
    }

    /** Run until a condition holds; false if it does not within a time. */
    boolean runUntil(final BooleanSupplier isDone, final long durationNs)
    {
        return simulation.runUntil(() ->
        {
            replicas.forEach(this::check);
            return isDone.getAsBoolean();
        }, durationNs);
    }

    void pass(final long durationNs)
    {
        runUntil(() -> false, durationNs);
    }

    /** Fail unless a condition, which may take long to evaluate, soon holds. */
    void await(final BooleanSupplier isDone, final String complaint)
    {
        final long endNs = simulation.nowNs() + TIMEOUT_NS;
        while (!isDone.getAsBoolean())
        {
            if (simulation.nowNs() > endNs)
            {
                throw new AssertionError(complaint + ": " + replicas + " " + readers);
            }
            pass(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    /** Wait until all slaves have the whole log of the master, byte for byte. */
    void awaitEqualLogs()
    {
        await(() -> master.isReady() && slaves().stream().allMatch((slave) -> slave.isFollowing() &&
            slave.durablePosition() == master.endPosition() &&
            master.log().compare(slave.log(), master.endPosition()) > 0), "the logs differ");
    }

    private void check(final SimulatedReplica replica)
    {
        if (!replica.isReady())
        {
            return;
        }
        if (master != replica && master.isReady() && master.isMaster() && replica.isFollowing() &&
            master.logId() == replica.logId() && replica.endPosition() > master.durablePosition())
        {
            throw new AssertionError(replica + " is ahead of the disk of " + master);
        }

        final long visiblePosition = replica.context().positions().dispatch().get();
        int copies = 0;
        for (final SimulatedReplica other : replicas)
        {
            copies += other.highestPosition() >= visiblePosition ? 1 : 0;
        }
        if (copies <= requiredSlaves && visiblePosition > 0)
        {
            throw new AssertionError(replica + " delivers what only " + copies + " replicas have had");
        }
    }

    private void onFrame(
        final int senderId, final int receiverId, final DirectBuffer buffer, final int offset, final int length)
    {
        for (final SimulatedReplica replica : replicas)
        {
            if (senderId == replica.actor().id() && DeliveredRecords.startsWithBatchRecord(buffer, offset))
            {
                replica.record(TraceKind.BATCH_RECORD_DELIVERED);
            }
            if (senderId == replica.actor().id() && !replica.isMaster() &&
                RecordsDecoder.TEMPLATE_ID == FrameGuard.check(buffer, offset, length))
            {
                replica.record(replica.isFollowing() ? TraceKind.READ_BESIDE_MASTER : TraceKind.READ_WITHOUT_MASTER);
            }
        }
    }
}
