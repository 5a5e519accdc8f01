package io.perigee.server.metrics;

import io.perigee.process.Shell;
import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Collects states of servers with the alerts that must fire in them, and has {@code promtool} evaluate the shipped
 * rules over these series. In a case, Prometheus scrapes one state for two minutes, and then the next one for six.
 * Its clock starts at 0.
 */
public final class AlertCases
{
    /** {@code scripts/test} names the program, so that it cannot skip the test. */
    private static final String PROMTOOL = System.getProperty("promtool", "promtool");
    private static final Path RULES = Path.of("..", "dist", "prometheus", "alerts.yml").toAbsolutePath();
    private static final String FIGURE_MISSING = "PerigeeFigureMissing";
    private static final String METRIC = "perigee_\\w+";
    private static final int MINUTES_BEFORE = 2;
    /** One more than the longest {@code for} of a rule. */
    private static final int MINUTES_AFTER = 6;
    /** Counters from minute 0 to 1450, by instance. The single gaps are a day and an hour before the end. */
    private static final Map<String, String> COUNTERS = Map.of(
        "gaps", "1x9 stale 1x1378 stale 1x59",
        "outage", "1x4 stale _x1414 1x30",
        "unseen", "0x4 stale _x1414 1x30",
        "new", "_x1420 1x30");

    /** The expressions by the names of their alerts. */
    private final Map<String, String> rules = new TreeMap<>();
    private final Set<String> covered = new TreeSet<>();
    private final List<Object> cases = new ArrayList<>();

    public AlertCases() throws IOException
    {
        final Map<String, List<Map<String, List<Map<String, Object>>>>> file = new Yaml().load(Files.readString(RULES));
        file.get("groups").forEach((group) -> group.get("rules")
            .forEach((rule) -> rules.put((String)rule.get("alert"), (String)rule.get("expr"))));
    }

    public static boolean canRun()
    {
        return null != System.getProperty("promtool") || Shell.has(PROMTOOL);
    }

    public Set<String> alerts()
    {
        return rules.keySet();
    }

    /** The alerts that fire in at least one case. */
    public Set<String> covered()
    {
        return covered;
    }

    /** Exactly these alerts must fire in the second state. Their names lack the prefix "Perigee". */
    public void add(final String name, final Scrape before, final Scrape after, final String... alerts)
    {
        final List<String> firing = Stream.of(alerts).map("Perigee"::concat).toList();
        covered.addAll(firing);
        add(name, before, after, "group by (alertname) (ALERTS{alertstate=\"firing\"})", "alertname", firing);
    }

    /**
     * Each metric that a rule reads is left out in turn, and an alert must report that.
     *
     * @param healthy has series of all these metrics.
     */
    public void addMissingFigures(final Scrape healthy)
    {
        final Map<String, String> others = new HashMap<>(rules);
        others.remove(FIGURE_MISSING);
        final List<String> metrics = List.copyOf(find(METRIC, others.values().toString()));
        final Map<String, Double> copies = new HashMap<>();
        for (final String metric : metrics)
        {
            final String labels = "lacks=\"" + metric + "\",instance=\"" + metric + " ";
            healthy.without(metric).values()
                .forEach((series, value) -> copies.put(series.replace("instance=\"", labels), value));
        }
        final Scrape all = new Scrape(copies);
        add("missing figures", all, all,
            "group by (lacks) (ALERTS{alertstate=\"firing\",alertname=\"" + FIGURE_MISSING + "\"})", "lacks", metrics);
    }

    /** Each rule for a counter must report what was counted lately, whichever scrapes have failed, and nothing else. */
    public void addScrapeGaps()
    {
        final List<Object> input = new ArrayList<>();
        final List<Object> checks = new ArrayList<>();
        rules.forEach((alert, rule) -> find("(?<=increase\\()" + METRIC, rule).forEach((metric) ->
        {
            final List<String> firing = new ArrayList<>(List.of("new", "unseen"));
            COUNTERS.forEach((instance, values) -> input.add(series(metric, instance, values)));
            if (rule.contains("group!="))
            {
                input.add(series(metric, "again", "1x4 stale _x1414 1x30"));
                input.add(series("up", "again", "1x1450"));
                firing.add("again");
            }
            checks.add(check(alert, "group by (instance) (ALERTS{alertname=\"" + alert + "\"})", 1450, "instance",
                firing));
        }));
        input.add(series("up", "gaps", "1x9 0 1x1378 0 1x59"));
        cases.add(Map.of("interval", "1m", "input_series", input, "promql_expr_test", checks));
    }

    public void assertAll(final Path directory) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("cases.yml"), new Yaml().dump(
            Map.of("rule_files", List.of(RULES.toString()), "evaluation_interval", "1m", "tests", cases)));

        final Shell.Result result =
            Shell.execute(List.of(PROMTOOL, "test", "rules", file.toString()), Duration.ofMinutes(2));
        assertEquals(0, result.exitCode(), result.output());
    }

    /** The distinct matches of a pattern. */
    public static Set<String> find(final String pattern, final String text)
    {
        final Set<String> found = new TreeSet<>();
        Pattern.compile(pattern).matcher(text).results().forEach((match) -> found.add(match.group()));
        return found;
    }

    private void add(
        final String name,
        final Scrape before,
        final Scrape after,
        final String query,
        final String label,
        final List<String> expected)
    {
        final Set<String> metrics = find("\\bup\\b|" + METRIC, rules.values().toString());
        final List<?> input = before.and(after).values().keySet().stream()
            .filter((series) -> metrics.contains(series.substring(0, series.indexOf('{'))))
            .map((series) -> Map.of("series", series, "values",
            (samples(before, series, MINUTES_BEFORE) + samples(after, series, MINUTES_AFTER)).strip()))
            .toList();
        cases.add(Map.of("interval", "1m", "input_series", input,
            "promql_expr_test", List.of(check(name, query, MINUTES_BEFORE + MINUTES_AFTER - 1, label, expected))));
    }

    private static Map<String, ?> check(
        final String name, final String query, final int minute, final String label, final List<String> expected)
    {
        final List<?> samples = expected.stream()
            .map((value) -> Map.of("labels", "{" + label + "=\"" + value + "\"}", "value", 1)).toList();
        // After a failure promtool prints the expression, but not the name of the case.
        return Map.of("expr", query + " # " + name, "eval_time", minute + "m", "exp_samples", samples);
    }

    private static Map<String, String> series(final String metric, final String instance, final String values)
    {
        return Map.of("values", values,
            "series", metric + "{job=\"perigee\",instance=\"" + instance + "\",group=\"risk\",kind=\"send\"}");
    }

    private static String samples(final Scrape scrape, final String series, final int count)
    {
        final Double value = scrape.values().get(series);
        return ((null == value ? "stale" : BigDecimal.valueOf(value).toPlainString()) + " ").repeat(count);
    }
}
