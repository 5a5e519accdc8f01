package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.protocol.Permission;
import io.perigee.server.command.admin.TopicSum;
import io.perigee.server.command.print.ClusterTable;
import io.perigee.server.terminal.JsonText;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import static io.perigee.server.command.console.ConsoleFixture.JSON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

class ClusterSampleTest
{
    private static final long NOW_MS = 10_000_000;

    private final History history = new History();

    @Test
    void shouldSortSearchAndPageLongLists()
    {
        final List<Admin.Group> groups = IntStream.range(0, 3_000).mapToObj((i) -> group("g" + i, i, i, 0)).toList();
        final ClusterSample snapshot = snapshot(broker("b1", 10_000, groups, false));

        final JsonNode page = page(snapshot.topics(), "sort=-lag&skip=1&limit=2");
        assertEquals(10_000, page.get("total").asInt());
        assertEquals(List.of("t2998", "t2997"), page.findValuesAsString("name"));
        assertEquals(50, page(snapshot.topics(), "").get("rows").size());
        assertEquals(11, page(snapshot.groups(null), "search=G299&limit=1").get("found").asInt());
        assertEquals(List.of("g17"), page(snapshot.groups("t17"), "").findValuesAsString("name"));
    }

    @Test
    void shouldMarkTheRowsOfSilentBrokers()
    {
        final ClusterSample snapshot = snapshot(
            broker("b1", 2, List.of(group("risk", 0, 5, 7), group("audit", 0, 6, 0)), false),
            broker("b2", 1, List.of(group("risk", 0, 4, 7)), true));

        assertEquals("[" +
            "{'name':'t0','queues':8,'access':'rw','messages':200,'perSecond':3.0,'groups':2,'lag':9,'stale':true}," +
            "{'name':'t1','queues':4,'access':'rw','messages':100,'perSecond':3.0,'groups':0,'stale':false}]",
            page(snapshot.topics(), "").get("rows").toString().replace('"', '\''));
        assertEquals(List.of("false", "true"), page(snapshot.groups(null), "").findValuesAsString("stale"));
        assertEquals(7, snapshot.outPerSecond());
    }

    @Test
    void shouldNotShowSumsAsWholeWhileABrokerHasNeverAnswered()
    {
        final ClusterSample snapshot = snapshot(broker("b1", 1, List.of(group("risk", 0, 0, 7)), false),
            new BrokerSample("b2", new ClusterTable(), Map.of(), List.of("away"), BrokerSample.Content.NONE, true));

        final JsonNode status = JSON.readTree(snapshot.addStatus(new JsonText().beginObject()).endObject().toString());
        assertEquals("null", status.get("lag").toString());
        assertEquals(List.of("true"), page(snapshot.topics(), "").findValuesAsString("stale"));
        assertEquals(List.of("unknown"), page(snapshot.groups(null), "").findValuesAsString("state"));
    }

    @Test
    void shouldDistinguishDrainingFromStalledGroups()
    {
        history.add(NOW_MS - 10_000, Map.of("a", 10L, "b", 1_500L, "c", 900L, "d", 1_000L));
        final JsonNode page = page(snapshot(broker("b1", 1, List.of(
            group("a", 0, 40, 100), group("b", 0, 1_000, 100), group("c", 0, 1_000, 100), group("d", 0, 1_000, 0)),
            false)).groups(null), "");

        assertEquals(List.of("current", "catching up", "behind", "stalled"), page.findValuesAsString("state"));
        assertEquals(List.of("20000"), page.findValuesAsString("catchUpMs"));
    }

    @Test
    void shouldKeepAnHourWithItsPeaks()
    {
        for (long second = 0; second <= History.MAX_ROWS; second++)
        {
            history.add(second * 1_000, Map.of("risk", 1_003 == second ? 99L : 1L));
        }
        final JsonNode points = JSON.readTree(
            history.addTo(new JsonText(), List.of("risk"), 3_599_999, 3_600).toString()).at("/series/0/points");

        assertEquals(1_000, history.since(0).timeMs());
        assertNull(history.since(0).value("audit"));
        assertEquals(361, points.size());
        assertEquals("[1000000,99]", points.get(100).toString());
    }

    @Test
    void shouldShortenTheHistoryOfManyGroups()
    {
        final Map<String, Long> lags = new HashMap<>();
        IntStream.range(0, History.MAX_VALUES / 100).forEach((i) -> lags.put("g" + i, 1L));
        IntStream.rangeClosed(0, 100).forEach((timeMs) -> history.add(timeMs, lags));

        assertEquals(1, history.since(0).timeMs());
    }

    private ClusterSample snapshot(final BrokerSample... brokers)
    {
        return new ClusterSample(List.of(brokers), List.of(), NOW_MS, history.since(0));
    }

    private static JsonNode page(final Listing listing, final String query)
    {
        return JSON.readTree(listing.page(new Query(query)));
    }

    private static Admin.Group group(final String name, final int topicId, final long lag, final int perSecond)
    {
        return new Admin.Group(name, List.of("client"),
            List.of(new Admin.GroupQueue(topicId, 0, 0, lag, lag, perSecond, "client")), List.of(), 0, 0, "");
    }

    private static BrokerSample broker(
        final String name, final int topicCount, final List<Admin.Group> groups, final boolean isStale)
    {
        final Map<String, BrokerSample.Topic> topics = new HashMap<>();
        final Map<Integer, String> names = new HashMap<>();
        for (int id = 0; id < topicCount; id++)
        {
            topics.put("t" + id, new BrokerSample.Topic(new TopicSum(4, Permission.READ_WRITE, 100), 3));
            names.put(id, "t" + id);
        }

        return new BrokerSample(name, new ClusterTable(), Map.of(), List.of(),
            new BrokerSample.Content(NOW_MS, topics, names, groups, List.of(), List.of(), Map.of(), List.of(),
                new ClusterTable.Content("2", topicCount, 0L, 0L, 0L, ClusterTable.ACTIVE)), isStale);
    }
}
