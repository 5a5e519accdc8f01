package io.perigee.perf.gate;

import io.perigee.perf.gate.Decision.Doubt;
import io.perigee.perf.gate.Decision.Finding;
import io.perigee.process.RunException;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The decision rule, which is the same for every metric. A metric passes when a test rejects "worse by its whole
 * budget". Otherwise it is a regression when a test rejects "no worse", and the estimate is nearer to the budget than
 * to no loss. To demand proof that the budget is exceeded would never find a loss of exactly the budget.
 * <p>
 * The gate passes when all {@linkplain Metric#isRequired required} metrics do, and no other one looks worse.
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
    /** The metrics that are not required share a ninth of each level, so that false alarms stay within 1 %. */
    private static final int FURTHER_PARTS = 9;
    /** A metric that is not required gets further pairs if it looks worse at this level. */
    private static final double SUSPECT_LEVEL = 0.02;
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

    /** The pairs with which the last look can show a regression, if its level has so many parts. */
    static int leastPairs(final int parts)
    {
        final double level = TOTAL_LEVEL - LOOKS.size() * EARLY_LEVEL;
        return Math.max(MIN_PAIRS, (int)Math.ceil(Math.log(parts / level) / Math.log(2)));
    }

    /** Take pairs until a look is conclusive, or the last. */
    Decision decide(final Runs runs)
    {
        final List<Pair> pairs = new ArrayList<>();
        final List<Double> controlsUs = new ArrayList<>();
        runs.nextControlUs().ifPresent(controlsUs::add);
        final Map<Metric, Finding> findings = new HashMap<>();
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
                final Decision decision =
                    look(pairs, findings, isLast ? restLevel : EARLY_LEVEL, new Control(controlsUs));
                restLevel -= EARLY_LEVEL;
                if (isLast || decision.isFinal())
                {
                    return decision;
                }
            }
        }
    }

    /** @param findings of the earlier looks, which this one updates. */
    private Decision look(
        final List<Pair> pairs, final Map<Metric, Finding> findings, final double level, final Control control)
    {
        // Nearly all runs have the same figures as the first one, and need no list of their own.
        final Sample first = pairs.get(0).baseline();
        final List<Metric> all = pairs.stream().flatMap((pair) -> Stream.of(pair.baseline(), pair.candidate()))
            .filter((sample) -> sample == first || !sample.hasMetricsOf(first))
            .flatMap((sample) -> sample.metrics(kinds).stream()).distinct().toList();
        final List<Metric> common =
            all.stream().filter((metric) -> pairs.stream().allMatch((pair) -> pair.has(metric))).toList();
        final int requiredCount = (int)common.stream().filter((metric) -> metric.isRequired(kinds)).count();
        if (0 == requiredCount)
        {
            throw new RunException("baseline and candidate have no benchmark in common: keep their names and modes");
        }
        for (final Metric metric : common)
        {
            // A pass stands, because the levels of all looks together keep the promise.
            if (!findings.containsKey(metric) || Verdict.PASS != findings.get(metric).verdict())
            {
                findings.put(metric, test(metric, pairs, level,
                    metric.isRequired(kinds) ? requiredCount : FURTHER_PARTS * (common.size() - requiredCount)));
            }
        }
        final Map<Boolean, List<Metric>> lacking = all.stream().filter((metric) -> !common.contains(metric))
            .collect(Collectors.partitioningBy((metric) ->
                metric.isRequired(kinds) && pairs.stream().anyMatch((pair) -> pair.baseline().has(metric))));
        return new Decision(budgets, common.stream().map(findings::get).toList(), lacking.get(true), lacking.get(false),
            pairs, control);
    }

    /** Any metric can cause a false alarm, so each has only a part of that level. A pass needs the required ones. */
    private Finding test(final Metric metric, final List<Pair> pairs, final double level, final int parts)
    {
        final double[] losses = Estimate.losses(pairs, metric);
        final double allowed = metric.loss(metric.limit(budgets.of(metric)));
        final double pWithin =
            SignFlipTest.pValue(allowed, Arrays.stream(losses).map((loss) -> allowed - loss).toArray());
        final double pWorse = SignFlipTest.pValue(allowed, losses);
        if (pWithin <= level)
        {
            return new Finding(metric, pWorse, pWithin, level, parts, Verdict.PASS, Doubt.NONE);
        }
        final boolean looksWorse = pWorse <= SUSPECT_LEVEL && Estimate.centre(losses) > allowed / 2;
        if (looksWorse && pWorse <= level / parts)
        {
            return new Finding(metric, pWorse, pWithin, level, parts, Verdict.REGRESSION, Doubt.NONE);
        }
        // Few pairs cannot reach a small level, so a loss in all of them counts too.
        final double strongLevel = Math.max(TOTAL_LEVEL * FURTHER_PARTS / parts, Math.pow(2, -pairs.size()));
        Doubt doubt = looksWorse ? Doubt.SLIGHT : Doubt.NONE;
        if (metric.isRequired(kinds) || looksWorse && pWorse <= strongLevel)
        {
            doubt = Doubt.STRONG;
        }
        return new Finding(metric, pWorse, pWithin, level, parts, Verdict.INCONCLUSIVE, doubt);
    }
}
