package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.KeyMoves;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** {@code perigee cluster remove}: takes a broker that never returns out of the routes of all its topics. */
@Command(
    name = "remove",
    description = "Remove a stopped broker from the cluster and its topics. The keys of those topics move.")
final class ClusterRemoveCommand implements Callable<Integer>
{
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ROUTE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration QUERY_INTERVAL = Duration.ofMillis(20);

    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Parameters(paramLabel = "NAME", description = "Name of the broker.")
    private String name;

    @Option(names = "--force", description = "Also if that moves the keys of last values.")
    private boolean isForced;

    ClusterRemoveCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        try (PerigeeClient perigee = client.connect(); Admin routes = perigee.admin())
        {
            final List<BrokerInfo> all = routes.brokers();
            BrokerAdmins.checkName(name, all.stream().map(BrokerInfo::name).toList());
            if (routes.replicas("").stream().anyMatch((it) -> name.equals(it.name()) && answers(perigee, it)))
            {
                throw new CommandException(ErrorCode.COMMAND_INVALID, "broker '" + name + "' runs",
                    "Drain it, let its groups read the rest, and stop all its replicas first.");
            }
            final List<BrokerInfo> others =
                all.stream().filter((it) -> it.isMaster() && !name.equals(it.name())).toList();
            if (!isForced && !others.isEmpty())
            {
                checkLastValues(perigee, routes, others);
            }
            removeAtOneOf(perigee, others);

            final long startNs = System.nanoTime();
            while (routes.brokers().stream().anyMatch((broker) -> name.equals(broker.name())))
            {
                if (System.nanoTime() - startNs > ROUTE_TIMEOUT.toNanos() ||
                    terminal.shutdownSignal().await(QUERY_INTERVAL))
                {
                    terminal.err().println("the removal is stored, but a NameServer still lists '" + name + "'");
                    return ExitCode.PARTIAL;
                }
            }
            terminal.out().println(client.isJson() ?
                new JsonText().beginObject().field("removed", name).endObject() :
                "removed broker " + name + ". The keys of its topics now move to other queues, and its messages are " +
                "not read. The offsets of its groups are given up: a group without offsets elsewhere counts as new " +
                "after an hour, and then skips what retention has removed. If it is started with its data, it waits " +
                "for 'cluster resume'.");
            return ExitCode.OK;
        }
    }

    /** Keys would also move between the other brokers, which would keep their old values. */
    private void checkLastValues(final PerigeeClient perigee, final Admin routes, final List<BrokerInfo> others)
    {
        try (BrokerAdmins brokers = new BrokerAdmins(others.stream().map(BrokerInfo::name).toList(), perigee::admin))
        {
            final Set<String> topics = new TreeSet<>();
            brokers.request(Admin::listTopics).values().forEach((all) -> all.forEach((it) -> topics.add(it.name())));
            topics.removeIf((topic) -> !KeyMoves.hasValues(brokers, topic) ||
                routes.brokers(topic).stream().noneMatch((broker) -> name.equals(broker.name())));
            if (!topics.isEmpty())
            {
                throw new CommandException(ErrorCode.KEYS_WOULD_MOVE, "broker '" + name + "' was not removed, " +
                    "because in " + String.join(", ", topics) + " " + ErrorCode.KEYS_WOULD_MOVE.sentence(),
                    "Start an empty broker with its name, and create the topics again, which moves no key. Or add " +
                    "--force, and then delete and recreate those topics.");
            }
        }
    }

    /** The NameServers pass the removal on to the other brokers. */
    private void removeAtOneOf(final PerigeeClient perigee, final List<BrokerInfo> masters)
    {
        RuntimeException failure = new CommandException(
            ErrorCode.NO_BROKER, "no other broker runs, so none can store the removal", "Start one first.");
        for (final BrokerInfo master : masters)
        {
            try (Admin admin = perigee.admin(master.name()))
            {
                admin.removeBroker(name);
                return;
            }
            catch (final PerigeeException ex)
            {
                failure = ex;
            }
        }
        throw failure;
    }

    /** A killed broker stays registered for minutes. */
    private static boolean answers(final PerigeeClient perigee, final BrokerInfo replica)
    {
        try (Admin admin = perigee.admin(replica).timeout(ANSWER_TIMEOUT))
        {
            admin.describeReplica();
            return true;
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.BROKER_UNREACHABLE != ex.code() && ErrorCode.BROKER_AWAY != ex.code() &&
                ErrorCode.NO_BROKER != ex.code())
            {
                throw ex;
            }
            return false;
        }
    }
}
