package io.perigee.perf.gate;

import io.perigee.perf.gate.Decision.Finding;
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

/**
 * A decision as a table, as Markdown, as JSON, and as a line of the history.
 */
public final class GateReport
{
    private static final List<String> COLUMNS =
        List.of("metric", "baseline", "candidate", "ratio", "99 % interval", "limit", "p worse", "p within", "verdict");
    private static final String FIGURES = "s  %13s  %13s  %5s  %-14s  %5s  %7s  %8s  %s";

    private final Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final Map<Metric, Estimate> estimates = new LinkedHashMap<>();
    private final String scenario;
    private final String baseline;
    private final String candidate;
    private final Decision decision;

    GateReport(final String scenario, final String baseline, final String candidate, final Decision decision)
    {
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
        final String row =
            "%-" + estimates.keySet().stream().mapToInt((it) -> it.label().length()).reduce(10, Math::max) + FIGURES;
        final List<String> lines = new ArrayList<>(List.of(
            scenario + ": " + candidate + " against " + baseline,
            runs(),
            String.format(row, COLUMNS.toArray()).toUpperCase(Locale.ROOT)));
        decision.findings().forEach((finding) -> lines.add(String.format(row, cells(finding).toArray())));
        lines.add(decision.verdict() + ": " + reason());
        return String.join("\n", lines);
    }

    /** The line that GitHub Actions shows beside a pull request; empty after a pass. */
    public String annotation()
    {
        return Verdict.PASS == decision.verdict() ? "" : "::error title=Performance gate " + decision.verdict() + "::" +
            (scenario + ": " + reason()).replace("%", "%25").replaceAll("\\R", " ") + "\n";
    }

    public String markdown()
    {
        final List<String> lines = new ArrayList<>(List.of(
            "## Performance gate, " + scenario + ": " + decision.verdict(), "",
            "Candidate `" + candidate + "` against baseline `" + baseline + "`: " + reason() + ".", "",
            runs() + ".", "",
            "| " + String.join(" | ", COLUMNS) + " |", "|---" + "|---:".repeat(COLUMNS.size() - 2) + "|---|"));
        decision.findings().forEach((finding) -> lines.add(
            cells(finding).stream().map((cell) -> cell.replaceAll("[|<\\[*`\\\\]", "\\\\$0"))
                .collect(Collectors.joining(" | ", "| ", " |"))));
        lines.addAll(List.of("", "A small *p worse* shows a loss. A small *p within* shows that it is below the limit.",
            "", "<details><summary>All pairs</summary>"));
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

    private String reason()
    {
        final List<Metric> metrics = decision.metricsWith(decision.verdict());
        final List<String> reasons = switch (decision.verdict())
        {
            case PASS -> List.of("each metric is shown to be within its budget");
            case REGRESSION -> metrics.stream().map((metric) -> String.format(Locale.ROOT,
                "the candidate is worse in %s by %.0f %%, with a budget of %.0f %%", metric.label(),
                100 * Math.abs(estimates.get(metric).ratio() - 1), 100 * decision.budgets().of(metric))).toList();
            case INCONCLUSIVE -> metrics.stream().map((metric) -> Advice.of(decision, metric)).toList();
        };
        final List<String> parts = new ArrayList<>(reasons);
        if (Verdict.INCONCLUSIVE == decision.verdict() && decision.control().hasMoved(decision.budgets().general()))
        {
            parts.add("the control moved too, so the machine has changed");
        }
        final List<Metric> vanished = decision.vanished();
        if (!vanished.isEmpty())
        {
            parts.add("the candidate has no result for " + labels(vanished) + ", which has failed or was removed");
        }
        final List<Metric> added = decision.unmatched().stream().filter((it) -> !vanished.contains(it)).toList();
        if (!added.isEmpty())
        {
            parts.add("new, and not judged: " + labels(added));
        }
        return String.join("; ", parts);
    }

    private static String labels(final List<Metric> metrics)
    {
        return metrics.stream().map(Metric::label).collect(Collectors.joining(", "));
    }

    private List<String> cells(final Finding finding)
    {
        final Metric metric = finding.metric();
        final Estimate estimate = estimates.get(metric);
        return List.of(
            metric.label(),
            metric.format(median(metric, Pair::baseline)),
            metric.format(median(metric, Pair::candidate)),
            String.format(Locale.ROOT, "%.3f", estimate.ratio()),
            String.format(Locale.ROOT, "%.3f to %.3f", estimate.low(), estimate.high()),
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
