package io.perigee.server.command;

import io.perigee.protocol.ClusterName;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Right;
import io.perigee.server.access.Authority;
import io.perigee.server.access.IssuedList;
import io.perigee.server.access.PolicyFile;
import io.perigee.server.command.admin.AccessReport;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.ClusterAccess;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.OutputOptions;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * {@code perigee access}: its verbs create credentials, and apply and show the policy.
 */
@Command(name = "access", description = "Create credentials, and set who may do what. See docs/access.md.")
final class AccessCommand implements Runnable
{
    private static final String DIRECTORY = "Directory of the authority. Default: the current one.";

    private final Terminal terminal;

    @Spec
    private CommandSpec spec;

    AccessCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public void run()
    {
        throw new ParameterException(spec.commandLine(), "a verb is missing: init, issue, apply, check or status");
    }

    @Command(name = "init", description = "Create the authority of a cluster, an admin's credentials and a policy.")
    int init(
        @Mixin final OutputOptions output,
        @Option(names = "--dir", paramLabel = "DIR", defaultValue = "", description = DIRECTORY) final Path directory,
        @Option(
            names = "--cluster", paramLabel = "C", defaultValue = ClusterName.DEFAULT,
            description = "Cluster of the brokers. Default: ${DEFAULT-VALUE}.") final String cluster)
    {
        Authority.init(directory, cluster);
        terminal.out().println(new Table("FILE", "PURPOSE")
            .row(directory.resolve(Authority.KEY_FILE), "signs the credentials of " + cluster + "; keep it secret")
            .row(directory.resolve(Authority.CERTIFICATE_FILE), "public; for browsers and Prometheus")
            .row(directory.resolve(Authority.ADMIN_FILE), "credentials with all rights; keep them secret")
            .row(directory.resolve(Authority.POLICY_FILE), "the rights of users, for 'access apply'")
            .row(directory.resolve(Authority.ISSUED_FILE), "serial numbers, to revoke credentials")
            .text(output.isJson()));
        return ExitCode.OK;
    }

    @Command(name = "apply", description = "Replace the policy at every broker of the cluster.")
    int apply(
        @Mixin final ClientOptions client,
        @Option(
            names = "--dir", paramLabel = "DIR",
            description = "Directory of the authority. Default: that of FILE, or else the current one.")
        final Path directory,
        @Parameters(paramLabel = "FILE", description = "The policy.") final Path file)
    {
        final Policy policy = PolicyFile.read(file);
        final boolean isBeside = null == directory && Files.exists(file.resolveSibling(Authority.ADMIN_FILE));
        try (ClusterAccess cluster = connect(client, isBeside ? file.getParent() : directory))
        {
            final Table table = new Table("BROKER", "POLICY=policyVersion", "DIGEST=policyDigest");
            cluster.apply(policy, this::warn).forEach((broker, status) ->
                table.row(broker, status.policyVersion(), AccessReport.digest(status)));
            terminal.out().println(table.text(client.isJson()));
            return ExitCode.OK;
        }
    }

    @Command(
        name = "check",
        description = "Print the rule that allows or denies a right. Exits with 0 if it is allowed, otherwise with 1.")
    int check(
        @Mixin final ClientOptions client,
        @Option(names = "--dir", paramLabel = "DIR", description = DIRECTORY) final Path directory,
        @Option(names = "--policy", paramLabel = "FILE", description = "Check this file, not the brokers' policy.")
        final Path file,
        @Parameters(index = "0", paramLabel = "USER", description = "Name of the user. Admins have all rights.")
        final String user,
        @Parameters(index = "1", paramLabel = "RIGHT", description = "${COMPLETION-CANDIDATES}.") final Right right,
        @Parameters(index = "2", arity = "0..1", paramLabel = "NAME", description = "Topic or group.")
        final String name)
    {
        if (Right.MONITOR == right == (null != name))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID,
                right + (null == name ? " needs the name of a topic or group" : " takes no name"));
        }
        if (null != file)
        {
            return print(Map.of("", PolicyFile.read(file).decide(user, right, name)), client.isJson());
        }
        try (ClusterAccess cluster = connect(client, directory); BrokerAdmins brokers = cluster.brokers())
        {
            final int exitCode =
                print(brokers.request((admin) -> admin.policy().decide(user, right, name)), client.isJson());
            return Math.max(exitCode, brokers.report(terminal));
        }
    }

    @Command(
        name = "status",
        description = "Show the policy, plain sessions and next expiry of each replica. Exits with 3 if policies " +
            "differ, or a replica does not answer.")
    int status(
        @Mixin final ClientOptions client,
        @Option(names = "--dir", paramLabel = "DIR", description = DIRECTORY) final Path directory)
    {
        try (ClusterAccess cluster = connect(client, directory))
        {
            final AccessReport report = cluster.report();
            terminal.out().println(report.text(client.isJson()));
            terminal.out().flush();
            report.faults().forEach(terminal.err()::println);
            report.compare(orCurrent(directory).resolve(Authority.POLICY_FILE), this::warn);
            return report.faults().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        }
    }

    /** Text names the brokers only if they decide differently. */
    private int print(final Map<String, Policy.Decision> decisions, final boolean isJson)
    {
        final boolean areEqual = 1 == Set.copyOf(decisions.values()).size();
        final Table table = new Table("=broker", "=allowed", "=rule");
        final Set<String> lines = new LinkedHashSet<>();
        decisions.forEach((broker, decision) ->
        {
            table.row(broker.isEmpty() ? null : broker, decision.isAllowed(), decision.rule());
            lines.add(
                (areEqual ? "" : broker + " ") + (decision.isAllowed() ? "allowed: " : "denied: ") + decision.rule());
        });
        terminal.out().println(isJson ? table.text(true) : String.join(System.lineSeparator(), lines));
        return decisions.values().stream().allMatch(Policy.Decision::isAllowed) ? ExitCode.OK : ExitCode.FAILED;
    }

    private void warn(final String warning)
    {
        terminal.err().println("warning " + warning);
    }

    /** The credentials are those of the option, of the authority's admin, or of the settings, in this order. */
    private static ClusterAccess connect(final ClientOptions client, final Path directory)
    {
        client.loadSettings();
        final Path admin = orCurrent(directory).resolve(Authority.ADMIN_FILE);
        final boolean isAdmin = null == client.givenCredentials() && (null != directory || Files.exists(admin));
        return new ClusterAccess(ClientOptions.context(client.nameServers(), isAdmin ? admin : client.credentials()),
            new IssuedList(orCurrent(directory)));
    }

    private static Path orCurrent(final Path directory)
    {
        return null == directory ? Path.of("") : directory;
    }
}
