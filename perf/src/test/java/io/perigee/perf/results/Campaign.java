package io.perigee.perf.results;

import io.perigee.perf.compare.Figure;
import io.perigee.perf.scenario.MachineFacts;
import tools.jackson.databind.JsonNode;

import java.util.Comparator;
import java.util.List;

/** The result file of the published measurements. */
record Campaign(JsonNode json)
{
    /** A line of the README, beside the best peer of its row. */
    record Headline(String title, Line line)
    {
    }

    List<Headline> headlines()
    {
        return List.of(
            new Headline("Latency with placed threads, median", best("placed-latency", Figure.P50)),
            new Headline("Latency with placed threads, p99", best("placed-latency", Figure.P99)),
            new Headline("Messages with fsync, shared memory", best("durable", Figure.THOUSANDS)),
            new Headline("Messages with fsync, network", best("durable-udp", Figure.THOUSANDS)),
            new Headline("Messages to each of 50 subscribers", best("fan-out", Figure.THOUSANDS)),
            new Headline("Messages with fsync, Raft group of three", best("raft", Figure.THOUSANDS)));
    }

    /** A row that is missing or has failed cannot be published. */
    List<Line> lines(final String row)
    {
        final List<Line> lines =
            json.required("rows").valueStream().map(Line::new).filter((line) -> row.equals(line.row())).toList();
        if (lines.isEmpty() || lines.stream().anyMatch((line) -> !line.ratio().hasInterval()))
        {
            throw new IllegalStateException("the row " + row + " lacks pairs: run scripts/results measure again");
        }
        return lines;
    }

    String machine()
    {
        return new MachineFacts(json.required("environment")).sentence();
    }

    private Line best(final String row, final Figure figure)
    {
        return lines(row).stream().filter((line) -> figure == line.figure())
            .max(Comparator.comparingDouble(Line::peerStrength)).orElseThrow();
    }
}
