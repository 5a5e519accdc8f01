package io.perigee.broker.member;

import io.perigee.broker.replication.FetchSession;

import java.util.concurrent.TimeUnit;

/**
 * Chooses the followers that get each record at once: the fastest ones, as many as a majority needs. The others get
 * batches, which spares them and the leader most of their wake-ups, datagrams and forces. When a commit is late, all
 * followers get everything, and one that has overtaken another takes its place.
 */
public final class FollowerPace
{
    /** A commit that takes longer is late. A stall of the fastest follower costs about this time. */
    static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** After so many late commits in a row, as when the leader's own disk is slow, no follower is held for a while. */
    static final int RACE_COMMITS = 5;
    static final long RACE_NS = TimeUnit.SECONDS.toNanos(1);
    static final long BATCH_NS = TimeUnit.MILLISECONDS.toNanos(20);
    static final int BATCH_LENGTH = 64 * 1024;

    private long awaitedPosition;
    private long awaitedNs;
    private boolean isAwaiting;
    private int lateCommits;
    private boolean isRacing;
    private long raceStartNs;
    private long lastEndPosition;
    private long lastEndNs;

    /**
     * Set {@link FetchSession#isHeld} for this duty cycle.
     *
     * @param eagerCount of voters that get each record at once.
     */
    void update(
        final FetchSession[] fetches,
        final int eagerCount,
        final long endPosition,
        final long commitPosition,
        final long nowNs)
    {
        final boolean isLate = isLate(endPosition, commitPosition, nowNs);
        // A batch leaves together with a new record, so that a faster follower can show that it is.
        final boolean isStart = endPosition != lastEndPosition || nowNs - lastEndNs >= BATCH_NS;
        if (endPosition != lastEndPosition)
        {
            lastEndPosition = endPosition;
            lastEndNs = nowNs;
        }

        for (final FetchSession fetch : fetches)
        {
            fetch.isEager = !isVoter(fetch) || countAhead(fetches, fetch) < eagerCount;
            fetch.isHeld = !fetch.isEager && !isLate && endPosition - fetch.sentPosition < BATCH_LENGTH &&
                !(isStart && nowNs - fetch.releasedNs >= BATCH_NS);
            if (!fetch.isHeld && endPosition > fetch.sentPosition)
            {
                fetch.releasedNs = nowNs;
            }
        }
    }

    private boolean isLate(final long endPosition, final long commitPosition, final long nowNs)
    {
        if (commitPosition >= awaitedPosition || awaitedPosition > endPosition)
        {
            if (isAwaiting)
            {
                lateCommits = nowNs - awaitedNs >= LATE_NS ? Math.min(RACE_COMMITS, lateCommits + 1) : 0;
                isRacing |= RACE_COMMITS == lateCommits;
                raceStartNs = RACE_COMMITS == lateCommits ? nowNs : raceStartNs;
            }
            isAwaiting = endPosition > commitPosition;
            awaitedPosition = endPosition;
            awaitedNs = nowNs;
        }
        isRacing &= nowNs - raceStartNs < RACE_NS;

        return isRacing || nowNs - awaitedNs >= LATE_NS;
    }

    private static boolean isVoter(final FetchSession fetch)
    {
        return fetch.isCounted() && !fetch.isLearner;
    }

    /** At the same position, a follower that is eager stays ahead. */
    private static int countAhead(final FetchSession[] fetches, final FetchSession fetch)
    {
        int count = 0;
        for (final FetchSession other : fetches)
        {
            final long lead = other.acknowledgedPosition - fetch.acknowledgedPosition;
            count += other != fetch && isVoter(other) && (lead > 0 || 0 == lead && other.isEager) ? 1 : 0;
        }

        return count;
    }
}
