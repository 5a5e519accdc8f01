package io.perigee.nameserver;

/**
 * Orders the logs that promotions have made from one log.
 *
 * @param id    equal for all of them.
 * @param epoch of the last promotion; 0 without one.
 */
public record Lineage(long id, long epoch)
{
    static final Lineage NONE = new Lineage(0, 0);

    boolean replaces(final Lineage other)
    {
        return 0 != id && id == other.id && epoch > other.epoch;
    }
}
