package io.perigee.client.internal.shared;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class OrderlyLeasesTest
{
    private static final long SESSION_TIMEOUT_NS = SECONDS.toNanos(5);

    private long callNs;

    @ParameterizedTest
    @CsvSource({"0, 499, 5", "0, 500, 10", "0, 900000, 60", "20, 0, 20", "20, 2000, 25", "90, 900000, 90"})
    void shouldGrowWithTheLongestCall(final long minSeconds, final long callMs, final long expectedSeconds)
    {
        final OrderlyLeases leases =
            new OrderlyLeases(SECONDS.toNanos(minSeconds), () -> MILLISECONDS.toNanos(callMs), (waitNs) -> {}, 0);
        leases.poll(0);

        assertEquals(SECONDS.toMillis(expectedSeconds), leases.timeoutMs(SESSION_TIMEOUT_NS));
    }

    @Test
    void shouldForgetASlowCall()
    {
        final OrderlyLeases leases = new OrderlyLeases(0, () -> callNs, (waitNs) -> {}, 0);
        callNs = SECONDS.toNanos(1);
        leases.poll(0);
        callNs = 0;

        leases.poll(SECONDS.toNanos(60));
        assertEquals(15_000, leases.timeoutMs(SESSION_TIMEOUT_NS));
        leases.poll(SECONDS.toNanos(120));
        assertEquals(5_000, leases.timeoutMs(SESSION_TIMEOUT_NS));
    }
}
