package io.perigee.raft;

import io.perigee.platform.invariant.Invariant;
import io.perigee.raft.RaftMessage.Type;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The Raft election state machine of one member. Its inputs are events and the time, its outputs are {@link Effects},
 * and it tolerates lost messages. The sequencer's thread owns the node, which allocates only in elections.
 * <pre>
 * FOLLOWER ──timeout──► PRE_CANDIDATE ──quorum──► CANDIDATE ──quorum──► LEADER
 *    ▲ └───────────────────transfer──────────────────┘                    │
 *    └────────────── newer term, or no answer of a quorum ────────────────┘
 * </pre>
 * <ol>
 * <li>A follower without heartbeats requests pre-votes, which raise no term. Members with a live leader ignore them.
 * <li>With a {@link Quorum} of pre-votes, the member raises its term, votes for itself, and requests votes.
 * <li>A member grants its vote if it has not voted in that term, and the candidate's log is at least as up to date as
 *     its own.
 * <li>With a quorum of votes, the candidate leads: it sends heartbeats, and its {@link Leadership} commits records.
 * <li>The leader becomes a follower when it meets a newer term, or no quorum answers its heartbeats.
 * </ol>
 * Invariants:
 * <ul>
 * <li>The term never goes back, and a member votes once in a term. A candidate or leader has voted for itself.
 * <li>No message leaves before the {@link Vote} is stored, and messages leave in order.
 * <li>Only a candidate requests votes, and only a leader sends heartbeats.
 * <li>The log of a leader only grows.
 * </ul>
 */
public final class RaftNode
{
    /** The longest duration of a candidate's election campaign, whatever the election timeout is. */
    static final long MAX_CAMPAIGN_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_HELD = 64;
    /**
     * Each failed campaign makes the next one longer, up to this many election timeouts, so that members with slow
     * disks can store their votes.
     */
    private static final int MAX_BACKOFF = 4;
    /**
     * A member that would be unable to accept messages as the leader waits this many election timeouts before it starts
     * an election, so that another member can win first.
     */
    private static final int UNFIT_TIMEOUTS = 3;
    private static final String LEADER_GONE = "the process of the leader has ended";

    /**
     * The settings of a Raft member, which do not change while it runs.
     *
     * @param id        of the member.
     * @param isDurable true if a member's copy of a record counts towards the commit only once it is forced to disk;
     *                  false if it counts as soon as it is received.
     * @param timeoutNs the election timeout: the shortest silence of the leader after which an election starts.
     * @param isCopy    whether this member rebuilds its log by copying that of another member. While it copies, the
     *                  latest member list in its log may be outdated.
     */
    public record Config(int id, boolean isDurable, long timeoutNs, boolean isCopy)
    {
    }

    /**
     * The actions that the owner of a Raft node carries out for it. An implementation must not call back into the
     * node's event methods.
     */
    public interface Effects
    {
        /** Send a message to another member. The message may be dropped, because Raft tolerates losses. */
        void send(int memberId, RaftMessage message);

        /** Start to write a vote durably to the disk, and call {@link RaftNode#onStored} when that is done. */
        void store(Vote vote);

        /** Called when the node's role, term or leader has changed. */
        void onTransition(String reason);
    }

    private record Held(int memberId, RaftMessage message)
    {
    }

    private final RaftMessage outgoing = new RaftMessage();
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private final Config config;
    private final RaftLog log;
    private final RandomGenerator random;
    private final Effects effects;
    private final long recoveryId;
    private RaftRole role = RaftRole.FOLLOWER;
    private Vote vote;
    private boolean isStored = true;
    private int leaderId;
    private Leadership leadership;
    private Quorum grants;
    private long campaign;
    private int failedCampaigns;
    private long nowNs;
    private long lastBeatNs;
    private long lastBeatPosition;
    private long deadlineNs;
    /**
     * The end of the period after the leader's failure in which several followers may start elections at once, because
     * all have detected the failure together. In this period, of two competing members only the one with the more
     * up-to-date log continues or, with equal logs, the one with the lower id.
     */
    private long raceEndNs;

    /** Create a Raft node in the follower role, from the term and vote that it has stored on its disk. */
    public RaftNode(
        final Config config,
        final RaftLog log,
        final Vote vote,
        final RandomGenerator random,
        final Effects effects,
        final long nowNs)
    {
        this.config = config;
        this.log = log;
        this.vote = vote;
        this.random = random;
        this.effects = effects;
        this.nowNs = nowNs;
        raceEndNs = nowNs;
        recoveryId = random.nextLong() | 1;
        // Each election campaign has a number, which the votes for it carry. The numbers start at a random value, so
        // that late votes for a campaign from before this member's restart do not match a new campaign.
        campaign = random.nextLong(Long.MAX_VALUE / 2);
        restartTimer();
    }

