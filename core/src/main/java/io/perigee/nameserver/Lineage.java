package io.perigee.nameserver;

/**
 * Orders the logs that promotions have made from one log.
 *
 * @param id         equal for all of them.
 * @param promotions that have led to this one.
 */
public record Lineage(long id, int promotions)
{
    static final Lineage NONE = new Lineage(0, 0);

    boolean replaces(final Lineage other)
    {
        return 0 != id && id == other.id && promotions > other.promotions;
    }
}
