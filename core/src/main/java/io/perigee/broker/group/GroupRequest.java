package io.perigee.broker.group;

import io.perigee.broker.metadata.CreatedNames;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.protocol.GroupReplyEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/** A request about a group. Unless it has an answer of its own, that names the group and the membership. */
abstract class GroupRequest extends Request
{
    final GroupCoordinator coordinator;
    final GroupTable groups;
    final GroupMembers members;
    int groupId;
    /** Of the membership or of a lease. */
    long generation;
    /** Of a member that joins; 0 for an only one. */
    long memberId;
    /** To be sent after the answer; null for none. */
    MembersNotice notice;
    private final GroupReplyEncoder reply = new GroupReplyEncoder();

    GroupRequest(final int templateId, final GroupCoordinator coordinator)
    {
        super(templateId);
        this.coordinator = coordinator;
        groups = coordinator.groups;
        members = coordinator.members;
    }

    @Override
    public String topicName()
    {
        return null;
    }

    @Override
    public String groupName()
    {
        return groups.nameOf(groupId);
    }

    @Override
    public void complete(final Clients clients)
    {
        clients.answer(this);
        if (null != notice)
        {
            notice.announce(clients);
            notice = null;
        }
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return reply.wrapAndApplyHeader(buffer, 0, header)
            .generation(generation)
            .groupId(groupId)
            .status(status)
            .reachedLimit(limit)
            .encodedLength();
    }

    /** Enter the group of a name in the answer, which waits until it is committed; false if there is none. */
    final boolean find(final String name)
    {
        final Group group = groups.byName(name);
        final CreatedNames.Entry created = groups.created().get(name);
        if (null != group)
        {
            groupId = group.id();
        }
        else if (null != created)
        {
            groupId = created.id();
            endPosition = created.endPosition();
        }

        return null != group || null != created;
    }
}
