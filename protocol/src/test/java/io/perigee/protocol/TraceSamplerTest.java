package io.perigee.protocol;

import org.junit.jupiter.api.Test;

import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TraceSamplerTest
{
    private static final long MS = 1_000_000;
    private static final int INTERVAL = 127;

    private final TraceSampler sampler = new TraceSampler();
    private long nowNs = -7_000 * MS;

    @Test
    void shouldSampleAllPartsOfBurstsAlike()
    {
        final long[] byTenth = new long[10];
        for (int burst = 0; burst < 5_000; burst++)
        {
            nowNs += 100 * MS;
            for (int tenth = 0; tenth < byTenth.length; tenth++)
            {
                byTenth[tenth] += count(10, 1_000);
            }
        }

        // 20 a second, for 500 s.
        LongStream.of(byTenth).forEach((samples) -> assertEquals(1_000, samples, 150));
    }

    @Test
    void shouldSampleEachRareMessageAndFewWhenTheRateRises()
    {
        assertEquals(10, count(10, 2_000 * MS));
        assertEquals(1_000, count(1_000 * INTERVAL, 1_000), 400);
    }

    @Test
    void shouldSampleNothingWithoutAnInterval()
    {
        assertEquals(0, LongStream.range(0, 100).filter((i) -> sampler.isSampled(0, i * 2_000 * MS)).count());
    }

    private long count(final int messages, final long gapNs)
    {
        return LongStream.range(0, messages).filter((i) -> sampler.isSampled(INTERVAL, nowNs += gapNs)).count();
    }
}
