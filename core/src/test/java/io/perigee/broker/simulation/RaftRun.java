package io.perigee.broker.simulation;

import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.TwoSlotFile;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaAction;
import io.perigee.sim.TraceKind;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * One run of a seed: a Raft group under faults, from its founding on, and then without, until sends succeed, the logs
 * are equal and all messages were read. Only a minority loses data at a time.
 */
class RaftRun extends SeedRunner.Run
{
    /** Sets the number of members; without it, every fourth seed has 5 and the others 3. */
    private static final String NODES_PROP_NAME = "perigee.sim.nodes";
    private static final int FAULTS = 10;
    private static final long MAX_FAULT_NS = TimeUnit.MILLISECONDS.toNanos(700);
    private static final long MESSAGES_PER_FAULT = 20;

    private enum Fault
    {
        DIE, DIE_IN_STORAGE, ALL_DIE, CLOSE, HANG, STALL, ISOLATE, SPLIT, ONE_WAY, LOSE_LINK, NAMESERVER, CLIENT,
        TRANSFER, REPLACE, DISK, VOTE_FILE
    }

    private final RandomGenerator random;
    private final RaftSet set;
    private final LinearizableReader admin;
    private final GroupHistory group;
    private final boolean isDurable;
    /** Rot that no reader has found yet must not meet another loss. */
    private final boolean hasRot;

    RaftRun(final long seed)
    {
        super(seed, BrokerSwarm::draw);
        random = simulation.random("faults");
        isDurable = random.nextInt(3) > 0;
        hasRot = isDurable && !swarm.hasRetention() && random.nextBoolean();
        set = new RaftSet(simulation, swarm, Integer.getInteger(NODES_PROP_NAME, 0 == seed % 4 ? 5 : 3),
            isDurable ? AckLevel.DURABLE : AckLevel.REPLICATED);
        admin = new LinearizableReader(set, set.nextClient++);
        for (int i = 0; i < 2; i++)
        {
            set.addPublisher(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.STORAGE_FULL, ErrorCode.SESSION_EXPIRED);
            set.addReader(0 == i);
        }
        if (0 == simulation.random("sql").nextInt(3))
        {
            set.addReader(false).bySql();
        }
        group = swarm.consumerCount() > 0 && random.nextBoolean() ?
            new GroupHistory("classic", random.nextBoolean(), set.history, swarm.queueCount()) : null;
        for (int i = 0; null != group && i < 2; i++)
        {
            new SimulatedConsumer(simulation, set.network, swarm, group, Map.of(), set.nextClient++);
        }
    }

    @Override
    public void run()
    {
        for (int i = 0; i < FAULTS; i++)
        {
            set.publishers.forEach((publisher) -> publisher.finish(MESSAGES_PER_FAULT));
            if (random.nextInt(4) > 0)
            {
                // Most faults meet records on their way.
                final long count = set.history.acknowledgedCount();
                simulation.runUntil(() -> set.history.acknowledgedCount() > count, 2 * MAX_FAULT_NS);
            }
            set.pass(random.nextLong(1, TimeUnit.MILLISECONDS.toNanos(5)));
            final SimulatedReplica leader = set.leader();
            inject(any(List.of(Fault.values())), null != leader && random.nextBoolean() ? leader : any(set.members),
                random.nextLong(1, MAX_FAULT_NS));
            set.pass(random.nextLong(1, swarm.faultIntervalNs()));
        }

        set.network.settings(set.network.settings().healed());
        set.awaitSends(MESSAGES_PER_FAULT);
        set.verify();
        if (null != group)
        {
            new DeadLetterReader(simulation, set.network, swarm, group, set.nextClient++);
            set.await(() -> IntStream.range(0, swarm.queueCount()).allMatch(group::hasConsumed) &&
                group.hasAllDeadLetters(), "a retry is lost");
        }
    }

    private void inject(final Fault fault, final SimulatedReplica member, final long durationNs)
    {
        final boolean isPowerLoss = random.nextBoolean();
        switch (fault)
        {
            case DIE -> member.die(isPowerLoss && (isDurable || mayLoseData()), durationNs);
            case DIE_IN_STORAGE -> member.dieInStorage(isPowerLoss && isDurable);
            case ALL_DIE -> set.members.forEach((each) -> each.die(isDurable, random.nextLong(durationNs)));
            case CLOSE -> member.close();
            case HANG -> member.actor().pause(durationNs);
            case STALL -> member.stall(isPowerLoss ? RaftSet.FLUSHER : random.nextInt(10), durationNs);
            case ISOLATE, SPLIT, ONE_WAY -> partition(fault, member, durationNs);
            case LOSE_LINK -> set.network.loseLink();
            case NAMESERVER -> any(set.nameServers).crash(MAX_FAULT_NS);
            case CLIENT -> any(set.readers).process().crash();
            case TRANSFER -> set.request(ReplicaAction.TRANSFER_LEADER, any(set.others(member)));
            case REPLACE -> replace(member);
            default -> failDisk(fault, member, durationNs);
        }
    }

