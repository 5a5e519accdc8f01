package io.perigee.client;

import org.junit.jupiter.api.Test;

import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;

class StageLatencyTest
{
    @Test
    void shouldComputePercentiles()
    {
        final StageLatency stage = of(10, 500, 20, 499, 30, 1);

        assertEquals(1000, stage.count());
        assertEquals(10, stage.valueAtPercentile(0));
        assertEquals(10, stage.valueAtPercentile(50));
        assertEquals(20, stage.valueAtPercentile(50.1));
        assertEquals(20, stage.valueAtPercentile(99.9));
        assertEquals(30, stage.valueAtPercentile(100));
        assertEquals(0, of().valueAtPercentile(50));
    }

    @Test
    void shouldSubtractAnEarlierQuery()
    {
        assertEquals(Map.of(20L, 2L, 30L, 1L), of(10, 5, 20, 3, 30, 1).since(of(10, 5, 20, 1)).buckets());
    }

    @Test
    void shouldKeepAllSamplesAfterARestart()
    {
        assertEquals(Map.of(10L, 7L), of(10, 7).since(of(10, 5, 20, 1)).buckets());
    }

    @Test
    void shouldAddSamples()
    {
        assertEquals(
            Map.of(5L, 1L, 10L, 2L, 20L, 7L, 30L, 6L), of(10, 2, 20, 3).plus(of(5, 1, 20, 4, 30, 6)).buckets());
    }

    private static StageLatency of(final long... pairs)
    {
        return new StageLatency("sent", pairs);
    }
}
