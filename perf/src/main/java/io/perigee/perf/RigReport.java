package io.perigee.perf;

import io.perigee.perf.process.TextFiles;
import io.perigee.perf.report.Report;
import io.perigee.perf.report.Results;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The report of a command, as a table and as JSON.
 */
final class RigReport
{
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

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

    /**
     * Print the report and write it to a file.
     *
     * @param environment  of the measurement.
     * @param isJson       whether to print JSON.
     * @param outDirectory for {@code result.json}; null for none.
     * @param out          to print to.
     * @return the exit code.
     */
    int finish(
        final ObjectNode environment, final boolean isJson, final Path outDirectory, final PrintStream out)
    {
        json.set("environment", environment);
        final String text = MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(json);
        if (null != outDirectory)
        {
            TextFiles.replace(outDirectory.resolve(Results.FILE), text + "\n");
            if (json.has("runs"))
            {
                TextFiles.replace(outDirectory.resolve(Report.PAGE), new Report(sides(), true).html());
            }
            lines.add("files: " + outDirectory.toAbsolutePath());
        }
        if (isJson)
        {
            out.println(text);
        }
        else
        {
            lines.forEach(out::println);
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