    public RaftRole role()
    {
        return role;
    }

    public long term()
    {
        return vote.term();
    }

    /** The id of the current term's leader; 0 if no leader is known, or the leader is silent. */
    public int leaderId()
    {
        return leaderId;
    }

    /** The id of the leader whose log this follower may fetch and acknowledge now; 0 if there is none. */
    public int followedId()
    {
        return RaftRole.FOLLOWER == role && isStored ? leaderId : 0;
    }

    /** The state of this member as the leader; null in any other role. */
    public Leadership leadership()
    {
        return leadership;
    }

    public boolean isRecovering()
    {
        return vote.isRecovering();
    }

    /**
     * Run the timers and, as the leader, send heartbeats and commit. Call it when time has passed, or when the log or
     * the progress of a follower has changed.
     */
    public void onTick(final long newNowNs)
    {
        advance(newNowNs);
        if (RaftRole.LEADER == role)
        {
            lead();
        }
        else if (isStored && nowNs - deadlineNs >= 0)
        {
            if (mayCampaign())
            {
                campaign(RaftRole.PRE_CANDIDATE, Type.PRE_VOTE, "no leader has sent heartbeats");
            }
            else
            {
                transition(RaftRole.FOLLOWER, 0, "no leader has sent heartbeats");
            }
        }
    }

    /** Whether the given member is the leader that this node follows, and its next heartbeat is overdue. */
    public boolean isLate(final int memberId, final long newNowNs)
    {
        final long intervalNs = config.timeoutNs() / Leadership.BEATS_PER_TIMEOUT;
        return leaderId == memberId && newNowNs - lastBeatNs > intervalNs + intervalNs / 8;
    }

    public long lastBeatNs()
    {
        return lastBeatNs;
    }

    /** The end of the leader's log, as of its last heartbeat. */
    public long lastBeatPosition()
    {
        return lastBeatPosition;
    }

    /**
     * Report that the leader's process seems to have ended, so that this follower need not wait for its election
     * timeout. If the leader is alive, the other members ignore the pre-vote, and the next heartbeat ends the campaign.
     */
    public void onLeaderGone(final long newNowNs)
    {
        advance(newNowNs);
        if (isStored && mayCampaign() && !isRecovering() && !outgoing.isUnfit)
        {
            raceEndNs = nowNs + 2 * config.timeoutNs();
            campaign(RaftRole.PRE_CANDIDATE, Type.PRE_VOTE, LEADER_GONE);
        }
        else
        {
            transition(RaftRole.FOLLOWER, 0, LEADER_GONE);
        }
    }

    /**
     * Set up to which log position this member has disk space, and whether it would be unable to accept messages as the
     * leader. All its further Raft messages report these two values.
     */
    public void onStorage(final long limitPosition, final boolean isUnfit)
    {
        outgoing.limitPosition = limitPosition;
        outgoing.isUnfit = isUnfit;
    }

    /**
     * Report that a vote passed to {@link Effects#store} is on the disk. The caller need not report votes that a newer
     * vote has replaced.
     */
    public void onStored(final Vote stored, final long newNowNs)
    {
        if (stored == vote && !isStored)
        {
            advance(newNowNs);
            isStored = true;
            for (Held next = held.poll(); null != next; next = held.poll())
            {
                effects.send(next.memberId, next.message);
            }
            if (RaftRole.CANDIDATE == role)
            {
                restartTimer();
                onGrant(config.id(), campaign, ownRecoveryId());
            }
        }
    }

    /** A message of another member has arrived. */
    public void onMessage(final int senderId, final RaftMessage message, final long newNowNs)
    {
        advance(newNowNs);
        if (!acceptTerm(senderId, message))
        {
            return;
        }

        switch (message.type)
        {
            case PRE_VOTE -> onPreVote(senderId, message);
            case VOTE, TRANSFER_VOTE -> onVote(senderId, message);
            case PRE_VOTE_GRANT, VOTE_GRANT -> onGrant(senderId, message.round, message.recoveryId);
            case BEAT -> onBeat(senderId, message);
            case BEAT_REPLY -> onBeatReply(senderId, message.round, message.recoveryId, message);
            case TRANSFER -> onTransfer(senderId);
            default ->
            {
                // Nothing is left to do for a NEWER_TERM message: it carries only a term, and acceptTerm has already
                // adopted that term.
            }
        }
    }

    /** Stop leading, and let the other members campaign first. */
    public void resign(final String reason)
    {
        transition(RaftRole.FOLLOWER, 0, reason);
        deadlineNs += config.timeoutNs();
    }

