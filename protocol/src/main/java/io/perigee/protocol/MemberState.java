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
 * @param supportedVersion highest version of the records that it supports.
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
    int obstacles,
    int supportedVersion)
{
    /** Of a broker without a group. */
    public static final MemberState NONE =
        new MemberState(0, 0, 0, false, 0, 0, 0, AckLevel.DURABLE, 0, "", List.of());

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

    /** Of a member without obstacles that supports no newer records. */
    @SuppressWarnings("checkstyle:ParameterNumber")
    public MemberState(
        final int memberId,
        final int leaderId,
        final long term,
        final boolean isRecovering,
        final long appendPosition,
        final long durablePosition,
        final long commitPosition,
        final AckLevel level,
        final int formatVersion,
        final String members,
        final List<Election> elections)
    {
        this(memberId, leaderId, term, isRecovering, appendPosition, durablePosition, commitPosition, level,
            formatVersion, members, elections, 0, formatVersion);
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
            reply.formatVersion(), reply.members(), List.copyOf(elections), reply.obstacles(),
            Math.max(reply.formatVersion(), reply.supportedVersion()));
    }

    /** Write a reply up to its explanation. */
    public MemberReplyEncoder encode(final MemberReplyEncoder reply)
    {
        final MemberReplyEncoder.ElectionsEncoder rows = reply.memberId(memberId).leaderId(leaderId).term(term)
            .recovering(isRecovering ? 1 : 0).appendPosition(appendPosition).durablePosition(durablePosition)
            .commitPosition(commitPosition).level(level.ordinal()).formatVersion(formatVersion)
            .obstacles(obstacles).supportedVersion(supportedVersion)
            .electionsCount(elections.size());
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
