package io.perigee.faultlab.mixed;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class MixedChecksTest
{
    @ParameterizedTest
    @CsvSource({"0 0, message 0 is doubled or not wanted", "7, message 7 is doubled or not wanted",
        "0 2, message 2 has overtaken 1"})
    void shouldFailForAWrongMessage(final String arrivals, final String expected)
    {
        final Tally tally = new Tally("reader", true);
        LongStream.range(0, 3).forEach(tally::expect);

        Stream.of(arrivals.split(" ")).mapToLong(Long::parseLong).forEach(tally::onArrived);

        assertEquals("reader: " + expected, assertThrows(AssertionError.class, tally::check).getMessage());
    }

    @Test
    void shouldCountWhatIsMissingInAnyOrder()
    {
        final Tally tally = new Tally("reader", false);
        LongStream.range(0, 3).forEach(tally::expect);

        LongStream.of(2, 0).forEach(tally::onArrived);

        tally.check();
        assertEquals(1, tally.missing());
    }

    @Test
    void shouldTellALeakFromAStartAndAPeak()
    {
        final Levels levels = new Levels();
        for (int i = 0; i < 9; i++)
        {
            levels.add("start", Math.min(i, 3));
            levels.add("peak", 8 == i ? 100 : 1);
            levels.add("leak", 10 + i);
        }

        assertEquals(List.of("leak 11, 14, 17"), levels.growing());
    }
}
