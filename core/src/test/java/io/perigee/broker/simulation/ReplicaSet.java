package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.history.DeliveredRecords;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.ReplicaRole;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;
import org.agrona.DirectBuffer;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A master, its slaves, NameServers and clients in one simulation, and the rules that hold after each event.
 */
public final class ReplicaSet extends SimulatedSet
{
    public SimulatedReplica master;
    public int requiredSlaves;

    public ReplicaSet(final Simulation simulation, final BrokerSwarm swarm, final int requiredSlaves)
    {
        super(simulation, swarm, 20, 20);
        this.requiredSlaves = requiredSlaves;
        master = add(ReplicaRole.MASTER, (ctx) -> {});
    }

    public SimulatedReplica add(final ReplicaRole role, final Consumer<BrokerContext> ownSettings)
    {
        return addReplica(replicas.size() + 1, (ctx) ->
        {
            ctx.set(BrokerContext.ROLE, role)
                .set(BrokerContext.FLUSH_MODE, swarm.flushMode())
                .set(BrokerContext.REQUIRED_SLAVES, requiredSlaves);
            settings.andThen(ownSettings).accept(ctx);
        });
    }

    public List<SimulatedReplica> slaves()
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

    @Override
    void pass(final long durationNs)
    {
        runUntil(() -> false, durationNs);
    }

    @Override
    public SimulatedReplica awaitEqualLogs()
    {
        await(() -> master.isReady() && slaves().stream().allMatch((slave) -> slave.isFollowing() &&
            slave.durablePosition() == master.endPosition() &&
            master.log().compare(slave.log(), master.endPosition()) > 0), "the logs differ");
        return master;
    }

    public void check(final SimulatedReplica replica)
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

    @Override
    void onFrame(
        final int senderId, final int receiverId, final DirectBuffer buffer, final int offset, final int length)
    {
        for (final SimulatedReplica replica : replicas)
        {
            if (senderId == replica.actor().id() && DeliveredRecords.startsWithBatchRecord(buffer, offset))
            {
                replica.record(TraceKind.BATCH_RECORD_DELIVERED);
            }
            if (senderId == replica.actor().id() && !replica.isMaster() &&
                hasMessages(FrameGuard.check(buffer, offset, length)))
            {
                replica.record(replica.isFollowing() ? TraceKind.READ_BESIDE_MASTER : TraceKind.READ_WITHOUT_MASTER);
            }
        }
    }

    private static boolean hasMessages(final int templateId)
    {
        return RecordsDecoder.TEMPLATE_ID == templateId || BlockPartDecoder.TEMPLATE_ID == templateId;
    }
}