    /**
     * Whether this member may start an election. It must be a voter. In addition, a member that is still copying its
     * log from another member may not if its member list names it as the only voter: that list is outdated, and the
     * member would elect itself.
     */
    private boolean mayCampaign()
    {
        return log.members().isVoter(config.id()) &&
            !(config.isCopy() && isRecovering() && 1 == log.members().all().stream().filter(Member::isVoter).count());
    }

    /**
     * Advance the node's time. A pause of this process extends the election deadline, because no heartbeat could be
     * read during the pause.
     */
    private void advance(final long newNowNs)
    {
        if (newNowNs - nowNs > config.timeoutNs() / 2 && 0 != leaderId)
        {
            deadlineNs += newNowNs - nowNs - config.timeoutNs() / 2;
        }
        nowNs = newNowNs;
    }

    /**
     * Compare the term of a message with this member's term, and adopt it if it is newer. Returns false if the message
     * must be ignored.
     */
    private boolean acceptTerm(final int senderId, final RaftMessage message)
    {
        final boolean hasLeader = RaftRole.LEADER == role || 0 != leaderId && nowNs - lastBeatNs < config.timeoutNs();
        if (hasLeader && (Type.PRE_VOTE == message.type || Type.VOTE == message.type))
        {
            return false;
        }
        if (message.term < term() && Type.PRE_VOTE_GRANT != message.type)
        {
            send(senderId, Type.NEWER_TERM, 0, 0);
            return false;
        }
        if (message.term > term() && Type.PRE_VOTE != message.type)
        {
            store(new Vote(message.term, 0, isRecovering()));
            transition(RaftRole.FOLLOWER, 0, "another member has a newer term");
        }

        return true;
    }

    private void onPreVote(final int senderId, final RaftMessage request)
    {
        final boolean isCovered = log.isCoveredBy(request.lastTerm, request.position);
        if (RaftRole.PRE_CANDIDATE == role && nowNs - raceEndNs < 0)
        {
            // Two members campaign at once. The one with the more up-to-date log continues or, with equal logs, the one
            // with the lower id. It repeats its pre-vote request, which the other member may have ignored.
            if (!isCovered ||
                config.id() < senderId && request.lastTerm == log.lastTerm() && request.position == log.endPosition())
            {
                campaign(RaftRole.PRE_CANDIDATE, Type.PRE_VOTE, LEADER_GONE);
                return;
            }
            transition(RaftRole.FOLLOWER, 0, "another member campaigns");
        }
        if (isCovered)
        {
            send(senderId, Type.PRE_VOTE_GRANT, request.round, ownRecoveryId());
        }
    }

    private void onVote(final int senderId, final RaftMessage request)
    {
        if (0 == vote.candidateId() && log.isCoveredBy(request.lastTerm, request.position))
        {
            store(new Vote(term(), senderId, isRecovering()));
            transition(RaftRole.FOLLOWER, 0, "it has voted for another member");
            send(senderId, Type.VOTE_GRANT, request.round, ownRecoveryId());
        }
    }

    private void onGrant(final int senderId, final long round, final long senderRecoveryId)
    {
        if (null == grants || round != campaign || nowNs - deadlineNs >= 0)
        {
            return;
        }

        grants.of(senderId).round = round;
        grants.of(senderId).isCounted = 0 == senderRecoveryId;
        if (grants.reached(log.members(), Quorum.ROUND) == round)
        {
            if (RaftRole.PRE_CANDIDATE == role)
            {
                campaign(RaftRole.CANDIDATE, Type.VOTE, "a quorum has no leader");
            }
            else
            {
                transition(RaftRole.LEADER, config.id(), "a quorum has voted for it");
            }
        }
    }

    private void onBeat(final int senderId, final RaftMessage beat)
    {
        if (leaderId != senderId)
        {
            transition(RaftRole.FOLLOWER, senderId, "the leader sends heartbeats");
        }
        lastBeatNs = nowNs;
        lastBeatPosition = beat.position;
        restartTimer();
        endRecovery(beat.recoveryId);
        send(senderId, Type.BEAT_REPLY, beat.round, ownRecoveryId());
    }

    private void onBeatReply(
        final int senderId, final long round, final long senderRecoveryId, final RaftMessage storage)
    {
        if (null != leadership && leadership.onBeatReply(senderId, round, senderRecoveryId, storage, nowNs))
        {
            restartTimer();
        }
    }

    private void onTransfer(final int senderId)
    {
        if (leaderId == senderId && !isRecovering() && log.members().isVoter(config.id()))
        {
            campaign(RaftRole.CANDIDATE, Type.TRANSFER_VOTE, "the leader hands over");
        }
    }

