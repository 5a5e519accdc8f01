package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.Cluster;
import io.perigee.broker.everything.world.World;
import io.perigee.broker.simulation.SimulatedReplica;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** A fault or an operation, over one run. It is created before the brokers start. */
public abstract class Fault
{
    /** Longer than the timeouts of sessions. */
    public static final long MAX_DURATION_NS = MILLISECONDS.toNanos(1_200);

    final Scene scene;
    final World world;
    final Cluster cluster;
    final List<SimulatedReplica> replicas;
    final RandomGenerator random;

    Fault(final Scene scene)
    {
        this.scene = scene;
        world = scene.world();
        cluster = world.cluster;
        replicas = cluster.set.replicas;
        random = world.random;
    }

    /** Returns false if it was not possible now. */
    public abstract boolean inject();

    /** Do the part that demands progress, when the other faults have ended. */
    public void afterOthers()
    {
    }

    /** The readers are done, and the logs of the replicas must become equal now. */
    public void beforeComparison()
    {
    }

    /** Do the part that needs working clients and equal logs. */
    public void beforeCalm()
    {
    }

    long drawDurationNs()
    {
        final long durationNs = random.nextLong(1, MAX_DURATION_NS >> random.nextInt(4));
        world.note(() -> "for " + NANOSECONDS.toMillis(durationNs) + " ms");
        return durationNs;
    }

    /** In two steps, because later messages overtake a damaged one only after a wait. */
    void advanceTimers()
    {
        for (int i = 0; i < 2; i++)
        {
            world.skip(SECONDS.toNanos(5));
            world.pass(MILLISECONDS.toNanos(30));
        }
    }

    /** Prefers masters and leaders. */
    SimulatedReplica drawReplica()
    {
        final List<SimulatedReplica> writers = replicas.stream().filter(cluster::isWriter).toList();
        final SimulatedReplica replica = world.any(writers.isEmpty() || random.nextBoolean() ? replicas : writers);
        world.note(() -> "at " + replica);
        return replica;
    }

    /** Prefers readers, which come after the senders. */
    Optional<Application> drawClient(final Predicate<Workload> condition)
    {
        final List<Application> running = scene.workloads().stream().filter(condition).map((each) -> each.process)
            .filter((process) -> null != process && process.isRunning()).toList();
        if (running.isEmpty())
        {
            return Optional.empty();
        }
        final Application client = running.get(random.nextInt(random.nextInt(running.size()), running.size()));
        world.note(() -> "at " + client.name);
        return Optional.of(client);
    }
}
