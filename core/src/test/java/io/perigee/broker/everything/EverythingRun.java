package io.perigee.broker.everything;

import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.fault.Fault;
import io.perigee.broker.everything.fault.FaultKind;
import io.perigee.broker.everything.fault.Scene;
import io.perigee.broker.everything.workload.Fanning;
import io.perigee.broker.everything.workload.Feature;
import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.GapSkipping;
import io.perigee.broker.everything.world.World;
import io.perigee.broker.everything.world.WorldThread;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.sim.Simulation;

import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** One seed: rounds of work and faults, no faults until every debt is paid, and a {@link Calm} phase. */
public final class EverythingRun implements Scene
{
    private static final int ROUNDS = 12;
    private static final long MAX_ROUND_NS = MILLISECONDS.toNanos(500);
    /** After the faults, each input must be processed within this time. */
    private static final long HEALING_NS = SECONDS.toNanos(20);
    /** Time that is left out at once while messages wait. */
    private static final long SKIP_NS = SECONDS.toNanos(10);
    /** More than the places at which a run can lose messages. */
    private static final int MAX_SKIP_RUNS = 100;

    private final Plan plan;
    private final World world;
    private final Map<Feature, Workload> users = new EnumMap<>(Feature.class);
    private final List<Workload> workloads = new CopyOnWriteArrayList<>();
    private final Map<FaultKind, Fault> faults = new EnumMap<>(FaultKind.class);
    private final ArrayDeque<Runnable> postponed = new ArrayDeque<>();
    private final Set<String> pairs = new TreeSet<>();
    private final GapSkipping skipping;
    private int roundCount;

    /** @param out gets a line for each event; null for none. */
    public EverythingRun(final Plan plan, final Consumer<String> out)
    {
        this.plan = plan;
        world = new World(new Simulation(plan.seed()), plan.topology(), plan.frames(), plan.cores(), out);
        skipping = new GapSkipping(world);
    }

    /** Throws if a guarantee is broken. */
    public void run()
    {
        try
        {
            WorldThread.run(world, () ->
            {
                start();
                while (roundCount < ROUNDS)
                {
                    round();
                }
                heal();
                calm();
            });
        }
        catch (final RuntimeException | AssertionError ex)
        {
            throw new AssertionError(ex.getMessage() + " in " + plan, ex);
        }
    }

    /** The {@link Coverage#pair pairs} in which a fault has hit after a feature had worked. */
    public Set<String> pairs()
    {
        return pairs;
    }

    /** Equal for equal runs. */
    public int traceHash()
    {
        return world.simulation.trace().hash();
    }

    @Override
    public World world()
    {
        return world;
    }

    @Override
    public List<Workload> workloads()
    {
        return workloads;
    }

    @Override
    public boolean has(final FaultKind kind)
    {
        return plan.faults().contains(kind);
    }

    @Override
    public void later(final Runnable action)
    {
        postponed.add(action);
    }

    @Override
    public void round()
    {
        roundCount++;
        workloads.stream().filter((each) -> world.random.nextInt(3) > 0).forEach(Workload::attend);
        while (!postponed.isEmpty() && world.random.nextBoolean())
        {
            postponed.remove().run();
        }
        if (0 == world.random.nextInt(4))
        {
            skipping.run();
        }
        workloads.forEach(Workload::burst);
        world.pass(world.random.nextLong(MILLISECONDS.toNanos(4) >> world.random.nextInt(5)));

        final FaultKind kind = world.any(List.copyOf(plan.faults()));
        final List<Feature> used = plan.features().stream().filter((each) -> users.get(each).progress > 0).toList();
        world.note(() -> "FAULT " + kind);
        world.checker.risks.addAll(kind.risks());
        if (faults.get(kind).inject())
        {
            used.forEach((feature) -> pairs.add(Coverage.pair(feature, kind)));
        }
        // Clients have not noticed the fault yet.
        for (int i = has(FaultKind.LOAD_PEAK) ? 6 : 0 == world.random.nextInt(4) ? 2 : 0; i > 0; i--)
        {
            workloads.forEach(Workload::burst);
            world.pass(world.random.nextLong(MILLISECONDS.toNanos(6)));
        }
        world.pass(world.random.nextLong(MAX_ROUND_NS));
    }

    private void start()
    {
        world.note(() -> plan + " " + world.cluster.swarm);
        for (final Feature feature : plan.features())
        {
            final List<Workload> created = feature.create(world);
            users.put(feature, created.get(0));
            workloads.addAll(created);
        }
        if (!has(FaultKind.POWER_LOSS))
        {
            world.cluster.set.replicas.forEach((replica) -> replica.storage = SimulatedStorageIo.powered());
        }
        plan.faults().forEach((kind) -> faults.put(kind, kind.create(this)));
        world.operator.setUp();
        workloads.forEach(Workload::attend);
        world.pass(MAX_ROUND_NS / 2);
    }

    private void heal()
    {
        while (!postponed.isEmpty())
        {
            postponed.remove().run();
        }
        world.pass(Fault.MAX_DURATION_NS);
        world.note(() -> "HEALED");
        world.operator.setUp();
        faults.values().forEach(Fault::afterOthers);
        world.isHealed = true;
        settle();

        workloads.forEach(Workload::onSettled);
        // A new reader shows that the queues still hold what was stored.
        workloads.addAll(Feature.SUBSCRIBE.create(world));
        settle();
        faults.values().forEach(Fault::beforeComparison);
        world.cluster.set.awaitEqualLogs();
    }

    private void calm()
    {
        faults.values().forEach(Fault::beforeCalm);
        if (has(FaultKind.QUEUES_REMOVED))
        {
            // A subscriber looks for added queues once in this interval.
            world.pass(Application.ROUTE_INTERVAL_NS);
        }
        skipping.finish();
        workloads.addAll(Fanning.withReader(world));
        settle();
        final Calm calm = new Calm(world, workloads);
        calm.warmUp();
        settle();
        calm.run();
    }

    private void settle()
    {
        long startNs = world.simulation.nowNs();
        int skipRuns = 0;
        Optional<Violation> debt;
        do
        {
            // A group can wait at many places, one after the other.
            startNs = skipping.run() && ++skipRuns < MAX_SKIP_RUNS ? world.simulation.nowNs() : startNs;
            workloads.forEach(Workload::attend);
            workloads.forEach(Workload::burst);
            world.pass(MILLISECONDS.toNanos(50) + (world.simulation.nowNs() - startNs) / 8);
            debt = world.checker.debt(
                Stream.concat(world.cluster.waiting(), workloads.stream().flatMap(Workload::waiting)),
                Stream.concat(workloads.stream().flatMap(Workload::debts), world.cluster.debts()));
            // The brokers count too few delayed messages after a repeated recall, so the history counts too.
            if (world.cluster.debts().findAny().isPresent() || debt.isPresent() && Verdict.LOST == debt.get().verdict())
            {
                world.skip(SKIP_NS);
            }
        }
        while (debt.isPresent() && world.simulation.nowNs() - startNs < HEALING_NS);
        debt.ifPresent((found) -> world.checker.require(false, found.verdict(), found::detail));
    }
}
