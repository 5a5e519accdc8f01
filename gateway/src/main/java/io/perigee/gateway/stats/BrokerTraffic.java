package io.perigee.gateway.stats;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The sends and pulls at the port of one broker, since the start of the gateway. */
final class BrokerTraffic
{
    /** RocketMQ's classes of send times, and the exclusive end of each but the last. */
    private static final List<String> TIME_CLASSES = List.of("<=0ms", "0~10ms", "10~50ms", "50~100ms", "100~200ms",
        "200~500ms", "500ms~1s", "1~2s", "2~3s", "3~4s", "4~5s", "5~10s", "10s~");
    private static final long[] TIME_ENDS_MS = { 1, 10, 50, 100, 200, 500, 1000, 2000, 3000, 4000, 5000, 10_000 };

    final Meter sends = new Meter();
    final Meter foundPulls = new Meter();
    final Meter emptyPulls = new Meter();

    private final long startMs;
    private long lastTickMs;
    private long maxSendMs;
    private long failedSendCount;
    private int[] sendTimes = new int[TIME_CLASSES.size()];
    private int[] sendTimesOfLastMinute = new int[TIME_CLASSES.size()];
    private Totals todayMorning = new Totals(0, 0);
    private Totals yesterdayMorning = todayMorning;

    BrokerTraffic(final long epochMs)
    {
        startMs = epochMs;
        lastTickMs = epochMs;
    }

    void onSend(final int messageCount, final int lengthBytes, final long durationMs)
    {
        sends.add(messageCount, lengthBytes);
        maxSendMs = Math.max(maxSendMs, durationMs);
        sendTimes[Math.abs(Arrays.binarySearch(TIME_ENDS_MS, durationMs) + 1)]++;
    }

    void onFailedSend()
    {
        failedSendCount++;
    }

    void tick(final long epochMs)
    {
        List.of(sends, foundPulls, emptyPulls).forEach(Meter::tick);
        if (TimeUnit.MILLISECONDS.toMinutes(epochMs) != TimeUnit.MILLISECONDS.toMinutes(lastTickMs))
        {
            sendTimesOfLastMinute = sendTimes;
            sendTimes = new int[TIME_CLASSES.size()];
        }
        if (TimeUnit.MILLISECONDS.toDays(epochMs) > TimeUnit.MILLISECONDS.toDays(lastTickMs))
        {
            yesterdayMorning = todayMorning;
            todayMorning = totals();
        }
        lastTickMs = epochMs;
    }

    /** Add the figures to a broker's status. */
    void report(final Map<String, Object> status, final long epochMs)
    {
        final Duration uptime = Duration.ofMillis(epochMs - startMs);
        status.put("bootTimestamp", startMs);
        status.put("runtime", String.format(Locale.ROOT, "[ %d days, %d hours, %d minutes, %d seconds ]",
            uptime.toDays(), uptime.toHoursPart(), uptime.toMinutesPart(), uptime.toSecondsPart()));

        totals().report(status, "TodayNow");
        todayMorning.report(status, "TodayMorning");
        yesterdayMorning.report(status, "YesterdayMorning");

        final Meter.Counts sent = sends.total();
        status.put("putMessageTimesTotal", sent.messages());
        status.put("putMessageFailedTimes", failedSendCount);
        status.put("putMessageSizeTotal", sent.bytes());
        status.put("putMessageAverageSize", sent.bytes() / Math.max(1.0, sent.messages()));
        status.put("putMessageEntireTimeMax", maxSendMs);
        status.put("putMessageDistributeTime", IntStream.range(0, TIME_CLASSES.size())
            .mapToObj((i) -> "[" + TIME_CLASSES.get(i) + "]:" + sendTimesOfLastMinute[i])
            .collect(Collectors.joining(" ")));

        status.put("putTps", rates(Meter.Counts::messages, sends));
        status.put("getFoundTps", rates(Meter.Counts::requests, foundPulls));
        status.put("getMissTps", rates(Meter.Counts::requests, emptyPulls));
        status.put("getTotalTps", rates(Meter.Counts::requests, foundPulls, emptyPulls));
        status.put("getTransferredTps", rates(Meter.Counts::messages, foundPulls));
        // The spelling of version 4.
        status.put("getTransferedTps", status.get("getTransferredTps"));
    }

    private Totals totals()
    {
        return new Totals(sends.total().messages(), foundPulls.total().messages());
    }

    private static String rates(final ToLongFunction<Meter.Counts> figure, final Meter... meters)
    {
        return Stream.of(Meter.Window.TEN_SECONDS, Meter.Window.MINUTE, Meter.Window.TEN_MINUTES)
            .map((window) -> Stream.of(meters).mapToDouble((meter) -> meter.in(window).perSecond(figure)).sum())
            .map(String::valueOf).collect(Collectors.joining(" "));
    }

    private record Totals(long sent, long delivered)
    {
        void report(final Map<String, Object> status, final String time)
        {
            status.put("msgPutTotal" + time, sent);
            status.put("msgGetTotal" + time, delivered);
        }
    }
}
