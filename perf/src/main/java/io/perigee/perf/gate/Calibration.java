package io.perigee.perf.gate;

import io.perigee.perf.gate.Recording.Kind;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The error rates of the gate on one machine: its decisions about p50, on pairs that are drawn from a recording.
 */
public final class Calibration
{
    static final int DECISIONS = 10_000;

    private static final double MIN_FOUND = 0.9;
    private static final double MAX_ACCUSED = 0.01;
    private static final String ROW = "%-22s  %8s  %10s  %12s";

    private final Map<Case, int[]> verdictCounts = new LinkedHashMap<>();
    /** A fixed seed: the same recording gives the same rates. */
    private final SplittableRandom random = new SplittableRandom(0);
    private final Recording recording;

    /**
     * Resample the decisions.
     *
     * @throws IllegalArgumentException if the recording is too short.
     */
    public Calibration(final Recording recording)
    {
        this.recording = recording;

        resample(new Case(Kind.IDENTICAL, false));
        resample(new Case(Kind.DELAYED, false));
        resample(new Case(Kind.IDENTICAL, true));
        resample(new Case(Kind.DELAYED, true));
    }

    /** Whether the gate finds the delay in at least 90 % of its decisions, and accuses at most 1 % of the others. */
    public boolean isFit()
    {
        return share(Kind.DELAYED, Verdict.REGRESSION) >= MIN_FOUND &&
            share(Kind.IDENTICAL, Verdict.REGRESSION) <= MAX_ACCUSED;
    }

    public String table()
    {
        return String.join("\n",
            String.format(Locale.ROOT, "%d identical, %d delayed and %d control runs; budget and delay %.1f %% of p50",
            recording.samples(Kind.IDENTICAL).size(), recording.samples(Kind.DELAYED).size(),
                recording.samples(Kind.CONTROL).size(), 100 * recording.budget()),
            String.format(Locale.ROOT, "p50 %s; the delay changed it by %+.1f %%; noise of a pair %.1f %%",
            Metric.P50.format(Estimate.median(
            recording.samples(Kind.IDENTICAL).stream().mapToDouble((sample) -> sample.value(Metric.P50)))),
            100 * (delayedRatio() - 1), 100 * Estimate.noise(delayedLogRatios())),
            usableBudgets(),
            String.format(ROW, "CANDIDATE", Verdict.PASS, Verdict.REGRESSION, Verdict.INCONCLUSIVE),
            verdictCounts.keySet().stream().map(this::row).collect(Collectors.joining("\n")),
            String.format(Locale.ROOT, "%s: of %,d decisions each, at least 90 %% must find the delay, and at most " +
            "1 %% may accuse identical builds", isFit() ? "FIT" : "NOT FIT", DECISIONS));
    }

    double share(final Kind candidate, final Verdict verdict)
    {
        return share(new Case(candidate, false), verdict);
    }

    double share(final Case ofCase, final Verdict verdict)
    {
        return (double)verdictCounts.get(ofCase)[verdict.ordinal()] / DECISIONS;
    }

    /** The measured effect of the delay on p50. A delay can cost more or less than its length. */
    double delayedRatio()
    {
        return Math.exp(Estimate.centre(delayedLogRatios()));
    }

    /** The delay moves only p50 by a known amount, so the other metrics are described by their noise. */
    private String usableBudgets()
    {
        final List<Pair> pairs = recording.pairs(Kind.IDENTICAL, Kind.IDENTICAL, true);
        return "an unchanged build usually passes " + Runs.USUAL_PAIRS + " pairs with these budgets: " +
            Metric.STANDARD.stream().filter((metric) -> recording.metrics().contains(metric.kind()))
                .map((metric) -> metric.label() + " " +
                    Math.max(1, Advice.percent(metric, Estimate.losses(pairs, metric), Runs.USUAL_PAIRS)) + " %")
                .collect(Collectors.joining(", "));
    }

    private double[] delayedLogRatios()
    {
        final List<Pair> pairs = Stream.of(true, false)
            .flatMap((order) -> recording.pairs(Kind.IDENTICAL, Kind.DELAYED, order).stream()).toList();
        return Estimate.logRatios(pairs, Metric.P50);
    }

    private String row(final Case ofCase)
    {
        return String.format(ROW, Stream.concat(
            Stream.of(ofCase.candidate().name().toLowerCase(Locale.ROOT) + (ofCase.isSequence() ? ", in order" : "")),
            Arrays.stream(Verdict.values())
            .map((verdict) -> String.format(Locale.ROOT, "%.2f %%", 100 * share(ofCase, verdict)))).toArray());
    }

    private void resample(final Case ofCase)
    {
        final List<Pair> baselineFirst = recording.pairs(Kind.IDENTICAL, ofCase.candidate(), true);
        final List<Pair> candidateFirst = recording.pairs(Kind.IDENTICAL, ofCase.candidate(), false);
        if (baselineFirst.isEmpty() || candidateFirst.isEmpty())
        {
            throw new IllegalArgumentException("the recording has too few runs: continue it with --scenario");
        }

        final Gate gate = new Gate(List.of(Metric.P50.kind()), new Budgets(recording.budget(), Map.of()), random);
        final int[] counts = new int[Verdict.values().length];
        for (int i = 0; i < DECISIONS; i++)
        {
            final Runs runs = new DrawnRuns(baselineFirst, candidateFirst, ofCase.isSequence());
            counts[gate.decide(runs).verdict().ordinal()]++;
        }
        verdictCounts.put(ofCase, counts);
    }

    /**
     * A row of the table.
     *
     * @param candidate  the runs that play the candidate.
     * @param isSequence whether only the first pair is drawn, and the others follow it in the order of the recording.
     *                   This keeps a disturbance that lasts for many pairs, but gives few different decisions.
     */
    record Case(Kind candidate, boolean isSequence)
    {
    }

    /** Pairs are drawn with replacement and keep their order. */
    private final class DrawnRuns implements Runs
    {
        private final List<Pair> baselineFirst;
        private final List<Pair> candidateFirst;
        private final boolean isSequence;
        private int pairIndex;

        DrawnRuns(final List<Pair> baselineFirst, final List<Pair> candidateFirst, final boolean isSequence)
        {
            this.baselineFirst = baselineFirst;
            this.candidateFirst = candidateFirst;
            this.isSequence = isSequence;
            pairIndex = 2 * random.nextInt(baselineFirst.size());
        }

        @Override
        public Pair nextPair(final boolean isBaselineFirst)
        {
            final List<Pair> pairs = isBaselineFirst ? baselineFirst : candidateFirst;
            return pairs.get(isSequence ? pairIndex++ / 2 % pairs.size() : random.nextInt(pairs.size()));
        }
    }
}
