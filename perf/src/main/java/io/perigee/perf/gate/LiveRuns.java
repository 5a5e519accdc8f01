package io.perigee.perf.gate;

import io.perigee.process.RunException;

import java.io.PrintWriter;
import java.util.List;
import java.util.OptionalDouble;
import java.util.SplittableRandom;

/**
 * Measures two builds, and prints a line for each run.
 */
public final class LiveRuns implements Runs
{
    private final Scenario scenario;
    private final Build baseline;
    private final Build candidate;
    private final PrintWriter progress;
    private long startNs;
    private long firstPairNs;
    private int pairCount;

    public LiveRuns(final Scenario scenario, final Build baseline, final Build candidate, final PrintWriter progress)
    {
        this.scenario = scenario;
        this.baseline = baseline;
        this.candidate = candidate;
        this.progress = progress;
    }

    /** Measure until the gate has decided. */
    public GateReport decide(final Budgets budgets)
    {
        startNs = System.nanoTime();
        try (Load load = scenario.load())
        {
            if (load.needsFirstRun())
            {
                run(baseline, "warm-up");
            }
            firstPairNs = System.nanoTime();
            final Decision decision = new Gate(scenario.metrics(), budgets, new SplittableRandom()).decide(this);
            return new GateReport(scenario.name(), baseline.label(), candidate.label(), decision, load.description());
        }
    }

    @Override
    public boolean hasMore(final int count)
    {
        if (null == scenario.time() || count < Gate.MIN_PAIRS)
        {
            return null != scenario.time() || count < USUAL_PAIRS;
        }
        final long nowNs = System.nanoTime();
        return nowNs - startNs + (nowNs - firstPairNs) / count < scenario.time().toNanos();
    }

    @Override
    public Pair nextPair(final boolean isBaselineFirst)
    {
        final String label = "pair " + ++pairCount;
        final Sample first = run(isBaselineFirst ? baseline : candidate, label);
        final Sample second = run(isBaselineFirst ? candidate : baseline, label);
        return isBaselineFirst ? Pair.inSameUnits(first, second) : Pair.inSameUnits(second, first);
    }

    @Override
    public OptionalDouble nextControlUs()
    {
        if (null == scenario.control())
        {
            return OptionalDouble.empty();
        }
        final Sample sample = scenario.control().run(null, 0);
        progress.println("control  " + sample.format(List.of(Metric.P50.kind())));
        return OptionalDouble.of(sample.value(Metric.P50));
    }

    private Sample run(final Build build, final String label)
    {
        try
        {
            final Sample sample = scenario.load().run(build.directory(), 0);
            progress.printf("%-7s  %-9s  %s%n", label, build.role(), sample.format(scenario.metrics()));
            return sample;
        }
        catch (final RunException exception)
        {
            throw new RunException("a run of the " + build.role() + " failed: " + exception.getMessage(), exception);
        }
    }
}
