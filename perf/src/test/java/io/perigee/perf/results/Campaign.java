package io.perigee.perf.results;

import io.perigee.perf.compare.Figure;
import io.perigee.perf.scenario.MachineFacts;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The result file of the published measurements. */
record Campaign(JsonNode json)
{
    /** A line of the README, beside the best peer of its row. */
    record Headline(String title, String conditions, Line line)
    {
    }

    List<Headline> headlines()
    {
        final String placed = "shared memory, pinned threads, no fsync";
        return List.of(
            new Headline("Median latency", placed, best("placed-latency", Figure.P50)),
            new Headline("p99 latency", placed, best("placed-latency", Figure.P99)),
            new Headline("Durable throughput", "shared memory, fsync", best("durable", Figure.THOUSANDS)),
            new Headline("Durable throughput", "network, fsync", best("durable-udp", Figure.THOUSANDS)),
            new Headline("Fan-out to 50 readers of the log", "shared memory, no fsync",
                best("fan-out", Figure.THOUSANDS)),
            new Headline("Throughput of a Raft group", "network, fsync, 3 members", best("raft", Figure.THOUSANDS)));
    }

    /** Replace the lines that a later result has. They keep its environment, and the other lines stay as they are. */
    void add(final JsonNode later)
    {
        final List<Line> lines = later.required("rows").valueStream().map(Line::new).toList();
        lines.forEach((line) -> new Campaign(later).lines(line.row()));
        final List<String> labels = lines.stream().map(Line::label).toList();
        final ArrayNode rows = json.withArray("/rows").removeIf((old) -> labels.contains(new Line(old).label()));
        lines.forEach((line) -> rows.addObject().setAll(line.json().asObject())
            .setAll(Map.of("environment", later.required("environment"))));
        final String date = new MachineFacts(later.required("environment")).date();
        later.path("notes").valueStream().map((note) -> "On " + date + ": " + note.asString())
            .filter((note) -> json.path("notes").valueStream().map(JsonNode::asString).noneMatch(note::equals))
            .forEach(json.withArray("/notes")::add);
    }

    /** The names of all rows, sorted. */
    List<String> rows()
    {
        return json.required("rows").valueStream().map(Line::new).map(Line::row).distinct().sorted().toList();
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

    int cores()
    {
        return json.at("/environment/cores").asInt(0);
    }

    private Line best(final String row, final Figure figure)
    {
        return lines(row).stream().filter((line) -> figure == line.figure())
            .max(Comparator.comparingDouble(Line::peerStrength)).orElseThrow();
    }
}
