package io.perigee.raft;

import org.agrona.collections.Int2ObjectHashMap;

import java.util.function.ToLongFunction;

/**
 * The reports of the members in one campaign or term, and the one rule for counting them: a quorum is a majority of the
 * voters, without those that are recovering, or else all voters. The second case founds a group, and restarts one
 * whose majority has lost data, from the best log that is left.
 */
final class Quorum
{
    static final ToLongFunction<Report> ROUND = (report) -> report.round;
    static final ToLongFunction<Report> RECEIVED = (report) -> report.receivedPosition;
    static final ToLongFunction<Report> DURABLE = (report) -> report.durablePosition;

    private final Int2ObjectHashMap<Report> reports = new Int2ObjectHashMap<>();

    /** What one member has reported since its last start. */
    static final class Report
    {
        /** Whether it has reported that it is not recovering. */
        boolean isCounted;
        long round;
        long roundNs;
        long receivedPosition;
        long durablePosition;
        long limitPosition = Long.MAX_VALUE;
        boolean isUnfit;
        /** Null unless it is recovering. */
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

    /** A recovery stays, as its id names one start of the member. */
    void forget(final int memberId)
    {
        final Report report = new Report();
        report.recovery = of(memberId).recovery;
        reports.put(memberId, report);
    }

    /** The highest value that a quorum has reached. */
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

    /** The highest value that all voters have reached. */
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
