package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.journal.JournalContext;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.server.FreePorts;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.command.print.ClusterTable;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.PlaceParser.PositionConverter;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import io.perigee.settings.Unit;
import io.perigee.transport.aeron.AeronServerContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;

import static io.perigee.client.ClientContext.NAMESERVERS;

/**
 * {@code perigee broker}: runs a broker that registers with NameServers in other processes, until it is interrupted.
 */
@Command(
    name = "broker",
    description = "Run a master, slave or member of a Raft group, beside NameServers; or change a running one.")
final class BrokerCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private ServerOptions options;

    @Mixin
    private SecurityOptions security;

    @Option(
        names = {"-n", "--nameserver"}, paramLabel = "HOST:PORT",
        description = "NameServers to register with, separated by commas. Default: 127.0.0.1:9876.")
    private String nameServers;

    @Option(
        names = "--name", paramLabel = "NAME",
        description = "Name of the broker, different from those of all others. Default: b0.")
    private String name;

    @Option(
        names = "--cluster", paramLabel = "C",
        description = "Cluster of the broker: NameServers can serve several. Default: DefaultCluster.")
    private String cluster;

    @Option(
        names = "--data", paramLabel = "DIR",
        description = "Data directory. Default: NAME, or NAME-ROLE, in " + DefaultDirectories.USUAL + ".")
    private Path dataDirectory;

    @Option(
        names = "--port", paramLabel = "PORT",
        description = "UDP port of the broker, which uses the next one, too. 0 selects free ones. Default: 10911, " +
            "and 0 with --of.")
    private Integer port;

    @Option(
        names = "--role",
        paramLabel = "ROLE",
        description = "master; slave; or mirror, a slave that the master never waits for. Default: master, and " +
            "slave with --of. After a promotion the data directory decides.")
    private ReplicaRole role;

    @Option(names = "--of", paramLabel = "NAME", description = "Name of the master to copy, in the place of --name.")
    private String masterName;

    @Option(
        names = "--required-slaves",
        paramLabel = "K",
        description = "Slaves that must have a message before the master acknowledges and delivers it. Default: 0.")
    private Integer requiredSlaves;

    @Option(
        names = "--members", paramLabel = "LIST",
        description = "All members of the broker's Raft group as ID=HOST:PORT, separated by commas.")
    private String members;

    @Option(
        names = "--id", paramLabel = "ID",
        description = "Id of this member. The list has its host and port; its data directory is NAME-ID by default.")
    private Integer memberId;

    @Option(
        names = "--level", paramLabel = "LEVEL",
        description = "When the group acknowledges: durable, replicated or leader. Default: durable.")
    private AckLevel level;

    @Option(
        names = "--accept-loss-from", paramLabel = "POSITION", converter = PositionConverter.class,
        description = ServerOptions.ACCEPT_LOSS_FROM_TEXT)
    private Long acceptLossFrom;

    BrokerCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        final PerigeeServerContext context = security.applyTo(options.newContext()).adoptNames();
        ServerOptions.apply(context, PerigeeServerContext.NAMESERVERS, nameServers);
        ServerOptions.apply(context, BrokerContext.NAME, name);
        ServerOptions.apply(context, RegistrationContext.CLUSTER, cluster);
        ServerOptions.apply(context, PerigeeServerContext.BROKER_PORT, port);
        ServerOptions.apply(context, JournalContext.ACCEPT_LOSS_FROM, acceptLossFrom);
        applyRole(context);
        applyMember(context);
        if (context.get(PerigeeServerContext.NAMESERVERS).isEmpty())
        {
            chooseNameServer(context);
        }
        final ReplicaRole configured = context.get(BrokerContext.ROLE);
        ServerOptions.applyDirectory(context, dataDirectory, context.get(BrokerContext.NAME) +
            (0 == context.get(BrokerContext.MEMBER_ID) ? "" : "-" + context.get(BrokerContext.MEMBER_ID)) +
            (ReplicaRole.MASTER == configured ? "" : "-" + BrokerContext.ROLE.format(configured)), terminal);

        return ServerOptions.run(context, terminal, (server) -> null, (server) -> null);
    }

    @Command(
        name = "promote",
        description = "Make the slave with the longest log the master. Refuses while the master can be reached.")
    int promote(
        @Mixin final ClientOptions client,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String brokerName,
        @Option(names = "--id", paramLabel = "ID", description = "Promote this slave; 'cluster' lists the ids.")
        final Integer brokerId,
        @Option(names = "--accept-loss", description = "Also if the slave lacks old messages that its master has kept.")
        final boolean acceptsLoss)
    {
        try (PerigeeClient perigee = client.connect())
        {
            terminal.out().println(new Replicas(perigee).promote(brokerName, brokerId, acceptsLoss, client.isJson()));
            return ExitCode.OK;
        }
    }

    @Command(
        name = "require",
        description = "Set how many slaves must have a message, until the master is restarted.")
    int require(
        @Mixin final ClientOptions client,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String brokerName,
        @Option(names = "--slaves", paramLabel = "K", required = true, description = "Number of slaves.")
        final int count)
    {
        if (count < 0 || count > BrokerContext.MAX_SLAVES)
        {
            throw new CommandException(
                ErrorCode.COMMAND_INVALID, "--slaves is 0 to " + BrokerContext.MAX_SLAVES + ", not " + count);
        }
        return client.request(terminal, "", (brokers) ->
        {
            brokers.retain(brokerName);
            brokers.request(brokerName, (admin) -> admin.requireSlaves(count));
            return client.isJson() ? new JsonText().beginObject()
                .field("broker", brokerName).field("requiredSlaves", count).endObject().toString() :
                "required slaves of " + brokerName + ": " + count + ", until its master is restarted";
        });
    }

    @Command(name = "trim", description = "Remove the oldest messages, read or not, to free the disks of a broker.")
    int trim(
        @Mixin final ClientOptions client,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String brokerName,
        @Option(
            names = "--keep", paramLabel = "SIZE", required = true,
            description = "Keep at least this much of the newest log, such as 20g.") final String keep,
        @Option(names = "--id", paramLabel = "ID", description = "Only at this replica. Default: all but mirrors.")
        final Integer id)
    {
        final long keptLength = keptLength(keep);
        try (PerigeeClient perigee = client.connect())
        {
            final Map<BrokerInfo, Long> positions = new Replicas(perigee).trim(brokerName, id, keptLength);
            final Table table = new Table("BROKER", "ID", "ADDRESS", "STATE", "BEFORE POSITION=position");
            positions.forEach((replica, position) -> table.row(brokerName, Replicas.id(replica),
                ClusterTable.address(replica), null == position ? "silent" : "trimming", position));
            terminal.out().println(table.text(client.isJson()));

            return positions.containsValue(null) ? ExitCode.PARTIAL : ExitCode.OK;
        }
    }

    @Command(name = "give-up", description = "Stop waiting for intact copies of the damaged records of a broker.")
    int giveUp(
        @Mixin final ClientOptions client,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String brokerName)
    {
        try (PerigeeClient perigee = client.connect())
        {
            final Map<BrokerInfo, Boolean> waits = new Replicas(perigee).giveUpDamage(brokerName);
            final Table table = new Table("BROKER", "ID", "ADDRESS", "STATE");
            waits.forEach((replica, wasWaiting) -> table.row(brokerName, Replicas.id(replica),
                ClusterTable.address(replica), null == wasWaiting ? "silent" : wasWaiting ? "given up" : "no wait"));
            terminal.out().println(table.text(client.isJson()));

            return waits.containsValue(null) ? ExitCode.PARTIAL : ExitCode.OK;
        }
    }

    /** A number alone is refused, because bytes are hardly meant. */
    private static long keptLength(final String text)
    {
        try
        {
            Unit.BYTE.checkUnambiguous(text);
            final long length = Unit.BYTE.parse(text, "no unit");
            if (length >= 0)
            {
                return length;
            }
        }
        catch (final ArithmeticException | NumberFormatException ignore)
        {
            // Reported as a negative one is.
        }
        throw new CommandException(ErrorCode.COMMAND_INVALID, "--keep is a size such as 500m or 20g, not " + text);
    }

    /** A lone broker that is given only its credentials needs no second process with credentials of its own. */
    private void chooseNameServer(final PerigeeServerContext context)
    {
        final boolean isAlone = !context.get(PerigeeServerContext.CREDENTIALS).isEmpty() &&
            context.get(PerigeeServerContext.SECURITY_MODE).isEmpty() &&
            null == port && !PerigeeServerContext.BROKER_PORT.isConfigured() &&
            ReplicaRole.MASTER == context.get(BrokerContext.ROLE) && context.get(BrokerContext.MEMBERS).isEmpty();
        if (isAlone &&
            FreePorts.isFree(AeronServerContext.BIND_HOST.defaultText(), context.get(PerigeeServerContext.PORT)))
        {
            terminal.err().println("no NameServer is named or runs on this host, so this broker runs its own; " +
                "several brokers need --nameserver");
        }
        else
        {
            context.set(PerigeeServerContext.NAMESERVERS, NAMESERVERS.defaultText());
        }
    }

    private void applyMember(final PerigeeServerContext context)
    {
        ServerOptions.apply(context, BrokerContext.MEMBERS, members);
        ServerOptions.apply(context, BrokerContext.MEMBER_ID, memberId);
        ServerOptions.apply(context, BrokerContext.LEVEL, level);
        final boolean isMember = !context.get(BrokerContext.MEMBERS).isEmpty();
        if (isMember ? options.hasFlushMode() : null != level)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID,
                "--level is for a Raft group with --members, and --flush for a broker without one");
        }
    }

    private void applyRole(final PerigeeServerContext context)
    {
        if (null != masterName)
        {
            if (ReplicaRole.MASTER == role || null != name && !name.equals(masterName))
            {
                throw new CommandException(ErrorCode.COMMAND_INVALID, "--of starts a slave with the name of its master",
                    "Leave out --name and --role master.");
            }
            context.set(BrokerContext.NAME, masterName);
            if (ReplicaRole.MASTER == context.get(BrokerContext.ROLE))
            {
                context.set(BrokerContext.ROLE, ReplicaRole.SLAVE);
            }
            if (null == port && null == System.getProperty(PerigeeServerContext.BROKER_PORT.name()))
            {
                context.set(PerigeeServerContext.BROKER_PORT, 0);
            }
        }
        ServerOptions.apply(context, BrokerContext.ROLE, role);
        ServerOptions.apply(context, BrokerContext.REQUIRED_SLAVES, requiredSlaves);
    }
}
