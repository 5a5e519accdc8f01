package io.perigee.perf.gate;

import io.perigee.testkit.process.RunException;

import java.io.PrintWriter;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Measures two builds, and prints a line for each run.
 */
public final class LiveRuns implements Runs
{
    private final Scenario scenario;
    private final Build baseline;
    private final Build candidate;
    private final PrintWriter progress;
    private int pairCount;

    public LiveRuns(final Scenario scenario, final Build baseline, final Build candidate, final PrintWriter progress)
    {
        this.scenario = scenario;
        this.baseline = baseline;
        this.candidate = candidate;
        this.progress = progress;
    }

    /**
     * Measure until the gate has decided.
     *
     * @param budget such as 0.1 for 10 %.
     */
    public GateReport decide(final double budget)
    {
        final Decision decision = new Gate(scenario.metrics(), budget).decide(this);
        return new GateReport(scenario.name(), baseline.label(), candidate.label(), decision);
    }

    @Override
    public Pair nextPair(final boolean isBaselineFirst)
    {
        pairCount++;
        final Sample first = run(isBaselineFirst ? baseline : candidate);
        final Sample second = run(isBaselineFirst ? candidate : baseline);
        return isBaselineFirst ? new Pair(first, second) : new Pair(second, first);
    }

    @Override
    public OptionalDouble nextControlUs()
    {
        if (null == scenario.control())
        {
            return OptionalDouble.empty();
        }
        final Sample sample = scenario.control().run(null, 0);
        progress.println("control  " + sample.format(List.of(Metric.P50)));
        return OptionalDouble.of(sample.value(Metric.P50));
    }

    private Sample run(final Build build)
    {
        try
        {
            final Sample sample = scenario.load().run(build.directory(), 0);
            progress.printf("pair %-2d  %-9s  %s%n", pairCount, build.role(), sample.format(scenario.metrics()));
            return sample;
        }
        catch (final RunException exception)
        {
            throw new RunException("a run of the " + build.role() + " failed: " + exception.getMessage(), exception);
        }
    }
}
