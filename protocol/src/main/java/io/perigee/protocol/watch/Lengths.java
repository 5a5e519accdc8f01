package io.perigee.protocol.watch;

import java.util.Arrays;
import java.util.stream.IntStream;

/** Counts the lengths of some stems, so that a match tries only those. */
final class Lengths
{
    static final int[] NONE = {};

    /** By length. */
    private int[] counts = NONE;
    private int[] present = NONE;

    /** Add to the count of a length, and return the lengths that have a count, in rising order. */
    int[] add(final int length, final int added)
    {
        if (length >= counts.length)
        {
            counts = Arrays.copyOf(counts, length + 1);
        }
        final boolean isFirst = 0 == counts[length];
        counts[length] += added;
        if (isFirst || 0 == counts[length])
        {
            present = IntStream.range(0, counts.length).filter((i) -> counts[i] > 0).toArray();
        }

        return present;
    }
}
