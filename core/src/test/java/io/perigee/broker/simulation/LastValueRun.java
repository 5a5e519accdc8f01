package io.perigee.broker.simulation;

import io.perigee.broker.simulation.LastValueView.Mode;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ReplicaRole;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * One run of a seed: last values at a Raft group, a master with a slave, or a lone broker that loses power. Afterwards
 * every subscriber and replica must have the same keys, and each snapshot must be the state of the log at its end.
 */
final class LastValueRun extends SeedRunner.Run
{
    static final String TOPIC = BrokerSwarm.topicName(0);
    static final int MAX_KEYS = 8;

    private static final int FAULTS = 10;
    private static final int MESSAGES_PER_FAULT = 60;
    private static final long MAX_FAULT_NS = TimeUnit.MILLISECONDS.toNanos(700);

    private enum Fault
    {
        DIE, CLOSE, ISOLATE, LOSE_LINK, NEW_DISK, VIEW_DIES, VIEW_HANGS
    }

    private final RandomGenerator random;
    private final SimulatedSet set;
    private final List<LastValueWriter> writers = new ArrayList<>();
    private final List<LastValueView> views = new ArrayList<>();
    private final boolean isAlone;

    LastValueRun(final long seed)
    {
        super(seed, BrokerSwarm::draw);
        random = simulation.random("faults");
        isAlone = 0 == seed % 3;
        set = 1 == seed % 3 ? new RaftSet(simulation, swarm, 3, AckLevel.DURABLE) :
            new ReplicaSet(simulation, swarm, 0);
        if (2 == seed % 3)
        {
            ((ReplicaSet)set).add(ReplicaRole.SLAVE, (ctx) -> {});
        }
    }

    @Override
    void run()
    {
        set.await(this::keepLastValues, "the topic keeps no last values");
        // In async flush a power loss could take the record of the limits back.
        set.pass(TimeUnit.MILLISECONDS.toNanos(100));
        final LastValueView log = new LastValueView(set, Mode.ALL_MESSAGES);
        for (int i = 0; i < 2; i++)
        {
            writers.add(new LastValueWriter(set));
            views.add(new LastValueView(set, Mode.LAST_VALUES));
            views.add(new LastValueView(set, Mode.CONFLATED));
        }

        for (int i = 0; i < FAULTS; i++)
        {
            writers.forEach((writer) -> writer.send(MESSAGES_PER_FAULT));
            set.pass(random.nextLong(1, TimeUnit.MILLISECONDS.toNanos(20)));
            inject(any(List.of(Fault.values())), any(set.replicas), random.nextLong(1, MAX_FAULT_NS));
            set.pass(random.nextLong(1, 2 * MAX_FAULT_NS));
        }
        set.network.settings(set.network.settings().healed());
        set.await(() -> writers.stream().allMatch(LastValueWriter::isDone), "a writer still waits");
        set.pass(MAX_FAULT_NS);
        set.awaitEqualLogs();

        verify(log);
    }

    private void verify(final LastValueView log)
    {
        final LastValueView last = new LastValueView(set, Mode.LAST_VALUES);
        views.add(last);
        set.await(last::isComplete, "a snapshot does not end");
        set.await(() -> views.stream().allMatch((view) -> view.isComplete() && last.values().equals(view.values())),
            "the values differ: " + views);
        assertTrue(last.values().size() <= MAX_KEYS, "too many keys");
        for (final SimulatedReplica replica : set.replicas)
        {
            replica.broker().monitor().lastValueKeys(
                (group, topic, queueId, count) -> assertEquals(last.values().size(), count, "keys of " + replica));
        }

        set.await(() -> IntStream.range(0, swarm.queuesPerTopic())
            .allMatch((queueId) -> log.nextOffset(queueId) == last.nextOffset(queueId)), "the log was not read");
        // A power loss in async flush takes back messages that a snapshot may have had.
        final boolean isLossless = !isAlone || swarm.isSync();
        views.stream().flatMap((view) -> view.snapshots.stream()).filter((state) -> log.isWhole && isLossless)
            .forEach((state) -> assertEquals(log.valuesBefore(state.queueId(), state.queueOffset()), state.values()));
    }

    private boolean keepLastValues()
    {
        try (Admin admin = set.client().admin().timeout(Duration.ofSeconds(1)))
        {
            return MAX_KEYS == admin.keepLastValues(TOPIC, MAX_KEYS, LastValueWriter.MAX_LENGTH).maxKeys() &&
                null != set.awaitEqualLogs();
        }
        catch (final PerigeeException ignore)
        {
            return false;
        }
    }

    private void inject(final Fault fault, final SimulatedReplica replica, final long durationNs)
    {
        switch (fault)
        {
            case DIE -> replica.die(random.nextBoolean() && (isAlone || set instanceof RaftSet), durationNs);
            case CLOSE -> replica.close();
            case ISOLATE -> isolate(set instanceof RaftSet group && null != group.leader() ? group.leader() : replica);
            case LOSE_LINK -> set.network.loseLink();
            case NEW_DISK -> replaceDisk();
            case VIEW_DIES -> any(views).process.crash();
            case VIEW_HANGS -> any(views).process.actor().pause(durationNs);
        }
    }

    /** A leader keeps its clients, so that it appends messages that are cut later. */
    private void isolate(final SimulatedReplica replica)
    {
        writers.forEach((writer) -> writer.send(MESSAGES_PER_FAULT));
        set.replicas.stream().filter((other) -> replica != other)
            .forEach((other) -> set.network.partition(replica.address(), other.address(), MAX_FAULT_NS));
    }

    private void replaceDisk()
    {
        if (set instanceof ReplicaSet pair && !isAlone)
        {
            final SimulatedReplica slave = pair.slaves().get(0);
            slave.die(false, MAX_FAULT_NS);
            slave.storage = new SimulatedStorageIo();
        }
    }

    private <T> T any(final List<T> choices)
    {
        return choices.get(random.nextInt(choices.size()));
    }
}
