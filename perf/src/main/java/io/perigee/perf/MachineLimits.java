package io.perigee.perf;

import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Spread;
import io.perigee.perf.scenario.Workload;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Reports the limits of the machine, and compares Perigee with them, median with median.
 */
final class MachineLimits
{
    private final RigReport report;

    MachineLimits(final RigReport report)
    {
        this.report = report;
    }

    /**
     * Report an echo of raw Aeron, or Aeron Archive.
     *
     * @param latencies at a rate; null if they were not measured.
     * @param rates     as fast as the window allows; null if they were not measured.
     */
    void addAeron(final RunSeries latencies, final RunSeries rates)
    {
        final List<RunSeries> measured = Stream.of(latencies, rates).filter(Objects::nonNull).toList();
        final LoadSettings settings = measured.get(0).settings();
        final ObjectNode node = JsonNodeFactory.instance.objectNode().set("settings", settings.toJson());
        if (null != latencies)
        {
            if (latencies.hasLatency() && settings.isOpenLoop())
            {
                node.put("targetRate", settings.get(LoadKey.RATE))
                    .put("achievedRate", latencies.spread("/achievedRate").median());
            }
            node.set("latencyUs", latencies.medianLatencyJson());
            node.set("openLoop", latencies.summaryJson());
        }
        if (null != rates)
        {
            if (!rates.passed().isEmpty())
            {
                node.put("throughput", rates.spread("/throughput").median());
            }
            node.set("closedLoop", rates.summaryJson());
        }
        measured.forEach((series) -> node.withArray("/runs").addAll(series.resultsJson()));
        measured.forEach(report::addTable);
        report.addLimit(
            settings.get(LoadKey.CARRIER).name().toLowerCase(Locale.ROOT) +
            (null == settings.get(LoadKey.PEER) ? "Echo" : "Archive"),
            node.put("failed", measured.stream().anyMatch(RunSeries::isFailed)));
    }

    /** Report a measurement without an echo. */
    void addOther(final RunSeries series)
    {
        final LoadResult result = series.results().get(0);
        final Workload workload = series.settings().get(LoadKey.WORKLOAD);
        report.addLimit(workload.label(), result.json());
        report.addVerdict(series.isFailed());
        if (Workload.FORCE != workload || result.isFailed())
        {
            report.add("%s  %s", workload.label(), RunLine.of(result));
            return;
        }
        result.json().propertyNames().stream().filter((way) -> result.json().path(way).has("p50")).forEach((way) ->
            report.add("append and force %d B  %-33s %s", result.json().path("bytes").asInt(), way,
                RunLine.percentiles(result.json().path(way)).strip()));
    }

    /**
     * Report a limit, and compare the latencies of Perigee with it.
     *
     * @param limit an echo, or for acknowledgements the quickest way to make their bytes durable.
     */
    void compareLatency(final RunSeries series, final RunSeries limit)
    {
        if (limit.settings().get(LoadKey.WORKLOAD).isEcho())
        {
            addAeron(limit, null);
            LatencySummary.NAMES.forEach((name) -> compare(name, RunLine.label(name) + " times raw Aeron",
                series.spread("/latencyUs/" + name), limit.spread("/latencyUs/" + name)));
            return;
        }
        addOther(limit);
        final Spread p50 = series.spread("/latencyUs/p50");
        compare("p50", "p50 times the quickest append and force", p50, limit.spread("/bestP50Us"));
        compare("p50AtRate", "p50 times the quickest at the same rate, with a rest in between", p50,
            limit.spread("/bestAtRateP50Us"));
    }

    /** @param pageCache the records that fit the page cache which a new file gets in the same time. */
    void compareThroughput(final RunSeries series, final RunSeries echo, final RunSeries pageCache)
    {
        final Spread throughput = series.spread("/throughput");
        report.addLimit(Workload.PAGE_CACHE.label(), pageCache.summaryJson());
        compare("throughput", "times raw Aeron", throughput, echo.spread("/throughput"));
        compare("logPerPageCache", "times the page cache of a new file", throughput, pageCache.spread("/throughput"));
    }

    /** There is no ratio unless both sides have the figure. */
    private void compare(final String name, final String words, final Spread figure, final Spread limit)
    {
        final double ratio = figure.median() / limit.median();
        if (Double.isFinite(ratio))
        {
            report.addRatio(name, ratio);
            report.add("%s: %.3f", words, ratio);
        }
    }
}
