package io.perigee.gateway.remoting;

import java.util.HashMap;
import java.util.Map;

/**
 * An amount that owners share. Each takes no more than it leaves free, so that one cannot stop the others.
 */
public final class Budget
{
    private final Map<Object, Long> takenByOwner = new HashMap<>();
    private long free;

    public Budget(final long amount)
    {
        free = amount;
    }

    public boolean hasRoom(final Object owner)
    {
        return takenByOwner.getOrDefault(owner, 0L) < free;
    }

    /** @param amount negative to return it. */
    public void take(final Object owner, final long amount)
    {
        free -= amount;
        if (0 == takenByOwner.merge(owner, amount, Long::sum))
        {
            takenByOwner.remove(owner);
        }
    }
}
