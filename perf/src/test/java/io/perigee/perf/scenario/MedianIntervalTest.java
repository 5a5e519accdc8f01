package io.perigee.perf.scenario;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MedianIntervalTest
{
    /** Ranks from tables of the sign test, one-sided 5 %. */
    @ParameterizedTest
    @CsvSource({"5, 1", "7, 1", "8, 2", "15, 4", "18, 6", "50, 19", "1000, 474"})
    void shouldTakeRanksOfTheBinomialDistribution(final int count, final int rank)
    {
        final MedianInterval interval = MedianInterval.of(
            IntStream.rangeClosed(1, count).mapToDouble((i) -> count + 1 - i).toArray());

        assertTrue(interval.hasInterval());
        assertEquals((count + 1) / 2.0, interval.median());
        assertEquals(rank, interval.low());
        assertEquals(count + 1 - rank, interval.high());
    }

    @Test
    void shouldHaveNoIntervalForFewValues()
    {
        assertEquals(2.5, MedianInterval.of(4, 1, 3, 2).median());
        assertFalse(MedianInterval.of(4, 1, 3, 2).hasInterval());
        assertFalse(MedianInterval.of().hasInterval());
    }

    @Test
    void shouldHaveNoIntervalIfAMissingFigureIsItsEnd()
    {
        assertFalse(MedianInterval.ofRatio(new double[]{ 4, 5, Double.NaN }, new double[]{ 1, 2, 3 }).hasInterval());
    }
}
