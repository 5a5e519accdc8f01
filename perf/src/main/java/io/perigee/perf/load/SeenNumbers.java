package io.perigee.perf.load;

/**
 * The numbers from 0 on that have arrived, in any order. It has a bit for each number after the first missing one, so
 * it allocates only when the disorder grows.
 */
final class SeenNumbers
{
    /** A number that is further ahead is taken for damage. */
    static final long MAX_GAP = 1L << 32;

    private long[] words = new long[Long.SIZE];
    private long firstMissing;
    private long aheadCount;

    boolean isTooFar(final long number)
    {
        return number - firstMissing >= MAX_GAP;
    }

    /** Returns false if the number has arrived before. */
    boolean add(final long number)
    {
        if (number > firstMissing)
        {
            return addAhead(number);
        }
        if (number < firstMissing)
        {
            return false;
        }
        for (firstMissing++; aheadCount > 0 && has(firstMissing); firstMissing++)
        {
            words[index(firstMissing, words)] &= ~(1L << firstMissing);
            aheadCount--;
        }
        return true;
    }

    private boolean addAhead(final long number)
    {
        while ((number >> 6) - (firstMissing >> 6) >= words.length)
        {
            final long[] wider = new long[2 * words.length];
            for (long i = 0, first = firstMissing; i < words.length; i++, first += Long.SIZE)
            {
                wider[index(first, wider)] = words[index(first, words)];
            }
            words = wider;
        }
        if (has(number))
        {
            return false;
        }
        words[index(number, words)] |= 1L << number;
        aheadCount++;
        return true;
    }

    private boolean has(final long number)
    {
        return 0 != (words[index(number, words)] & 1L << number);
    }

    private static int index(final long number, final long[] ring)
    {
        return (int)(number >> 6) & ring.length - 1;
    }
}
