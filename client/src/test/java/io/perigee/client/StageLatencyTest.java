package io.perigee.client;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.TreeMap;

import static org.junit.jupiter.api.Assertions.assertEquals;

class StageLatencyTest
{
    @Test
    void shouldComputePercentiles()
    {
        final StageLatency stage = of(Map.of(10L, 500L, 20L, 499L, 30L, 1L));

        assertEquals(1000, stage.count());
        assertEquals(10, stage.valueAtPercentile(0));
        assertEquals(10, stage.valueAtPercentile(50));
        assertEquals(20, stage.valueAtPercentile(50.1));
        assertEquals(20, stage.valueAtPercentile(99.9));
        assertEquals(30, stage.valueAtPercentile(100));
        assertEquals(0, of(Map.of()).valueAtPercentile(50));
    }

    @Test
    void shouldSubtractAnEarlierQuery()
    {
        assertEquals(
            of(Map.of(20L, 2L, 30L, 1L)), of(Map.of(10L, 5L, 20L, 3L, 30L, 1L)).since(of(Map.of(10L, 5L, 20L, 1L))));
    }

    @Test
    void shouldKeepAllSamplesAfterARestart()
    {
        assertEquals(of(Map.of(10L, 7L)), of(Map.of(10L, 7L)).since(of(Map.of(10L, 5L, 20L, 1L))));
    }

    private static StageLatency of(final Map<Long, Long> buckets)
    {
        return new StageLatency("sent", new TreeMap<>(buckets));
    }
}
