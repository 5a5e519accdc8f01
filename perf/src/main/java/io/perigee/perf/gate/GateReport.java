package io.perigee.perf.gate;

import io.perigee.perf.gate.Decision.Finding;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * A decision as a table, as Markdown, as JSON, and as a line of the history.
 */
public final class GateReport
{
    private static final List<String> COLUMNS =
        List.of("metric", "baseline", "candidate", "ratio", "99 % interval", "limit", "p worse", "p within", "verdict");
    private static final String ROW = "%-10s  %13s  %13s  %5s  %-14s  %5s  %7s  %8s  %s";

    private final Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final Map<Metric, Estimate> estimates = new EnumMap<>(Metric.class);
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
        final List<String> lines = new ArrayList<>(List.of(
            scenario + ": " + candidate + " against " + baseline, runs(),
            String.format(ROW, COLUMNS.toArray()).toUpperCase(Locale.ROOT)));
        decision.findings().forEach((finding) -> lines.add(String.format(ROW, cells(finding).toArray())));
        lines.add(decision.verdict() + ": " + reason());
        return String.join("\n", lines);
    }

    public String markdown()
    {
        final List<String> lines = new ArrayList<>(List.of(
            "## Performance gate, " + scenario + ": " + decision.verdict(), "",
            "Candidate `" + candidate + "` against baseline `" + baseline + "`: " + reason() + ".", "",
            runs() + ".", "",
            "| " + String.join(" | ", COLUMNS) + " |", "|---" + "|---:".repeat(COLUMNS.size() - 2) + "|---|"));
        decision.findings().forEach((finding) -> lines.add("| " + String.join(" | ", cells(finding)) + " |"));
        estimates.forEach((metric, estimate) ->
        {
            lines.addAll(List.of("", "```text"));
            lines.addAll(PairPlot.lines(decision.pairs(), metric, estimate, metric.limit(decision.budget())));
            lines.add("```");
        });
        return String.join("\n", lines) + "\n";
    }

    /** The summary, without single runs. */
    public ObjectNode historyJson()
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode()
            .put("time", time.toString()).put("scenario", scenario)
            .put("baseline", baseline).put("candidate", candidate).put("budget", decision.budget())
            .put("verdict", decision.verdict().name()).put("reason", reason())
            .put("pairCount", decision.pairs().size());
        final Control control = decision.control();
        if (!control.p50sUs().isEmpty())
        {
            json.putObject("control").put("p50Us", control.medianUs()).put("ratio", control.ratio())
                .put("moved", control.hasMoved(decision.budget()));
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
                .put("limit", metric.limit(decision.budget()))
                .put("pWorse", finding.pWorse()).put("pWithin", finding.pWithin())
                .put("verdict", finding.verdict().name());
            if (!control.p50sUs().isEmpty())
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
        return decision.pairs().size() + " pairs in alternating order; " + (control.p50sUs().isEmpty() ? "no control" :
            String.format(Locale.ROOT, "control (raw Aeron echo) %s, later half %+.1f %%",
            Metric.P50.format(control.medianUs()), 100 * (control.ratio() - 1)));
    }

    private String reason()
    {
        if (decision.control().hasMoved(decision.budget()))
        {
            return "the control moved by more than the budget, so the machine has changed; run the gate again";
        }
        final String metrics = String.join(", ", decision.metricsWith(decision.verdict()));
        return switch (decision.verdict())
        {
            case PASS -> "the change is within the budget";
            case REGRESSION -> "the candidate is worse in " + metrics + ", and not shown to be within the budget";
            case INCONCLUSIVE -> "the noise of " + metrics + " is too large for this budget; use a quieter machine, " +
                "longer runs or a larger budget";
        };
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
            String.format(Locale.ROOT, "%.2f", metric.limit(decision.budget())),
            String.format(Locale.ROOT, "%.4f", finding.pWorse()),
            String.format(Locale.ROOT, "%.4f", finding.pWithin()),
            finding.verdict().name());
    }

    private double median(final Metric metric, final Function<Pair, Sample> side)
    {
        return Estimate.median(decision.pairs().stream().map(side).mapToDouble((sample) -> sample.value(metric)));
    }
}
