package io.perigee.perf.gate;

import io.perigee.perf.gate.Decision.Doubt;
import io.perigee.perf.gate.Decision.Finding;
import io.perigee.perf.scenario.MachineFacts;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A decision as a table, as Markdown, as JSON, and as a line of the history.
 */
public final class GateReport
{
    private static final List<String> COLUMNS =
        List.of("metric", "baseline", "candidate", "ratio", "99 % interval", "limit", "p worse", "p within", "verdict");
    /** Of those columns, in a terminal. */
    private static final List<Integer> LEFT_ALIGNED = List.of(0, 4, 8);

    private final Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final Map<Metric, Estimate> estimates = new LinkedHashMap<>();
    private final String scenario;
    private final String baseline;
    private final String candidate;
    private final Decision decision;
    private final String description;
    private final List<String> unsampled;

    /** @param description of the load, in sentences. */
    GateReport(
        final String scenario,
        final String baseline,
        final String candidate,
        final Decision decision,
        final String description)
    {
        this(scenario, baseline, candidate, decision, description, List.of());
    }

    /** @param unsampled the figures that were left out, because a side has only one value of them. */
    GateReport(
        final String scenario,
        final String baseline,
        final String candidate,
        final Decision decision,
        final String description,
        final List<String> unsampled)
    {
        this.unsampled = unsampled;
        this.description = description;
        this.scenario = scenario;
        this.baseline = baseline;
        this.candidate = candidate;
        this.decision = decision;
        decision.findings().stream().map(Finding::metric)
            .forEach((metric) -> estimates.put(metric, Estimate.of(decision.pairs(), metric)));
    }

    public int exitCode()
    {
        return decision.verdict().exitCode();
    }

    public String table()
    {
        final List<List<String>> rows = new ArrayList<>();
        rows.add(COLUMNS.stream().map((column) -> column.toUpperCase(Locale.ROOT)).toList());
        decision.findings().forEach((finding) -> rows.add(cells(finding, finding.metric().label())));
        final String format = IntStream.range(0, COLUMNS.size()).mapToObj((i) -> (LEFT_ALIGNED.contains(i) ?
            "%-" : "%") + rows.stream().mapToInt((row) -> row.get(i).length()).max().orElseThrow() + "s")
            .collect(Collectors.joining("  "));
        final List<String> lines =
            new ArrayList<>(List.of(scenario + ": " + candidate + " against " + baseline, runs()));
        rows.forEach((row) -> lines.add(String.format(format, row.toArray()).stripTrailing()));
        notes(Metric::label).forEach((note) -> lines.add("note: " + note));
        lines.add(decision.verdict() + ": " + reason());
        return String.join("\n", lines);
    }

    /** The line that GitHub Actions shows beside a pull request; empty after a pass. */
    public String annotation()
    {
        return Verdict.PASS == decision.verdict() ? "" : "::error title=Performance gate " + decision.verdict() + "::" +
            (scenario + ": " + reason()).replace("%", "%25").replaceAll("\\R", " ") + "\n";
    }

    /** @param machine that has run the pairs; null if it is unknown. */
    public String markdown(final MachineFacts machine)
    {
        final List<String> lines = new ArrayList<>(List.of(
            "## Performance gate, " + escape(scenario) + ": " + decision.verdict(), "",
            escape("Candidate " + candidate + " against baseline " + baseline + ": " + reason(Metric::title) + "."), "",
            escape((runs() + ". " + description).strip()), ""));
        if (null != machine)
        {
            lines.addAll(List.of(escape(machine.sentence()), ""));
        }
        lines.add("| " + String.join(" | ", COLUMNS) + " |");
        lines.add("|---" + "|---:".repeat(COLUMNS.size() - 2) + "|---|");
        decision.findings().forEach((finding) -> lines.add(cells(finding, finding.metric().title()).stream()
            .map(GateReport::escape).collect(Collectors.joining(" | ", "| ", " |"))));
        lines.add("");
        notes(Metric::title).forEach((note) -> lines.addAll(List.of(escape(note) + ".", "")));
        lines.addAll(List.of("A pair is one run of each build, and the figures are medians. The ratio is candidate / " +
            "baseline, and the limit is the ratio that uses up the budget. A small *p worse* shows a loss. A small " +
            "*p within* shows that it is below the limit.", "", "<details><summary>All pairs</summary>"));
        estimates.forEach((metric, estimate) ->
        {
            lines.addAll(List.of("", "```text"));
            lines.addAll(PairPlot.lines(decision.pairs(), metric, estimate, decision.limit(metric)));
            lines.add("```");
        });
        lines.addAll(List.of("", "</details>"));
        return String.join("\n", lines) + "\n";
    }

