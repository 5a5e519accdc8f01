package io.perigee.perf.results;

import io.perigee.perf.compare.ComparisonTable;
import io.perigee.perf.compare.Figure;
import io.perigee.perf.scenario.MachineFacts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Fills the parts of a page between the comments {@code results: WORDS} and {@code end of results}. The words are
 * {@code headlines}, {@code machine}, or names of rows.
 */
final class ResultTables
{
    private static final Pattern PART =
        Pattern.compile("(<!-- results: (.+?) -->\n).*?(<!-- end of results -->)", Pattern.DOTALL);
    private static final List<Figure> FIGURES = List.of(
        Figure.P50, Figure.P90, Figure.P99, Figure.P999, Figure.CORES, Figure.THOUSANDS, Figure.CATCH_UP,
        Figure.DELIVERY_CPU);

    private ResultTables()
    {
    }

    static String fill(final String page, final Campaign campaign)
    {
        return PART.matcher(page).replaceAll((part) -> Matcher.quoteReplacement(
            part.group(1) + "\n" + String.join("\n", text(part.group(2), campaign)) + "\n\n" + part.group(3)));
    }

    /** The names of the rows whose tables the page has. */
    static List<String> rows(final String page)
    {
        return PART.matcher(page).results().flatMap((part) -> Stream.of(part.group(2).split(" ")))
            .filter((word) -> !"headlines".equals(word) && !"machine".equals(word)).toList();
    }

    private static List<String> text(final String words, final Campaign campaign)
    {
        return switch (words)
        {
            case "headlines" -> headlines(campaign);
            case "machine" -> List.of(campaign.machine().split("(?<=\\.) (?=Machine|Software)"));
            default -> details(words.split(" "), campaign);
        };
    }

    private static List<String> headlines(final Campaign campaign)
    {
        final List<String> table = new ArrayList<>(List.of(
            "| figure | conditions | Perigee | peer | its figure | ahead |", "|---|---|---:|---|---:|---|"));
        for (final Campaign.Headline headline : campaign.headlines())
        {
            final Line line = headline.line();
            table.add(cells(headline.title(), headline.conditions(), line.text(line.perigee().median()),
                line.peerName(), line.text(line.peer().median()), line.ahead()));
        }
        table.addAll(measuredLater(campaign.headlines().stream().map(Campaign.Headline::line),
            Line::label, (facts) -> "Measured on " + facts.date() +
            ", with version " + facts.environment().path("version").asString() + "."));
        return table;
    }

    private static List<String> details(final String[] rows, final Campaign campaign)
    {
        final List<String> table = new ArrayList<>(List.of(
            "| row | figure | Perigee | peer | its figure | ratio | pairs | ahead |",
            "|---|---|---:|---|---:|---:|---:|---|"));
        Stream.of(rows)
            .flatMap((row) -> campaign.lines(row).stream()
                .sorted(Comparator.comparing(Line::peerName).thenComparing((line) -> FIGURES.indexOf(line.figure()))))
            .forEach((line) -> table.add(cells("`" + line.row() + "`", line.title() + ", " + line.unit(),
                ComparisonTable.spread(line.perigee()), line.peerName(), ComparisonTable.spread(line.peer()),
                ComparisonTable.ratio(line.ratio()), Integer.toString(line.pairs()), line.ahead())));
        table.addAll(measuredLater(
            Stream.of(rows).map(campaign::lines).flatMap(List::stream), Line::label, MachineFacts::sentence));
        return table;
    }

    /** A paragraph for each later measurement among some lines. */
    private static List<String> measuredLater(
        final Stream<Line> lines, final Function<Line, String> names, final Function<MachineFacts, String> sentences)
    {
        final Map<String, Set<String>> namesByText = new LinkedHashMap<>();
        lines.forEach((line) -> line.ownFacts().map(sentences).ifPresent((text) ->
            namesByText.computeIfAbsent(text, (unused) -> new LinkedHashSet<>()).add(names.apply(line))));
        return namesByText.entrySet().stream().flatMap((entry) -> Stream.of("", String.join(", ", entry.getValue()) +
            ": " + entry.getKey().replaceFirst("^M", "m").replaceAll("(?<=\\.) (?=Machine|Software)", "\n"))).toList();
    }

    private static String cells(final String... cells)
    {
        return "| " + String.join(" | ", cells) + " |";
    }
}
