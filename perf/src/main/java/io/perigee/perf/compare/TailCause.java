package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.Spread;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The largest cause of a long tail in the runs of one side, and the step that helps against it.
 *
 * @param fact   a sentence.
 * @param advice the end of a sentence.
 */
public record TailCause(String fact, String advice)
{
    /** A tail is long if the p99 is so many times the median. */
    private static final double LONG_TAIL = 10;
    /** With less time in all, the causes cannot delay one message in a hundred. */
    private static final double MIN_MS_PER_SECOND = 5;
    private static final String PLACE = "give the threads that carry messages their own cores, with --placed";

    private enum Kind
    {
        COMPILERS("the JIT compilers", Figure.SERVER_COMPILERS, Figure.LOAD_COMPILERS),
        PAUSES("collections and other pauses of the JVM", Figure.SERVER_PAUSES, Figure.LOAD_PAUSES),
        THREADS("the background threads of servers and clients", Figure.SERVER_THREADS, Figure.LOAD_THREADS),
        MACHINE("other programs, the kernel and the hypervisor", Figure.MACHINE);

        private final String title;
        private final List<Figure> figures;

        Kind(final String title, final Figure... figures)
        {
            this.title = title;
            this.figures = List.of(figures);
        }

        double msOf(final List<LoadResult> runs)
        {
            return median(runs,
                (run) -> figures.stream().mapToDouble((figure) -> figure.of(run)).filter(Double::isFinite).sum());
        }
    }

    /** Empty if the tail is short, or the runs have not measured its causes. */
    public static Optional<TailCause> of(final List<LoadResult> all)
    {
        final List<LoadResult> runs = all.stream().filter((run) -> run.json().has("tail") && !run.isBroken()).toList();
        if (runs.isEmpty() || !(median(runs, (run) -> Figure.P99.of(run) / Figure.P50.of(run)) >= LONG_TAIL))
        {
            return Optional.empty();
        }

        // Placement keeps the compilers and the other threads off the cores of the messages.
        final boolean isPlaced = runs.get(0).json().at("/settings/placed").asBoolean(false);
        final List<Kind> kinds = isPlaced ? List.of(Kind.PAUSES, Kind.MACHINE) : List.of(Kind.values());
        final double totalMs = kinds.stream().mapToDouble((kind) -> kind.msOf(runs)).sum();
        if (totalMs < MIN_MS_PER_SECOND)
        {
            return Optional.of(new TailCause("The tail is long, although little else had the cores.",
                "check the disk and the network with 'perf limits'"));
        }

        final Kind largest = kinds.stream().max(Comparator.comparingDouble((kind) -> kind.msOf(runs))).orElseThrow();
        return Optional.of(new TailCause("The largest cause of the tail is probably " + largest.title + ", with " +
            ComparisonTable.number(largest.msOf(runs)) + " of the " + ComparisonTable.number(totalMs) +
            " ms in each second in which other work had a core.", advice(largest, isPlaced, runs)));
    }

    private static String advice(final Kind kind, final boolean isPlaced, final List<LoadResult> runs)
    {
        final boolean isStolen = 2e3 * median(runs, (run) -> run.number("/stolenCores")) > Kind.MACHINE.msOf(runs);
        return switch (kind)
        {
            case COMPILERS -> "warm up for longer, with --warmup auto";
            case PAUSES -> "allocate less, or choose a collector with short pauses in --jvm-options";
            case THREADS -> PLACE;
            case MACHINE -> isStolen ? "use a machine whose cores are not shared with other guests" :
                isPlaced ? "keep other programs and interrupts off the hot cores" : PLACE;
        };
    }

    private static double median(final List<LoadResult> runs, final ToDoubleFunction<LoadResult> figure)
    {
        return Spread.of(runs.stream().mapToDouble(figure).toArray()).median();
    }
}
