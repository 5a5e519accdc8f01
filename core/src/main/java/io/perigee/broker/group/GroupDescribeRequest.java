package io.perigee.broker.group;

import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.journal.Names;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupDescribeDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

/** Finds the id of a group; 0 if there is none of that name. */
final class GroupDescribeRequest extends GroupRequest
{
    private final GroupDescribeDecoder frame = new GroupDescribeDecoder();
    private String name;

    GroupDescribeRequest(final GroupCoordinator coordinator)
    {
        super(GroupDescribeDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        name = frame.groupName();

        return RequestKind.GROUP_DESCRIBE;
    }

    @Override
    public String groupName()
    {
        return name;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        return find(name) || Names.isGroup(name) || finish(ErrorCode.GROUP_NAME_INVALID);
    }
}
