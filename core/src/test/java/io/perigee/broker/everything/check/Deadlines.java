package io.perigee.broker.everything.check;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

/** Judges how long debts last, from samples of all open ones. A debt keeps its text until it is paid. */
public final class Deadlines
{
    private final Checker checker;
    private final Map<String, Long> limitsNs = new LinkedHashMap<>();
    private final Map<String, Long> startsNs = new HashMap<>();

    public Deadlines(final Checker checker)
    {
        this.checker = checker;
    }

    /** Add an open debt to the current sample. */
    public void add(final String debt, final long limitNs)
    {
        limitsNs.put(debt, limitNs);
    }

    /** Returns whether the sample has no debt. */
    public boolean endSample(final long nowNs)
    {
        startsNs.keySet().retainAll(limitsNs.keySet());
        limitsNs.forEach((debt, limitNs) -> checker.require(
            nowNs - startsNs.computeIfAbsent(debt, (key) -> nowNs) < limitNs, Verdict.LATE,
            () -> "for " + NANOSECONDS.toMillis(limitNs) + " ms without faults: " + debt));
        limitsNs.clear();
        return startsNs.isEmpty();
    }
}
