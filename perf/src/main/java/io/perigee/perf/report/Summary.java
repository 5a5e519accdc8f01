package io.perigee.perf.report;

import io.perigee.perf.compare.ComparisonTable;
import io.perigee.perf.compare.Figure;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.MachineFacts;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.RunFacts;
import io.perigee.perf.scenario.Spread;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The top of a page: the result, and all that a reader needs to judge it.
 */
final class Summary
{
    private final Report report;

    Summary(final Report report)
    {
        this.report = report;
    }

    /** The lines under each heading. A heading without lines is left out. */
    Map<String, List<String>> rows()
    {
        final Map<String, List<String>> rows = new LinkedHashMap<>();
        rows.put("Result", report.sections().stream().flatMap((section) -> result(section).stream()).toList());
        rows.put("Checks", checks());
        rows.put("System", ofRuns(RunFacts::system));
        rows.put("Load", ofRuns((facts) -> (facts.messages() + " " + facts.clients()).strip()));
        rows.put("Storage", ofRuns(RunFacts::storage));
        rows.put("Network", ofRuns(RunFacts::network));
        rows.put("Differences", 1 == report.sides().size() ? List.of() : List.of(differences()));
        rows.put("Method", Stream.concat(bySide(this::method).stream(), report.notes().stream()).toList());
        rows.put("Date", ofMachines(MachineFacts::date));
        rows.put("Machine", ofMachines(MachineFacts::machine));
        rows.put("Software", ofMachines(MachineFacts::software));
        rows.values().removeIf(List::isEmpty);
        return rows;
    }

    private List<String> result(final Section section)
    {
        if (section.figures().isEmpty())
        {
            return List.of(section.heading() + ".");
        }
        final boolean isFullLoad = section.figures().contains(Figure.FULL_RATE);
        // At full load, latency is mostly a queue.
        final List<Figure> figures = (isFullLoad ? Stream.of(Figure.CATCH_UP) :
            Stream.of(Figure.CATCH_UP, Figure.P50, Figure.P99)).filter(section.figures()::contains).toList();
        final List<String> lines = new ArrayList<>();
        if (1 == section.sides().size())
        {
            lines.add(section.heading() + figures.stream()
                .map((figure) -> "; " + name(figure) + " " + value(section, 0, figure)).collect(Collectors.joining()) +
                ".");
        }
        else
        {
            lines.add(section.heading() + ":");
            Stream.concat(Stream.of(Figure.FULL_RATE, Figure.RATE)
                .filter((rate) -> section.figures().contains(rate) && !section.hasKeptRate()), figures.stream())
                .forEach((figure) -> lines.add(comparison(section, figure)));
        }
        if (!report.warnings(section, Warnings.Warning::fact).isEmpty())
        {
            lines.add("Read the warnings beside these figures below.");
        }
        return lines;
    }

    private static String comparison(final Section section, final Figure figure)
    {
        final MedianInterval ratio = section.ratio(figure);
        final List<String> sides = section.sides();
        final String verdict = null == ratio ? "" : "; " + (ratio.hasInterval() ?
            figure.verdict(ratio, sides.get(1), sides.get(0)) : "too few runs to say which is ahead");
        return "The " + name(figure) + " is " + value(section, 0, figure) + " with " + sides.get(0) + ", and " +
            value(section, 1, figure) + " with " + sides.get(1) + verdict + ".";
    }

    private static String name(final Figure figure)
    {
        return switch (figure)
        {
            case P50 -> "median latency (p50)";
            case P99 -> "p99 latency";
            case CATCH_UP -> "rate of a late subscription";
            default -> "rate";
        };
    }

    private static String value(final Section section, final int side, final Figure figure)
    {
        final double median = Spread.of(section.values(side, figure)).median();
        if (Double.isNaN(median))
        {
            return "not measured";
        }
        return figure.title().endsWith(", us") ? Section.time(median) : ComparisonTable.number(median) + " messages/s";
    }

    private List<String> checks()
    {
        final List<LoadResult> all =
            IntStream.range(0, report.sides().size()).mapToObj(this::runs).flatMap(List::stream).toList();
        final boolean isAlike = all.stream().map((run) -> checks(List.of(run)).replaceAll("[\\d,]", "")).distinct()
            .count() == 1 && report.failures().isEmpty();
        return isAlike ? Stream.of(checks(all)).filter((text) -> !text.isEmpty()).toList() :
            bySide((side) -> checks(runs(side)));
    }

