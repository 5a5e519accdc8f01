package io.perigee.server.command.print;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.Obstacle;
import io.perigee.raft.Member;
import io.perigee.server.command.cluster.RaftGroup;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Table;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

import static io.perigee.protocol.ReplicaRole.MASTER;
import static io.perigee.protocol.ReplicaRole.SLAVE;

/**
 * The output of {@code perigee cluster}: a row for each master and slave. Text has their positions in a second table,
 * and only if there are slaves or some are required.
 */
public final class ClusterTable
{
    public static final String ACTIVE = "active";
    public static final String DRAINED = "drained";

    /** Last columns, which only Raft groups fill. */
    private static final int GROUP_COLUMNS = 2;

    private final Table brokers = new Table(
        "BROKER", "CLUSTER", "ROLE", "ADDRESS", "VERSION", "TOPICS", "MESSAGES", "PER SECOND=perSecond", "LAG", "STATE",
        "=id", "=term", "=append", "=durable", "=visible", "=behindBytes", "=behindMs", "=slaves", "=requiredSlaves",
        "=recordVersion", "=level", "=commit");
    private final Table positions = new Table(
        "BROKER", "ROLE", "ID", "TERM", "APPEND", "DURABLE", "VISIBLE", "BEHIND BYTES", "BEHIND MS", "SLAVES",
        "REQUIRED", "RECORDS");
    private final Table members = new Table(
        "BROKER", "ROLE", "ID", "ADDRESS", "TERM", "APPEND", "DURABLE", "COMMIT", "BEHIND BYTES", "LEVEL", "RECORDS");
    private final Table elections = new Table("BROKER", "TERM", "LEADER", "ELECTED");
    private final long nowMs = System.currentTimeMillis();
    private boolean isReplicated;
    private boolean hasGroups;
    private boolean isHealthy = true;

    /**
     * The messages of a broker.
     *
     * @param version   of its protocol.
     * @param topics    number of its topics.
     * @param messages  that were ever stored in them.
     * @param perSecond that are stored now.
     * @param lag       of all groups.
     * @param state     whether it accepts messages.
     */
    public record Content(String version, Integer topics, Long messages, Long perSecond, Long lag, String state)
    {
        private static final Content NONE = new Content(null, null, null, null, null, "silent");
    }

    /**
     * Add the replicas of one name.
     *
     * @param states  of each, the master first; null for one that did not report any.
     * @param source  of the content.
     * @param content null if the source did not answer.
     */
    public void add(final Map<BrokerInfo, Admin.Replica> states, final BrokerInfo source, final Content content)
    {
        final Admin.Replica master = source.isMaster() ? states.get(source) : null;
        states.forEach((broker, replica) ->
        {
            final boolean isSource = null != content && broker.brokerId() == source.brokerId();
            add(broker, replica, master, isSource ? content : Content.NONE);
        });
    }

    /** Add the members of a Raft group; the content is that of its leader, or null. */
    public void add(final RaftGroup group, final String cluster, final Content content)
    {
        hasGroups = true;
        isHealthy &= group.faults().isEmpty();
        group.elections().forEach((election) -> elections.row(
            group.name(), election.term(), election.leaderId(), Instant.ofEpochMilli(election.timestampMs())));
        for (final Member member : group.members())
        {
            final Optional<MemberState> state = Optional.ofNullable(group.state(member.id()));
            final boolean isLeader = state.filter((own) -> own == group.leader()).isPresent();
            final Content shown = isLeader && null != content ? content : Content.NONE;
            final String role = isLeader ? "leader" : member.isVoter() ? "follower" : "learner";
            final String fault = state(group.fault(member.id()), group.obstacles(member.id()));
            final Function<Function<MemberState, Object>, Object> cell = (field) -> state.map(field).orElse(null);
            final Object level = cell.apply((own) -> String.valueOf(own.level()).toLowerCase(Locale.ROOT));
            final Object behind = null == group.leader() ? null :
                cell.apply((own) -> Math.max(0, group.leader().appendPosition() - own.appendPosition()));

            members.row(group.name(), role, member.id(), member.address(), cell.apply(MemberState::term),
                cell.apply(MemberState::appendPosition), cell.apply(MemberState::durablePosition),
                cell.apply(MemberState::commitPosition), behind, level, cell.apply(MemberState::formatVersion));
            brokers.row(group.name(), cluster, role, member.address(), shown.version, shown.topics, shown.messages,
                shown.perSecond, shown.lag, null != fault ? fault : isLeader ? shown.state : "following", member.id(),
                cell.apply(MemberState::term), cell.apply(MemberState::appendPosition),
                cell.apply(MemberState::durablePosition), null, behind, null, null, null,
                cell.apply(MemberState::formatVersion), level, cell.apply(MemberState::commitPosition));
        }
    }

