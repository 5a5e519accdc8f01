package io.perigee.broker.counts;

import java.util.Map;
import java.util.TreeMap;

/** Receives the calls that {@link CountingClassLoader} adds. */
public final class CallCounts
{
    static final Map<String, Long> COUNTS = new TreeMap<>();

    public static void onCopy(final int length, final String caller)
    {
        if (length > 0)
        {
            add("copies in " + caller, 1);
            add("copied bytes in " + caller, length);
        }
    }

    public static void onSignal(final String caller)
    {
        add("signals from " + caller, 1);
    }

    static void add(final String name, final long amount)
    {
        COUNTS.merge(name, amount, Long::sum);
    }
}
