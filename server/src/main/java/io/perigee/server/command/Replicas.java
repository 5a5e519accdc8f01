package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.ReplicaRole;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.cluster.RaftGroup;
import io.perigee.server.command.print.ClusterTable;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Terminal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

import static io.perigee.server.command.print.ClusterTable.address;

/**
 * Queries masters and slaves one by one, promotes a slave, and trims logs.
 */
final class Replicas
{
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    /** In which a slave with the default timeout has given its master up. */
    private static final long LOSS_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PerigeeClient perigee;
    private final List<BrokerInfo> registered;
    private final List<String> away;
    /** Of replicas that count as silent, because they refuse a query. */
    private final Set<String> refusals = new TreeSet<>();
    /** The errors of access control among those. */
    private final Map<BrokerInfo, PerigeeException> refusing = new LinkedHashMap<>();
    private boolean hasAnswer;

    Replicas(final PerigeeClient perigee)
    {
        this.perigee = perigee;
        try (Admin admin = perigee.admin())
        {
            final List<BrokerInfo> all = BrokerAdmins.replicasAndAway(admin);
            registered = all.stream().filter((replica) -> !replica.isAway()).toList();
            away = all.stream().filter(BrokerInfo::isAway).map(BrokerInfo::name).toList();
        }
    }

    /** The replicas of a name, the master first, each with its state; null for one that does not report any. */
    Map<BrokerInfo, Admin.Replica> describe(final String name)
    {
        final Map<BrokerInfo, Admin.Replica> states = new LinkedHashMap<>();
        for (final BrokerInfo replica : registered)
        {
            if (name.equals(replica.name()))
            {
                states.put(replica, describe(replica));
            }
        }
        hasAnswer |= states.values().stream().anyMatch(Objects::nonNull);
        return states;
    }

    /** Query the Raft groups with some names. */
    Map<String, RaftGroup> groups(final Predicate<String> names)
    {
        final Map<String, RaftGroup> groups = RaftGroup.query(
            perigee, registered.stream().filter((replica) -> names.test(replica.name())).toList(), this::noteRefusal);
        hasAnswer |= groups.values().stream().anyMatch(RaftGroup::hasAnswered);
        return groups;
    }

