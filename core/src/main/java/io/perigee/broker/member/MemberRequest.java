package io.perigee.broker.member;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MemberReplyEncoder;
import io.perigee.protocol.MemberRequestDecoder;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ReplicaAction;
import io.perigee.raft.Member;
import io.perigee.raft.Members;
import io.perigee.raft.RaftLog;
import io.perigee.raft.RaftNode;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Reports the Raft group, after its leader has made a change. A repeated request has the result of the first. */
public final class MemberRequest extends Request
{
    private static final int SHOWN_ELECTIONS = 6;

    private final MemberRequestDecoder frame = new MemberRequestDecoder();
    private final BrokerContext ctx;
    private final RaftReplica raft;
    private final Runnable flush;
    private final MemberReplyEncoder reply = new MemberReplyEncoder();
    private int action;
    private int id;
    private String address;
    /** Either the state or an explanation, so that the frame stays short. */
    private MemberState state = MemberState.NONE;
    private String explanation = "";

    /**
     * @param raft  null without a Raft group.
     * @param flush appends what the next leader must have.
     */
    public MemberRequest(final BrokerContext ctx, final RaftReplica raft, final Runnable flush)
    {
        super(MemberRequestDecoder.TEMPLATE_ID);
        this.ctx = ctx;
        this.raft = raft;
        this.flush = flush;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        action = frame.action();
        id = frame.memberId();
        address = frame.address();

        return ReplicaAction.QUERY == action ? RequestKind.MEMBER_QUERY : RequestKind.MEMBER_CHANGE;
    }

    @Override
    public String changeDetail()
    {
        return switch (action)
        {
            case ReplicaAction.ADD_MEMBER -> "add member " + id + " at " + address;
            case ReplicaAction.REMOVE_MEMBER -> "remove member " + id;
            case ReplicaAction.PROMOTE -> "promote member " + id;
            case ReplicaAction.TRANSFER_LEADER -> "transfer to member " + id;
            default -> "action " + action;
        };
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (ReplicaAction.TRANSFER_LEADER == action)
        {
            flush.run();
        }
        try
        {
            require(null != raft, ctx.get(BrokerContext.NAME) + " is no Raft group");
            if (ReplicaAction.QUERY != action && !(raft.node().leadership().mayChangeMembers() && change(nowNs)))
            {
                return false;
            }
        }
        catch (final IllegalArgumentException ex)
        {
            explanation = ex.getMessage();
            return finish(ErrorCode.MEMBER_CHANGE_INVALID);
        }
        state = explanation.isEmpty() ? readState(raft.node(), raft.log()) : state;

        return true;
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return state.encode(reply.wrapAndApplyHeader(buffer, 0, header).status(status))
            .explanation(Clients.shortened(explanation)).encodedLength();
    }

    private MemberState readState(final RaftNode node, final RaftLog log)
    {
        final int ownId = ctx.replica().brokerId();
        // A winner of an election counts as the leader when it serves clients.
        final int leaderId = ownId == node.leaderId() && ctx.positions().term().isFollowing() ? 0 : node.leaderId();

        return new MemberState(ownId, leaderId, node.term(), node.isRecovering(), log.endPosition(),
            log.durablePosition(), ctx.positions().commit().get(), ctx.get(BrokerContext.LEVEL),
            ctx.versions().committed(), log.members().toString(),
            log.lastTerms(SHOWN_ELECTIONS).stream().filter((start) -> 0 != start.leaderId())
                .map((start) -> new MemberState.Election(start.term(), start.leaderId(), start.timestampMs()))
                .toList(),
            ctx.replica().reportedObstacles());
    }

    private boolean change(final long nowNs)
    {
        final RaftNode node = raft.node();
        final Members members = raft.log().members();
        final int ownId = ctx.replica().brokerId();
        if (ReplicaAction.TRANSFER_LEADER == action)
        {
            require(members.isVoter(id), "the group has no voter " + id);
            require(!node.leadership().isUnfit(id) || node.leadership().isUnfit(ownId),
                "member " + id + " cannot accept messages; 'cluster health' names the reason");
            return id == ownId || node.leadership().transfer(id, nowNs) || refuse("member " + id);
        }

        final Members changed = changed(members, ownId);
        if (changed.equals(members))
        {
            return true;
        }
        if (changed.isVoter(id) && !node.leadership().isInSync(id, nowNs))
        {
            return refuse("member " + id);
        }
        if (changed.all().stream().filter(Member::isVoter)
            .mapToInt((voter) -> node.leadership().isInSync(voter.id(), nowNs) ? 1 : -1).sum() <= 0)
        {
            return refuse("the change would leave no working majority");
        }
        final long end = raft.appendMembers(changed);
        isDurable = end > 0;

        return end > 0 || refuseAppend(end);
    }

    private Members changed(final Members members, final int ownId)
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

    private boolean refuse(final String reason)
    {
        explanation = reason;
        return finish(ErrorCode.MEMBER_BEHIND);
    }

    private static void require(final boolean isValid, final String complaint)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(complaint);
        }
    }
}
