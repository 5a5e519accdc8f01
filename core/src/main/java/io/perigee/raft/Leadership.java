package io.perigee.raft;

import io.perigee.platform.invariant.Invariant;

/**
 * The state of a Raft leader. An instance lasts for one term, so no member's report from an older term is ever counted.
 * Heartbeats are sent in numbered rounds; a round that a quorum has answered proves that no newer leader existed when
 * it was sent.
 */
public final class Leadership
{
    static final int BEATS_PER_TIMEOUT = 5;
    /**
     * A member whose log ends within this many bytes of the commit position can become leader or voter without stalling
     * the group.
     */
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
     * The conditions under which a member that may have lost its data counts towards majorities again.
     *
     * @param id       the number that the member has chosen to identify this recovery; it changes with each start of
     *                 the member.
     * @param position the log position up to which the member's log must be durable again. It covers everything that
     *                 the member may have acknowledged before it lost its data.
     * @param round    the number of the heartbeat round that the group must answer. The answers prove that no newer
     *                 leader was elected with a vote that the member has forgotten.
     * @param sinceNs  when the leader first saw this recovery.
     * @param isLate   whether the required heartbeat round starts after every election that could count a forgotten
     *                 vote of the member has ended. If so, a quorum must answer the round; otherwise all voters must.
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

    /** The log position at which the first record of this leader's term starts. */
    public long startPosition()
    {
        return startPosition;
    }

    /** Whether this leader has committed a record of its own term, which also commits all records of older terms. */
    public boolean isEstablished()
    {
        return log.commitPosition() > startPosition;
    }

    /**
     * Record the positions up to which a member has received the log, and has forced it to its disk. The leader must
     * already have verified in this term that the member's log matches its own.
     */
    public void onProgress(final int memberId, final long receivedPosition, final long durablePosition)
    {
        final Quorum.Report report = quorum.of(memberId);
        hasNews |= receivedPosition != report.receivedPosition || durablePosition != report.durablePosition;
        report.receivedPosition = receivedPosition;
        report.durablePosition = durablePosition;
    }

    /**
     * Discard the reported positions of a member that has connected, because it may have lost data since its last
     * report.
     */
    public void onConnected(final int memberId)
    {
        quorum.forget(memberId);
        isBeatRequested = true;
    }

    /**
     * Request a round of heartbeats, and return its number. A read that is made now is linearizable once
     * {@link #confirmedRound()} has reached that number (Raft's ReadIndex).
     */
    public long requestRound()
    {
        isBeatRequested = true;

        return round + 1;
    }

    /** The last round of heartbeats that a quorum has answered; 0 until a record of this leader's term is committed. */
    public long confirmedRound()
    {
        return isEstablished() ? confirmedRound : 0;
    }

    /** Whether the leader may append a membership change now. One change may add or remove at most one voter. */
    public boolean mayChangeMembers()
    {
        return isEstablished() && !log.isChanging() && !isTransferring();
    }

    /**
     * Whether a member is in sync with the leader: it answers heartbeats, is not recovering from a data loss, and has
     * nearly all committed records.
     */
    public boolean isInSync(final int memberId, final long nowNs)
    {
        final Quorum.Report report = quorum.of(memberId);

        return report.isCounted && nowNs - report.roundNs < config.timeoutNs() &&
            report.receivedPosition > Math.max(startPosition, log.commitPosition() - CLOSE_LENGTH);
    }

    /**
     * Start to transfer the leadership to another voter. The caller must append nothing while
     * {@link #isTransferring()}, which lasts at most two election timeouts.
     *
     * @param memberId of the voter that is to lead; 0 for the voter with the longest log.
     * @return false if there is no such voter in sync.
     */
    public boolean transfer(final int memberId, final long nowNs)
    {
        return transfer(memberId, false, nowNs);
    }

    /**
     * Start to transfer the leadership to the voter with the longest log among those that are in sync and could accept
     * messages as the leader. Returns false if there is no such voter.
     */
    public boolean transferToFit(final long nowNs)
    {
        return transfer(0, true, nowNs);
    }

    /**
     * Whether a member has reported that it would be unable to accept messages if it became the leader, for example
     * because its disk is full.
     */
    public boolean isUnfit(final int memberId)
    {
        return quorum.of(memberId).isUnfit;
    }

    /**
     * The log position up to which the leader may append messages: the highest position for which a majority of the
     * voters both responds and has disk space. More messages would use up the space that these members reserve for
     * offset commits and new terms, and then nothing could be committed.
     *
     * @return the highest log position for messages; {@code Long.MAX_VALUE} if no majority of the voters responds.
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

    /**
     * During a leadership transfer, return the id of the successor as soon as the successor has the leader's whole log
     * and all of the log is committed. The id is returned only once for each transfer; all other calls return 0.
     */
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

    /** Return the number of a new round of heartbeats if one is due now, and otherwise 0. */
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

    /**
     * Record a member's reply to a heartbeat. Returns whether a quorum has now confirmed a newer round of heartbeats.
     */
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

    /**
     * Check whether a member that had lost its data has caught up far enough to count towards majorities again. Returns
     * the id of its recovery if so, and otherwise 0.
     */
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

    /**
     * Advance the commit position to the highest position of this term that a quorum has reached. The leader's own disk
     * counts like that of any other member.
     */
    void commit()
    {
        Invariant.checkAtMost(lastEndPosition, log.endPosition(), "the log of a leader only grows");
        lastEndPosition = log.endPosition();
        onProgress(config.id(), log.endPosition(), log.durablePosition());
        if (hasNews)
        {
            hasNews = false;
            // A membership change is committed only when a quorum has it on disk, even if the configuration commits
            // messages as soon as a quorum has received them in memory. Otherwise a power loss could bring back removed
            // members.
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
            // A voter that has lost its data may have forgotten a vote that a running election still counts, so its
            // recovery must allow for such elections. A learner never votes, so the last argument exempts it from that
            // wait.
            return new Recovery(id, Math.max(log.endPosition(), startPosition + 1), round + 1, nowNs,
                !log.members().isVoter(memberId));
        }

        return !known.isLate && nowNs - known.sinceNs > 2 * RaftNode.MAX_CAMPAIGN_NS ?
            new Recovery(id, known.position, round + 1, known.sinceNs, true) : known;
    }
}
