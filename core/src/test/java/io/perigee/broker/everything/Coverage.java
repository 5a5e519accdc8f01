package io.perigee.broker.everything;

import io.perigee.broker.everything.fault.FaultKind;
import io.perigee.broker.everything.workload.Feature;

import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Which features have met which faults.
 *
 * @param runs gives the number of runs of a {@link #pair}.
 */
public record Coverage(ToLongFunction<String> runs)
{
    /** With so many seeds every pair must have met. */
    public static final int SEEDS_FOR_ALL_PAIRS = 1_000;

    public static String pair(final Feature feature, final FaultKind fault)
    {
        return feature + "+" + fault;
    }

    public List<String> missing()
    {
        return Stream.of(Feature.values())
            .flatMap((feature) -> Stream.of(FaultKind.values()).map((fault) -> pair(feature, fault)))
            .filter((pair) -> 0 == runs.applyAsLong(pair)).toList();
    }

    @Override
    public String toString()
    {
        final StringBuilder text = new StringBuilder("runs in which a feature has met a fault:\n");
        for (final FaultKind fault : FaultKind.values())
        {
            text.append(" ".repeat(24)).append("|    ".repeat(fault.ordinal())).append(fault).append('\n');
        }
        for (final Feature feature : Feature.values())
        {
            text.append(String.format(Locale.ROOT, "%-20s", feature));
            for (final FaultKind fault : FaultKind.values())
            {
                text.append(String.format(Locale.ROOT, "%5d", runs.applyAsLong(pair(feature, fault))));
            }
            text.append('\n');
        }
        return text.append(missing().size()).append(" pairs have never met").toString();
    }
}
