package io.perigee.platform.thread;

import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * An immutable set of cores, written as Linux writes it: {@code 0-2,5}.
 */
public final class Cores
{
    private static final Pattern RANGE = Pattern.compile("(\\d{1,4})(?:-(\\d{1,4}))?");

    private final BitSet bits;

    private Cores(final BitSet bits)
    {
        this.bits = bits;
    }

    /** Returns null if the text is no list of at least one core. */
    public static Cores tryParse(final String list)
    {
        final BitSet bits = new BitSet();
        for (final String part : list.split(",", -1))
        {
            final Matcher range = RANGE.matcher(part.strip());
            if (!range.matches())
            {
                return null;
            }
            final int first = Integer.parseInt(range.group(1));
            final int last = null == range.group(2) ? first : Integer.parseInt(range.group(2));
            if (last < first)
            {
                return null;
            }
            bits.set(first, last + 1);
        }

        return new Cores(bits);
    }

    public int count()
    {
        return bits.cardinality();
    }

    /** The cores from one rank up to, but not including, another; the lowest core has rank 0. */
    Cores slice(final int fromRank, final int toRank)
    {
        final BitSet slice = new BitSet();
        stream().limit(toRank).skip(fromRank).forEach(slice::set);
        return new Cores(slice);
    }

    Cores without(final Cores other)
    {
        final BitSet rest = (BitSet)bits.clone();
        rest.andNot(other.bits);
        return new Cores(rest);
    }

    /**
     * The cores for a further thread that may use these. Linux spreads threads over ordinary cores, but leaves them all
     * on one if the cores are isolated, so a thread then gets the single core that the fewest threads have.
     *
     * @param isolated  cores of the machine; null for none.
     * @param taken     cores of each thread that was placed before.
     * @param firstRank preferred among equals, modulo the count, so that processes do not all start at one core.
     */
    Cores forThread(final Cores isolated, final Collection<Cores> taken, final long firstRank)
    {
        if (null == isolated || !bits.intersects(isolated.bits))
        {
            return this;
        }
        return IntStream.range(0, count()).map((i) -> Math.floorMod(firstRank + i, count()))
            .mapToObj((rank) -> slice(rank, rank + 1))
            .min(Comparator.comparingInt((core) -> Collections.frequency(taken, core))).orElseThrow();
    }

    IntStream stream()
    {
        return bits.stream();
    }

    /** The list after the word "core" or "cores", for sentences. */
    public String text()
    {
        return (1 == count() ? "core " : "cores ") + this;
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof Cores cores && bits.equals(cores.bits);
    }

    @Override
    public int hashCode()
    {
        return bits.hashCode();
    }

    @Override
    public String toString()
    {
        final StringJoiner list = new StringJoiner(",");
        for (int first = bits.nextSetBit(0); first >= 0; first = bits.nextSetBit(bits.nextClearBit(first)))
        {
            final int last = bits.nextClearBit(first) - 1;
            list.add(first == last ? Integer.toString(first) : first + "-" + last);
        }

        return list.toString();
    }
}
