package io.perigee.protocol;

import java.util.concurrent.TimeUnit;

/**
 * Why a replica is <i>stale</i>: it cannot show that its readers get all messages that its leader or master had
 * {@link #LIMIT_NS} ago. Any other replica is <i>current</i>, as a master always is. The ordinal is the number in
 * frames.
 */
public enum Staleness
{
    /** The replica is current. */
    NONE("is current"),
    /** The replica hears its leader or master, but copies or dispatches the log too late. */
    BEHIND("is more than 1.5 s behind its leader or master"),
    /** A member of a Raft group hears no leader, or leads without the answers of a majority. */
    NO_LEADER("has no contact with a leader that has a majority"),
    /** A slave or mirror does not hear its master. */
    NO_MASTER("has no contact with its master");

    /** Longer than an election with a split vote, and than several keep-alives of a master. */
    public static final long LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(1500);

    private static final Staleness[] VALUES = values();

    private final String predicate;

    Staleness(final String predicate)
    {
        this.predicate = predicate;
    }

    /** The value of a field; BEHIND for an invalid one. */
    public static Staleness of(final int field)
    {
        return field >= 0 && field < VALUES.length ? VALUES[field] : BEHIND;
    }

    /** The rest of a sentence whose subject is the replica. */
    public String predicate()
    {
        return predicate;
    }
}
