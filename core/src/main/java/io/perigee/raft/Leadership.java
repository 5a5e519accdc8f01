package io.perigee.raft;

import io.perigee.invariant.Invariant;

/**
 * The state of a leader, which lasts for one term: so no report of an older term is ever counted. Heartbeats are sent
 * in numbered rounds; a round that a quorum has answered proves that no newer leader existed when it was sent.
 */
public final class Leadership
{
    static final int BEATS_PER_TIMEOUT = 5;
    /** A member this close to the commit position can take over, or vote, without stalling the group. */
    private static final long CLOSE_LENGTH = 4 * 1024 * 1024;

    private final Quorum quorum = new Quorum();
    private final RaftNode.Config config;
    private final RaftLog log;
    private final long startPosition;
    private long lastEndPosition;
    private long round;
    private long confirmedRound;
    private long nextBeatNs;
    private boolean isBeatRequested;
    private boolean hasNews;
    private int successorId;
    private long transferEndNs;
    private boolean isTransferSent;

    /**
     * The conditions for a recovering member to count again.
     *
     * @param id       that the member has sent.
     * @param position that it must have forced: it cannot have acknowledged more before its loss.
     * @param round    that must be confirmed: it cannot have elected a newer leader before its loss.
     * @param sinceNs  when it was first seen.
     * @param isLate   whether all campaigns that may hold its lost vote were over before that round, so that a quorum
     *                 is enough. Otherwise all voters must answer.
     */
    record Recovery(long id, long position, long round, long sinceNs, boolean isLate)
    {
    }

    Leadership(final RaftNode.Config config, final RaftLog log, final long nowNs)
    {
        this.config = config;
        this.log = log;
        startPosition = log.endPosition();
        lastEndPosition = startPosition;
        nextBeatNs = nowNs;
    }

    /** Where the first record of the term starts. */
    public long startPosition()
    {
        return startPosition;
    }

    /** Whether a record of this term is committed, and with it all older ones. */
    public boolean isEstablished()
    {
        return log.commitPosition() > startPosition;
    }

    /** A member whose log was matched in this term has reported its positions. */
    public void onProgress(final int memberId, final long receivedPosition, final long durablePosition)
    {
        final Quorum.Report report = quorum.of(memberId);
        hasNews |= receivedPosition != report.receivedPosition || durablePosition != report.durablePosition;
        report.receivedPosition = receivedPosition;
        report.durablePosition = durablePosition;
    }

    /** A member has connected, and may have lost data since its last report. */
    public void onConnected(final int memberId)
    {
        quorum.forget(memberId);
        isBeatRequested = true;
    }

    /** ReadIndex: a read that is made now is linearizable once {@link #confirmedRound()} has reached the result. */
    public long requestRound()
    {
        isBeatRequested = true;

        return round + 1;
    }

    /** The last round that a quorum has answered; 0 until the leader is established. */
    public long confirmedRound()
    {
        return isEstablished() ? confirmedRound : 0;
    }

    /** Whether a record may change the members now, by one voter at most. */
    public boolean mayChangeMembers()
    {
        return isEstablished() && !log.isChanging() && !isTransferring();
    }

    /** Whether a member answers, is not recovering, and has nearly all committed records. */
    public boolean isInSync(final int memberId, final long nowNs)
    {
        final Quorum.Report report = quorum.of(memberId);

        return report.isCounted && nowNs - report.roundNs < config.timeoutNs() &&
            report.receivedPosition > Math.max(startPosition, log.commitPosition() - CLOSE_LENGTH);
    }

    /**
     * Start to hand over. The caller appends nothing while {@link #isTransferring()}, which is two timeouts at most.
     *
     * @param memberId of a voter; 0 for the one with the longest log.
     * @return false if there is no such voter in sync.
     */
    public boolean transfer(final int memberId, final long nowNs)
    {
        return transfer(memberId, false, nowNs);
    }

    /** The same to the voter with the longest log among those that could accept messages. */
    public boolean transferToFit(final long nowNs)
    {
        return transfer(0, true, nowNs);
    }

    /** Whether a member has reported that it could not accept messages as the leader. */
    public boolean isUnfit(final int memberId)
    {
        return quorum.of(memberId).isUnfit;
    }

    /**
     * Up to where a majority of the voters answers and has disk space for messages. Further messages would use up the
     * space that these members reserve for offsets and terms, and then nothing could be committed.
     *
     * @return the largest number if no majority answers.
     */
    public long majorityLimit(final long nowNs)
    {
        long highest = -1;
        for (int i = 0; i < log.members().all().size(); i++)
        {
            final long candidate = quorum.of(log.members().all().get(i).id()).limitPosition;
            highest = candidate > highest && hasMajoritySpace(candidate, nowNs) ? candidate : highest;
        }

        return highest < 0 ? Long.MAX_VALUE : highest;
    }