    private static String checks(final List<LoadResult> runs)
    {
        final List<LoadResult> broken = runs.stream().filter(LoadResult::isBroken).toList();
        if (!broken.isEmpty())
        {
            return (1 == runs.size() ? "The run failed" : broken.size() + " of " + runs.size() + " runs failed") +
                ": " + broken.get(0).failure().lines().findFirst().orElse("").replaceFirst("[.:]$", "") +
                ". A failed run is not in the figures.";
        }
        if (runs.isEmpty() || !runs.stream().allMatch(LoadResult::hasBegun))
        {
            return "";
        }
        final String count = total(runs, "/sent");
        final String offsets = runs.stream().allMatch((run) -> run.json().path("offsetsChecked").asBoolean(false)) ?
            " Each acknowledged offset was checked too." : "";
        if (!new RunFacts(runs.get(0)).hasSubscribers())
        {
            return "All " + count + " messages after the warm-up were acknowledged as stored. No subscriber read " +
                "them back." + offsets;
        }
        // Apache's client keeps no order.
        final boolean isOrdered = !"rocketmq".equals(runs.get(0).json().at("/settings/api").asString(""));
        final String arrived = " arrived exactly once" + (isOrdered ? " and in order." : ".");
        if (runs.stream().noneMatch((run) -> new RunFacts(run).isPartlyRead()))
        {
            return "Every message was checked, and none was lost: all " + count + " messages after the warm-up" +
                arrived + offsets;
        }
        // A result without "due" has counted the other messages as received too.
        final String due = runs.stream().allMatch((run) -> run.json().has("due")) ?
            total(runs, "/due") + " were due at each subscription, and " + total(runs, "/received") :
            "a part was due at each subscription, and";
        return "Of the " + count + " messages after the warm-up, " + due + arrived +
            " The other messages were stored, but not read." + offsets;
    }

    private static String total(final List<LoadResult> runs, final String pointer)
    {
        return String.format(Locale.ROOT, "%,d", runs.stream().mapToLong((run) -> (long)run.number(pointer)).sum());
    }

    private String method(final int side)
    {
        final String counts = report.sections().stream().map((section) -> "" + section.allRuns().get(side).size())
            .distinct().collect(Collectors.joining(" or "));
        final String length = runs(side).isEmpty() ? "" : new RunFacts(runs(side).get(0)).length();
        final long unsteady = runs(side).stream().filter(LoadResult::isUnsteady).count();
        return length.isEmpty() ? "" : counts + ("1".equals(counts) ? " run of " : " runs of ") + length +
            (report.sections().size() > 1 ? ", for each load." : ".") + (0 == unsteady ? "" :
            (1 == runs(side).size() ? " It" : " " + unsteady + " of them") + " did not become steady.");
    }

    private String differences()
    {
        final List<String> loads = Stream.concat(Stream.of("Offered load"),
            report.sides().stream().map((side) -> String.join(" and ", side.runsByLoad().keySet()))).toList();
        final String differences = Stream
            .of(List.of(loads), Facts.settings(report.sides()), Facts.software(report.sides()))
            .flatMap(List::stream).filter((line) -> !line.get(1).equals(line.get(2)))
            .map((line) -> line.get(0) + ": " + line.get(1) + " against " + line.get(2) + ".")
            .collect(Collectors.joining(" "));
        return differences.isEmpty() ? "None: both sides have the same settings." : differences;
    }

    /** A run that has failed at its start lacks some facts, so one that has begun is better. */
    private List<String> ofRuns(final Function<RunFacts, String> fact)
    {
        return bySide((side) -> Stream.concat(runs(side).stream().filter(LoadResult::hasBegun), runs(side).stream())
            .findFirst().map(RunFacts::new).map(fact).orElse(""));
    }

    private List<String> ofMachines(final Function<MachineFacts, String> fact)
    {
        return bySide((side) -> fact.apply(new MachineFacts(report.sides().get(side).json().path("environment"))));
    }

    /** One line if the sides agree. */
    private List<String> bySide(final IntFunction<String> fact)
    {
        final List<String> texts = IntStream.range(0, report.sides().size()).mapToObj(fact).toList();
        final boolean isSame = 1 == texts.stream().distinct().count();
        return IntStream.range(0, isSame ? 1 : texts.size()).filter((side) -> !texts.get(side).isEmpty())
            .mapToObj((side) -> (isSame ? "" : report.sides().get(side).title() + ": ") + texts.get(side)).toList();
    }

    private List<LoadResult> runs(final int side)
    {
        return report.sections().stream().flatMap((section) -> section.allRuns().get(side).stream()).toList();
    }
}
