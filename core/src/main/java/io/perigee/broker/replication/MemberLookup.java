package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.raft.Member;
import io.perigee.raft.Members;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.session.SessionHandshake;

import java.util.List;
import java.util.stream.Stream;

/** Names members of a Raft group in turn. They reach each other over UDP, and need no NameServer. */
public final class MemberLookup implements SourceLookup
{
    private final List<Member> members;
    private int next;
    private BrokerAddress address;

    public MemberLookup(final List<Member> members)
    {
        this.members = members;
    }

    /** The other members that were known last, and those of the settings. */
    static MemberLookup ofOthers(final BrokerContext ctx)
    {
        final String stored = ctx.roleFile().stored().master();

        return new MemberLookup(Stream.of(ctx.replica().members, stored, ctx.get(BrokerContext.MEMBERS))
            .filter((text) -> text.contains("="))
            .flatMap((text) -> Stream.of(text.split(",")).map(Member::parse))
            .filter((member) -> ctx.replica().brokerId() != member.id()).distinct().toList());
    }

    /** A lookup for each other member of the group as it is now. */
    static Stream<SourceLookup> ofEachOther(final BrokerContext ctx)
    {
        final String members = ctx.replica().members;
        return Members.parse(members.isEmpty() ? ctx.get(BrokerContext.MEMBERS) : members)
            .others(ctx.replica().brokerId()).stream().map((member) -> new MemberLookup(List.of(member)));
    }

    @Override
    public boolean poll(final long nowNs)
    {
        if (!members.isEmpty())
        {
            final Member member = members.get(next);
            next = (next + 1) % members.size();
            address = new BrokerAddress(0, 0, "", member.host(), member.port(), member.port() + 1);
        }

        return true;
    }

    @Override
    public ErrorCode check(final boolean hasName, final SessionHandshake handshake)
    {
        return hasName && handshake.memberCount() > 0 ? ErrorCode.OK : ErrorCode.MEMBERS_DISAGREE;
    }

    @Override
    public boolean hasAlternatives()
    {
        return true;
    }

    @Override
    public String noun()
    {
        return "member";
    }

    @Override
    public BrokerAddress address()
    {
        return address;
    }
}
