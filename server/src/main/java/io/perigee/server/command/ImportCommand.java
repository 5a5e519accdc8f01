package io.perigee.server.command;

import io.perigee.client.PerigeeClient;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.rocketmq.AccessImport;
import io.perigee.server.command.rocketmq.BrokerImport;
import io.perigee.server.command.rocketmq.ImportedMetadata;
import io.perigee.server.command.rocketmq.Omissions;
import io.perigee.server.command.rocketmq.Plan;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Terminal;
import io.perigee.settings.ShellWord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * {@code perigee import}: takes over the topics, groups and users of another broker.
 */
@Command(name = "import", description = "Take over the topics, groups and users of RocketMQ. See docs/migrating.md.")
final class ImportCommand implements Runnable
{
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private final Terminal terminal;
    private long reportedNs;

    @Spec
    private CommandSpec spec;

    ImportCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public void run()
    {
        throw new ParameterException(spec.commandLine(), "a verb is missing: rocketmq");
    }

    @Command(
        name = "rocketmq",
        description = "Print a plan for RocketMQ's topics, groups and accounts, and carry it out with --apply. " +
            "Messages and offsets are not copied.")
    int rocketmq(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "EXPORT", arity = "0..*", description = "Files of 'mqadmin exportMetadata'.")
        final List<Path> exports,
        @Option(names = "--acl", paramLabel = "FILE", description = "A plain_acl.yml; can be repeated.")
        final List<Path> aclFiles,
        @Option(
            names = "--allow-dead-letters",
            description = "Accept that a user of a group can read its dead letters, which RocketMQ grants apart.")
        final boolean allowsDeadLetters,
        @Option(
            names = "--out", paramLabel = "DIR", defaultValue = "imported",
            description = "Directory for policy.conf and gateway.secrets. Default: ${DEFAULT-VALUE}.")
        final Path directory,
        @Option(names = "--cluster", paramLabel = "C", description = "Only at the brokers of this cluster.")
        final String cluster,
        @Option(names = "--apply", description = "Make the changes of the plan.") final boolean isApplied)
    {
        if (null == exports && null == aclFiles)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "there is no file to import",
                "Name a file of 'mqadmin exportMetadata', --acl plain_acl.yml, or both.");
        }

        final Omissions omissions = new Omissions();
        final Plan plan = new Plan(omissions);
        final ImportedMetadata metadata = ImportedMetadata.read(null == exports ? List.of() : exports, omissions);
        if (null != aclFiles)
        {
            new AccessImport(metadata, allowsDeadLetters, omissions).addTo(plan, aclFiles, directory);
        }

        try (PerigeeClient client = null == exports ? null : options.connect();
            BrokerAdmins brokers = null == client ? null : BrokerAdmins.findCluster(client, cluster))
        {
            if (null != brokers)
            {
                BrokerImport.addTo(plan, client, brokers, metadata.perBroker(brokers.names().size(), omissions));
            }
            if (!finish(plan, isApplied, options.isJson()))
            {
                return ExitCode.INTERRUPTED;
            }
        }

        if (isApplied && null != aclFiles && !options.isJson())
        {
            terminal.out().println("The policy takes effect with:  " + Terminal.COMMAND + " access apply " +
                ShellWord.of(directory.resolve(AccessImport.POLICY_FILE)));
        }

        return ExitCode.OK;
    }

    /** Returns false after a signal. */
    private boolean finish(final Plan plan, final boolean isApplied, final boolean isJson)
    {
        if (!isJson && plan.hasConflicts())
        {
            terminal.out().println(plan.text());
        }

        plan.checkConflicts();
        reportedNs = System.nanoTime();
        if (isApplied && !plan.apply((percent) -> proceeds(percent, isJson)))
        {
            terminal.report(new CommandException(
                ErrorCode.INTERRUPTED, "the import was interrupted", "Repeat it to make the other changes."), isJson);
            return false;
        }
        terminal.out().println(isJson ? plan.json(isApplied) : plan.text() + "\n" + plan.summary(isApplied));

        return true;
    }

    private boolean proceeds(final int percent, final boolean isJson)
    {
        if (!isJson && System.nanoTime() - reportedNs >= PROGRESS_INTERVAL_NS)
        {
            reportedNs = System.nanoTime();
            terminal.err().println("importing: " + percent + " % of the steps");
        }

        return !terminal.shutdownSignal().isRequested();
    }
}
