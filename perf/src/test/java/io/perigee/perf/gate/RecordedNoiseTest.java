package io.perigee.perf.gate;

import io.perigee.perf.process.TextFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The promises of the gate, on real runs of the benchmark of {@code gate init}, two in each line. All runs
 * were the same build, on a virtual machine with 2 shared cores.
 */
class RecordedNoiseTest
{
    private static final int DECISIONS = 4_000;

    private final List<List<Sample>> pairs = TextFiles.resource("gate/unchanged-pairs.jsonl").lines()
        .map(JsonMapper.shared()::readTree)
        .map((pair) -> pair.valueStream().map(Sample::of).toList()).toList();
    private final SplittableRandom random = new SplittableRandom(1);

    @ParameterizedTest
    @ValueSource(strings = {"p50", "p99", "p99.9", "throughput", "cpu", "allocated", "bytes", "forces"})
    void shouldRarelyPassALossOfTheBudgetOrFailAnUnchangedBuild(final String kind)
    {
        final Metric metric = Metric.STANDARD.get(Metric.KINDS.indexOf(kind));
        final Gate gate = new Gate(List.of(kind), Budgets.DEFAULT.with("20%"), random);

        final double passed = share(gate, Verdict.PASS, metric, metric.limit(0.2));
        final double failed = share(gate, Verdict.REGRESSION, metric, 1);

        assertTrue(passed <= 0.01 && failed <= 0.01, kind + ": " + passed + " passed, " + failed + " failed");
    }

    @Test
    void shouldRarelyFailAnUnchangedBuildOnAnyOfAllMetrics()
    {
        final Gate gate = new Gate(Metric.STANDARD.stream().map(Metric::kind).toList(), Budgets.DEFAULT, random);

        assertTrue(share(gate, Verdict.REGRESSION, Metric.P50, 1) <= 0.01);
    }

    /** The pairs keep their recorded sequence, and with it any drift or period. The gate chooses each side's run. */
    private double share(final Gate gate, final Verdict verdict, final Metric metric, final double ratio)
    {
        final Runs runs = new Runs()
        {
            private int next;

            @Override
            public Pair nextPair(final boolean isBaselineFirst)
            {
                final List<Sample> pair = pairs.get(next++ % pairs.size());
                final Sample candidate = new Sample();
                Metric.STANDARD.forEach((it) ->
                    candidate.with(it, pair.get(isBaselineFirst ? 1 : 0).value(it) * (metric == it ? ratio : 1)));
                return new Pair(pair.get(isBaselineFirst ? 0 : 1), candidate);
            }

            @Override
            public boolean hasMore(final int pairCount)
            {
                return pairCount < 26;
            }
        };
        return IntStream.range(0, DECISIONS).filter((i) -> verdict == gate.decide(runs).verdict()).count() /
            (double)DECISIONS;
    }
}
