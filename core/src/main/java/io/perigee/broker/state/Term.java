package io.perigee.broker.state;

/**
 * A term of this broker or of its master. The sequencer starts and ends it; all agents read it. A request belongs to
 * the term in which its records were appended, because the commit position does not cover records of earlier terms.
 */
public final class Term
{
    private final long number;
    private final boolean isFollowing;
    private final boolean isElected;
    private volatile long readyPosition = Long.MAX_VALUE;
    private volatile long lastCommitPosition = Long.MAX_VALUE;

    private volatile long confirmedRound;

    /** A term in which this broker leads as a master. */
    public Term(final long number)
    {
        this(number, false, false);
    }

    private Term(final long number, final boolean isFollowing, final boolean isElected)
    {
        this.number = number;
        this.isFollowing = isFollowing;
        this.isElected = isElected;
    }

    /** A term in which this broker leads a Raft group. */
    public static Term elected(final long number)
    {
        return new Term(number, false, true);
    }

    /** A term of a slave or follower, which is ready at once. */
    public static Term following(final long number)
    {
        final Term term = new Term(number, true, false);
        term.begin(0);

        return term;
    }

    /** Whether another leader may already have a later term. */
    public boolean isElected()
    {
        return isElected;
    }

    public boolean isFollowing()
    {
        return isFollowing;
    }

    /** The last round of heartbeats in which a quorum has confirmed this leader. */
    public long confirmedRound()
    {
        return confirmedRound;
    }

    /** For the sequencer. */
    public void confirm(final long round)
    {
        if (round != confirmedRound)
        {
            confirmedRound = round;
        }
    }

    /** Whether its first records are appended. */
    public boolean hasBegun()
    {
        return Long.MAX_VALUE != readyPosition;
    }

    public long number()
    {
        return number;
    }

    /**
     * The first records of the term are appended.
     *
     * @param endPosition of the last of them.
     */
    public void begin(final long endPosition)
    {
        readyPosition = endPosition;
    }

    /**
     * End of the first records of the term. The broker serves clients once the commit position reaches it: from then on
     * no later term can have the same number.
     *
     * @return log position in bytes, {@link Long#MAX_VALUE} until they are appended.
     */
    public long readyPosition()
    {
        return readyPosition;
    }

    /**
     * The broker no longer leads, or starts another term.
     *
     * @param commitPosition at this moment: all records after it may be lost.
     */
    public void end(final long commitPosition)
    {
        lastCommitPosition = commitPosition;
    }

    public boolean isEnded()
    {
        return Long.MAX_VALUE != lastCommitPosition;
    }

    /**
     * Whether the outcome of a record is unknown, because the term ended before it was committed.
     *
     * @param endPosition of a record of this term.
     * @return false while the term lasts.
     */
    public boolean isUndecided(final long endPosition)
    {
        return endPosition > lastCommitPosition;
    }
}
