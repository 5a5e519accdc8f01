package io.perigee.transport.thread;

import java.util.BitSet;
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
