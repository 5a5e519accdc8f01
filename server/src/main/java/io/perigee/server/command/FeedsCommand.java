package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.FeedStatus;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** {@code perigee feeds}: lists the feeds with their states and positions; its verb deletes a name. */
@Command(name = "feeds", description = "List feeds with their states and positions, or delete one.")
final class FeedsCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    FeedsCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        return list(client);
    }

    @Command(name = "list", aliases = "ls", description = "List feeds, as without a verb.")
    int list(@Mixin final ClientOptions options)
    {
        return options.request(terminal, "", (brokers) ->
        {
            final Table table = new Table(brokers.column(), "NAME", "STATE", "SINCE", "EPOCH", "POSITION");
            brokers.request(Admin::listFeeds).forEach((broker, feeds) -> feeds.forEach((feed) -> table.row(broker,
                feed.name(), feed.state().label(), Instant.ofEpochMilli(feed.sinceMs()).toString(), feed.epoch(),
                feed.position())));
            return table.text(options.isJson());
        });
    }

    @Command(name = "delete", aliases = "rm", description = "Delete a name, so that its next start has no position.")
    int delete(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of a feed that is not open.") final String name,
        @Option(names = "--broker", paramLabel = "NAME", description = "Its broker, if several have that name.")
        final String broker)
    {
        return options.request(terminal, "", (brokers) ->
        {
            if (null != broker)
            {
                brokers.retain(broker);
            }
            final String owner = brokerOf(brokers, name);
            brokers.request(owner, (admin) -> admin.deleteFeed(name));
            return options.isJson() ?
                new JsonText().beginObject().field("deleted", name).field("broker", owner).endObject().toString() :
                "deleted feed " + name;
        });
    }

    private static String brokerOf(final BrokerAdmins brokers, final String name)
    {
        final List<String> owners = brokers.request(Admin::listFeeds).entrySet().stream()
            .filter((ofBroker) -> ofBroker.getValue().stream().map(FeedStatus::name).anyMatch(name::equals))
            .map(Map.Entry::getKey).toList();
        brokers.checkNoneMissing("feed '" + name + "' is not deleted");
        if (owners.isEmpty())
        {
            throw new CommandException(ErrorCode.FEED_NOT_FOUND, "there is no feed '" + name + "'",
                "See:  " + Terminal.COMMAND + " feeds");
        }
        if (owners.size() > 1)
        {
            throw new CommandException(ErrorCode.BROKER_NOT_NAMED,
                "the brokers " + String.join(", ", owners) + " each have a feed '" + name + "'",
                "Choose one with --broker.");
        }
        return owners.getFirst();
    }
}
