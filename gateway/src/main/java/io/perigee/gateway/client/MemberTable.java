package io.perigee.gateway.client;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.RequestUser;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The members of the groups of one kind. A member leaves when it unregisters, when the connection of its heartbeats
 * closes, or after a silence. Its memory counts against that connection.
 */
final class MemberTable
{
    private static final long TIMEOUT_NS = SECONDS.toNanos(120);
    static final long CHECK_INTERVAL_MS = 10_000;

    private final Members noMembers = new Members();
    private final Map<Group, Members> membersByGroup = new HashMap<>();
    private final Map<RemotingConnection, Map<Seat, Long>> heartbeatsNs = new HashMap<>();
    private final Loop loop;
    private final BiConsumer<Broker, String> onChange;

    MemberTable(final Loop loop, final BiConsumer<Broker, String> onChange)
    {
        this.loop = loop;
        this.onChange = onChange;
        loop.every(CHECK_INTERVAL_MS, this::expire);
    }

    Collection<Member> members(final Broker broker, final String group)
    {
        return membersOf(new Group(broker, group)).all();
    }

    boolean isRead(final Broker broker, final String group, final String topic)
    {
        return membersOf(new Group(broker, group)).isRead(topic);
    }

    Set<String> groups(final Broker broker)
    {
        return membersByGroup.keySet().stream().filter((group) -> broker == group.broker).map(Group::name)
            .collect(Collectors.toSet());
    }

    /**
     * Returns true if the member is the first reader of a topic in its group.
     */
    boolean join(final Broker broker, final String group, final Member member)
    {
        final Seat seat = new Seat(new Group(broker, group), member.clientId());
        final Member former = find(seat, member.caller());
        if (null != former)
        {
            release(seat, former);
        }
        final boolean isFirstReader = membersByGroup.computeIfAbsent(seat.group, (key) -> new Members()).put(member);
        heartbeatsNs.computeIfAbsent(member.connection(), this::watch).put(seat, loop.nowNs());
        member.connection().hold(member.footprintBytes());
        if (null == former || !former.filters().equals(member.filters()))
        {
            onChange.accept(broker, group);
        }
        return isFirstReader;
    }

    void leave(final Broker broker, final String group, final String clientId, final RequestUser caller)
    {
        final Seat seat = new Seat(new Group(broker, group), clientId);
        if (null != find(seat, caller))
        {
            remove(seat);
        }
    }

    void removeAll(final Broker broker)
    {
        heartbeatsNs.values().stream().flatMap((seats) -> seats.keySet().stream())
            .filter((seat) -> broker == seat.group.broker).toList().forEach(this::remove);
    }

    /**
     * Remove the consumers that lack a right that their group needs.
     */
    void removeDenied()
    {
        List.copyOf(membersByGroup.keySet()).forEach((group) -> removeDenied(group.broker, group.name));
    }

    void removeDenied(final Broker broker, final String group)
    {
        final Group key = new Group(broker, group);
        membersOf(key).forEachDenied(group, (member) -> remove(new Seat(key, member.clientId())));
    }

    private Members membersOf(final Group group)
    {
        return membersByGroup.getOrDefault(group, noMembers);
    }

    private Member find(final Seat seat, final RequestUser caller)
    {
        final Member member = membersOf(seat.group).get(seat.clientId);
        if (null != member && !member.caller().name().equals(caller.name()))
        {
            throw new Refusal(ResultCode.NO_PERMISSION,
                "Another user has the client id " + seat.clientId + ": set another instanceName");
        }
        return member;
    }

    private Map<Seat, Long> watch(final RemotingConnection connection)
    {
        connection.onClose(() ->
        {
            List.copyOf(heartbeatsNs.get(connection).keySet()).forEach(this::remove);
            heartbeatsNs.remove(connection);
        });
        return new HashMap<>();
    }

    private void expire()
    {
        final long nowNs = loop.nowNs();
        heartbeatsNs.values().stream().flatMap((seats) -> seats.entrySet().stream())
            .filter((heartbeat) -> nowNs - heartbeat.getValue() > TIMEOUT_NS).map(Map.Entry::getKey).toList()
            .forEach(this::remove);
    }

    private void remove(final Seat seat)
    {
        final Members members = membersByGroup.get(seat.group);
        release(seat, members.remove(seat.clientId));
        if (members.all().isEmpty())
        {
            membersByGroup.remove(seat.group);
        }
        onChange.accept(seat.group.broker, seat.group.name);
    }

    private void release(final Seat seat, final Member member)
    {
        heartbeatsNs.get(member.connection()).remove(seat);
        member.connection().hold(-member.footprintBytes());
    }

    private record Group(Broker broker, String name)
    {
    }

    private record Seat(Group group, String clientId)
    {
    }
}