    private void endRecovery(final long completedId)
    {
        if (isRecovering() && recoveryId == completedId)
        {
            // The recovery is complete, but this member may have voted in the current term before it lost its data. If
            // it has no vote on record, it stores one for the current leader, so that it cannot vote twice in this
            // term.
            store(new Vote(term(), 0 == vote.candidateId() ? leaderId : vote.candidateId(), false));
        }
    }

    private void lead()
    {
        final long round = leadership.pollRound(nowNs);
        if (round > 0)
        {
            final List<Member> members = log.members().all();
            for (int i = 0; i < members.size(); i++)
            {
                send(members.get(i).id(), Type.BEAT, round, leadership.completedRecovery(members.get(i).id()));
            }
            endRecovery(leadership.completedRecovery(config.id()));
            onBeatReply(config.id(), round, ownRecoveryId(), outgoing);
        }
        leadership.commit();

        final int successorId = leadership.pollSuccessor(nowNs);
        if (0 != successorId)
        {
            send(successorId, Type.TRANSFER, 0, 0);
        }
        if (nowNs - deadlineNs >= 0)
        {
            transition(RaftRole.FOLLOWER, 0, "no quorum has answered its heartbeats");
        }
    }

    private void campaign(final RaftRole newRole, final Type request, final String reason)
    {
        if (RaftRole.CANDIDATE == newRole)
        {
            store(new Vote(term() + 1, config.id(), isRecovering()));
        }
        transition(newRole, 0, reason);
        campaign++;
        for (final Member member : log.members().all())
        {
            if (member.isVoter())
            {
                send(member.id(), request, campaign, 0);
            }
        }
        if (RaftRole.PRE_CANDIDATE == newRole)
        {
            onGrant(config.id(), campaign, ownRecoveryId());
        }
    }

    private void transition(final RaftRole newRole, final int newLeaderId, final String reason)
    {
        if (!role.mayBecome(newRole))
        {
            throw new IllegalStateException("a " + role + " cannot become a " + newRole + ": " + reason);
        }
        if (RaftRole.CANDIDATE == newRole || RaftRole.LEADER == newRole)
        {
            Invariant.checkEqual(vote.candidateId(), config.id(), "a candidate or leader has voted for itself");
        }

        if (0 != newLeaderId)
        {
            failedCampaigns = 0;
        }
        else if (RaftRole.CANDIDATE == role)
        {
            failedCampaigns++;
        }
        role = newRole;
        leaderId = newLeaderId;
        leadership = RaftRole.LEADER == role ? new Leadership(config, log, nowNs) : null;
        grants = RaftRole.PRE_CANDIDATE == role || RaftRole.CANDIDATE == role ? new Quorum() : null;
        restartTimer();
        effects.onTransition(reason);
    }

    private void restartTimer()
    {
        final int timeouts = switch (role)
        {
            case LEADER -> 2;
            case CANDIDATE -> Math.min(1 + failedCampaigns, MAX_BACKOFF);
            default -> outgoing.isUnfit ? UNFIT_TIMEOUTS : 1;
        };
        final long durationNs = timeouts * config.timeoutNs() + random.nextLong(config.timeoutNs() / 2);
        deadlineNs = nowNs + (RaftRole.CANDIDATE == role ? Math.min(durationNs, MAX_CAMPAIGN_NS) : durationNs);
    }

    private long ownRecoveryId()
    {
        return isRecovering() ? recoveryId : 0;
    }

    private void store(final Vote newVote)
    {
        vote.checkSuccessor(newVote);
        vote = newVote;
        isStored = false;
        effects.store(newVote);
    }

    private void send(final int memberId, final Type type, final long round, final long namedRecoveryId)
    {
        if (config.id() == memberId)
        {
            return;
        }

        checkMaySend(memberId, type);
        outgoing.type = type;
        outgoing.term = term();
        outgoing.lastTerm = log.lastTerm();
        outgoing.position = log.endPosition();
        outgoing.round = round;
        outgoing.recoveryId = namedRecoveryId;
        if (isStored)
        {
            Invariant.check(held.isEmpty(), "no message overtakes those that have waited for the vote");
            effects.send(memberId, outgoing);
        }
        else if (held.size() < MAX_HELD)
        {
            held.add(new Held(memberId, outgoing.copy()));
        }
    }

    private void checkMaySend(final int memberId, final Type type)
    {
        if (Type.BEAT == type || Type.TRANSFER == type)
        {
            Invariant.check(RaftRole.LEADER == role, "only a leader sends heartbeats and hands over");
        }
        else if (Type.VOTE == type || Type.TRANSFER_VOTE == type)
        {
            Invariant.check(RaftRole.CANDIDATE == role, "only a candidate requests votes");
        }
        else if (Type.VOTE_GRANT == type)
        {
            Invariant.checkEqual(memberId, vote.candidateId(), "a grant goes to the candidate of the vote");
        }
    }
}
