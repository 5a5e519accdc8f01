package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.LastValueInfo;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.server.command.admin.KeyMoves;
import io.perigee.server.command.admin.LastValueReport;
import io.perigee.server.command.admin.TopicCreation;
import io.perigee.server.command.admin.TopicQueues;
import io.perigee.server.command.admin.TopicSum;
import io.perigee.server.command.print.PermissionText;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.SizeConverter;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * {@code perigee topics}: lists topics; its verbs create, alter, delete and describe one.
 */
@Command(name = "topics", description = "List topics, or create, alter, delete or describe one.")
final class TopicsCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    TopicsCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        return list(client);
    }

    @Command(name = "list", aliases = "ls", description = "List all topics, as without a verb.")
    int list(@Mixin final ClientOptions options)
    {
        return options.request(terminal, "", (brokers) ->
        {
            final Map<String, TopicSum> sums = new LinkedHashMap<>();
            brokers.request(TopicSum::list).forEach(
                (broker, topics) -> topics.forEach((topic, sum) -> sums.merge(topic, sum, TopicSum::add)));
            final boolean isUsual = sums.values().stream().allMatch((sum) -> Permission.READ_WRITE == sum.permission());
            final Table table = new Table("TOPIC", "QUEUES", isUsual ? "=access" : "ACCESS", "MESSAGES");
            sums.forEach((topic, sum) ->
                table.row(topic, sum.queues(), PermissionText.of(sum.permission()), sum.messages()));
            return table.text(options.isJson());
        });
    }

    @Command(
        name = "create",
        description = "Create a topic at each broker. It is no error if it exists with as many queues.")
    int create(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the topic.") final String name,
        @Option(
            names = "--queues", paramLabel = "N", defaultValue = "4",
            description = "Number of queues at each broker. Default: ${DEFAULT-VALUE}.") final int queues,
        @Option(names = "--cluster", paramLabel = "C", description = "Only at the brokers of this cluster.")
        final String cluster,
        @Option(names = "--force", description = "Also while a broker is missing, or if last values move.")
        final boolean isForced)
    {
        return options.requestCluster(terminal, cluster, (brokers) ->
        {
            final boolean isNew = TopicCreation.create(brokers, name, queues, isForced);
            return options.isJson() ?
                new JsonText().beginObject().field("topic", name).field("queues", queues).endObject().toString() :
                (isNew ? "created " : "exists already: ") + name + " with " + queues + " queues" +
                (brokers.areSeveral() ? " at each of " + String.join(", ", brokers.names()) : "");
        });
    }

    @Command(
        name = "alter",
        description = "Change the queues or the permission of a topic at each broker. To remove queues, lower the " +
            "number to write, let consumers read the rest, then lower the number to read.")
    int alter(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the topic.") final String name,
        @Option(names = "--queues", paramLabel = "N", description = "Number of queues at each broker.")
        final int queues,
        @Option(names = "--read-queues", paramLabel = "N", description = "Number of queues that consumers read.")
        final int readQueues,
        @Option(names = "--write-queues", paramLabel = "N", description = "Number of queues that producers send to.")
        final int writeQueues,
        @Option(
            names = "--permission", paramLabel = "P", converter = PermissionText.Converter.class,
            description = "What clients may do: rw, r (read), w (write) or none.") final Integer permission,
        @Option(names = "--force", description = "Also if that hides unread messages, or hides or moves last values.")
        final boolean isForced)
    {
        final int readQueueCount = 0 == readQueues ? queues : readQueues;
        final int writeQueueCount = 0 == writeQueues ? queues : writeQueues;
        final int newPermission = null == permission ? Admin.UNCHANGED : permission;
        return options.request(terminal, name, (brokers) ->
        {
            final boolean movesKeys = 0 != writeQueueCount && KeyMoves.areCausedBy(brokers, name, writeQueueCount);
            if (movesKeys && !isForced)
            {
                throw KeyMoves.refusal("topic '" + name + "' was not altered");
            }
            if (0 != writeQueueCount)
            {
                // The keys would move now, and again when the change is completed.
                brokers.checkNoneMissing("topic '" + name + "' was not altered");
            }
            brokers.request((admin) -> isForced ?
                admin.forceAlterTopic(name, readQueueCount, writeQueueCount, newPermission) :
                admin.alterTopic(name, readQueueCount, writeQueueCount, newPermission));
            if (movesKeys)
            {
                terminal.err().println("warning: most keys of '" + name + "' now belong to other queues. A last " +
                    "value moves with its next message, so publish all values again before you remove queues." +
                    (brokers.areSeveral() ? " Delete a key that changes its broker at the old one." : ""));
            }
            brokers.checkAllAnswered("topic '" + name + "' was altered");
            return TopicQueues.text(brokers, name, null, options.isJson());
        });
    }

    @Command(
        name = "last-values",
        description = "Show or set how many last values a topic keeps at each broker. A topic that keeps them " +
        "takes only messages with a key; an empty body deletes the key.")
    int lastValues(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the topic.") final String name,
        @Option(
            names = "--max-keys",
            paramLabel = "N",
            description = "Most keys with a value; 0 drops all values and keeps no more.") final Integer maxKeys,
        @Option(
            names = "--max-length",
            paramLabel = "BYTES",
            converter = SizeConverter.class,
            description = "Longest key, properties and body together. Default: as before, at first 256.")
        final int maxLength)
    {
        return options.request(terminal, name, (brokers) ->
        {
            final String text = LastValueReport.text(
                brokers, (admin) -> lastValues(admin, name, maxKeys, maxLength), options.isJson());
            if (null != maxKeys || 0 != maxLength)
            {
                brokers.checkAllAnswered("topic '" + name + "' was altered");
            }
            return text;
        });
    }

    @Command(
        name = "delete",
        description = "Delete a topic with its messages and the offsets of all groups, at each broker.")
    int delete(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the topic.") final String name)
    {
        return options.request(terminal, name, (brokers) ->
        {
            if (brokers.areSeveral())
            {
                // A broker that has missed the deletion would bring the messages back. This query needs no right.
                brokers.request(Admin::isBrokerDrained);
                brokers.checkNoneMissing("topic '" + name + "' was not deleted");
            }
            final Set<String> changed = brokers.request((admin) -> delete(admin, name)).keySet();
            brokers.checkAllAnswered("topic '" + name + "' was deleted");
            return options.isJson() ? new JsonText().beginObject().field("topic", name).endObject().toString() :
                "deleted " + name + (brokers.areSeveral() ? " at " + String.join(", ", changed) : "");
        });
    }

    @Command(
        name = "describe",
        description = "Show the queues of a topic: the offsets of their first and next messages.")
    int describe(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the topic.") final String name,
        @Option(
            names = "--group", paramLabel = "G",
            description = "Also show committed offset and lag of this consumer group.") final String group)
    {
        return options.request(
            terminal, name, (brokers) -> TopicQueues.text(brokers, name, group, options.isJson()));
    }

    private static LastValueInfo lastValues(
        final Admin admin, final String name, final Integer maxKeys, final int maxLength)
    {
        if (null != maxKeys)
        {
            return admin.keepLastValues(name, maxKeys, maxLength);
        }

        final LastValueInfo info = admin.describeLastValues(name);
        if (0 != maxLength && 0 == info.maxKeys())
        {
            throw new PerigeeException(ErrorCode.LAST_VALUES_NOT_KEPT, name);
        }
        return 0 == maxLength ? info : admin.keepLastValues(name, info.maxKeys(), maxLength);
    }

    private static boolean delete(final Admin admin, final String name)
    {
        admin.deleteTopic(name);
        return true;
    }
}
