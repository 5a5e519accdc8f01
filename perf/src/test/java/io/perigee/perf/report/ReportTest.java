package io.perigee.perf.report;

import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.perf.workload.WorkloadFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReportTest
{
    private static final String MARKUP = "<script>alert('x')</script>\"&";
    private static final Path RELEASED = Path.of("src", "test", "resources", "released", "0.5");

    private final LoadSettings settings = WorkloadFile.shipped("orders").get(0).loads("").get(0);

    @TempDir
    private Path directory;

    @Test
    void shouldNameTheSideThatIsAheadOnlyIfTheIntervalShowsIt()
    {
        final Results slow = results("slow", settings, 20, 21, 22, 23, 24);

        assertRow(new Report(List.of(slow, results("fast", settings, 10, 10.5, 11, 11.5, 12)), true),
            "22.0 (20.0-24.0) 11.0 (10.0-12.0) 0.500 (0.500-0.500) fast is ahead");
        assertRow(new Report(List.of(slow, results("b", settings, 10, 10, 10, 10, 30)), true), "no clear difference");
        assertRow(Report.ofSaved(slow, results("b", settings, 30, 31, 32)), "slow is ahead");
        assertRow(Report.ofSaved(slow, results("b", settings, 30)), "too few runs");
    }

    @Test
    void shouldNameTheTurnsAndUseTheirInterval()
    {
        final List<Results> sides = List.of(results("a", settings, 20, 20, 20), results("b", settings, 9, 10, 11));
        assertRow(new Report(sides, true), "too few runs");
        assertHas(new Report(sides, true).text(), "One side of each pair ran after the other.");

        sides.forEach((side) -> side.json().path("runs").forEach((run) -> ((ObjectNode)run)
            .put("serverWakeUpsPerMessage", 0.25).put("loadSystemCallsPerMessage", 0.002)
            .putObject("turns").put("lengthSeconds", 0.4)));
        final Report report = new Report(sides, true);

        assertRow(report, "0.500 (0.421-0.590) b is ahead");
        Stream.of("took turns of 0.4 s", "wake-ups of the servers per 1,000 messages 250 250",
            "system calls of the clients per 1,000 messages 2.00")
            .forEach((part) -> assertHas(words(report.html()), part));
        assertFalse(Report.ofSaved(sides.get(0), sides.get(1)).html().contains("took turns"));
    }

    @Test
    void shouldNameTheLimitOfAnAutomaticWarmUpAndTheRunsThatReachedIt()
    {
        final Results results = results("a", WarmUpTime.parse("auto/30s").applyTo(settings.copy()), 1, 1);
        ((ObjectNode)results.json().at("/runs/0")).putObject("warmup")
            .put("seconds", 12.5).put("limitSeconds", 30).put("steady", true);
        ((ObjectNode)results.json().at("/runs/1")).putObject("warmup")
            .put("seconds", 30).put("limitSeconds", 30).put("steady", false).put("compilerCores", 0.4);
        ((ObjectNode)results.json().at("/runs/1")).put("compilerCores", 0.4);
        final Report report = new Report(List.of(results), false);

        Stream.of("after a warm-up until steady, of at most 30 s", "The load was steady after 12.5 s",
            "did not become steady within the limit of 30 s in 1 of 2 runs", "30 s. 1 of them did not become steady.")
            .forEach((part) -> assertHas(report.html(), part));
        assertHas(report.text(), "raise the limit with --warmup");
        assertFalse(report.html().contains("--warmup") || report.text().contains("still busy"), report.text());
    }

    @Test
    void shouldNameTheNetworkBetweenReplicas()
    {
        final Results results = results("a", settings.copy().with(LoadKey.SLAVES, 1), 1);
        ((ObjectNode)results.json().at("/runs/0")).putObject("network").put("text", "loopback");

        assertHas(new Report(List.of(results), false).html(), "and between the servers UDP over loopback.");
    }

    @Test
    void shouldCallTargetsByTheirNamesOnThePage()
    {
        final Results peer = results("target=nats", settings.copy().with(LoadKey.PEER, Peer.NATS), 1);
        final Report report = new Report(List.of(results("target=perigee", settings, 1), peer), true);

        assertHas(report.html(), "perigee against nats</h1>");
        assertFalse(report.html().contains("target="));
        assertHas(report.text(), "target perigee against nats");
        assertEquals("target=nats", report.json().path("second").asString());
    }

    @Test
    void shouldCoverTheTrueRatioOfUnpairedRunsNineTimesInTen()
    {
        final Random random = new Random(1);
        for (final int count : new int[]{3, 5, 12})
        {
            final Supplier<double[]> runs = () -> random.doubles(count, 1, 2).toArray();
            final double share = IntStream.range(0, 4_000)
                .mapToObj((i) -> MedianInterval.ofRatio(runs.get(), runs.get()))
                .filter((ratio) -> ratio.low() <= 1 && 1 <= ratio.high()).count() / 4_000.0;
            assertEquals(0.905, share, 0.02, count + " runs");
        }
    }

    @Test
    void shouldRefuseOtherWorkloadsAndNameOtherSettings()
    {
        final Results first = results("a", settings, 1);

        assertHas(assertThrows(IllegalArgumentException.class,
            () -> Report.ofSaved(first,
            results("b", settings.copy().with(LoadKey.SIZE_BYTES, 99).with(LoadKey.RATE, 7L), 1))).getMessage(),
            "different workloads (messageSize 200 against 99; 5,000 messages/s against 7 messages/s)");

        final Results second = results("b", settings.copy().with(LoadKey.FLUSH, "async"), 1);
        ((ObjectNode)second.json()).putObject("environment").put("version", "0.4.0");
        assertHas(Report.ofSaved(first, second).text(), "flush sync against async; version default against 0.4.0");
    }

    @Test
    void shouldWarnOfEachReasonToDoubt()
    {
        final Results results = results("a", settings, 1, 1);
        ((ObjectNode)results.json().at("/runs/0")).put("stolenCores", 0.3).put("compilerCores", 0.5)
            .put("achievedRate", 4_000);
        new LoadResult(results.json().at("/runs/1")).judge("3 of 9 messages did not arrive");
        final Report report = new Report(List.of(results), false);

        assertEquals(List.of("3 of 9 messages did not arrive"), report.failures());
        for (final String text : List.of(report.text(), report.html()))
        {
            Stream.of("withheld up to 0.30 cores in 1 of 2 runs", "missed by up to 20.0 %", "compilers were still busy",
                "A run failed: 3 of 9").forEach((part) -> assertHas(text, part));
        }
    }

    @Test
    void shouldStartThePageWithAllThatAReaderNeeds()
    {
        final String page = words(new Report(List.of(Results.read(RELEASED)), false).html());

        final String top = page.substring(0, page.indexOf("Software"));
        Stream.of("2027-01-03, 03:47 UTC", "2 cores, Intel", "Messages of 100 to 2,048 bytes, 294 on average",
            "No acknowledgement waits for an fsync", "1,000 messages/s; median latency (p50) 4.34 ms",
            "17,200 messages/s measured (full load, up to 64 in flight)", "3 runs of 1 s after 0.5 s of warm-up",
            "Every message was checked, and none was lost").forEach((part) -> assertHas(top, part));
        assertHas(page, "Commit of Perigee 5682352d1641");
        assertHas(page, "latency p99, ms");
        assertFalse(page.matches("(?s).*(--runs|singleJvm|scaled|maxLag|brokerGc|&quot;|false|lengthen).*"), page);
    }

    @Test
    void shouldSayWhatWasDueAtASubscriptionThatWatchesSomeKeys()
    {
        final Results results = results("a", settings.with(LoadKey.KEYS, 1_000).with(LoadKey.WATCHED_KEYS, 150), 1);
        final LoadResult run = new LoadResult(results.json().at("/runs/0")).counts(4_000, 600, 600, 0);

        final String page = words(new Report(List.of(results), false).html());
        assertHas(page, "Of the 4,000 messages after the warm-up, 600 were due at each subscription, and 600 arrived");
        assertHas(page, "watches 150 of 1,000 keys");

        run.json().put("received", 4_000).remove("due");
        assertHas(words(new Report(List.of(results), false).html()), "a part was due at each subscription");
    }

    @Test
    void shouldPutTheMeasuredRateIntoTheHeading()
    {
        final Results results = results("a", settings, 1);
        ((ObjectNode)results.json().at("/runs/0")).put("achievedRate", 3_860);
        final Report report = new Report(List.of(results), false);

        assertHas(report.html(), "<h2>3,860 messages/s measured (offered: 5,000 messages/s)</h2>");
        assertHas(report.text(), "3,860 messages/s measured");
        assertEquals("5,000 messages/s",
            new Report(List.of(results, results), true).json().at("/rows/0/load").asString());
    }

    @Test
    void shouldClaimOnlyWhatARunHasDone()
    {
        final Results results = results("a", settings, 1);
        final LoadResult run = new LoadResult(results.json().at("/runs/0")).counts(9, 9, 9, 0);
        run.json().put("scenario", "ack").withObject("/stagesUs").putObject("durable").put("p50", 1).put("p99", 2);
        final String page = new Report(List.of(results), false).html();
        assertHas(page, "Each acknowledgement waits for an fsync");
        assertHas(page, "No subscriber read them back");
        assertFalse(page.contains("async") || page.contains("none was lost") || page.contains("--runs"), page);

        run.counts(9, 9, 6, 0).judge();
        final String failed = new Report(List.of(results), false).html();
        assertHas(failed, "The run failed: 3 of 9 messages did not arrive.");
        assertHas(failed, "Nothing was measured");
    }

    @Test
    void shouldSumUpBothSidesWithTheirNotes()
    {
        final Results fast = results("fast", settings.copy().with(LoadKey.SINGLE_JVM, true), 10, 10.5, 11, 11.5, 12);
        ((ObjectNode)fast.json()).putArray("notes").add("A key has no effect.");
        final Report report = new Report(List.of(results("slow", settings, 20, 21, 22, 23, 24), fast), true);

        Stream.of("(p50) is 22.0 us with slow, and 11.0 us with fast; fast is ahead.", "fast: A key has no effect.",
            "Broker and clients share one JVM: no against yes.").forEach((part) -> assertHas(report.html(), part));
        assertHas(report.text(), "fast: A key has no effect.");
    }

    @Test
    void shouldKeepTextAsTextAndNeedNoOtherFile()
    {
        final Results results = results(MARKUP, settings, 1, 2);
        ((ObjectNode)results.json()).putObject("workload").put("name", MARKUP + "\u001b[2J").put("description", MARKUP);
        ((ObjectNode)results.json()).putObject("environment").put(MARKUP, MARKUP);
        ((ObjectNode)results.json().at("/runs/0")).withObject("/stagesUs").putObject(MARKUP).put("p50", 1);
        final Report report = new Report(List.of(results, results), true);

        assertFalse(report.html().matches("(?s).*(<script|src=|href=|url\\(|NaN|Infinity).*"), report.html());
        assertHas(report.html(), "&lt;script&gt;alert(&#39;x&#39;)");
        assertEquals(3, report.html().split("<svg").length - 1);
        assertFalse(report.text().contains("\u001b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "{\"runs\": []}", "{\"runs\": [1]}", "name: orders"})
    void shouldNameAFileThatIsNoResult(final String text) throws IOException
    {
        Files.writeString(directory.resolve(Results.FILE), text);

        assertHas(
            assertThrows(IllegalArgumentException.class, () -> Results.read(directory)).getMessage(), "has no runs");
    }

    private static Results results(final String title, final LoadSettings load, final double... p50sUs)
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (final double p50Us : p50sUs)
        {
            final LoadResult run = new LoadResult("e2e").settings(load.toJson()).rates(load.get(LoadKey.RATE),
                load.get(LoadKey.RATE)).latency(new LatencySummary(Map.of("p50", p50Us, "p99", 100.0))).judge();
            run.json().putArray("timeline").addObject().put("second", 1).put("lengthSeconds", 1).put("storedRate", 9)
                .set("latencyUs", run.json().get("latencyUs"));
            json.withArray("/runs").add(run.json());
        }
        return new Results(title, json);
    }

    private static String words(final String html)
    {
        return html.replaceAll("(?s)<style>.*</style>|<[^>]*>", " ").replaceAll("\\s+", " ");
    }

    private static void assertRow(final Report report, final String end)
    {
        assertHas(report.text().lines().filter((line) -> line.contains("p50")).findFirst().orElseThrow()
            .replaceAll(" +", " "), end);
    }

    private static void assertHas(final String text, final String part)
    {
        assertTrue(text.contains(part), text);
    }
}
