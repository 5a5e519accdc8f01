package io.perigee.perf.gate;

import io.perigee.perf.gate.Decision.Finding;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The decision rule. A metric passes when a test rejects "worse by the whole budget". Otherwise it is a regression when
 * a test rejects "no worse", and the estimate is nearer to the budget than to no loss. To demand proof that the budget
 * is exceeded would never find a loss of exactly the budget.
 */
final class Gate
{
    /** The levels add up to less than 1 %. The first is the least that 8 pairs can reach, 1 in 256. */
    private static final List<Look> LOOKS = List.of(new Look(8, 0.004), new Look(14, 0.001), new Look(20, 0.004));
    /** A control runs at the start, and after pair 2, 5, 8 and so on: also just before each look. */
    private static final int CONTROL_PERIOD = 3;

    private final List<Metric> metrics;
    private final double budget;

    /**
     * Create a gate.
     *
     * @param budget such as 0.1 for 10 %.
     */
    Gate(final List<Metric> metrics, final double budget)
    {
        this.metrics = metrics;
        this.budget = budget;
    }

    /** Take pairs in alternating order until a look is conclusive, or the last. */
    Decision decide(final Runs runs)
    {
        final List<Pair> pairs = new ArrayList<>();
        final List<Double> controlsUs = new ArrayList<>();
        runs.nextControlUs().ifPresent(controlsUs::add);
        Decision decision = null;
        for (final Look look : LOOKS)
        {
            while (pairs.size() < look.pairCount())
            {
                pairs.add(runs.nextPair(0 == pairs.size() % 2));
                if (0 == (pairs.size() + 1) % CONTROL_PERIOD)
                {
                    runs.nextControlUs().ifPresent(controlsUs::add);
                }
            }
            final List<Finding> findings = metrics.stream().map((metric) -> test(metric, pairs, look.level())).toList();
            decision = new Decision(budget, findings, pairs, new Control(controlsUs));
            if (Verdict.INCONCLUSIVE != decision.verdict())
            {
                break;
            }
        }
        return decision;
    }

    private Finding test(final Metric metric, final List<Pair> pairs, final double level)
    {
        final double[] losses = pairs.stream().mapToDouble((pair) -> metric.loss(pair.ratio(metric))).toArray();
        final double allowed = metric.loss(metric.limit(budget));
        final double pWithin =
            SignFlipTest.pValue(allowed, Arrays.stream(losses).map((loss) -> allowed - loss).toArray());
        if (Metric.P99 == metric)
        {
            // A tail is too noisy to prove that it is within any limit, so it has the benefit of the doubt.
            final double pGross =
                SignFlipTest.pValue(allowed, Arrays.stream(losses).map((loss) -> loss - allowed).toArray());
            final boolean needsPairs =
                pairs.size() < LOOKS.get(LOOKS.size() - 1).pairCount() && Estimate.centre(losses) > allowed;
            return new Finding(metric, pGross, pWithin,
                pGross <= level ? Verdict.REGRESSION : needsPairs ? Verdict.INCONCLUSIVE : Verdict.PASS);
        }

        // Any metric can cause a false alarm, so they share that level. A pass needs all of them.
        final long shares = metrics.stream().filter((other) -> Metric.P99 != other).count();
        final double pWorse = SignFlipTest.pValue(allowed, losses);
        final boolean isWorse = pWorse <= level / shares && Estimate.centre(losses) > allowed / 2;
        return new Finding(metric, pWorse, pWithin,
            pWithin <= level ? Verdict.PASS : isWorse ? Verdict.REGRESSION : Verdict.INCONCLUSIVE);
    }

    private record Look(int pairCount, double level)
    {
    }
}
