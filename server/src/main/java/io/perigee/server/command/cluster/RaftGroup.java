package io.perigee.server.command.cluster;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaAction;
import io.perigee.raft.Member;
import io.perigee.raft.Members;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The members of one Raft group, as they answer now. */
public final class RaftGroup
{
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

    private final String name;
    private final Map<Integer, MemberState> states = new TreeMap<>();
    private final List<Member> members;
    /** The leader, or else the member with the newest log; null if none answers. */
    private final MemberState best;

    /** The query returns the state of a member within a timeout, or null if the member is silent. */
    public RaftGroup(final List<BrokerInfo> registered, final BiFunction<BrokerInfo, Duration, MemberState> query)
    {
        name = registered.get(0).name();
        // The leader first, so that its later records do not count as lag.
        for (final BrokerInfo member : registered.stream().sorted(Comparator.comparing(BrokerInfo::brokerId)).toList())
        {
            states.computeIfAbsent(member.memberId(), (id) -> query.apply(member, ANSWER_TIMEOUT));
        }
        // The first query also starts the client, which takes long on a busy host.
        if (states.isEmpty())
        {
            final BrokerInfo first = Collections.min(registered, Comparator.comparing(BrokerInfo::brokerId));
            states.computeIfAbsent(first.memberId(), (id) -> query.apply(first, ANSWER_TIMEOUT));
        }
        registered.stream().filter((member) -> !states.containsKey(member.memberId()) &&
            states.values().stream().anyMatch((state) -> member.memberId() == state.leaderId()))
            .findAny().ifPresent((leader) ->
                states.computeIfAbsent(leader.memberId(), (id) -> query.apply(leader, Admin.TIMEOUT_DEFAULT)));
        best = states.values().stream().max(Comparator.comparing(MemberState::isLeader)
            .thenComparing(MemberState::term).thenComparing(MemberState::appendPosition)).orElse(null);
        members = null != best ? Members.parse(best.members()).all() : registered.stream().map((member) ->
            new Member(member.memberId(), member.address().host(), member.address().requestPort(), true)).toList();
    }

    /** Query the groups among the replicas of a route, by name. The handler gets the reason of each silence. */
    public static Map<String, RaftGroup> query(
        final PerigeeClient perigee,
        final List<BrokerInfo> replicas,
        final BiConsumer<BrokerInfo, PerigeeException> onFailure)
    {
        return replicas.stream().filter((replica) -> 0 != replica.memberId()).collect(Collectors.groupingBy(
            BrokerInfo::name, TreeMap::new, Collectors.collectingAndThen(Collectors.toList(),
                (members) -> new RaftGroup(members, (member, timeout) -> query(perigee, member, timeout, onFailure)))));
    }

    public String name()
    {
        return name;
    }

    public List<Member> members()
    {
        return members;
    }

    public boolean hasAnswered()
    {
        return null != best;
    }

    /** Null if the member is silent. */
    public MemberState state(final int memberId)
    {
        return states.get(memberId);
    }

    /** Null if there is none. */
    public MemberState leader()
    {
        return null != best && best.isLeader() ? best : null;
    }

    public List<MemberState.Election> elections()
    {
        return null == best ? List.of() : best.elections();
    }

    /** Why a member refuses sends, or would as the leader. */
    public List<Obstacle> obstacles(final int memberId)
    {
        return states.containsKey(memberId) ? Obstacle.of(states.get(memberId).obstacles()) : List.of();
    }

    /** What is wrong with a member; null if it leads, or follows and has all that was committed before the query. */
    public String fault(final int memberId)
    {
        final MemberState state = states.get(memberId);
        if (null == state)
        {
            return "silent";
        }
        if (null == leader() || state.leaderId() != best.memberId())
        {
            return 0 == state.leaderId() ? "no leader" : "follows " + state.leaderId();
        }

        final long position = AckLevel.DURABLE == state.level() ? state.durablePosition() : state.appendPosition();

        return state.isRecovering() ? "recovering" : position < best.commitPosition() ? "behind" : null;
    }

    /** The faults of all members; empty if the group is healthy. A drain is no fault. */
    public List<String> faults()
    {
        return members.stream().flatMap((member) -> Stream.concat(
            Stream.ofNullable(fault(member.id())),
            obstacles(member.id()).stream().filter(Obstacle::isFault).map(Obstacle::sentence))
            .map((fault) -> name + " member " + member + ": " + fault)).toList();
    }

    /** A voter without a fault that could take over, if possible one with disk space; 0 if there is none. */
    public int successorId()
    {
        return members.stream().filter(Member::isVoter).mapToInt(Member::id)
            .filter((id) -> null == fault(id) && id != best.memberId()).boxed()
            .min(Comparator.comparing((id) -> obstacles(id).contains(Obstacle.DISK_FULL))).orElse(0);
    }

    private static MemberState query(
        final PerigeeClient perigee,
        final BrokerInfo member,
        final Duration timeout,
        final BiConsumer<BrokerInfo, PerigeeException> onFailure)
    {
        try (Admin admin = perigee.admin(member).timeout(timeout))
        {
            // A wrong address map or forwarded port can lead to another member.
            final MemberState state = admin.members(ReplicaAction.QUERY, 0, "");
            return member.memberId() == state.memberId() ? state : null;
        }
        catch (final PerigeeException ex)
        {
            onFailure.accept(member, ex);
            return null;
        }
    }
}
