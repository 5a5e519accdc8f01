package io.perigee.perf.results;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ResultPagesTest
{
    private static final Path ROOT = Path.of("..");
    private static final Path PERFORMANCE = ROOT.resolve("docs/performance.md");
    private static final Path RESULTS = ROOT.resolve("docs/results.json");
    private static final String END = "<!-- end of results -->";

    private final ObjectNode json = JsonMapper.shared().createObjectNode();
    private final Campaign campaign = new Campaign(json);

    @Test
    void shouldHoldThePagesAndThePictureToTheResultFile() throws IOException
    {
        final Campaign published = published();
        final String later = System.getProperty("results.add");
        if (null != later)
        {
            published.add(JsonMapper.shared().readTree(Path.of(later)));
            hold(RESULTS, published.json().toPrettyString() + "\n");
        }
        for (final Path page : List.of(ROOT.resolve("README.md"), PERFORMANCE))
        {
            final String text = Files.readString(page);
            assertTrue(text.contains(END), page + " has no part for results");
            hold(page, ResultTables.fill(text, published));
        }
        hold(ROOT.resolve("docs/images/results.svg"), ResultPicture.draw(published));
    }

    @Test
    void shouldLeaveOutNoMeasuredRow() throws IOException
    {
        final List<String> shown = ResultTables.rows(Files.readString(PERFORMANCE));

        assertEquals(published().rows(), shown.stream().sorted().toList());
    }

    @Test
    void shouldShowTheBestPeerOfEachHeadline()
    {
        add("placed-latency", "p50", "Archive", 5.5, 7.5, "Perigee is ahead");
        add("placed-latency", "p99", "Archive", 46, 2520, "Perigee is ahead");
        add("durable", "thousands", "Archive", 1900, 2400, "Archive is ahead");
        add("durable-udp", "thousands", "RocketMQ", 800, 40, "Perigee is ahead");
        add("durable-udp", "thousands", "Kafka", 790, 780, "no clear difference");
        add("fan-out", "thousands", "Archive", 500, 450, "Perigee is ahead");
        add("raft", "thousands", "Cluster", 300, 200, "Perigee is ahead");

        final String page = ResultTables.fill("a\n<!-- results: headlines -->\nold\n" + END + "\nb\n", campaign);

        assertTrue(page.contains("no fsync | 46.0 us | Aeron Archive | 2.52 ms | Perigee |"), page);
        assertTrue(page.contains("fsync | 1.90 million/s | Aeron Archive | 2.40 million/s | Aeron Archive |"), page);
        assertTrue(page.contains("fsync | 790 thousand/s | Kafka | 780 thousand/s | no clear difference |"), page);
        assertEquals(page, ResultTables.fill(page, campaign));
        assertTrue(ResultPicture.draw(campaign).contains(">780 thousand/s</text>"));
    }

    @Test
    void shouldShowSpreadAndRatioOfARow()
    {
        add("replay", "catch_up", "Archive", 2e6, 8e6, "Archive is ahead");

        assertEquals("""
            <!-- results: replay -->

            | row | figure | Perigee | peer | its figure | ratio | pairs | ahead |
            |---|---|---:|---|---:|---:|---:|---|
            | `replay` | rate, thousand/s | 2,000 (1,000-4,000) | Aeron Archive | 8,000 | 0.250 (0.125-0.500) | 3 | \
            Aeron Archive |

            """ + END, ResultTables.fill("<!-- results: replay -->\n" + END, campaign));
    }

    @Test
    void shouldReplaceOnlyTheLinesOfALaterResultAndNameItsDate()
    {
        add("durable-udp", "thousands", "Kafka", 800, 700, "Perigee is ahead");
        final ObjectNode later = json.deepCopy();
        later.putObject("environment").put("time", "2027-02-01T10:00:00Z").put("version", "9.1");
        json.removeAll();
        add("durable-udp", "thousands", "Kafka", 900, 300, "Perigee is ahead");
        add("durable-udp", "thousands", "RocketMQ", 900, 40, "Perigee is ahead");

        campaign.add(later);
        campaign.add(later);

        assertEquals(
            List.of(40.0, 700.0), campaign.lines("durable-udp").stream().map((it) -> it.peer().median()).toList());
        final String page = ResultTables.fill("<!-- results: durable-udp -->\n" + END, campaign);
        assertTrue(page.contains("|\n\n`durable-udp` beside Kafka: measured on 2027-02-01, 10:00 UTC.\n"), page);
        assertTrue(page.contains("Software: Perigee 9.1."), page);
    }

    @Test
    void shouldNotPublishARowWithoutAnInterval()
    {
        add("replay", "catch_up", "Archive", 2e6, 8e6, "too few runs").withObject("/ratio").remove("low");

        assertThrows(IllegalStateException.class, () -> campaign.lines("replay"));
        assertThrows(IllegalStateException.class, () -> campaign.lines("raft"));
    }

    private static Campaign published()
    {
        return new Campaign(JsonMapper.shared().readTree(RESULTS));
    }

    private static void hold(final Path file, final String expected) throws IOException
    {
        if (Boolean.getBoolean("results.write"))
        {
            Files.writeString(file, expected);
        }
        assertEquals(expected, Files.readString(file), file + " differs from the results: run scripts/results pages");
    }

    private ObjectNode add(
        final String row, final String figure, final String peer, final double own, final double other,
        final String result)
    {
        final ObjectNode line = json.withArray("/rows").addObject()
            .put("row", row).put("figure", figure).put("pairs", 3).put("result", result);
        line.putObject("perigee").put("median", own).put("min", own / 2).put("max", 2 * own);
        line.putObject("peer").put("name", peer).put("median", other).put("min", other).put("max", other);
        line.putObject("ratio").put("median", own / other).put("low", own / other / 2).put("high", 2 * own / other);
        return line;
    }
}
