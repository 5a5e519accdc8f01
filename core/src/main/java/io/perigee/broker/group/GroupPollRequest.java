package io.perigee.broker.group;

import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupPollDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

/** Checks that the session is still a member, which renews its leases at the client. */
final class GroupPollRequest extends GroupRequest
{
    private final GroupPollDecoder frame = new GroupPollDecoder();

    GroupPollRequest(final GroupCoordinator coordinator)
    {
        super(GroupPollDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        groupId = frame.groupId();
        generation = frame.generation();

        return RequestKind.GROUP_POLL;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        return members.isMember(session, groupId, generation) || finish(ErrorCode.NOT_A_MEMBER);
    }
}
