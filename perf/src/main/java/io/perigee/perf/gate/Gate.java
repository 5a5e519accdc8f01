package io.perigee.perf.gate;

import io.perigee.perf.gate.Decision.Finding;
import io.perigee.testkit.process.RunException;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The decision rule, which is the same for every metric. A metric passes when a test rejects "worse by its whole
 * budget". Otherwise it is a regression when a test rejects "no worse", and the estimate is nearer to the budget than
 * to no loss. To demand proof that the budget is exceeded would never find a loss of exactly the budget.
 */
final class Gate
{
    static final int MIN_PAIRS = 10;
    static final int MAX_PAIRS = 60;

    /** The levels of all looks together. */
    private static final double TOTAL_LEVEL = 0.009;
    /** The numbers of pairs at the early looks. The last look has the rest of the level. */
    private static final List<Integer> LOOKS = List.of(MIN_PAIRS, 14, 20, 30, 44);
    /** Just more than the least that the first look can reach, 1 in 1,024. */
    private static final double EARLY_LEVEL = 0.001;
    /** A control runs at the start, and after pair 2, 5, 8 and so on. */
    private static final int CONTROL_PERIOD = 3;

    private final List<String> kinds;
    private final Budgets budgets;
    private final RandomGenerator random;

    /**
     * Create a gate.
     *
     * @param kinds  of the metrics that decide.
     * @param random chooses the side that runs first in each pair. In a fixed order, a disturbance with a period of
     *               some runs, such as a new segment of the broker, would meet the same side again and again.
     */
    Gate(final List<String> kinds, final Budgets budgets, final RandomGenerator random)
    {
        this.random = random;
        this.kinds = kinds;
        this.budgets = budgets;
    }

    /** The pairs with which the last look can show a regression, however many metrics share its level. */
    static int leastPairs(final int metricCount)
    {
        final double level = TOTAL_LEVEL - LOOKS.size() * EARLY_LEVEL;
        return Math.max(MIN_PAIRS, (int)Math.ceil(Math.log(metricCount / level) / Math.log(2)));
    }

    /** Take pairs until a look is conclusive, or the last. */
    Decision decide(final Runs runs)
    {
        final List<Pair> pairs = new ArrayList<>();
        final List<Double> controlsUs = new ArrayList<>();
        runs.nextControlUs().ifPresent(controlsUs::add);
        final Map<Metric, Finding> findings = new LinkedHashMap<>();
        double restLevel = TOTAL_LEVEL;
        while (true)
        {
            pairs.add(runs.nextPair(random.nextBoolean()));
            if (0 == (pairs.size() + 1) % CONTROL_PERIOD)
            {
                runs.nextControlUs().ifPresent(controlsUs::add);
            }
            final boolean isLast = MAX_PAIRS == pairs.size() || !runs.hasMore(pairs.size());
            if (isLast || LOOKS.contains(pairs.size()))
            {
                final List<Metric> metrics = metrics(pairs.get(0), true);
                for (final Metric metric : metrics)
                {
                    // A pass stands, because the levels of all looks together keep the promise.
                    if (!findings.containsKey(metric) || Verdict.PASS != findings.get(metric).verdict())
                    {
                        findings.put(metric, test(metric, pairs, isLast ? restLevel : EARLY_LEVEL, metrics.size()));
                    }
                }
                restLevel -= EARLY_LEVEL;
                final Decision decision = new Decision(budgets, List.copyOf(findings.values()),
                    metrics(pairs.get(0), false), pairs, new Control(controlsUs));
                if (isLast || Verdict.REGRESSION == decision.verdict() ||
                    decision.metricsWith(Verdict.INCONCLUSIVE).isEmpty())
                {
                    return decision;
                }
            }
        }
    }

    /** The metrics that both sides have, or those that only one has, such as a new benchmark. */
    private List<Metric> metrics(final Pair pair, final boolean isOfBoth)
    {
        final List<Metric> metrics = Stream.of(pair.baseline(), pair.candidate())
            .flatMap((sample) -> sample.metrics(kinds).stream()).distinct()
            .filter((metric) -> isOfBoth == (pair.baseline().has(metric) && pair.candidate().has(metric))).toList();
        if (isOfBoth && metrics.isEmpty())
        {
            throw new RunException("baseline and candidate have no benchmark in common: keep their names and modes");
        }
        return metrics;
    }

    /** Any metric can cause a false alarm, so they share that level. A pass needs all of them. */
    private Finding test(final Metric metric, final List<Pair> pairs, final double level, final int metricCount)
    {
        final double[] losses = Estimate.losses(pairs, metric);
        final double allowed = metric.loss(metric.limit(budgets.of(metric)));
        final double pWithin =
            SignFlipTest.pValue(allowed, Arrays.stream(losses).map((loss) -> allowed - loss).toArray());
        final double pWorse = SignFlipTest.pValue(allowed, losses);
        if (pWithin <= level)
        {
            return new Finding(metric, pWorse, pWithin, Verdict.PASS);
        }
        final boolean isWorse = pWorse <= level / metricCount && Estimate.centre(losses) > allowed / 2;
        return new Finding(metric, pWorse, pWithin, isWorse ? Verdict.REGRESSION : Verdict.INCONCLUSIVE);
    }
}
