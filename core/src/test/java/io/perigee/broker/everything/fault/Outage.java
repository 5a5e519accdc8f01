package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.Topology;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.client.Subscriber;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.function.Predicate;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Readers lose their leader or master for longer than they may stay silent. It follows the other faults, so that the
 * state of each replica is known. Subscribers are judged by their fault, and classic consumers by their log.
 */
final class Outage extends Fault
{
    /** A reader reports a stale source within this time, and needs no longer to recover. */
    private static final long LIMIT_NS = SECONDS.toNanos(3);
    private static final long SAMPLE_NS = MILLISECONDS.toNanos(50);
    private static final int SAMPLES_AFTER_LIMIT = 4;
    private static final long DURATION_NS = LIMIT_NS + SAMPLES_AFTER_LIMIT * SAMPLE_NS;

    private List<Application> readers;
    private boolean isDrawn;

    Outage(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        isDrawn = true;
        return true;
    }

    @Override
    public void beforeCalm()
    {
        if (!isDrawn)
        {
            return;
        }
        readers = scene.workloads().stream().filter((each) -> each.trips() > 0).map((each) -> each.process)
            .filter((process) -> process.hasConsumer || process.subscribers().findAny().isPresent())
            .distinct().toList();
        // A consumer that has not yet returned from an earlier fault has written its warning already.
        awaitConsumers();
        world.checker.risks.addAll(FaultKind.CRASH.risks());
        final SimulatedReplica replica = world.any(replicas.stream()
            .filter((each) -> Topology.SLAVES != cluster.topology || !cluster.isWriter(each)).toList());
        final List<SimulatedReplica> others = replicas.stream().filter((each) -> replica != each).toList();
        switch (random.nextInt(3))
        {
            case 0 -> leaveAlone(others);
            case 1 -> cutOff(replica, others);
            default -> hideWriter();
        }
        world.network.heal();
        await("has not returned to the leader or master", (each) -> ErrorCode.OK == each.fault() &&
            replicas.stream().anyMatch((writer) -> cluster.isWriter(writer) && isAt(each, writer)));
        awaitConsumers();
    }

    /** Classic consumers do not show their replica. */
    private void awaitConsumers()
    {
        world.pass(readers.stream().anyMatch((reader) -> reader.hasConsumer) ? MAX_DURATION_NS : 0);
    }

    private void leaveAlone(final List<SimulatedReplica> others)
    {
        world.note(() -> "FAULT only one replica runs");
        others.forEach((other) -> other.die(false, DURATION_NS));
        requireReports();
    }

    /** The readers share the site of a replica. They reach the other replicas again before it does. */
    private void cutOff(final SimulatedReplica replica, final List<SimulatedReplica> others)
    {
        world.note(() -> "FAULT the readers and " + replica.address() + " are cut off");
        for (final SimulatedReplica other : others)
        {
            world.network.partition(replica.address(), other.address(), DURATION_NS + LIMIT_NS);
            readers.forEach((reader) -> world.network.partition(reader.address, other.address(), DURATION_NS));
        }
        requireReports();
        await("has not moved to a current replica", (each) -> isServedOrAhead(each) && !isAt(each, replica));
    }

    /** A master shows nothing new while a required slave is away, so a bookmark from another slave must wait there. */
    private boolean isServedOrAhead(final Subscriber subscriber)
    {
        return ErrorCode.OK == subscriber.fault() ||
            ErrorCode.OFFSET_NOT_AVAILABLE == subscriber.fault() && Topology.SLAVES == cluster.topology &&
            replicas.stream().anyMatch((writer) -> cluster.isWriter(writer) && isAt(subscriber, writer));
    }

    /** The readers reach only followers, which are current and have no new messages. */
    private void hideWriter()
    {
        world.note(() -> "FAULT the readers cannot reach the leader or master");
        replicas.stream().filter(cluster::isWriter).forEach((writer) ->
            readers.forEach((reader) -> world.network.partition(reader.address, writer.address(), DURATION_NS)));
        for (long passedNs = 0; passedNs < DURATION_NS; passedNs += SAMPLE_NS)
        {
            world.pass(SAMPLE_NS);
            require("takes a current replica for stale", Verdict.REFUSED,
                (each) -> ErrorCode.REPLICA_STALE != each.fault());
        }
    }

    private void requireReports()
    {
        readers.forEach((reader) -> reader.hasWarned = false);
        world.pass(LIMIT_NS);
        for (int i = 0; i < SAMPLES_AFTER_LIMIT; i++)
        {
            require("looks healthy without a current replica", Verdict.SILENT, (each) -> ErrorCode.OK != each.fault());
            readers.forEach((reader) -> world.checker.require(reader.hasWarned || !reader.hasConsumer, Verdict.SILENT,
                () -> reader.name + " logs nothing without a current replica"));
            world.pass(SAMPLE_NS);
        }
    }

    private void await(final String complaint, final Predicate<Subscriber> condition)
    {
        final long endNs = world.simulation.nowNs() + LIMIT_NS;
        while (world.simulation.nowNs() < endNs &&
            !readers.stream().flatMap(Application::subscribers).allMatch(condition))
        {
            world.pass(SAMPLE_NS);
        }
        require(complaint, Verdict.STUCK, condition);
    }

    private void require(final String complaint, final Verdict verdict, final Predicate<Subscriber> condition)
    {
        readers.forEach((reader) -> reader.subscribers().forEach((each) -> world.checker.require(
            condition.test(each), verdict, () -> reader.name + " " + complaint + ": " + each.fault() + " at " +
            each.broker())));
    }

    private static boolean isAt(final Subscriber subscriber, final SimulatedReplica replica)
    {
        return replica.address().equals(subscriber.broker().address().host());
    }
}