    private boolean hasMajoritySpace(final long position, final long nowNs)
    {
        int lead = 0;
        for (int i = 0; i < log.members().all().size(); i++)
        {
            final Member member = log.members().all().get(i);
            final Quorum.Report report = quorum.of(member.id());
            final boolean hasSpace = report.isCounted && nowNs - report.roundNs < 2 * config.timeoutNs() &&
                report.limitPosition >= position;
            if (member.isVoter())
            {
                lead += hasSpace ? 1 : -1;
            }
        }

        return lead > 0;
    }

    private boolean transfer(final int memberId, final boolean mustBeFit, final long nowNs)
    {
        successorId = 0;
        for (final Member member : log.members().all())
        {
            final int id = member.id();
            if (id != config.id() && (0 == memberId || id == memberId) && member.isVoter() && isInSync(id, nowNs) &&
                !(mustBeFit && isUnfit(id)) &&
                (0 == successorId || quorum.of(id).receivedPosition > quorum.of(successorId).receivedPosition))
            {
                successorId = id;
            }
        }
        transferEndNs = nowNs + config.timeoutNs();
        isTransferSent = false;

        return isTransferring();
    }

    public boolean isTransferring()
    {
        return 0 != successorId;
    }

    /** The member that is to campaign now, once; otherwise 0. */
    int pollSuccessor(final long nowNs)
    {
        successorId = nowNs - transferEndNs < 0 ? successorId : 0;
        if (!isTransferring() || isTransferSent || log.commitPosition() < log.endPosition() ||
            quorum.of(successorId).receivedPosition < log.endPosition())
        {
            return 0;
        }
        isTransferSent = true;
        transferEndNs = nowNs + config.timeoutNs();

        return successorId;
    }

    /** The round of heartbeats that is to be sent now; otherwise 0. */
    long pollRound(final long nowNs)
    {
        if (!isBeatRequested && nowNs - nextBeatNs < 0)
        {
            return 0;
        }
        isBeatRequested = false;
        nextBeatNs = nowNs + config.timeoutNs() / BEATS_PER_TIMEOUT;

        return ++round;
    }

    /** Returns whether a further round is confirmed. */
    boolean onBeatReply(
        final int memberId,
        final long answeredRound,
        final long recoveryId,
        final RaftMessage storage,
        final long nowNs)
    {
        if (answeredRound > round || null == log.members().find(memberId))
        {
            return false;
        }

        final Quorum.Report report = quorum.of(memberId);
        report.round = Math.max(report.round, answeredRound);
        report.roundNs = nowNs;
        report.limitPosition = storage.limitPosition;
        report.isUnfit = storage.isUnfit;
        report.isCounted = 0 == recoveryId;
        report.recovery = report.isCounted ? null : recovery(memberId, recoveryId, nowNs);
        hasNews = true;
        final long before = confirmedRound;
        confirmedRound = Math.max(before, quorum.reached(log.members(), Quorum.ROUND));
        Invariant.checkAtMost(confirmedRound, round, "a quorum confirms only rounds that were sent");

        return confirmedRound > before;
    }

    /** The id of a member's recovery if that is complete; otherwise 0. */
    long completedRecovery(final int memberId)
    {
        final Quorum.Report report = quorum.of(memberId);
        final Recovery recovery = report.recovery;
        if (null == recovery || !isEstablished() || report.durablePosition < recovery.position)
        {
            return 0;
        }
        final long reached = recovery.isLate ? confirmedRound : quorum.reachedByAll(log.members(), Quorum.ROUND);

        return reached >= recovery.round ? recovery.id : 0;
    }

    /** The commit rule. The leader's own disk is one among the others. */
    void commit()
    {
        Invariant.checkAtMost(lastEndPosition, log.endPosition(), "the log of a leader only grows");
        lastEndPosition = log.endPosition();
        onProgress(config.id(), log.endPosition(), log.durablePosition());
        if (hasNews)
        {
            hasNews = false;
            // At every level, a power loss must not bring back former members.
            final boolean isForced = config.isDurable() || log.isChanging();
            final long position = quorum.reached(log.members(), isForced ? Quorum.DURABLE : Quorum.RECEIVED);
            if (position > startPosition)
            {
                log.commit(position);
            }
        }
    }

    private Recovery recovery(final int memberId, final long id, final long nowNs)
    {
        final Recovery known = quorum.of(memberId).recovery;
        if (null == known || known.id != id)
        {
            // No campaign holds the vote of a learner.
            return new Recovery(id, Math.max(log.endPosition(), startPosition + 1), round + 1, nowNs,
                !log.members().isVoter(memberId));
        }

        return !known.isLate && nowNs - known.sinceNs > 2 * RaftNode.MAX_CAMPAIGN_NS ?
            new Recovery(id, known.position, round + 1, known.sinceNs, true) : known;
    }
}
