package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.ReplicaAction;
import io.perigee.raft.Member;
import io.perigee.raft.Members;
import io.perigee.server.access.Authority;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.TopicSum;
import io.perigee.server.command.cluster.LocalCluster;
import io.perigee.server.command.cluster.LocalServer;
import io.perigee.server.command.cluster.RaftGroup;
import io.perigee.server.command.print.ClusterTable;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.DurationConverter;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Failures;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.OutputOptions;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import io.perigee.settings.ShellWord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

import static io.perigee.server.command.print.ClusterTable.ACTIVE;
import static io.perigee.server.command.print.ClusterTable.DRAINED;

/**
 * {@code perigee cluster}: lists and drains the brokers of a NameServer. Its other verbs run NameServers and brokers on
 * this machine.
 */
@Command(
    name = "cluster",
    description = "List, check or drain brokers; change Raft groups; or run a cluster on this machine, to try it.")
final class ClusterCommand implements Callable<Integer>
{
    private static final int MAX_SERVERS = 16;
    private static final int DEFAULT_NAMESERVERS = 2;
    private static final int DEFAULT_BROKERS = 3;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration HEALTH_INTERVAL = Duration.ofMillis(200);
    private static final double NS_PER_S = 1e9;

    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Mixin
    private WatchOptions watch;

    @Option(names = "--cluster", paramLabel = "C", description = "List only the brokers of this cluster.")
    private String cluster;

    ClusterCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        try (PerigeeClient perigee = client.connect())
        {
            return watch.repeat(terminal, client.isJson(), () -> list(perigee));
        }
    }

    @Command(
        name = "drain",
        description = "Let a broker accept no messages. Producers use the others; consumers read what is left.")
    int drain(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String name)
    {
        return change(options, name, Admin::drainBroker, DRAINED);
    }

    @Command(name = "resume", description = "Let a drained or removed broker accept messages again.")
    int resume(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String name,
        @Option(names = "--force", description = "Also if a removed broker brings last values back.")
        final boolean isForced)
    {
        return change(options, name, isForced ? Admin::forceResumeBroker : Admin::resumeBroker, ACTIVE);
    }

    @Command(name = "health", description = "End with code 0 if all replicas answer and are in sync, otherwise with 3.")
    int health(
        @Mixin final ClientOptions options,
        @Option(
            names = "--wait", paramLabel = "TIME", converter = DurationConverter.class,
            description = "Wait up to this long, such as 30s.") final Duration wait)
    {
        final long startNs = System.nanoTime();
        try (PerigeeClient perigee = options.connect())
        {
            List<String> faults = faults(perigee);
            while (!faults.isEmpty() && null != wait && System.nanoTime() - startNs < wait.toNanos() &&
                !terminal.shutdownSignal().await(HEALTH_INTERVAL))
            {
                faults = faults(perigee);
            }
            final JsonText json =
                new JsonText().beginObject().field("healthy", faults.isEmpty()).name("faults").beginArray();
            faults.forEach(json::value);
            terminal.out().println(options.isJson() ? json.endArray().endObject().toString() :
                faults.isEmpty() ? "healthy" : String.join(System.lineSeparator(), faults));

            return faults.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        }
    }

    @Command(name = "transfer-leader", description = "Let the leader of a Raft group hand over to another voter.")
    int transferLeader(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String name,
        @Option(names = "--to", paramLabel = "ID", description = "Default: any that is in sync.") final Integer id)
    {
        try (PerigeeClient perigee = options.connect())
        {
            return print(options, name, new Replicas(perigee).transferLeader(name, id));
        }
    }

    @Command(name = "add-member", description = "Add a learner to a Raft group. It copies the log, and does not vote.")
    int addMember(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String name,
        @Parameters(paramLabel = "ID=HOST:PORT", description = "With an id above all before.") final String member)
    {
        try
        {
            final Member added = Member.parse(member);

            return changeMembers(options, name, ReplicaAction.ADD_MEMBER, added.id(), added.address());
        }
        catch (final IllegalArgumentException ex)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, ex.getMessage());
        }
    }

    @Command(name = "promote-member", description = "Make a learner that has caught up a voter.")
    int promoteMember(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String name,
        @Parameters(paramLabel = "ID", description = "Id of the learner.") final int id)
    {
        return changeMembers(options, name, ReplicaAction.PROMOTE, id, "");
    }

    @Command(name = "remove-member", description = "Remove a follower or learner, dead or alive, from a Raft group.")
    int removeMember(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "NAME", description = "Name of the broker.") final String name,
        @Parameters(paramLabel = "ID", description = "Id of the member.") final int id)
    {
        return changeMembers(options, name, ReplicaAction.REMOVE_MEMBER, id, "");
    }

    @Command(
        name = "start",
        description = "Start NameServers and brokers on this machine, or those of the directory that do not run.")
    int start(
        @Mixin final OutputOptions output,
        @Mixin final DirectoryOption directory,
        @Option(
            names = "--nameservers", paramLabel = "N",
            description = "Number of NameServers of a new cluster. Default: " + DEFAULT_NAMESERVERS + ".")
        final Integer nameServers,
        @Option(
            names = "--brokers", paramLabel = "N",
            description = "Number of brokers of a new cluster. Default: " + DEFAULT_BROKERS + ", or 1 with --replicas.")
        final Integer brokers,
        @Option(names = "--replicas", paramLabel = "N", description = "Make each broker a Raft group of N members.")
        final Integer replicas,
        @Option(names = "--secure", description = "Give a new cluster an authority, and its servers credentials.")
        final boolean isSecure,
        @Option(names = "--gateway", description = "Add a gateway for RocketMQ's clients.") final boolean hasGateway)
    {
        checkCount("--nameservers", nameServers);
        checkCount("--brokers", brokers);
        if (null != replicas && (replicas < 1 || replicas > Members.MAX_COUNT))
        {
            throw new CommandException(
                ErrorCode.COMMAND_INVALID, "--replicas is 1 to " + Members.MAX_COUNT + ", not " + replicas);
        }
        new FileStorageIo().createDirectories(directory.path(terminal), false);
        try (LocalCluster cluster = open(directory, true))
        {
            if (isSecure)
            {
                cluster.secure();
            }
            if (cluster.servers().isEmpty())
            {
                cluster.create(null == nameServers ? DEFAULT_NAMESERVERS : nameServers,
                    null != brokers ? brokers : null == replicas ? DEFAULT_BROKERS : 1,
                    null == replicas ? 0 : replicas);
            }
            cluster.checkCounts(nameServers, brokers, replicas);
            if (!cluster.start() || hasGateway && !cluster.startGateway())
            {
                return ExitCode.INTERRUPTED;
            }
            print(cluster, output);
            if (!output.isJson())
            {
                printNextCommands(cluster, directory.path(terminal));
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "status", description = "List the servers that 'start' has started, and which of them run.")
    int status(@Mixin final OutputOptions output, @Mixin final DirectoryOption directory)
    {
        try (LocalCluster cluster = open(directory, false))
        {
            print(cluster, output);
            return ExitCode.OK;
        }
    }

    @Command(name = "kill", description = "Kill one of the servers, as 'kill -9' does. 'start' brings it back.")
    int kill(
        @Mixin final DirectoryOption directory,
        @Parameters(paramLabel = "NAME", description = "Name of the server, as in 'status'.") final String name)
    {
        try (LocalCluster cluster = open(directory, true))
        {
            cluster.kill(name);
            terminal.out().println("killed " + name);
            return ExitCode.OK;
        }
    }

    @Command(name = "stop", description = "Stop all servers. Their data is kept, and 'start' continues with it.")
    int stop(@Mixin final DirectoryOption directory)
    {
        try (LocalCluster cluster = open(directory, true))
        {
            if (!cluster.stop())
            {
                return ExitCode.INTERRUPTED;
            }
            terminal.out().println("stopped");
            return ExitCode.OK;
        }
    }

    private int list(final PerigeeClient perigee)
    {
        final Map<String, BrokerInfo> registered = new TreeMap<>();
        final Map<String, BrokerInfo> away = new TreeMap<>();
        BrokerAdmins.registered(perigee, cluster)
            .forEach((broker) -> (broker.isAway() ? away : registered).put(broker.name(), broker));
        final Replicas replicas = new Replicas(perigee);
        final Map<String, Map<BrokerInfo, Admin.Replica>> states = new TreeMap<>();
        final Map<String, RaftGroup> groups = replicas.groups(registered::containsKey);
        for (final String name : registered.keySet())
        {
            states.put(name, groups.containsKey(name) ? Map.of() : replicas.describe(name));
            // The first replica that answers describes the messages.
            states.get(name).entrySet().stream().filter((state) -> null != state.getValue()).findFirst()
                .ifPresent((state) -> registered.put(name, state.getKey()));
        }

        replicas.checkAdmitted();
        replicas.refusals().forEach(terminal.err()::println);
        final ClusterTable table = new ClusterTable();
        final List<String> served = registered.keySet().stream()
            .filter((name) -> !groups.containsKey(name) || null != groups.get(name).leader()).toList();
        try (BrokerAdmins brokers = new BrokerAdmins(
            served, (name) -> (groups.containsKey(name) ?
                perigee.admin(name) : perigee.admin(registered.get(name))).timeout(ANSWER_TIMEOUT)))
        {
            final Map<String, Sample> before = brokers.request(Sample::of);
            terminal.shutdownSignal().await(watch.interval());
            final Map<String, Sample> now = brokers.request(Sample::of);
            final Map<String, Long> lags = brokers.request(GroupsCommand::lag);

            states.forEach((name, ofName) ->
            {
                final Sample sample = now.get(name);
                final ClusterTable.Content content = null == sample ? null : new ClusterTable.Content(
                    sample.version, sample.topics, sample.messages, sample.rate(before.get(name)), lags.get(name),
                    sample.isDrained ? DRAINED : ACTIVE);
                if (groups.containsKey(name))
                {
                    table.add(groups.get(name), registered.get(name).cluster(), content);
                }
                else
                {
                    table.add(ofName, registered.get(name), content);
                }
            });
            away.values().forEach(table::addAway);
            terminal.out().println(table.text(client.isJson()));
            terminal.out().flush();
            away.keySet().forEach((name) -> terminal.err().println(BrokerAdmins.awayText(name)));
            return Math.max(brokers.report(terminal), table.isHealthy() ? ExitCode.OK : ExitCode.PARTIAL);
        }
    }

    private static List<String> faults(final PerigeeClient perigee)
    {
        try
        {
            return new Replicas(perigee).faults();
        }
        catch (final PerigeeException ex)
        {
            if (Failures.isRefusal(ex.code()))
            {
                throw ex;
            }
            return List.of(ex.getMessage());
        }
    }

    private int changeMembers(
        final ClientOptions options, final String name, final int action, final int id, final String address)
    {
        try (PerigeeClient perigee = options.connect();
            Admin admin = perigee.admin(new Replicas(perigee).group(name).name()))
        {
            return print(options, name, admin.members(action, id, address));
        }
    }

    private int print(final ClientOptions options, final String name, final MemberState leader)
    {
        terminal.out().println(new Table("BROKER", "LEADER", "TERM", "MEMBERS")
            .row(name, leader.memberId(), leader.term(), leader.members()).text(options.isJson()));

        return ExitCode.OK;
    }

    private int change(
        final ClientOptions options, final String name, final Consumer<Admin> change, final String state)
    {
        return options.request(terminal, "", (brokers) ->
        {
            brokers.retain(name);
            brokers.request(name, change);
            return options.isJson() ?
                new JsonText().beginObject().field("broker", name).field("state", state).endObject().toString() :
                "broker " + name + " is " + state;
        });
    }

    private void print(final LocalCluster cluster, final OutputOptions output)
    {
        final Table table = new Table("NAME", "STATE", "ADDRESS", "PID", "LOG");
        for (final LocalServer server : cluster.servers())
        {
            final boolean isRunning = server.isRunning();
            table.row(server.name(), isRunning ? "running" : "dead", server.address(),
                isRunning ? server.pid() : null, cluster.log(server));
        }
        terminal.out().println(table.text(output.isJson()));
    }

    private void printNextCommands(final LocalCluster cluster, final Path directory)
    {
        final String first = cluster.servers().stream()
            .map(LocalServer::name).filter((name) -> name.startsWith("b")).findFirst().orElse("b1");
        if (null != cluster.gateway())
        {
            terminal.out().println("gateway " + cluster.gateway());
        }
        terminal.out().println("Try:  export NAMESRV_ADDR=" + cluster.nameServers());
        final List<String> commands = new ArrayList<>(List.of("topics create orders", "pub orders hello", "cluster"));
        if (cluster.isSecure())
        {
            final Path access = cluster.accessDirectory();
            commands.addAll(List.of("access apply " + ShellWord.of(access.resolve(Authority.POLICY_FILE)),
                "access issue user risk --dir " + ShellWord.of(access) + " > risk.pem",
                "sub orders --until end --credentials risk.pem"));
        }
        final String option = " --dir " + ShellWord.of(directory);
        commands.addAll(List.of("cluster kill " + first + option, "cluster stop" + option));
        commands.forEach((command) -> terminal.out().println("      " + Terminal.COMMAND + " " + command));
        if (null != cluster.gateway())
        {
            terminal.out().println("RocketMQ's clients read the same variable, but need the gateway:");
            terminal.out().println("      NAMESRV_ADDR=" + cluster.gateway() + " java -jar application.jar");
            if (cluster.isSecure())
            {
                terminal.out().println("Add their users to " + cluster.secrets());
            }
        }
    }

    private LocalCluster open(final DirectoryOption directory, final boolean isChanged)
    {
        return new LocalCluster(directory.path(terminal), isChanged, terminal.shutdownSignal());
    }

    private static void checkCount(final String option, final Integer count)
    {
        if (null != count && (count < 1 || count > MAX_SERVERS))
        {
            throw new CommandException(
                ErrorCode.COMMAND_INVALID, option + " is 1 to " + MAX_SERVERS + ", not " + count);
        }
    }

    /** Names the directory of a cluster on this machine. */
    static final class DirectoryOption
    {
        @Option(
            names = "--dir", paramLabel = "DIR",
            description = "Directory of the cluster: its logs, its data, and the file that lists its servers. " +
                "Default: " + DefaultDirectories.USUAL + "/cluster.")
        private Path directory;

        private Path path(final Terminal terminal)
        {
            if (null == directory)
            {
                directory = ServerOptions.defaultDirectory("cluster", terminal);
            }
            return directory;
        }
    }

    /**
     * What a broker has at one time.
     *
     * @param atNs      when it was read.
     * @param version   of its protocol.
     * @param topics    number of its topics.
     * @param messages  that were ever stored in them.
     * @param isDrained whether it accepts no messages.
     */
    private record Sample(long atNs, String version, int topics, long messages, boolean isDrained)
    {
        private static Sample of(final Admin admin)
        {
            final Map<String, TopicSum> topics = TopicSum.list(admin);
            return new Sample(System.nanoTime(), admin.protocolVersion(), topics.size(),
                topics.values().stream().mapToLong(TopicSum::messages).sum(), admin.isBrokerDrained());
        }

        private long rate(final Sample before)
        {
            return Math.round((messages - before.messages) * NS_PER_S / Math.max(1, atNs - before.atNs));
        }
    }
}
