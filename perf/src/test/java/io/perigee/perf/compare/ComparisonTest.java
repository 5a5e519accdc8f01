package io.perigee.perf.compare;

import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.process.RunException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import org.w3c.dom.Document;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.xml.parsers.DocumentBuilderFactory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ComparisonTest
{
    private static final Method METHOD = new Method(20_000_000_000L, 1_500_000_000L, "a");
    private static final Method TURNS = new Method(WarmUpTime.parse("auto"), 1_500_000_000L, true, "a", "old");

    private List<Row> table = Rows.read("compare", UnaryOperator.identity());
    private final List<String> runs = new ArrayList<>();
    private final List<Integer> windows = new ArrayList<>();
    private String peerFailure = "";

    @TempDir
    private Path directory;

    @Test
    void shouldReportTheMedianOfThePairs()
    {
        final String markdown = measure(METHOD, 5, "throughput").markdown();

        assertEquals(List.of("Perigee", "Archive", "Archive", "Perigee"), runs.subList(0, 4));
        assertHas(markdown, "| throughput | window 4,096 | million messages/s | 5.00 (1.00-9.00) | Archive | 2.00 | " +
            "2.50 (0.500-4.50) | no clear difference |");
        assertHas(markdown, "5 runs of each side, 1.5 s after 20 s of warm-up.");
    }

    @Test
    void shouldGiveProgramsTheContentOfTheTable()
    {
        measure(METHOD, 5, "throughput");
        final JsonMapper mapper = JsonMapper.shared();
        final JsonNode json = mapper.readTree(measure(METHOD, 2, "forces").json(mapper.readTree("{\"cores\": 2}")));

        assertEquals(2, json.at("/environment/cores").asInt());
        assertEquals(mapper.readTree("""
            {"row": "throughput", "load": "window 4,096", "rate": 0, "figure": "throughput", "pairs": 5,
            "method": "separate", "result": "no clear difference", "perigee": {"median": 5.0, "min": 1.0, "max": 9.0},
            "peer": {"name": "Archive", "median": 2.0, "min": 2.0, "max": 2.0},
            "ratio": {"median": 2.5, "low": 0.5, "high": 4.5}}"""), json.at("/rows/0"));
        assertEquals("forces", json.at("/rows/1/row").asString());
        assertFalse(json.at("/rows/1/ratio").has("low"));
        assertHas(json.at("/notes/0").asString(), "5 runs of each side");
    }

    @Test
    void shouldDecideOnThreePairsOnlyIfTheRangesDoNotOverlap()
    {
        assertHas(measure(METHOD, 3, "throughput").markdown(), "| 2.00 (0.500-2.50) | no clear difference |");
        assertHas(measure(METHOD, 3, "large").markdown(), "| 5.00 (3.50-5.50) | Perigee is ahead |");
        assertHas(measure(METHOD, 2, "forces").markdown(), "| 7.25 | too few runs |");
    }

    @Test
    void shouldShareRunsAndShowThePercentilesAtWhichThePeerIsAhead()
    {
        final String markdown = measure(METHOD, 5, "latency").markdown();

        assertEquals(10, runs.size());
        assertHas(markdown, "| 10,000/s | p50, us | 10.0 | Archive | 20.0 | 0.500 (0.500-0.500) | Perigee is ahead |");
        assertHas(markdown, "| 100,000/s | p50, us | 100 | Archive | 200 |");
        assertHas(markdown, "| p99, us | 2,000 | Archive | 1,000 | 2.00 (2.00-2.00) | Archive is ahead |");
        assertHas(markdown, "| p99.9, us | 3,000 | Archive | 3,000 | 1.00 (1.00-1.00) | no clear difference |");
    }

    @Test
    void shouldPlotTheLatencyOfEachRunByPercentile() throws Exception
    {
        measure(METHOD, 3, "latency", "throughput");

        final Document plot = DocumentBuilderFactory.newInstance().newDocumentBuilder()
            .parse(directory.resolve("latency-10000-4096-p50.svg").toFile());
        assertEquals(2 * 3 * 5, plot.getElementsByTagName("circle").getLength());
        assertEquals(2, plot.getElementsByTagName("polyline").getLength());
        List.of("Perigee", "Archive", "99.99").forEach((text) ->
            assertHas(plot.getDocumentElement().getTextContent(), text));
        assertFalse(Files.exists(directory.resolve("throughput-0-4096-throughput.svg")));
    }

    @Test
    void shouldContinueWithSavedPairsOfTheSameMethodOnly() throws IOException
    {
        measure(METHOD, 2, "large");
        measure(METHOD, 3, "large");
        assertEquals(6, runs.size());

        final String markdown = measure(METHOD, 1, "idle").markdown();
        assertHas(markdown, "3 runs of each side, 1.5 s after 20 s of warm-up: large.");
        assertHas(markdown, "a silence of 60 s | % of a core | 6.00 | | | | |");
        assertEquals(markdown, Files.readString(directory.resolve("table.md")));

        assertHas(measure(new Method(1, 1, "b"), 3, "large").markdown(), "The rows come from different builds.");
        assertEquals(13, runs.size());
    }

    @Test
    void shouldGiveUpOnlyTheRowsOfAFailedSide()
    {
        peerFailure = "3 of 9 messages did not arrive";
        final Comparison comparison = measure(METHOD, 3, "large", "mixed");

        assertTrue(comparison.isFailed());
        assertEquals(2 + 6, runs.size());
        assertHas(comparison.markdown(), "| **failed**: Archive: 3 of 9 messages did not arrive |");
    }

    @Test
    void shouldRunAllPeersInOneRoundAndSaveThePairsOfEach()
    {
        table = Rows.read("peers", UnaryOperator.identity());
        measure(METHOD, 1, "topics-udp");
        final String markdown = measure(METHOD, 2, "topics-udp").markdown();

        assertEquals(List.of("Perigee", "Kafka", "RocketMQ", "NATS JetStream",
            "NATS JetStream", "RocketMQ", "Kafka", "Perigee"), runs);
        assertEquals(List.of(16_384, 65_536, 16_384, 4096), windows.subList(0, 4));
        assertHas(markdown, "window 16,384, 65,536 for Kafka, Kafka lingers for 100 ms");
        List.of("Kafka", "RocketMQ", "NATS JetStream")
            .forEach((peer) -> assertHas(markdown, "| 4,500 (1,000-8,000) | " + peer + " | 2,000 |"));
        assertEquals(table.size(), table.stream().map(Row::id).distinct().count());
    }

    @Test
    void shouldGoOnWithoutAFailedPeerAndLaterRunOnlyThatOne()
    {
        table = Rows.read("peers", UnaryOperator.identity());
        peerFailure = "3 of 9 messages did not arrive";
        assertTrue(measure(METHOD, 2, "durable-udp").isFailed());
        assertEquals(List.of("Kafka", "Perigee"), runs.subList(4, runs.size()));

        peerFailure = "";
        runs.clear();
        assertFalse(measure(METHOD, 2, "durable-udp").isFailed());
        assertEquals(2 * 3, runs.size());
        assertFalse(runs.contains("Kafka"));
    }

    @Test
    void shouldGiveEachPeerPairsOfItsOwnInTurns()
    {
        table = Rows.read("peers", UnaryOperator.identity());
        final String markdown = measure(TURNS, 1, "topics-udp").markdown();

        assertEquals(List.of("Perigee", "Kafka", "Perigee", "RocketMQ", "Perigee", "NATS JetStream"), runs);
        assertHas(markdown, "1 pair whose sides took turns, each for 1.5 s after a warm-up until steady");
    }

    @Test
    void shouldKeepThePeersWarmWhenTheWarmUpHasATime()
    {
        final Method longer = new Method(WarmUpTime.parse("auto/5m"), 1, true, "a", "");
        for (final Row row : Rows.read("peers", UnaryOperator.identity()))
        {
            if ("durable-udp".equals(row.name()))
            {
                assertEquals(METHOD.warmUp(), WarmUpTime.of(METHOD.applyTo(row.subject().settings())));
                assertEquals(TURNS.warmUp(), WarmUpTime.of(METHOD.applyTo(row.reference().settings())));
                assertEquals(longer.warmUp(), WarmUpTime.of(longer.applyTo(row.reference().settings())));
                assertFalse(row.load().contains("warms up for"), row.load());
                runs.add(row.against());
            }
        }

        assertEquals(List.of("kafka", "rocketmq", "nats"), runs.stream().distinct().toList());
    }

    @Test
    void shouldNameTheRowsThatKeepSeparateRuns()
    {
        final String markdown = measure(TURNS, 1, "cold-archive", "raft-large", "raft-burst").markdown();

        assertHas(markdown, "1 run of each side, 3 s after 0 s of warm-up: cold-archive.");
        assertHas(markdown, "1 run of each side, 1.5 s after a warm-up until steady, of at most 120 s: raft-large.");
        assertHas(markdown, "1 run of each side, 2 s after 25 s of warm-up: raft-burst.");
        assertHas(markdown, "- raft-large: The sides cannot take turns with replicas.");
    }

    @Test
    void shouldNotMixPairsOfTwoMethodsOrBaselines()
    {
        table = Rows.againstBaseline("peers", UnaryOperator.identity());
        measure(TURNS, 1, "durable");
        measure(TURNS, 2, "durable");
        assertEquals(List.of("Perigee", "baseline", "baseline", "Perigee"), runs);

        measure(new Method(TURNS.warmUp(), TURNS.durationNs(), true, "a", "older"), 2, "durable");
        measure(new Method(TURNS.warmUp(), TURNS.durationNs(), false, "a", "older"), 2, "durable");
        assertEquals(3 * 4, runs.size());
        assertTrue(Files.exists(directory.resolve("durable-0-16384-thousands-baseline.json")));
    }

    @Test
    void shouldNameEachWayInWhichTheLoadOfAPeerDiffers()
    {
        table = Rows.read("peers", UnaryOperator.identity());
        final String markdown = measure(METHOD, 1, "durable", "fan-out-udp", "replay-udp").markdown();

        assertHas(markdown, "a backlog of 10,000,000, a backlog of 1,000,000 for NATS JetStream |");
        assertHas(markdown, "a lag of 4,000 for NATS JetStream");
        assertHas(markdown, "NATS JetStream has its consumers on one host");
        assertFalse(markdown.contains("Kafka has its consumers"), markdown);
        assertHas(markdown, "Archive has one stream without keys");
        assertHas(markdown, "1.5 s after 0 s of warm-up: replay-udp.");
        assertFalse(markdown.contains("p50"), markdown);
    }

    @Test
    void shouldCountARunThatWasOnlyLate()
    {
        peerFailure = "the rate was 9000.0/s instead of 10000/s";

        assertFalse(measure(METHOD, 2, "sync").isFailed());
        assertEquals(4, runs.size());
    }

    @Test
    void shouldNameADamagedFile() throws IOException
    {
        final Path file = directory.resolve(table.get(0).id() + ".json");
        for (final String text : List.of("", "{", "[]", "{\"warmupNs\":\"soon\"}"))
        {
            Files.writeString(file, text);
            assertHas(assertThrows(RunException.class, () -> measure(METHOD, 1)).getMessage(), file.toString());
        }
    }

    @Test
    void shouldHaveAFileForEachRowAndStepsOfOneKindInEachRun()
    {
        assertEquals(table.size(), table.stream().map(Row::id).distinct().count());
        for (final Row row : table)
        {
            table.stream().filter((other) -> other.sides().equals(row.sides()) && !row.name().startsWith("gateway"))
                .forEach((other) -> assertEquals(0 == row.step().rate(), 0 == other.step().rate(), row.id()));
        }
    }

    private Comparison measure(final Method method, final int pairs, final String... names)
    {
        final Comparison comparison =
            new Comparison(table, directory, "table.md", this::run, new PrintWriter(Writer.nullWriter()));
        comparison.measure(table.stream().filter((row) -> List.of(names).contains(row.name())).toList(), method, pairs);
        return comparison;
    }

    /** Perigee's throughput is the number of the run, and a p50 follows from the rate. */
    private LoadResult run(final Side side, final LoadSettings settings)
    {
        runs.add(side.title());
        windows.add(settings.get(LoadKey.WINDOW));
        final boolean isPeer = null != settings.get(LoadKey.PEER);
        final List<LoadResult> steps = LoadStep.split(settings).stream().map((step) -> new LoadResult("e2e")
            .throughput(1e6 * (isPeer ? 2 : runs.size()))
            .latency(new LatencySummary(Map.of("p50", step.get(LoadKey.RATE) / (isPeer ? 500.0 : 1000.0),
            "p99", isPeer ? 1000.0 : 2000.0, "p999", 3000.0, "max", 4000.0)))
            .judge(isPeer && Peer.KAFKA != settings.get(LoadKey.PEER) ? peerFailure : "")).toList();
        steps.forEach((step) -> step.json().put("idleCpuPercent", 6));
        steps.stream().skip(1).forEach(steps.get(0)::addStep);
        return steps.get(0);
    }

    private static void assertHas(final String text, final String part)
    {
        assertTrue(text.contains(part), text);
    }
}
