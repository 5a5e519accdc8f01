package io.perigee.faultlab.mixed;

import java.util.LinkedHashSet;
import java.util.Set;

/** The numbers that one reader must still get, each once. Thread-safe. */
final class Tally
{
    private final String name;
    private final boolean isOrdered;
    private final Set<Long> missing = new LinkedHashSet<>();
    private long count;
    private String failure;

    Tally(final String name, final boolean isOrdered)
    {
        this.name = name;
        this.isOrdered = isOrdered;
    }

    String name()
    {
        return name;
    }

    synchronized void expect(final long number)
    {
        missing.add(number);
    }

    synchronized void onArrived(final long number)
    {
        if (!missing.contains(number))
        {
            fail("message " + number + " is doubled or not wanted");
        }
        else if (isOrdered && number != missing.iterator().next())
        {
            fail("message " + number + " has overtaken " + missing.iterator().next());
        }
        missing.remove(number);
        count++;
    }

    /** The first failure stays. */
    synchronized void fail(final String what)
    {
        failure = null == failure ? what : failure;
    }

    /** Throws after a failure. */
    synchronized void check()
    {
        if (null != failure)
        {
            throw new AssertionError(name + ": " + failure);
        }
    }

    synchronized long count()
    {
        return count;
    }

    synchronized int missing()
    {
        return missing.size();
    }
}
