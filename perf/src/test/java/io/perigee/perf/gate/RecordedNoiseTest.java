package io.perigee.perf.gate;

import io.perigee.perf.process.TextFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The promises of the gate, on pairs that are drawn from real runs of the benchmark of {@code gate init}. Both sides
 * were the same build, on a virtual machine with 2 shared cores.
 */
class RecordedNoiseTest
{
    private static final int DECISIONS = 1_500;

    private final List<Pair> pairs = TextFiles.resource("gate/unchanged-pairs.jsonl").lines()
        .map(JsonMapper.shared()::readTree)
        .map((pair) -> new Pair(Sample.of(pair.path("baseline")), Sample.of(pair.path("candidate")))).toList();
    private final SplittableRandom random = new SplittableRandom(1);

    private boolean isInOrder;
    private int next;

    @ParameterizedTest
    @ValueSource(strings = {"p50", "p99", "p99.9", "throughput", "cpu", "allocated", "bytes", "forces"})
    void shouldRarelyPassALossOfTheBudgetOrFailAnUnchangedBuild(final String kind)
    {
        final Metric metric = Metric.STANDARD.get(Metric.KINDS.indexOf(kind));
        final Gate gate = new Gate(List.of(kind), Budgets.DEFAULT.with("20%"));

        final double passed = share(gate, Verdict.PASS, metric, metric.limit(0.2));
        final double failed = share(gate, Verdict.REGRESSION, metric, 1);

        assertTrue(passed <= 0.01 && failed <= 0.01, kind + ": " + passed + " passed, " + failed + " failed");
    }

    /** Drawn pairs are independent and symmetric, as the tests assume. Those in their own order need not be. */
    @ParameterizedTest
    @ValueSource(strings = {"p50", "p99", "p99.9", "throughput", "cpu", "allocated", "bytes", "forces"})
    void shouldKeepThePromisesInTheRecordedOrderToo(final String kind)
    {
        isInOrder = true;

        shouldRarelyPassALossOfTheBudgetOrFailAnUnchangedBuild(kind);
    }

    @Test
    void shouldRarelyFailAnUnchangedBuildOnAnyOfAllMetrics()
    {
        final Gate gate = new Gate(Metric.STANDARD.stream().map(Metric::kind).toList(), Budgets.DEFAULT);

        assertTrue(share(gate, Verdict.REGRESSION, Metric.P50, 1) <= 0.01);
    }

    private double share(final Gate gate, final Verdict verdict, final Metric metric, final double ratio)
    {
        final Runs runs = new Runs()
        {
            @Override
            public Pair nextPair(final boolean isBaselineFirst)
            {
                // Either run of a drawn pair can play the candidate.
                final Pair pair = pairs.get(isInOrder ? next++ % pairs.size() : random.nextInt(pairs.size()));
                final boolean isSwapped = !isInOrder && random.nextBoolean();
                final Sample candidate = new Sample();
                Metric.STANDARD.forEach((it) -> candidate.with(
                    it, (isSwapped ? pair.baseline() : pair.candidate()).value(it) * (metric == it ? ratio : 1)));
                return new Pair(isSwapped ? pair.candidate() : pair.baseline(), candidate);
            }

            @Override
            public boolean hasMore(final int pairCount)
            {
                return pairCount < 26;
            }
        };
        final int decisions = isInOrder ? pairs.size() : DECISIONS;
        int count = 0;
        for (int start = 0; start < decisions; start++)
        {
            next = start;
            count += verdict == gate.decide(runs).verdict() ? 1 : 0;
        }
        return (double)count / decisions;
    }
}
