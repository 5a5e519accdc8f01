package io.perigee.broker.request;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.RaftReplica;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.ReplicaAction;
import io.perigee.raft.Member;
import io.perigee.raft.Members;
import io.perigee.raft.RaftLog;
import io.perigee.raft.RaftNode;

/** Answers requests about the Raft group. A repeated request has the result of the first. Part of the sequencer. */
final class MemberCoordinator
{
    private static final int SHOWN_ELECTIONS = 6;

    private final BrokerContext ctx;
    private final RaftReplica raft;
    private final RaftNode node;
    private final RaftLog log;
    private final int ownId;

    MemberCoordinator(final BrokerContext ctx, final RaftReplica raft)
    {
        this.ctx = ctx;
        this.raft = raft;
        node = raft.node();
        log = raft.log();
        ownId = ctx.replica().brokerId();
    }

    /** Answer a query, or at the leader a change; false to try again in the next cycle. */
    boolean answer(final BrokerEvent event, final long nowNs)
    {
        try
        {
            if (ReplicaAction.QUERY != event.action && !(node.leadership().mayChangeMembers() && change(event, nowNs)))
            {
                return false;
            }
        }
        catch (final IllegalArgumentException ex)
        {
            event.status = ErrorCode.MEMBER_CHANGE_INVALID.status();
            event.explanation = ex.getMessage();
        }

        // A winner of an election counts as the leader when it serves clients.
        final int leaderId = ownId == node.leaderId() && ctx.positions().term().isFollowing() ? 0 : node.leaderId();
        event.member = new MemberState(ownId, leaderId, node.term(), node.isRecovering(), log.endPosition(),
            log.durablePosition(), ctx.positions().commit().get(), ctx.get(BrokerContext.LEVEL),
            raft.requiredVersion(), log.members().toString(),
            log.lastTerms(SHOWN_ELECTIONS).stream().filter((start) -> 0 != start.leaderId())
                .map((start) -> new MemberState.Election(start.term(), start.leaderId(), start.timestampMs()))
                .toList(),
            ctx.replica().obstacles, ctx.versions().format().version());

        return true;
    }

    private boolean change(final BrokerEvent event, final long nowNs)
    {
        final Members members = log.members();
        final int id = (int)event.memberId;
        if (ReplicaAction.TRANSFER_LEADER == event.action)
        {
            require(members.isVoter(id), "the group has no voter " + id);
            require(!node.leadership().isUnfit(id) || node.leadership().isUnfit(ownId),
                "member " + id + " cannot accept messages; 'cluster health' names the reason");
            return id == ownId || node.leadership().transfer(id, nowNs) || refuse(event, "member " + id);
        }

        final Members changed = changed(members, event.action, id, event.name);
        if (changed.equals(members))
        {
            return true;
        }
        if (changed.isVoter(id) && !node.leadership().isInSync(id, nowNs))
        {
            return refuse(event, "member " + id);
        }
        if (changed.all().stream().filter(Member::isVoter)
            .mapToInt((voter) -> node.leadership().isInSync(voter.id(), nowNs) ? 1 : -1).sum() <= 0)
        {
            return refuse(event, "the change would leave no working majority");
        }
        final long end = raft.appendMembers(changed);
        event.isDurable = end > 0;

        return end > 0 || MetadataCoordinator.refuse(event, end);
    }

    private Members changed(final Members members, final int action, final int id, final String address)
    {
        final Member known = members.find(id);
        if (ReplicaAction.ADD_MEMBER == action)
        {
            final Member added = Member.parse(id + "=" + address).asVoter(false);
            require(null == known ? id > members.lastId() : known.isSame(added),
                "ids are never reused: a new member needs one above " + members.lastId());
            return null == known ? members.with(added) : members;
        }
        if (ReplicaAction.REMOVE_MEMBER == action)
        {
            require(id > 0 && id <= members.lastId(), "the group has no member " + id);
            require(id != ownId, "member " + id + " leads the group; run 'cluster transfer-leader' first");
            return members.without(id);
        }
        require(ReplicaAction.PROMOTE == action, "the action is unknown");
        require(null != known, "the group has no member " + id);

        return members.with(known.asVoter(true));
    }

    private static boolean refuse(final BrokerEvent event, final String explanation)
    {
        event.status = ErrorCode.MEMBER_BEHIND.status();
        event.explanation = explanation;

        return true;
    }

    private static void require(final boolean isValid, final String complaint)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(complaint);
        }
    }
}
