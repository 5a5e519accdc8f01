package io.perigee.broker.group;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;

/**
 * Ends the memberships of a session that is over, with or without a last frame. A member that may still be alive keeps
 * its queues until its lease has ended. The answer is dropped.
 */
final class SessionEndRequest extends GroupRequest
{
    SessionEndRequest(final GroupCoordinator coordinator)
    {
        super(CloseSessionDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        return RequestKind.CLOSE;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (RecordWriter.NOT_READY == coordinator.appendChanged())
        {
            return false;
        }
        final IntHashSet.IntIterator joined = session.groupIds.iterator();
        while (joined.hasNext())
        {
            groupId = joined.nextValue();
            final Group group = groups.byId(groupId);
            if (null != group && !leaveQueues(group, nowNs))
            {
                return false;
            }
            final GroupMembers.Member member = members.find(session, groupId);
            if (null != member)
            {
                final boolean isLost = session.leaseEndNs - nowNs > 0 || ErrorCode.OK != session.closeStatus;
                coordinator.onRebalance(groupId, members.name(groupId, session) +
                    (isLost ? " was disconnected" : " left"), isLost ? member.memberId() : GroupMembers.NO_MEMBER);
            }
            members.leave(session, groupId);
            notice = new MembersNotice(groupId, members.of(groupId), null);
        }
        if (!session.groupIds.isEmpty())
        {
            leaveDeletedQueues(nowNs);
        }
        session.groupIds.clear();

        return true;
    }

    private void leaveDeletedQueues(final long nowNs)
    {
        for (final QueueOwner owner : groups.orphanedLeases.owners())
        {
            if (owner.isIn(session))
            {
                owner.onLost(leaseEndNs(owner, nowNs));
            }
        }
    }

    /** The lease of an orderly member is longer than the timeout of its session. */
    private long leaseEndNs(final QueueOwner owner, final long nowNs)
    {
        return session.isLeft() ?
            nowNs : session.leaseEndNs + Math.max(0, owner.lease().timeoutNs() - session.timeoutNs());
    }

    private boolean leaveQueues(final Group group, final long nowNs)
    {
        for (final CommittedOffset offset : group.offsets())
        {
            if (null != offset.owner && offset.owner.isIn(session))
            {
                final long endNs = leaseEndNs(offset.owner, nowNs);
                if (endNs - nowNs > 0)
                {
                    offset.owner.onLost(endNs);
                }
                else if (!coordinator.release(offset, nowNs))
                {
                    return false;
                }
            }
        }

        return true;
    }
}