    /** Add a broker of which no replica is registered. */
    public void addAway(final BrokerInfo broker)
    {
        isHealthy = false;
        brokers.row(broker.name(), broker.cluster(), null, null, null, null, null, null, null, "away",
            null, null, null, null, null, null, null, null, null, null, null, null);
    }

    /** Whether all slaves follow their masters, and all masters have the slaves that they require. */
    public boolean isHealthy()
    {
        return isHealthy;
    }

    /** Appends the replicas and elections to a JSON object. */
    public JsonText addTo(final JsonText json)
    {
        return elections.addTo(brokers.addTo(json.name("replicas")).name("elections"));
    }

    public String text(final boolean isJson)
    {
        return brokers.text(isJson) +
            (isJson || !isReplicated ? "" : System.lineSeparator().repeat(2) + positions.text(false)) +
            (isJson || !hasGroups ? "" :
            String.join(System.lineSeparator().repeat(2), "", members.text(false), elections.text(false)));
    }

    private void add(
        final BrokerInfo broker, final Admin.Replica replica, final Admin.Replica master, final Content content)
    {
        final String role = (null != replica ? replica.role() : broker.isMaster() ? MASTER : SLAVE).name()
            .toLowerCase(Locale.ROOT);
        final String fault = state(fault(broker, replica), null == replica ? List.of() : replica.obstacles());
        final String state = null != fault ? fault : broker.isMaster() ? content.state : "following";
        isHealthy &= null == fault;
        isReplicated |= !broker.isMaster() || null != fault && replica.requiredSlaves() > 0;

        final List<Object> cells = positions(broker, replica, master);
        positions.row(Stream.concat(Stream.of(broker.name(), role), cells.stream()).toArray());
        brokers.row(Stream.concat(Stream.<Object>of(
            broker.name(), broker.cluster(), role, address(broker),
            content.version, content.topics, content.messages, content.perSecond, content.lag, state),
            Arrays.stream(Arrays.copyOf(cells.toArray(), cells.size() + GROUP_COLUMNS))).toArray());
    }

    /** One line for each fault of a master or slave; the state of a silent one is null. A drain is no fault. */
    public static List<String> faults(final Map<BrokerInfo, Admin.Replica> states)
    {
        final List<String> faults = new ArrayList<>();
        states.forEach((replica, state) ->
        {
            final String fault = null == state ? "silent" : fault(replica, state);
            final List<Obstacle> obstacles = null == state ? List.of() : state.obstacles();
            Stream.concat(
                Stream.ofNullable(obstacles.contains(Obstacle.LACKS_SLAVES) ? null : fault),
                obstacles.stream().filter(Obstacle::isFault).map(Obstacle::sentence))
                .forEach((line) -> faults.add(replica.name() + " at " + address(replica) + ": " + line));
        });
        return faults;
    }

    public static String address(final BrokerInfo broker)
    {
        return HostPort.text(broker.address().host(), broker.address().requestPort());
    }

    /** The cell for a fault, or else for the first obstacle that is one; null without both. */
    private static String state(final String fault, final List<Obstacle> obstacles)
    {
        return null != fault ? fault :
            obstacles.stream().filter(Obstacle::isFault).map(Obstacle::label).findFirst().orElse(null);
    }

    /** What is wrong with a master or slave; null if nothing is. */
    private static String fault(final BrokerInfo broker, final Admin.Replica replica)
    {
        if (broker.isMaster())
        {
            return null != replica && replica.peerCount() < replica.requiredSlaves() ? "lacks slaves" : null;
        }
        return null == replica ? "silent" : 0 == replica.peerCount() ? "no master" : null;
    }

    private List<Object> positions(final BrokerInfo broker, final Admin.Replica replica, final Admin.Replica master)
    {
        if (null == replica)
        {
            return Arrays.asList(broker.brokerId(), broker.term(), null, null, null, null, null, null, null, null);
        }

        // The master was queried first, so records that it has appended since do not count.
        final Long behind = broker.isMaster() || null == master ?
            null : Math.max(0, master.durablePosition() - replica.appendPosition());
        return Arrays.asList(broker.brokerId(), broker.term(),
            replica.appendPosition(), replica.durablePosition(), replica.dispatchPosition(), behind,
            null == behind ? null : 0 == behind ? 0 : Math.max(0, nowMs - replica.lastStoreTimestampMs()),
            broker.isMaster() ? replica.peerCount() : null, broker.isMaster() ? replica.requiredSlaves() : null,
            replica.formatVersion());
    }
}
