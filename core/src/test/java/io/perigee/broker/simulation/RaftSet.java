package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.history.DeliveredRecords;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.PeerMessageDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.sim.FrameTap;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;
import org.agrona.DirectBuffer;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The members of a Raft group, NameServers and clients in one simulation. */
public final class RaftSet extends SimulatedSet
{
    static final long ELECTION_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Numbers of agents, in the order in which a broker starts them. */
    static final int SEQUENCER = 1;
    public static final int DISPATCHER = 2;
    public static final int FLUSHER = 5;
    public static final int HOUSEKEEPING = 6;

    final RaftRules rules;
    final List<SimulatedReplica> members = replicas;
    /** Sees the frames that members send, and may change them. */
    FrameTap tap = (senderId, receiverId, buffer, offset, length) -> {};
    boolean hasFullDisks;

    private final Map<Integer, SimulatedReplica> byActor = new HashMap<>();
    private final AckLevel level;

    public RaftSet(final Simulation simulation, final BrokerSwarm swarm, final int count, final AckLevel level)
    {
        super(simulation, swarm, 5, 30);
        this.level = level;
        rules = new RaftRules(AckLevel.DURABLE == level, swarm.segmentLength());
        for (int i = 0; i < count; i++)
        {
            add();
        }
    }

    public static String address(final SimulatedReplica member)
    {
        return member.address() + ":" + SimulatedReplica.PORT;
    }

    /** Start a process with the next id. */
    public SimulatedReplica add()
    {
        final int id = byActor.size() + 1;
        final SimulatedReplica member = addReplica(id, (ctx) ->
        {
            ctx.set(BrokerContext.MEMBER_ID, id)
                .set(BrokerContext.MEMBERS, members.stream()
                    .map((other) -> other.number + "=" + address(other)).collect(Collectors.joining(",")))
                .set(BrokerContext.LEVEL, level)
                .set(BrokerContext.ELECTION_TIMEOUT, ELECTION_NS);
            settings.accept(ctx);
        });
        member.afterAgent = () -> rules.check(member);
        member.actor().idleMaxNs(TimeUnit.MILLISECONDS.toNanos(8));
        byActor.put(member.actor().id(), member);

        return member;
    }

    @Override
    SimulatedPublisher addPublisher(final ErrorCode... allowed)
    {
        final SimulatedPublisher publisher = super.addPublisher(allowed);
        publisher.finish(0);

        return publisher;
    }

    /** The one with the highest term; null if there is none. */
    public SimulatedReplica leader()
    {
        return members.stream().filter(SimulatedReplica::isLeader)
            .max(Comparator.comparing((member) -> member.view().node().term())).orElse(null);
    }

    List<SimulatedReplica> others(final SimulatedReplica member)
    {
        return members.stream().filter((other) -> member != other).toList();
    }

    void isolate(final SimulatedReplica member, final long durationNs)
    {
        others(member).forEach((other) -> network.partition(member.address(), other.address(), durationNs));
    }

    /** Members that are down or recovering. The end of a recovery counts when it is stored. */
    public long weakenedCount()
    {
        return members.stream().filter((each) -> null == each.view() || RaftRules.isRecovering(each)).count();
    }

    public void replaceDisk(final SimulatedReplica member)
    {
        member.record(TraceKind.DISK_REPLACED);
        member.die(false, ELECTION_NS);
        member.storage = new SimulatedStorageIo();
        rules.forgetVotes(member);
    }

    /** Make a request as an operator, and return its status. */
    ErrorCode request(final int action, final SimulatedReplica member)
    {
        try (Admin admin = client().admin().timeout(Duration.ofSeconds(1)))
        {
            admin.members(action, member.number, address(member));
            return ErrorCode.OK;
        }
        catch (final PerigeeException ex)
        {
            return ex.code();
        }
    }

    @Override
    void pass(final long durationNs)
    {
        simulation.runUntil(() -> false, durationNs);
    }

    /** Wait until all members count, and have committed the whole log of the leader, byte for byte. */
    @Override
    public SimulatedReplica awaitEqualLogs()
    {
        await(() ->
        {
            final SimulatedReplica leader = leader();

            return null != leader && members.stream().allMatch((member) -> member.isReady() &&
                !RaftRules.isRecovering(member) && leader.number == member.view().node().leaderId() &&
                member.durablePosition() == leader.endPosition() &&
                member.view().log().commitPosition() == leader.endPosition()) &&
                members.stream().allMatch((member) -> leader.log().compare(member.log(), leader.endPosition()) > 0);
        }, "the logs differ");

        return leader();
    }

    @Override
    void onFrame(
        final int senderId, final int receiverId, final DirectBuffer buffer, final int offset, final int length)
    {
        final SimulatedReplica sender = byActor.get(senderId);
        if (null == sender)
        {
            return;
        }

        final int templateId = FrameGuard.check(buffer, offset, length);
        if (PeerMessageDecoder.TEMPLATE_ID == templateId)
        {
            rules.onFrame(sender, byActor.get(receiverId).number, buffer, offset);
        }
        else if (RecordsDecoder.TEMPLATE_ID == templateId && sender.context().positions().term().isFollowing())
        {
            sender.record(null == leader() ? TraceKind.READ_WITHOUT_MASTER : TraceKind.READ_BESIDE_MASTER);
        }
        if (DeliveredRecords.startsWithBatchRecord(buffer, offset))
        {
            sender.record(TraceKind.BATCH_RECORD_DELIVERED);
        }
        tap.onFrame(senderId, receiverId, buffer, offset, length);
    }
}
