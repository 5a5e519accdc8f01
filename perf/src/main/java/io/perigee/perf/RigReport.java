package io.perigee.perf;

import io.perigee.perf.report.Report;
import io.perigee.perf.report.Results;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;

/**
 * The report of a command, as a table and as JSON.
 */
final class RigReport
{
    private final ObjectNode json = JsonNodeFactory.instance.objectNode();
    private final List<String> lines = new ArrayList<>();
    private boolean isFailed;

    /**
     * Add a limit of the machine.
     *
     * @param name such as {@code ipcEcho}.
     * @param node with its figures.
     */
    void addLimit(final String name, final ObjectNode node)
    {
        json.withObject("/limits").set(name, node);
    }

    void addRuns(final RunSeries series)
    {
        json.withArray("/runs").addAll(series.resultsJson());
        json.set("summary", series.summaryJson());
    }

    /**
     * Add the ratio of a figure to the limit of the machine.
     *
     * @param name  such as {@code p50}.
     * @param ratio of Perigee to the limit.
     */
    void addRatio(final String name, final double ratio)
    {
        json.withObject("/ratios").put(name, Math.round(ratio * 1000) / 1000.0);
    }

    /** Add the runs of the peer, and how Perigee compares with them. */
    void addPeer(final ObjectNode node)
    {
        json.set("peer", node);
    }

    /** Add lines to the table. */
    void addLines(final List<String> text)
    {
        lines.addAll(text);
    }

    /** Fail the command if something has failed. */
    void addVerdict(final boolean hasFailed)
    {
        isFailed |= hasFailed;
    }

    /** Print the report, save it, and return the exit code. */
    int finish(final RunOptions options)
    {
        json.set("environment", options.environment());
        options.print(String.join(System.lineSeparator(), lines), json);
        options.save(Results.FILE, json);
        if (json.has("runs"))
        {
            options.save(new Report(sides(), true));
        }
        return isFailed ? 1 : 0;
    }

    private List<Results> sides()
    {
        final Results own = new Results("Perigee", json);
        return !json.has("peer") ? List.of(own) : List.of(new Results(json.at("/peer/name").asString(),
            json.withObject("/peer").deepCopy().set("environment", json.path("environment"))), own);
    }
}
