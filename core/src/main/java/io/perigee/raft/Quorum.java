package io.perigee.raft;

import org.agrona.collections.Int2ObjectHashMap;

import java.util.function.ToLongFunction;

/**
 * Holds the reports of the members in one election or term, and counts them. A quorum is a majority of the voters,
 * where voters that are recovering from a data loss do not count. All voters together are also a quorum, even if they
 * are recovering. This lets a new group start, and lets a group whose majority has lost data restart from the best
 * remaining log.
 */
final class Quorum
{
    static final ToLongFunction<Report> ROUND = (report) -> report.round;
    static final ToLongFunction<Report> RECEIVED = (report) -> report.receivedPosition;
    static final ToLongFunction<Report> DURABLE = (report) -> report.durablePosition;

    private final Int2ObjectHashMap<Report> reports = new Int2ObjectHashMap<>();

    /** The state that one member has reported since its last start. */
    static final class Report
    {
        /**
         * Whether the member counts towards a majority, because it has reported that it is not recovering from a data
         * loss.
         */
        boolean isCounted;
        long round;
        long roundNs;
        long receivedPosition;
        long durablePosition;
        long limitPosition = Long.MAX_VALUE;
        boolean isUnfit;
        /**
         * The conditions that a member must meet after a data loss before it counts towards majorities again; null
         * unless the member is recovering.
         */
        Leadership.Recovery recovery;
    }

    Report of(final int memberId)
    {
        Report report = reports.get(memberId);
        if (null == report)
        {
            report = new Report();
            reports.put(memberId, report);
        }

        return report;
    }

    /**
     * Discard everything that a member has reported, except the state of its recovery from a data loss. That state is
     * safe to keep, because a restarted member reports a new recovery id, which replaces it.
     */
    void forget(final int memberId)
    {
        final Report report = new Report();
        report.recovery = of(memberId).recovery;
        reports.put(memberId, report);
    }

    /** The highest value of a reported field, such as the durable position, that a quorum has reached. */
    long reached(final Members members, final ToLongFunction<Report> value)
    {
        long highest = reachedByAll(members, value);
        for (int i = 0; i < members.all().size(); i++)
        {
            final long candidate = value.applyAsLong(of(members.all().get(i).id()));
            if (candidate > highest && hasMajority(members, value, candidate))
            {
                highest = candidate;
            }
        }

        return highest;
    }

    /** The highest value of a reported field, such as the durable position, that all voters have reached. */
    long reachedByAll(final Members members, final ToLongFunction<Report> value)
    {
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < members.all().size(); i++)
        {
            final Member member = members.all().get(i);
            lowest = member.isVoter() ? Math.min(lowest, value.applyAsLong(of(member.id()))) : lowest;
        }

        return lowest;
    }

    private boolean hasMajority(final Members members, final ToLongFunction<Report> value, final long least)
    {
        int lead = 0;
        for (int i = 0; i < members.all().size(); i++)
        {
            final Member member = members.all().get(i);
            if (member.isVoter())
            {
                final Report report = of(member.id());
                lead += report.isCounted && value.applyAsLong(report) >= least ? 1 : -1;
            }
        }

        return lead > 0;
    }
}