    /** The summary, without single runs. */
    public ObjectNode historyJson()
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode()
            .put("time", time.toString()).put("scenario", scenario)
            .put("baseline", baseline).put("candidate", candidate).put("budget", decision.budgets().general())
            .put("verdict", decision.verdict().name()).put("reason", reason())
            .put("pairCount", decision.pairs().size());
        final Control control = decision.control();
        if (!control.p50sUs().isEmpty())
        {
            json.putObject("control").put("p50Us", control.medianUs()).put("ratio", control.ratio())
                .put("moved", control.hasMoved(decision.budgets().general()));
        }
        final ObjectNode metrics = json.putObject("metrics");
        for (final Finding finding : decision.findings())
        {
            final Metric metric = finding.metric();
            final Estimate estimate = estimates.get(metric);
            final double value = median(metric, Pair::candidate);
            final ObjectNode node = metrics.putObject(metric.key())
                .put("baseline", median(metric, Pair::baseline)).put("candidate", value)
                .put("ratio", estimate.ratio()).put("low", estimate.low()).put("high", estimate.high())
                .put("budget", decision.budgets().of(metric)).put("limit", decision.limit(metric))
                .put("pWorse", finding.pWorse()).put("pWithin", finding.pWithin())
                .put("verdict", finding.verdict().name());
            if (!note(finding).isEmpty())
            {
                node.put("note", note(finding));
            }
            if (!control.p50sUs().isEmpty() && (Metric.THROUGHPUT == metric || " us".equals(metric.unit())))
            {
                node.put("timesControl", (Metric.THROUGHPUT == metric ? 1e6 / value : value) / control.medianUs());
            }
        }
        return json;
    }

    /** The summary with all runs. */
    public ObjectNode json()
    {
        final ObjectNode json = historyJson();
        final ArrayNode pairs = json.putArray("pairs");
        for (final Pair pair : decision.pairs())
        {
            final ObjectNode node = pairs.addObject();
            pair.baseline().addTo(node.putObject("baseline"));
            pair.candidate().addTo(node.putObject("candidate"));
        }
        final ArrayNode controls = json.putArray("controlP50sUs");
        decision.control().p50sUs().forEach(controls::add);
        return json;
    }

    private String runs()
    {
        final Control control = decision.control();
        return decision.pairs().size() + " pairs" + (control.p50sUs().isEmpty() ? "" :
            String.format(Locale.ROOT, "; control (raw Aeron echo) %s, later half %+.1f %%",
            Metric.P50.format(control.medianUs()), 100 * (control.ratio() - 1)));
    }

    /** The metrics with the same note share a line. */
    private List<String> notes(final Function<Metric, String> names)
    {
        final Map<String, String> labelsByNote = new LinkedHashMap<>();
        decision.findings().stream().filter((finding) -> !note(finding).isEmpty()).forEach((finding) ->
            labelsByNote.merge(note(finding), names.apply(finding.metric()), (first, next) -> first + ", " + next));
        return labelsByNote.entrySet().stream().map((entry) -> entry.getValue() + ": " + entry.getKey()).toList();
    }

    private String note(final Finding finding)
    {
        return Advice.note(decision, finding, estimates.get(finding.metric()));
    }

    /** Names of builds and benchmarks stay text in Markdown. */
    private static String escape(final String text)
    {
        return text.replaceAll("[|<\\[*_`~&$\\\\]", "\\\\$0").replaceAll("\\R", " ");
    }

    private String reason()
    {
        return reason(Metric::label);
    }

    private String reason(final Function<Metric, String> names)
    {
        final List<Metric> metrics = decision.metricsWith(decision.verdict());
        final List<String> reasons = switch (decision.verdict())
        {
            case PASS -> List.of(decision.metricsWith(Verdict.INCONCLUSIVE).isEmpty() ?
                "each metric is shown to be within its budget" :
                "each required metric is shown to be within its budget, and no other shows a loss");
            case REGRESSION -> metrics.stream().map((metric) -> String.format(Locale.ROOT,
                "the candidate is worse in %s by %.0f %%, with a budget of %.0f %%", names.apply(metric),
                100 * Math.abs(estimates.get(metric).ratio() - 1), 100 * decision.budgets().of(metric))).toList();
            case INCONCLUSIVE ->
                decision.findingsWith(Doubt.STRONG).stream().map((finding) -> Advice.of(decision, finding)).toList();
        };
        final List<String> parts = new ArrayList<>(reasons);
        if (Verdict.INCONCLUSIVE == decision.verdict() && decision.control().hasMoved(decision.budgets().general()))
        {
            parts.add("the control moved too, so the machine has changed");
        }
        final List<Metric> vanished = decision.vanished();
        if (!vanished.isEmpty())
        {
            final boolean isOfCandidate =
                decision.pairs().stream().anyMatch((pair) -> !vanished.stream().allMatch(pair.candidate()::has));
            parts.add((isOfCandidate ? "the candidate" : "a run of the baseline") + " has no result for " +
                labels(vanished) + ", which has failed or was removed");
        }
        final Map<Boolean, List<Metric>> unjudged = decision.unjudged().stream().collect(Collectors.partitioningBy(
            (metric) -> decision.pairs().stream().noneMatch((pair) -> pair.baseline().has(metric))));
        unjudged.forEach((isNew, unmatched) ->
        {
            if (!unmatched.isEmpty())
            {
                parts.add((isNew ? "new" : "missing in some runs") + ", and not judged: " + labels(unmatched));
            }
        });
        if (!unsampled.isEmpty())
        {
            parts.add("saved only once for all forks, and not judged: " + String.join(", ", unsampled));
        }
        return String.join("; ", parts);
    }

    private static String labels(final List<Metric> metrics)
    {
        return metrics.stream().map(Metric::label).collect(Collectors.joining(", "));
    }

    private List<String> cells(final Finding finding, final String label)
    {
        final Metric metric = finding.metric();
        final Estimate estimate = estimates.get(metric);
        return List.of(
            label,
            metric.format(median(metric, Pair::baseline)),
            metric.format(median(metric, Pair::candidate)),
            Estimate.format(estimate.ratio()),
            Estimate.format(estimate.low()) + " to " + Estimate.format(estimate.high()),
            String.format(Locale.ROOT, "%.2f", decision.limit(metric)),
            String.format(Locale.ROOT, "%.4f", finding.pWorse()),
            String.format(Locale.ROOT, "%.4f", finding.pWithin()),
            finding.verdict().name());
    }

    private double median(final Metric metric, final Function<Pair, Sample> side)
    {
        return Estimate.median(decision.pairs().stream().map(side).mapToDouble((sample) -> sample.value(metric)));
    }
}
