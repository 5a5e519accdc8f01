package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * One run of a seed: delayed messages and recalls among plain ones, while the members of a Raft group, or a master and
 * its slave, crash, hang, lose each other, run out of space and lose their index of timers.
 */
final class DelayRun extends SeedRunner.Run
{
    private static final int FAULTS = 14;
    private static final long MAX_FAULT_NS = TimeUnit.MILLISECONDS.toNanos(700);
    private static final long EPOCH_MS = 1_800_000_000_000L;

    private final RandomGenerator random;
    private final SimulatedSet set;
    private final DelayedSender sender;

    DelayRun(final long seed)
    {
        super(seed, BrokerSwarm::draw);
        random = simulation.random("faults");
        set = 0 == seed % 3 ?
            new ReplicaSet(simulation, swarm, 0) : new RaftSet(simulation, swarm, 3, AckLevel.DURABLE);
        if (set instanceof final ReplicaSet pair)
        {
            pair.add(ReplicaRole.SLAVE, (ctx) -> {});
        }
        // A leader whose clock is ahead delivers early.
        set.settings = (ctx) -> ctx.initialTopic(DelayedSender.TOPIC, 1)
            .epochClock(() -> EPOCH_MS + TimeUnit.NANOSECONDS.toMillis(simulation.nowNs()))
            .set(BrokerContext.FLUSH_MODE, FlushMode.SYNC);
        set.addPublisher(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.SESSION_EXPIRED, ErrorCode.STORAGE_FULL).finish(0);
        sender = new DelayedSender(set);
    }

    @Override
    public void run()
    {
        set.await(() ->
        {
            sender.send(sender.isAnswered() ? 1 : 0);
            return sender.expectedCount() > 0;
        }, "no delayed message is stored");

        for (int i = 0; i < FAULTS; i++)
        {
            sender.send(random.nextInt(1, 120));
            set.publishers.forEach((publisher) -> publisher.finish(random.nextInt(150)));
            set.pass(random.nextLong(1, MAX_FAULT_NS >> random.nextInt(8)));
            inject(random.nextBoolean() && set instanceof final RaftSet group && null != group.leader() ?
                group.leader() : set.replicas.get(random.nextInt(set.replicas.size())));
            set.pass(random.nextLong(1, 2 * MAX_FAULT_NS));
        }

        set.network.settings(set.network.settings().healed());
        set.await(sender::isAnswered, "a delayed send has no answer");
        set.await(() -> sender.deliveredCount() >= sender.expectedCount(), "a delayed message is lost");
        set.pass(TimeUnit.MILLISECONDS.toNanos(DelayedSender.MAX_DELAY_MS));
        set.awaitEqualLogs();
        sender.verify();
        set.replicas.forEach((replica) -> assertEquals(0, replica.broker().monitor().delayedMessages()));
    }

    private void inject(final SimulatedReplica replica)
    {
        final long durationNs = random.nextLong(1, MAX_FAULT_NS);
        switch (random.nextInt(8))
        {
            case 0 -> replica.die(random.nextBoolean(), durationNs);
            case 1 -> replica.dieInStorage(random.nextBoolean());
            case 2 -> set.replicas.forEach((each) -> each.die(true, random.nextLong(durationNs)));
            case 3 -> replica.close();
            case 4 -> replica.actor().pause(durationNs);
            case 5 -> set.replicas.stream().filter((other) -> replica != other)
                .forEach((other) -> set.network.partition(replica.address(), other.address(), durationNs));
            case 6 -> fillDisk(replica, durationNs);
            default -> loseIndexFile(replica, durationNs);
        }
    }

    private void fillDisk(final SimulatedReplica replica, final long durationNs)
    {
        replica.hasBadDisk = true;
        replica.storage.capacityBytes(replica.storage.usedSpaceBytes(SimulatedReplica.DIRECTORY));
        simulation.queue().schedule(durationNs, () -> replica.storage.capacityBytes(Long.MAX_VALUE));
    }

    private void loseIndexFile(final SimulatedReplica replica, final long durationNs)
    {
        replica.die(false, durationNs);
        final Path directory = SimulatedReplica.DIRECTORY.resolve(DirectoryLayout.TIMERS);
        final List<String> names = replica.storage.list(directory);
        if (!names.isEmpty())
        {
            replica.storage.lose(directory.resolve(names.get(random.nextInt(names.size()))));
        }
    }
}
