package io.perigee.broker.group;

import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.Clients;
import io.perigee.protocol.GroupMembersEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.IntArrayList;

/** The members of a group. All get it when the group has changed, and one when a queue is free or wanted. */
final class MembersNotice implements Clients.Notice
{
    private static final int MAX_LENGTH = Clients.MAX_FRAME_LENGTH - MessageHeaderEncoder.ENCODED_LENGTH -
        GroupMembersEncoder.BLOCK_LENGTH - GroupMembersEncoder.MembersEncoder.HEADER_SIZE;
    private static final int MEMBER_LENGTH =
        GroupMembersEncoder.MembersEncoder.sbeBlockLength() + GroupMembersEncoder.MembersEncoder.clientIdHeaderLength();

    private final int groupId;
    private final GroupMembers.Member[] members;
    /** The first member of each part, and the count of all. */
    private final IntArrayList starts = new IntArrayList();
    private final ClientSession receiver;

    /**
     * @param receiver the only member that gets it; null for all.
     */
    MembersNotice(final int groupId, final GroupMembers.Member[] members, final ClientSession receiver)
    {
        this.groupId = groupId;
        this.members = members;
        this.receiver = receiver;
        int length = MAX_LENGTH;
        for (int i = 0; i < members.length; i++)
        {
            final int added = MEMBER_LENGTH + Clients.MAX_CHARACTER_LENGTH * members[i].session().clientId.length();
            if (length + added > MAX_LENGTH)
            {
                starts.addInt(i);
                length = 0;
            }
            length += added;
        }
        starts.addInt(members.length);
    }

    void announce(final Clients clients)
    {
        for (final GroupMembers.Member member : members)
        {
            if (0 != member.memberId() && (null == receiver || member.session() == receiver))
            {
                clients.announce(member.session(), this);
            }
        }
    }

    @Override
    public int partCount()
    {
        return starts.size() - 1;
    }

    @Override
    public int encode(final int part, final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final GroupMembersEncoder frame = new GroupMembersEncoder().wrapAndApplyHeader(buffer, 0, header);
        final int first = starts.getInt(part);
        final int end = starts.getInt(part + 1);
        final GroupMembersEncoder.MembersEncoder rows =
            frame.groupId(groupId).memberCount(members.length).firstMember(first).membersCount(end - first);
        for (int i = first; i < end; i++)
        {
            rows.next().memberId(members[i].memberId()).clientId(members[i].session().clientId);
        }

        return frame.encodedLength();
    }
}
