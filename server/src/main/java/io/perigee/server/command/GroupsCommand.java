package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ServiceNames;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.server.command.admin.ExpiredMessages;
import io.perigee.server.command.admin.GapSkip;
import io.perigee.server.command.admin.GroupReport;
import io.perigee.server.command.admin.GroupSum;
import io.perigee.server.command.admin.OffsetReset;
import io.perigee.server.command.admin.PlaceCheck;
import io.perigee.server.command.admin.ServiceSkip;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.PlaceParser;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/**
 * {@code perigee groups}: lists consumer groups; its verbs describe or delete one, or move it to other offsets.
 */
@Command(name = "groups", description = "List consumer groups, describe or delete one, or move it to other offsets.")
final class GroupsCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    GroupsCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        return list(client);
    }

    @Command(name = "list", aliases = "ls", description = "List all groups, as without a verb.")
    int list(@Mixin final ClientOptions options)
    {
        return options.request(terminal, "", (brokers) ->
        {
            final Map<String, GroupSum> sums = new TreeMap<>();
            final Map<String, Long> expired = new TreeMap<>();
            brokers.request((admin) -> Map.entry(admin.listGroups(), ExpiredMessages.topicNames(admin))).values()
                .forEach((listed) -> listed.getKey().forEach((group) ->
                {
                    sums.merge(group.name(), GroupSum.of(group), GroupSum::add);
                    ExpiredMessages.of(group, listed.getValue())
                        .forEach((it) -> expired.merge(group.name(), it.count(), Long::sum));
                }));
            sums.remove(SystemTopics.GATEWAY);
            final boolean hasFailed = sums.values().stream().anyMatch(GroupSum::hasFailedMessages);
            final Table table = new Table("GROUP", "MEMBERS", "QUEUES", "LAG",
                (expired.isEmpty() ? "" : "EXPIRED") + "=expired",
                (hasFailed ? "WAITING RETRIES" : "") + "=waitingRetries",
                (hasFailed ? "DEAD LETTERS" : "") + "=deadLetters");
            sums.forEach((name, group) -> table.row(name, group.members().size(), group.queues(), group.lag(),
                expired.getOrDefault(name, 0L), group.waitingRetries(), group.deadLetters()));
            return table.text(options.isJson());
        });
    }

    @Command(
        name = "describe",
        description = "Show the members of a group, for each queue its owner, offsets and lag, and the last " +
            "rebalances.")
    int describe(
        @Mixin final ClientOptions options,
        @Mixin final WatchOptions watch,
        @Parameters(paramLabel = "GROUP", description = "Name of the group.") final String group)
    {
        return options.watch(terminal, watch, (brokers) -> GroupReport.text(brokers, group, options.isJson()));
    }

    @Command(
        name = "delete",
        description = "Delete a group without members at each broker: its offsets, and the messages that wait for a " +
            "retry.")
    int delete(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "GROUP", description = "Name of the group.") final String group)
    {
        return options.request(terminal, "", (brokers) ->
        {
            // Checked first, so that a group with members at one broker loses no offsets at another one.
            final Set<String> members = new TreeSet<>();
            brokers.request((admin) -> members(admin, group)).values().forEach(members::addAll);
            if (!members.isEmpty())
            {
                throw new CommandException(
                    ErrorCode.GROUP_IN_USE, "group '" + group + "' has members: " + String.join(", ", members));
            }

            final Set<String> changed = brokers.request((admin) -> delete(admin, group)).keySet();
            brokers.checkAllAnswered("group '" + group + "' was deleted");
            return options.isJson() ? new JsonText().beginObject().field("group", group).endObject().toString() :
                "deleted " + group + (brokers.areSeveral() ? " at " + String.join(", ", changed) : "");
        });
    }

    /** None if the group is hidden: the deletion names the missing right. */
    private static List<String> members(final Admin admin, final String group)
    {
        try
        {
            return admin.describeGroup(group).members();
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.ACCESS_DENIED != ex.code())
            {
                throw ex;
            }
            return List.of();
        }
    }

    private static boolean delete(final Admin admin, final String group)
    {
        admin.deleteGroup(group);
        return true;
    }

    /**
     * Messages that the groups of a broker have not consumed, all groups together.
     *
     * @return null if the version of the broker does not describe groups.
     */
    static long lag(final Admin admin)
    {
        return admin.listGroups().stream().mapToLong((group) -> GroupSum.of(group).lag()).sum();
    }

    @Command(
        name = "reset-offset",
        description = "Move a group in all queues of a topic, also backwards. Its consumer continues there at once.")
    int resetOffset(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "GROUP", description = "Name of the group.") final String group,
        @Option(names = "--topic", paramLabel = "T", required = true, description = "Topic that it consumes.")
        final String topic,
        @Option(
            names = "--to", paramLabel = "WHERE", required = true,
            description = "earliest, latest, an offset, or " + PlaceParser.TIMES + ", which is the first " +
                "message stored from then on.")
        final Place target)
    {
        return options.request(terminal, topic, (brokers) ->
        {
            new PlaceCheck(brokers, topic, List.of()).check(target);
            return new OffsetReset(group, topic, target).apply(brokers, options.isJson());
        });
    }

    @Command(
        name = "skip",
        description = "Move a group past the damaged or removed messages at which it waits, and past no others.")
    int skip(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "GROUP", description = "Name of the group.") final String group,
        @Option(names = "--topic", paramLabel = "T", required = true, description = "Topic that it consumes.")
        final String topic,
        @Option(names = "--force", description = "Also skip where the group has not committed the earlier messages.")
        final boolean isForced)
    {
        final ServiceNames service = ServiceNames.ofGroup(group);
        if (null != service)
        {
            try (PerigeeClient client = options.connect())
            {
                return options.request(terminal, service.progress(),
                    (brokers) -> new ServiceSkip(client, service).apply(brokers, options.isJson()));
            }
        }

        return options.request(
            terminal, topic, (brokers) -> new GapSkip(group, topic, isForced).apply(brokers, options.isJson()));
    }
}
