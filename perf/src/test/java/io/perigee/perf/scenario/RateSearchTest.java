package io.perigee.perf.scenario;

import io.perigee.perf.scenario.RateSearch.Probe;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RateSearchTest
{
    private final List<Probe> probes = new ArrayList<>();
    private RateSearch search = new RateSearch(2_000_000, 1_000, 1_000_000);
    private long capacity = Long.MAX_VALUE;

    @Test
    void shouldEndWithinATenthBelowTheTrueRate()
    {
        for (final long knee : new long[]{1_000, 1_999, 2_000, 77_777, 512_001, 999_999})
        {
            final long found = run((rate) -> rate <= knee);
            assertTrue(found <= knee && 1.1 * found > knee, found + " for " + knee);
            assertTrue(highestProbe() <= 4 * knee);
        }
    }

    @Test
    void shouldOutvoteAnySingleWrongProbe()
    {
        final long expected = run((rate) -> rate <= 50_000);
        for (int i = probes.size() - 1; i >= 0; i--)
        {
            final int wrong = i;
            assertEquals(expected, run((rate) -> rate <= 50_000 ^ wrong == probes.size()), "probe " + wrong);
        }
    }

    @Test
    void shouldContinuePastFailedLowRates()
    {
        assertEquals(64_000, run((rate) -> rate <= 64_000 && 4_000 != rate && 16_000 != rate));
        assertEquals(64_000, run((rate) -> rate <= 64_000 && rate > 10_000));
    }

    @Test
    void shouldEndAtSaturationIfNoRatePasses()
    {
        capacity = 20_000;

        assertEquals(0, run((rate) -> false));
        assertEquals(32_000, highestProbe());
    }

    @Test
    void shouldNotPassARateThatIsNotSustained()
    {
        capacity = 15_000;

        assertEquals(16_000, run((rate) -> true));
    }

    @Test
    void shouldReportTheEndOfTheRangeIfAllRatesPass()
    {
        assertEquals(1_000_000, run((rate) -> true));
    }

    @Test
    void shouldStayWithinItsBoundsUnderPureNoise()
    {
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 200; i++)
        {
            final long minRate = random.nextLong(1, 10);
            search = new RateSearch(2_000_000, minRate, minRate + random.nextLong(1 + i));
            run((rate) -> random.nextBoolean());
        }
    }

    private long run(final LongPredicate isFast)
    {
        probes.clear();
        for (OptionalLong next = search.nextRate(probes); next.isPresent(); next = search.nextRate(probes))
        {
            final long rate = next.getAsLong();
            probes.add(new Probe(rate, Math.min(rate, capacity), isFast.test(rate) ? 1_999 : 2_000));
            assertTrue(rate >= search.minRate() && rate <= search.maxRate() && probes.size() <= search.maxProbes());
        }
        return search.highestRate(probes);
    }

    private long highestProbe()
    {
        return probes.stream().mapToLong(Probe::rate).max().orElseThrow();
    }
}
