package io.perigee.protocol;

import java.util.ArrayList;
import java.util.List;

/**
 * The state of one member of a Raft group.
 *
 * @param memberId        of it.
 * @param leaderId        of its term; 0 if it has no contact with one.
 * @param term            highest that it has seen.
 * @param isRecovering    whether it is new or has lost data, and counts for no majority yet.
 * @param appendPosition  end of its log.
 * @param durablePosition up to which that is on its disk.
 * @param commitPosition  up to which it has applied the log.
 * @param level           of the group's acknowledgements.
 * @param formatVersion   of the group's records.
 * @param members         as ID=HOST:PORT, with /learner for those that do not vote, separated by commas.
 * @param elections       the last ones, the oldest first.
 * @param obstacles       why it refuses sends, or would as the leader, as bits of {@link Obstacle}.
 */
public record MemberState(
    int memberId,
    int leaderId,
    long term,
    boolean isRecovering,
    long appendPosition,
    long durablePosition,
    long commitPosition,
    AckLevel level,
    int formatVersion,
    String members,
    List<Election> elections,
    int obstacles)
{
    /** Of a broker without a group. */
    public static final MemberState NONE =
        new MemberState(0, 0, 0, false, 0, 0, 0, AckLevel.DURABLE, 0, "", List.of(), 0);

    /**
     * An election that is recorded in the log.
     *
     * @param term        that it has started.
     * @param leaderId    of the winner.
     * @param timestampMs by the winner's clock.
     */
    public record Election(long term, int leaderId, long timestampMs)
    {
    }

    /** Read a reply up to its explanation. */
    public static MemberState decode(final MemberReplyDecoder reply)
    {
        final List<Election> elections = new ArrayList<>();
        for (final MemberReplyDecoder.ElectionsDecoder row : reply.elections())
        {
            elections.add(new Election(row.term(), row.leaderId(), row.timestampMs()));
        }

        return new MemberState(reply.memberId(), reply.leaderId(), reply.term(), 0 != reply.recovering(),
            reply.appendPosition(), reply.durablePosition(), reply.commitPosition(), AckLevel.of(reply.level()),
            reply.recordVersion(), reply.members(), List.copyOf(elections), reply.obstacles());
    }

    /** Write a reply up to its explanation. */
    public MemberReplyEncoder encode(final MemberReplyEncoder reply)
    {
        final MemberReplyEncoder.ElectionsEncoder rows = reply.memberId(memberId).leaderId(leaderId).term(term)
            .recovering(isRecovering ? 1 : 0).appendPosition(appendPosition).durablePosition(durablePosition)
            .commitPosition(commitPosition).level(level.ordinal()).recordVersion(formatVersion)
            .obstacles(obstacles).electionsCount(elections.size());
        for (final Election election : elections)
        {
            rows.next().term(election.term).timestampMs(election.timestampMs).leaderId(election.leaderId);
        }

        return reply.members(members);
    }

    public boolean isLeader()
    {
        return memberId == leaderId;
    }
}
