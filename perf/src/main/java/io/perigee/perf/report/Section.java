package io.perigee.perf.report;

import io.perigee.perf.compare.ComparisonTable;
import io.perigee.perf.compare.Figure;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Spread;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The runs of one or two sides at one load.
 *
 * @param load     in words.
 * @param sides    their titles.
 * @param allRuns  of each side, the failed ones too.
 * @param isPaired whether runs with the same index are a pair.
 */
record Section(String load, List<String> sides, List<List<LoadResult>> allRuns, boolean isPaired)
{
    private static final double MICROS_PER_MILLI = 1_000;
    private static final List<Figure> FIGURES = List.of(Figure.RATE, Figure.FULL_RATE, Figure.CATCH_UP, Figure.P50,
        Figure.P90, Figure.P99, Figure.P999, Figure.P9999, Figure.MAX, Figure.FIRST_READER_P50,
        Figure.FIRST_READER_P99, Figure.LAST_READER_P50, Figure.LAST_READER_P99, Figure.ACK_P50, Figure.ACK_P99,
        Figure.SLAVE_LAG_P50, Figure.SLAVE_LAG_P99, Figure.SERVER_CPU, Figure.DELIVERY_CPU, Figure.LOAD_CPU,
        Figure.SERVER_CALLS, Figure.LOAD_CALLS, Figure.SERVER_WAKE_UPS, Figure.LOAD_WAKE_UPS, Figure.UDP_SENDS,
        Figure.LOG_BYTES, Figure.FORCES, Figure.ALLOCATED, Figure.SERVER_COMPILERS, Figure.SERVER_PAUSES,
        Figure.SERVER_THREADS, Figure.LOAD_COMPILERS, Figure.LOAD_PAUSES, Figure.LOAD_THREADS, Figure.MACHINE);

    /** The runs that count, of each side. A pair counts only as a whole. */
    List<List<LoadResult>> runs()
    {
        return allRuns.stream().map((side) -> IntStream.range(0, side.size())
            .filter((i) -> (isPaired ? allRuns : List.of(side)).stream()
                .allMatch((other) -> i < other.size() && !other.get(i).isBroken()))
            .mapToObj(side::get).toList()).toList();
    }

    /** The load, after the measured rate of each side unless that is the offered one. */
    String heading()
    {
        final boolean isAtRate = allRuns.get(0).get(0).json().at("/settings/rate").asLong(0) > 0;
        final String offered = (isAtRate ? "offered: " : "") +
            load.replaceAll("window ([\\d,]*\\d)", "up to $1 in flight");
        if (figures().isEmpty())
        {
            return "Nothing was measured (" + offered + ")";
        }
        if (hasKeptRate() || !figures().contains(Figure.RATE) && !figures().contains(Figure.FULL_RATE))
        {
            return load;
        }
        return IntStream.range(0, sides.size())
            .mapToObj((i) -> DoubleStream.concat(
                DoubleStream.of(values(i, Figure.RATE)), DoubleStream.of(values(i, Figure.FULL_RATE))).toArray())
            .map((rates) -> 0 == rates.length ? "no" : ComparisonTable.number(Spread.of(rates).median()))
            .collect(Collectors.joining(" and ")) + " messages/s measured (" + offered + ")";
    }

    /** Whether the median run of each side has reached an offered rate. */
    boolean hasKeptRate()
    {
        return runs().stream().allMatch((side) -> Spread.of(side.stream()
            .mapToDouble((run) -> Math.abs(Figure.RATE.of(run) / run.number("/targetRate") - 1)).toArray())
            .median() <= LoadResult.RATE_TOLERANCE);
    }

    static String time(final double micros)
    {
        return micros < MICROS_PER_MILLI ?
            ComparisonTable.number(micros) + " us" : ComparisonTable.number(micros / MICROS_PER_MILLI) + " ms";
    }

    /** Those that a side has measured. */
    List<Figure> figures()
    {
        return FIGURES.stream()
            .filter((figure) -> IntStream.range(0, sides.size()).anyMatch((i) -> values(i, figure).length > 0))
            .toList();
    }

    double[] values(final int side, final Figure figure)
    {
        return runs().get(side).stream().mapToDouble(figure::of).filter(Double::isFinite).toArray();
    }

    /** Of the second side to the first; null unless both have the figure. */
    MedianInterval ratio(final Figure figure)
    {
        final double[] first = values(0, figure);
        final double[] second = sides.size() > 1 ? values(1, figure) : new double[0];
        if (0 == first.length || 0 == second.length)
        {
            return null;
        }
        if (!isPaired || first.length != second.length)
        {
            return MedianInterval.ofRatio(second, first);
        }
        final double[] ratios =
            IntStream.range(0, first.length).mapToDouble((i) -> MedianInterval.ratio(second[i], first[i])).toArray();
        return tookTurns() ? MedianInterval.ofTurns(ratios) : MedianInterval.of(ratios);
    }

    /** Whether the sides took turns with each other. Two saved results may each have had another partner. */
    boolean tookTurns()
    {
        return isPaired && allRuns.get(0).stream().anyMatch(LoadResult::tookTurns);
    }

    /** A line of headings, and one for each figure. */
    List<List<String>> table()
    {
        final boolean isTwoSided = sides.size() > 1;
        final List<List<String>> lines = new ArrayList<>();
        lines.add(new ArrayList<>(List.of("")));
        lines.get(0).addAll(sides);
        lines.get(0).addAll(isTwoSided ? List.of("ratio", "") : List.of());
        for (final Figure figure : figures())
        {
            final boolean isInMs = figure.title().endsWith(", us") && IntStream.range(0, sides.size())
                .noneMatch((i) -> Spread.of(values(i, figure)).median() < MICROS_PER_MILLI);
            final List<String> cells = new ArrayList<>();
            cells.add(isInMs ? figure.label().replace(", us", ", ms") : figure.label());
            IntStream.range(0, sides.size()).mapToObj((i) -> values(i, figure))
                .map((values) -> DoubleStream.of(values).map((it) -> isInMs ? it / MICROS_PER_MILLI : it).toArray())
                .forEach((values) -> cells.add(0 == values.length ? "-" : ComparisonTable.spread(Spread.of(values))));
            final MedianInterval ratio = ratio(figure);
            if (isTwoSided)
            {
                cells.addAll(null == ratio ? List.of("", "") :
                    List.of(ComparisonTable.ratio(ratio), figure.verdict(ratio, sides.get(1), sides.get(0))));
            }
            lines.add(cells);
        }
        return lines;
    }

    String caption()
    {
        final String ratio = 1 == sides.size() ? "" : " The ratio is " + sides.get(1) + " / " + sides.get(0);
        if (runs().stream().allMatch((side) -> 1 == side.size()))
        {
            return "One run shows no spread." + (ratio.isEmpty() ? "" : ratio + ".");
        }
        final String counts = runs().stream().map((side) -> String.valueOf(side.size())).distinct()
            .collect(Collectors.joining(" and "));
        final boolean hasInterval =
            figures().stream().map(this::ratio).anyMatch((each) -> null != each && each.hasInterval());
        return "Medians of " + counts + " runs, with the lowest and the highest." + (ratio.isEmpty() ? "" : ratio +
            (hasInterval ? ", with its 90 % confidence interval. A side is ahead if that interval excludes 1." :
            ". An interval needs " + (isPaired ? (tookTurns() ? 3 : 5) + " pairs." : "3 runs of each side.")));
    }
}
