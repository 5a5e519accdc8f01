package io.perigee.transport.aeron;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class WindowMeterTest
{
    @Test
    void shouldReportEachEighthOfTheWindowOnce()
    {
        final List<Integer> eighths = new ArrayList<>();
        final WindowMeter meter = new WindowMeter(128 * 1024, eighths::add);
        LongStream.of(32, 8160, 8192, 8224, 5 * 8192, 1L << 50).forEach(meter::onPosition);

        assertEquals(List.of(1, 4, 16), eighths);
    }
}