    /** Query a Raft group that must have a leader. */
    RaftGroup group(final String name)
    {
        checkName(name);
        final RaftGroup group = groups(name::equals).get(name);
        if (null == group)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, name + " is no Raft group", "See docs/raft.md.");
        }
        if (null == group.leader())
        {
            checkNoneRefused();
            throw new CommandException(ErrorCode.NOT_LEADER, name + " has no leader");
        }

        return group;
    }

    /**
     * One line for each broker that is away, for each replica that is silent or not in sync, and for each reason for
     * which sends are refused.
     */
    List<String> faults()
    {
        final Map<String, RaftGroup> groups = groups((name) -> true);
        final List<String> faults = new ArrayList<>(away.stream().map(BrokerAdmins::awayText).toList());
        for (final String name : registered.stream().map(BrokerInfo::name).distinct().toList())
        {
            final RaftGroup group = groups.get(name);
            final Map<BrokerInfo, Admin.Replica> states = null == group ? describe(name) : Map.of();
            faults.addAll(null == group ? ClusterTable.faults(states) : group.faults());
            final boolean isDrained = null == group ?
                states.values().stream().anyMatch((own) -> null != own && own.obstacles().contains(Obstacle.DRAINED)) :
                null != group.leader() && Obstacle.DRAINED.isIn(group.leader().obstacles());
            if (isDrained)
            {
                faults.add(name + ": " + Obstacle.DRAINED.sentence());
            }
        }
        checkAdmitted();
        faults.addAll(refusals);

        return faults.isEmpty() ? lostTopics() : faults;
    }

    /** One line for each topic that the new log of a broker lacks. Only a topic that is not at all brokers can. */
    private List<String> lostTopics()
    {
        final List<String> names = registered.stream().map(BrokerInfo::name).distinct().toList();
        final Map<String, Integer> brokerCounts = new TreeMap<>();
        final List<String> faults = new ArrayList<>();
        for (final String name : names.size() > 1 ? names : List.<String>of())
        {
            try (Admin admin = perigee.admin(name))
            {
                admin.listTopics().forEach((topic) -> brokerCounts.merge(topic.name(), 1, Integer::sum));
            }
        }
        try (Admin admin = perigee.admin())
        {
            brokerCounts.keySet().removeIf((topic) -> topic.startsWith("%") || brokerCounts.get(topic) == names.size());
            for (final String topic : brokerCounts.keySet())
            {
                BrokerAdmins.brokers(admin, topic).stream().filter(BrokerInfo::isAway).forEach((broker) ->
                    faults.add(broker.name() + ": its new log lacks a former topic. Run 'perigee topics create " +
                    topic + " --queues " + broker.writeQueueCount() + "'."));
            }
        }
        return faults;
    }

    /** Throw the error of access control if no replica has answered the queries so far. */
    void checkAdmitted()
    {
        if (!hasAnswer)
        {
            checkNoneRefused();
        }
    }

    /** A line for each replica that has refused a query. */
    Set<String> refusals()
    {
        return refusals;
    }

    /** Hand a group over to a voter, or with null to any, and wait until that leads. */
    MemberState transferLeader(final String name, final Integer memberId)
    {
        final RaftGroup group = group(name);
        final int successorId = null == memberId ? group.successorId() : memberId;
        if (null == memberId && 0 == successorId)
        {
            throw new CommandException(ErrorCode.MEMBER_BEHIND, "no other voter of " + name + " is in sync");
        }

        try (Admin admin = perigee.admin(name))
        {
            admin.members(ReplicaAction.TRANSFER_LEADER, successorId, "");
            // The old leader answers this only after it has given up the transfer.
            final MemberState leader = admin.members(ReplicaAction.QUERY, 0, "");
            if (successorId != leader.memberId())
            {
                throw new CommandException(ErrorCode.MEMBER_BEHIND,
                    "member " + successorId + " has not taken over, and member " + leader.memberId() + " leads");
            }

            return leader;
        }
    }

    /**
     * Promote a slave, and wait until it serves as the master.
     *
     * @param brokerId    null for the slave with the longest log.
     * @param acceptsLoss whether the slave may lack old messages.
     * @return what was done, and what could be missing.
     */
    String promote(final String name, final Integer brokerId, final boolean acceptsLoss, final boolean isJson)
    {
        checkName(name);
        if (registered.stream().anyMatch((replica) -> name.equals(replica.name()) && 0 != replica.memberId()))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, name + " is a Raft group, which elects its leader",
                "Use 'cluster transfer-leader' or 'cluster promote-member'.");
        }
        final Map<BrokerInfo, Admin.Replica> states = describe(name);
        checkNoneRefused();
        final BrokerInfo slave = choose(name, brokerId, states);
        final Admin.Replica state = request(slave, acceptsLoss);
        final Admin.Replica master;
        try (Admin admin = perigee.admin(new BrokerInfo(name, slave.cluster(), 0, 0, 0, 0, 0, slave.address(), 0)))
        {
            master = admin.timeout(START_TIMEOUT).describeReplica();
        }

        if (isJson)
        {
            return new JsonText().beginObject().field("broker", name).field("address", address(slave))
                .field("position", state.appendPosition()).field("lastStoreTimestampMs", state.lastStoreTimestampMs())
                .field("requiredSlaves", master.requiredSlaves()).endObject().toString();
        }
        final List<String> lines = new ArrayList<>(List.of(
            BrokerContext.ROLE.format(state.role()) + " " + slave.brokerId() + " at " + address(slave) +
            " is the master of " + name + " now, with " + master.requiredSlaves() + " required slaves",
            "To change that:  " + Terminal.COMMAND + " broker require " + name + " --slaves K",
            "It has the log up to position " + state.appendPosition() + ", stored at " +
                Instant.ofEpochMilli(state.lastStoreTimestampMs()) + ". Later messages are missing, if there were any.",
            "To list them:  " + Terminal.COMMAND + " journal dump DIR_OF_THE_OLD_MASTER --from " +
            state.appendPosition(),
            "When the old master has started again, that log is below its directory aside/."));
        states.forEach((other, ofOther) ->
        {
            if (!other.isMaster() && (null == ofOther || ofOther.appendPosition() > state.appendPosition()))
            {
                lines.add("Slave " + other.brokerId() + " at " + address(other) + " may have some of them.");
            }
        });
        return String.join(System.lineSeparator(), lines);
    }

    /**
     * Let replicas remove all segments but those with the last bytes of the log.
     *
     * @param id of the only replica; null for all but the mirrors, which may be archives.
     * @return the position before which each replica removes its segments; null for one that does not answer.
     */
    Map<BrokerInfo, Long> trim(final String name, final Integer id, final long keptLength)
    {
        checkName(name);
        final Map<BrokerInfo, Admin.Replica> states = describe(name);
        checkNoneRefused();
        final long position = Math.max(0, states.values().stream().filter(Objects::nonNull)
            .mapToLong(Admin.Replica::appendPosition).max().orElse(0) - keptLength);

        final Map<BrokerInfo, Long> positions = new LinkedHashMap<>();
        states.forEach((replica, state) ->
        {
            if (null == id ? null == state || ReplicaRole.MIRROR != state.role() : id == id(replica))
            {
                positions.put(replica, null == state ? null : trim(replica, position));
            }
        });
        if (positions.isEmpty())
        {
            throw new CommandException(ErrorCode.BROKER_UNREACHABLE,
                name + " has " + (null == id ? "only mirrors" : "no replica " + id),
                "Choose a replica with --id; '" + Terminal.COMMAND + " cluster' lists them.");
        }

        return positions;
    }

    /** @return whether each replica was waiting for a damaged record; null for one that does not answer. */
    Map<BrokerInfo, Boolean> giveUpDamage(final String name)
    {
        checkName(name);
        final Map<BrokerInfo, Admin.Replica> states = describe(name);
        checkNoneRefused();

        final Map<BrokerInfo, Boolean> waits = new LinkedHashMap<>();
        states.forEach((replica, state) ->
        {
            waits.put(replica, null == state ? null : state.obstacles().contains(Obstacle.REPAIRING));
            if (null != state)
            {
                try (Admin admin = perigee.admin(replica))
                {
                    admin.giveUpDamage();
                }
            }
        });
        return waits;
    }

    /** As {@code cluster} shows it. */
    static int id(final BrokerInfo replica)
    {
        return 0 != replica.memberId() ? replica.memberId() : replica.brokerId();
    }

    private Long trim(final BrokerInfo replica, final long position)
    {
        try (Admin admin = perigee.admin(replica))
        {
            admin.trimLog(position);
            return position;
        }
    }

    private void checkName(final String name)
    {
        if (away.contains(name))
        {
            throw new CommandException(
                ErrorCode.BROKER_AWAY, "no replica of " + name + " is registered", BrokerAdmins.awayFix(name));
        }
        BrokerAdmins.checkName(name, registered.stream().map(BrokerInfo::name).distinct().toList());
    }

    private Admin.Replica describe(final BrokerInfo replica)
    {
        try (Admin admin = perigee.admin(replica).timeout(ANSWER_TIMEOUT))
        {
            return admin.describeReplica();
        }
        catch (final PerigeeException ex)
        {
            // Otherwise it is away, or of a version without slaves.
            noteRefusal(replica, ex);
            return null;
        }
    }

    private void noteRefusal(final BrokerInfo replica, final PerigeeException ex)
    {
        if (Failures.isRefusal(ex.code()))
        {
            refusing.put(replica, ex);
        }
        if (ErrorCode.TOO_MANY_SESSIONS == ex.code() || refusing.containsKey(replica))
        {
            refusals.add(replica.name() + " at " + address(replica) + ": " + ex.getMessage());
        }
    }

    /** A replica that refuses this client runs, and must not be taken for dead. */
    private void checkNoneRefused()
    {
        if (!refusing.isEmpty())
        {
            throw refusing.values().iterator().next();
        }
    }

    private static BrokerInfo choose(
        final String name, final Integer brokerId, final Map<BrokerInfo, Admin.Replica> states)
    {
        final List<BrokerInfo> alive = states.keySet().stream().filter((other) -> null != states.get(other)).toList();
        if (!alive.isEmpty() && alive.get(0).isMaster())
        {
            throw new CommandException(
                ErrorCode.MASTER_ALIVE, "the master of " + name + " answers at " + address(alive.get(0)));
        }

        final BrokerInfo silent = states.keySet().stream()
            .filter((other) -> !other.isMaster() && null == states.get(other)).findFirst().orElse(null);
        final boolean areMirrors = alive.stream().allMatch((other) -> ReplicaRole.MIRROR == states.get(other).role());
        if (null == brokerId && !alive.isEmpty() && (null != silent || areMirrors))
        {
            throw new CommandException(ErrorCode.BROKER_UNREACHABLE, null == silent ?
                "only mirrors of " + name + " answer, which may lack acknowledged messages" :
                "slave " + silent.brokerId() + " at " + address(silent) + " does not answer, and may have a longer log",
                "Start all slaves, or accept the loss and choose a replica with --id; '" + Terminal.COMMAND +
                " cluster' lists them.");
        }

        return alive.stream()
            .filter((slave) -> null == brokerId || slave.brokerId() == brokerId)
            .max(Comparator.comparingLong(BrokerInfo::term)
                .thenComparingLong((slave) -> states.get(slave).appendPosition())
                .thenComparing((slave) -> ReplicaRole.SLAVE == states.get(slave).role())
                .thenComparing((slave) -> !states.get(slave).obstacles().contains(Obstacle.SHORT_LOG)))
            .orElseThrow(() -> new CommandException(ErrorCode.BROKER_UNREACHABLE,
                "no slave " + (null == brokerId ? "" : brokerId + " ") + "of " + name + " answers",
                "Start it; '" + Terminal.COMMAND + " cluster' lists the slaves."));
    }

    private Admin.Replica request(final BrokerInfo slave, final boolean acceptsLoss)
    {
        final long startNs = System.nanoTime();
        try (Admin admin = perigee.admin(slave))
        {
            while (true)
            {
                try
                {
                    return acceptsLoss ? admin.promoteWithLoss() : admin.promote();
                }
                catch (final PerigeeException ex)
                {
                    if (ErrorCode.MASTER_ALIVE != ex.code() || System.nanoTime() - startNs > LOSS_TIMEOUT_NS)
                    {
                        throw ex;
                    }
                    LockSupport.parkNanos(PAUSE_NS);
                }
            }
        }
    }
}
