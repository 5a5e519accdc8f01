package io.perigee.broker.group;

import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupLeaveDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

/**
 * Ends the membership of a group's only member, if the session has it. A member with leases ends its session instead.
 */
final class GroupLeaveRequest extends GroupRequest
{
    private final GroupLeaveDecoder frame = new GroupLeaveDecoder();
    private String name;

    GroupLeaveRequest(final GroupCoordinator coordinator)
    {
        super(GroupLeaveDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        name = frame.wrapAndApplyHeader(buffer, offset, header).groupName();
        return RequestKind.GROUP_LEAVE;
    }

    @Override
    public String groupName()
    {
        return name;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final GroupMembers.Member member = find(name) ? members.find(session, groupId) : null;
        if (null == member)
        {
            return true;
        }
        if (0 != member.memberId())
        {
            return finish(ErrorCode.REQUEST_INVALID);
        }

        coordinator.onRebalance(groupId, members.name(groupId, session) + " left", GroupMembers.NO_MEMBER);
        members.leave(session, groupId);
        session.groupIds.remove(groupId);
        return true;
    }
}