    private void partition(final Fault fault, final SimulatedReplica member, final long durationNs)
    {
        member.record(TraceKind.PARTITIONED);
        final boolean isOutbound = random.nextBoolean();
        for (final SimulatedReplica other : set.others(member))
        {
            if (Fault.ONE_WAY == fault)
            {
                set.network.partitionOneWay(
                    (isOutbound ? member : other).address(), (isOutbound ? other : member).address(), durationNs);
            }
            else if (Fault.ISOLATE == fault)
            {
                set.network.partition(member.address(), other.address(), durationNs);
                set.network.partition(admin.process.address(), other.address(), durationNs);
            }
            else
            {
                set.network.partition(any(set.members).address(), other.address(), durationNs);
            }
        }
    }

    private void failDisk(final Fault fault, final SimulatedReplica member, final long durationNs)
    {
        if (hasRot)
        {
            if (set.members.stream().allMatch((each) -> each.isReady() && (!each.hasBadDisk || each == member) &&
                each.durablePosition() >= (member.durablePosition() & -swarm.segmentLength())))
            {
                member.rot(random.nextBoolean());
                if (!member.isReady() && random.nextBoolean())
                {
                    member.deleteSnapshots();
                }
            }
        }
        else if (swarm.hasRetention() && random.nextBoolean() && set.history.acknowledgedCount() > 0)
        {
            // Not before the first send: a leader without space starts without its initial topics.
            final SimulatedStorageIo storage = member.storage;
            member.record(TraceKind.DISK_FULL);
            member.hasBadDisk = true;
            set.hasFullDisks = true;
            storage.capacityBytes(storage.usedSpaceBytes(SimulatedReplica.DIRECTORY));
            simulation.queue().schedule(durationNs, () -> storage.capacityBytes(Long.MAX_VALUE));
        }
        else if (Fault.VOTE_FILE == fault && member.isReady())
        {
            final boolean isLost = mayLoseData();
            member.die(false, 0);
            member.storage.flipBit(RaftRules.VOTE_FILE, random.nextInt(TwoSlotFile.SLOT_LENGTH), 0);
            if (isLost)
            {
                member.storage.flipBit(RaftRules.VOTE_FILE, TwoSlotFile.SLOT_LENGTH, 0);
                set.rules.forgetVotes(member);
            }
        }
        else if (mayLoseData())
        {
            set.replaceDisk(member);
        }
    }

    /** As an operator does it, in either order, while leaders die. */
    private void replace(final SimulatedReplica old)
    {
        if (hasRot || random.nextBoolean())
        {
            return;
        }
        if (swarm.hasRetention())
        {
            // A member that an earlier fault keeps away can fall behind the retention, and then does not count.
            set.pass(2 * MAX_FAULT_NS);
        }
        if (old == set.leader() || set.weakenedCount() > 0)
        {
            return;
        }

        final SimulatedReplica added = set.add();
        final boolean isRemovedFirst = random.nextBoolean();
        old.isHeld = true;
        old.die(false, 0);
        set.members.remove(old);
        if (isRemovedFirst)
        {
            change(ReplicaAction.REMOVE_MEMBER, old);
        }
        change(ReplicaAction.ADD_MEMBER, added);
        change(ReplicaAction.PROMOTE, added);
        change(ReplicaAction.REMOVE_MEMBER, old);
        added.record(TraceKind.MEMBER_REPLACED);
    }

    private void change(final int action, final SimulatedReplica member)
    {
        if (null != set.leader() && 0 == random.nextInt(3))
        {
            set.isolate(set.leader(), random.nextLong(1, MAX_FAULT_NS));
        }
        set.await(() -> ErrorCode.OK == set.request(action, member), "the members cannot be changed");
    }

    private boolean mayLoseData()
    {
        return set.weakenedCount() < set.members.size() / 2;
    }

    private <T> T any(final List<T> choices)
    {
        return choices.get(random.nextInt(choices.size()));
    }
}
