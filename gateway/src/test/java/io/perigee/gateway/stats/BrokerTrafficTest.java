package io.perigee.gateway.stats;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BrokerTrafficTest
{
    private final BrokerTraffic traffic = new BrokerTraffic(0);
    private long nowMs;

    @Test
    void shouldForgetTrafficThatLeavesAWindow()
    {
        send(1200, 10);
        assertEquals("10.0 10.0 10.0", status("putTps"));
        send(30, 0);
        assertEquals("0.0 5.0 10.0", status("putTps"));
        send(570, 0);
        assertEquals("0.0 0.0 0.0", status("putTps"));
        assertEquals(12_000, traffic.sends.in(Meter.Window.HOUR).messages());
    }

    @Test
    void shouldKeepTotalsOfTwoMidnights()
    {
        send(2 * 86_400 + 10, 1);

        assertEquals(86_400L, status("msgPutTotalYesterdayMorning"));
        assertEquals(172_800L, status("msgPutTotalTodayMorning"));
        assertEquals(172_810L, status("msgPutTotalTodayNow"));
        assertEquals(86_400, traffic.sends.in(Meter.Window.DAY).messages());
    }

    @Test
    void shouldClassifySendTimesOfLastMinute()
    {
        LongStream.of(0, 1, 9, 10, 10_000, 99_000).forEach((durationMs) -> traffic.onSend(1, 1, durationMs));
        traffic.tick(60_000);

        assertEquals("[<=0ms]:1 [0~10ms]:2 [10~50ms]:1 [10s~]:2",
            status("putMessageDistributeTime").toString().replaceAll("\\S+:0 ", ""));
    }

    private void send(final int seconds, final int perSecond)
    {
        for (int passed = 0; passed < seconds; passed += Meter.TICK_SECONDS)
        {
            traffic.onSend(perSecond * Meter.TICK_SECONDS, 0, 0);
            nowMs += Meter.TICK_SECONDS * 1000;
            traffic.tick(nowMs);
        }
    }

    private Object status(final String name)
    {
        final Map<String, Object> status = new HashMap<>();
        traffic.report(status, nowMs);
        return status.get(name);
    }
}
