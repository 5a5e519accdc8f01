package io.perigee.perf.turn;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Judges the turns of one load. The load is steady when the compilers were idle in its last seconds, and its rate was
 * that of the seconds before.
 */
final class Steadiness
{
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(2);
    /** Compilers that work for a minute, as Kafka's do, pause for longer than a window before they are done. */
    private static final int IDLE_PARTS = 6;
    private static final double MAX_RATE_CHANGE = 0.1;
    /** HotSpot's second compiler takes a method after so many calls. Before that it is idle, and the code is cold. */
    private static final long MIN_MESSAGES = 15_000;
    /** A slower load would not reach that number in any useful time. */
    private static final long ENOUGH_NS = TimeUnit.SECONDS.toNanos(15);

    /** The totals after each turn. */
    private final List<Total> totals = new ArrayList<>(List.of(new Total(0, 0, 0)));

    void add(final long elapsedNs, final long messages, final long compilerNs)
    {
        final Total last = totals.get(totals.size() - 1);
        totals.add(new Total(last.timeNs + elapsedNs, last.messages + messages, last.compilerNs + compilerNs));
    }

    boolean isSteady(final double maxCompilerCores)
    {
        final Total all = totals.get(totals.size() - 1);
        return (all.messages >= MIN_MESSAGES || all.timeNs >= ENOUGH_NS) &&
            compilerCores() <= maxCompilerCores && Math.abs(rateChange()) <= MAX_RATE_CHANGE;
    }

    /** In the last window, or in the last part of the load if that is more; NaN without a turn. */
    double compilerCores()
    {
        final int end = totals.size() - 1;
        final long partNs = Math.max(WINDOW_NS, totals.get(end).timeNs / IDLE_PARTS);
        return Math.max(window(end, WINDOW_NS).compilerCores(), window(end, partNs).compilerCores());
    }

    /** From the window before to the last one, as a part of the earlier rate; NaN without two whole windows. */
    double rateChange()
    {
        final Total last = window(totals.size() - 1, WINDOW_NS);
        final Total before = window(start(totals.size() - 1, WINDOW_NS), WINDOW_NS);
        return before.timeNs < WINDOW_NS ? Double.NaN : last.rate() / before.rate() - 1;
    }

    private Total window(final int end, final long lengthNs)
    {
        return totals.get(end).since(totals.get(start(end, lengthNs)));
    }

    private int start(final int end, final long lengthNs)
    {
        int start = end;
        while (start > 0 && totals.get(end).timeNs - totals.get(start).timeNs < lengthNs)
        {
            start--;
        }
        return start;
    }

    private record Total(long timeNs, long messages, long compilerNs)
    {
        Total since(final Total earlier)
        {
            return new Total(timeNs - earlier.timeNs, messages - earlier.messages, compilerNs - earlier.compilerNs);
        }

        double compilerCores()
        {
            return (double)compilerNs / timeNs;
        }

        double rate()
        {
            return (double)messages / timeNs;
        }
    }
}
