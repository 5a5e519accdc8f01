package io.perigee.server.command.console;

import io.perigee.client.StageLatency;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

import static io.perigee.server.command.console.ConsoleFixture.JSON;
import static org.junit.jupiter.api.Assertions.assertEquals;

class LatencyHistoryTest
{
    private final LatencyHistory history = new LatencyHistory("b1");
    private final long startMs = System.currentTimeMillis() - 100_000;

    @Test
    void shouldShowOnlyTheSamplesOfTheWindow()
    {
        // Each second has 10 samples: of 1 us for 90 s, then of 5 us.
        for (long second = 0; second <= 100; second++)
        {
            add(second, 1, Map.of(1_000L, 10 * Math.min(90, second), 5_000L, 10 * Math.max(0, second - 90)));
        }

        assertEquals("100 5000 5000", summary(10));
        assertEquals("600 1000 5000", summary(60));
        assertEquals("1000 1000 5000", summary(0));
        assertEquals("[2.0,5000]", json(10).at("/stages/0/curve/20").toString());
        assertEquals(21, json(10).at("/stages/0/curve").size());
        assertEquals(1_000, json(10).at("/p50/series/0/points/89/1").asLong());
        assertEquals(5_000, json(10).at("/p50/series/0/points/90/1").asLong());
    }

    @Test
    void shouldNotSubtractTheSamplesOfAnotherLeader()
    {
        add(0, 1, Map.of(1_000L, 10L));
        add(1, 2, Map.of(1_000L, 500L));
        add(2, 2, Map.of(1_000L, 503L));

        assertEquals("3 1000 1000", summary(10));
    }

    private void add(final long second, final int replicaId, final Map<Long, Long> buckets)
    {
        final long[] pairs = new TreeMap<>(buckets).entrySet().stream()
            .flatMapToLong((bucket) -> LongStream.of(bucket.getKey(), bucket.getValue())).toArray();
        history.add(startMs + second * 1_000, replicaId, List.of(new StageLatency("sent", pairs)));
    }

    private JsonNode json(final int windowS)
    {
        return JSON.readTree(history.json(windowS, 300));
    }

    private String summary(final int windowS)
    {
        final JsonNode stage = json(windowS).at("/stages/0");

        return stage.get("count") + " " + stage.get("p50Ns") + " " + stage.get("p99Ns");
    }
}
