package io.perigee.broker.simulation;

import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.sim.TraceKind;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * One run of a seed: a master with one or two slaves under faults, then without, until the logs are equal and all
 * messages were read. Either the disks of slaves fail, or the master is replaced: both together may lose messages.
 */
final class ReplicationRun extends SeedRunner.Run
{
    private static final int FAULTS = 12;
    private static final long MAX_FAULT_NS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final long MESSAGES_PER_FAULT = 40;

    private enum Fault
    {
        DIE, DIE_IN_STORAGE, CLOSE, HANG, PARTITION, LOSE_LINK, NAMESERVER, CLIENT, ROT, FULL_DISK, NEW_DISK
    }

    private final RandomGenerator random;
    private final ReplicaSet set;
    private final boolean isPromoting;

    ReplicationRun(final long seed)
    {
        super(seed, BrokerSwarm::draw);
        random = simulation.random("faults");
        final int slaveCount = random.nextInt(1, 3);
        set = new ReplicaSet(simulation, swarm, random.nextInt(slaveCount + 1));
        isPromoting = set.requiredSlaves > 0 && random.nextBoolean();
        for (int i = 0; i < slaveCount; i++)
        {
            final boolean isMirror = i >= set.requiredSlaves && 0 == random.nextInt(4);
            set.add(isMirror ? ReplicaRole.MIRROR : ReplicaRole.SLAVE, (ctx) -> {});
        }
        for (int i = 0; i < 2; i++)
        {
            set.addPublisher(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.SLAVE_NOT_AVAILABLE, ErrorCode.SLAVES_BEHIND,
                ErrorCode.STORAGE_FULL, ErrorCode.SESSION_EXPIRED);
            set.addReader(false);
            set.addReader(true);
        }
        if (0 == simulation.random("sql").nextInt(3))
        {
            set.addReader(false).bySql();
        }
    }

    @Override
    public void run()
    {
        for (int i = 0; i < FAULTS; i++)
        {
            set.publishers.forEach((publisher) -> publisher.finish(MESSAGES_PER_FAULT));
            set.pass(random.nextLong(1, TimeUnit.MILLISECONDS.toNanos(30)));
            if (isPromoting && 0 == random.nextInt(6))
            {
                promote();
            }
            else
            {
                inject(any(List.of(Fault.values())), any(set.replicas), random.nextLong(1, MAX_FAULT_NS));
            }
            set.pass(random.nextLong(1, 4 * swarm.faultIntervalNs()));
            checkAccepted();
        }

        set.network.settings(set.network.settings().healed());
        set.pass(MAX_FAULT_NS);
        checkAccepted();
        set.awaitSends(MESSAGES_PER_FAULT);
        set.verify();
    }

    private void checkAccepted()
    {
        for (final SimulatedReplica replica : set.replicas)
        {
            if (null != replica.refusal)
            {
                throw new AssertionError(replica + " was refused", replica.refusal);
            }
        }
    }

    private void inject(final Fault fault, final SimulatedReplica replica, final long durationNs)
    {
        final boolean isPowerLoss = random.nextBoolean() &&
            (set.master == replica ? swarm.isSync() || set.requiredSlaves > 0 : !isPromoting);
        switch (fault)
        {
            case DIE -> replica.die(isPowerLoss, durationNs);
            case DIE_IN_STORAGE -> replica.dieInStorage(isPowerLoss && !isPromoting);
            case CLOSE -> replica.close();
            case HANG -> replica.actor().pause(durationNs);
            case PARTITION -> set.network.partition(replica.address(),
                random.nextBoolean() ? any(set.replicas).address() : any(set.readers).process().address(), durationNs);
            case LOSE_LINK -> set.network.loseLink();
            case NAMESERVER -> any(set.nameServers).crash(MAX_FAULT_NS);
            case CLIENT -> any(set.readers).process().crash();
            default -> failDisk(fault, replica, durationNs);
        }
    }

    private void failDisk(final Fault fault, final SimulatedReplica replica, final long durationNs)
    {
        final SimulatedReplica slave = any(set.slaves());
        if (isPromoting)
        {
            return;
        }

        if (Fault.NEW_DISK == fault)
        {
            slave.record(TraceKind.DISK_REPLACED);
            slave.die(false, TimeUnit.SECONDS.toNanos(1));
            slave.storage = new SimulatedStorageIo();
            simulation.queue().schedule(TimeUnit.MILLISECONDS.toNanos(1_005), () -> slave.dieInStorage(true));
        }
        else if (swarm.hasRetention())
        {
            // A full disk lets retention remove more, and the master cannot repair what it has removed.
            final SimulatedStorageIo storage = replica.storage;
            replica.record(TraceKind.DISK_FULL);
            replica.hasBadDisk = true;
            storage.capacityBytes(storage.usedSpaceBytes(SimulatedReplica.DIRECTORY));
            simulation.queue().schedule(durationNs, () -> storage.capacityBytes(Long.MAX_VALUE));
        }
        else if (slave.isReady())
        {
            slave.rot(random.nextBoolean());
        }
    }

    /** As an operator does it: the master is dead or hangs, and the slave with the longest log takes its place. */
    private void promote()
    {
        final SimulatedReplica old = set.master;
        final List<SimulatedReplica> slaves = set.slaves();
        if (!old.isReady() || !slaves.stream().allMatch((slave) -> slave.isFollowing() && slave.endPosition() > 0))
        {
            return;
        }

        old.actor().pause(TimeUnit.HOURS.toNanos(1));
        if (random.nextBoolean())
        {
            old.die(true, 0);
        }
        set.await(() -> slaves.stream().allMatch((slave) ->
            slave.isReady() && !slave.isFollowing() && slave.context().replica().isMasterLost), "the master is alive");
        set.pass(random.nextLong(1, MAX_FAULT_NS));

        final SimulatedReplica chosen = Collections.max(slaves, Comparator.comparing(SimulatedReplica::endPosition));
        set.master = chosen;
        set.await(() ->
        {
            chosen.context().replica().isPromoted = !chosen.isMaster();
            return chosen.isMaster() && chosen.isReady() &&
                slaves.stream().allMatch((slave) -> slave.isReady() && slave.logId() == chosen.logId());
        }, "the promotion has failed");
        old.actor().pause(1);
        old.dieInStorage(false);
    }

    private <T> T any(final List<T> choices)
    {
        return choices.get(random.nextInt(choices.size()));
    }
}
