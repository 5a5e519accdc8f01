package io.perigee.server.command;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.input.ArgumentFiles;
import io.perigee.server.terminal.BuildVersion;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.PlaceParser;
import io.perigee.server.terminal.ShutdownHook;
import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.SimilarNames;
import io.perigee.server.terminal.StandardOutput;
import io.perigee.server.terminal.Terminal;
import io.perigee.server.terminal.UserErrors;
import io.perigee.settings.TypedText;
import io.perigee.transport.ModuleFlags;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The {@code perigee} command: parses arguments, runs the verb, reports errors, and sets the exit code.
 */
@Command(
    name = "perigee",
    description = "A message broker with the RocketMQ model at Aeron latency.",
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class,
    scope = CommandLine.ScopeType.INHERIT,
    addMethodSubcommands = false,
    synopsisSubcommandLabel = "VERB",
    optionListHeading = "%nOptions:%n",
    commandListHeading = "%nVerbs:%n")
public final class PerigeeCommand implements Runnable
{
    private static final int OUTPUT_BUFFER_LENGTH = 64 * 1024;
    private static final int HELP_WIDTH = 110;

    private final Terminal terminal;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    private PerigeeCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    /**
     * Run one command and end the JVM with its exit code.
     */
    public static void main(final String[] args)
    {
        System.getProperties().putIfAbsent("java.util.logging.SimpleFormatter.format", "%5$s%6$s%n");
        final ShutdownSignal shutdownSignal = new ShutdownSignal();
        final ShutdownHook hook = ShutdownHook.install(shutdownSignal);
        final StandardOutput out = new StandardOutput(new FileOutputStream(FileDescriptor.out));
        final Terminal terminal = new Terminal(
            System.in, stream(out, false), stream(new FileOutputStream(FileDescriptor.err), true), shutdownSignal);
        terminal.outFile(Path.of("/proc/self/fd/1"));
        final int exitCode = out.exitCode(terminal, execute(terminal, args));
        hook.ended(exitCode);
        System.exit(exitCode);
    }

    static int execute(final Terminal terminal, final String... args)
    {
        final UserErrors errors = new UserErrors(terminal, args);
        try
        {
            final CommandLine commandLine = commandLine(terminal, errors, args);
            checkVerbs(commandLine, args);
            return commandLine.setExpandAtFiles(false).execute(ArgumentFiles.expand(args));
        }
        catch (final Throwable failure)
        {
            // Also errors that are no exceptions, which picocli does not handle.
            return errors.onFailure(failure);
        }
        finally
        {
            terminal.out().flush();
            terminal.err().flush();
        }
    }

    @Override
    public void run()
    {
        throw new ParameterException(spec.commandLine(), "a verb is missing");
    }

    @Command(name = "perf", description = "Measure latency and throughput; see '${COMMAND-FULL-NAME} --help'.")
    void perf()
    {
        throw new CommandException(ErrorCode.COMMAND_INVALID, "'perf' needs its launcher",
            "Run it with scripts/perigee of a checkout, or bin/perigee of a distribution.");
    }

    @Command(
        name = "completion",
        description = "Print a completion script for bash; use it with: source <(${COMMAND-FULL-NAME})")
    void completion()
    {
        terminal.out().print(AutoComplete.bash("perigee", spec.commandLine()));
    }

    /** With all verbs. The API check calls this method in each released build. */
    static CommandLine commandLine(final Terminal terminal, final UserErrors errors)
    {
        return commandLine(terminal, errors, new String[0]);
    }

    /** If the arguments start with a verb, the others are left out: reading their annotations delays each command. */
    private static CommandLine commandLine(final Terminal terminal, final UserErrors errors, final String[] args)
    {
        final CommandLine commandLine = new CommandLine(new PerigeeCommand(terminal));
        final List<Object> verbs = List.of(
            new DemoCommand(terminal), new DevCommand(terminal), new NameServerCommand(terminal),
            new BrokerCommand(terminal), new GatewayCommand(terminal),
            new PubCommand(terminal), new SubCommand(terminal),
            new RecallCommand(terminal), new RequestCommand(terminal), new ReplyCommand(terminal),
            new ReplayCommand(terminal), new RelayCommand(terminal),
            new TopicsCommand(terminal), new GroupsCommand(terminal),
            new ClientsCommand(terminal), new FeedsCommand(terminal), new TransactionsCommand(terminal),
            new AccessCommand(terminal), new ImportCommand(terminal),
            new QueryCommand(terminal), new StatCommand(terminal), new ClusterCommand(terminal),
            new ConsoleCommand(terminal), new DoctorCommand(terminal), new JournalCommand(terminal),
            new SupportBundleCommand(terminal));
        final List<Object> named = verbs.stream()
            .filter((verb) -> args.length > 0 && verb.getClass().getAnnotation(Command.class).name().equals(args[0]))
            .toList();
        (named.isEmpty() ? verbs : named).forEach(commandLine::addSubcommand);
        Optional.ofNullable(commandLine.getSubcommands().get("journal"))
            .ifPresent((journal) -> journal.addSubcommand(new JournalIndexCommand(terminal)));
        Optional.ofNullable(commandLine.getSubcommands().get("access"))
            .ifPresent((access) -> access.addSubcommand(new AccessIssueCommand(terminal)));
        Optional.ofNullable(commandLine.getSubcommands().get("cluster"))
            .ifPresent((cluster) -> cluster.addSubcommand(new ClusterRemoveCommand(terminal)));
        commandLine.getCommandSpec().addMethodSubcommands();
        commandLine.addSubcommand(new CommandLine.HelpCommand());
        final String name = Terminal.COMMAND;
        commandLine.getCommandSpec().usageMessage().footer(
            "",
            "Start with '" + name + " demo'. Or with '" + name + " dev', and '" + name +
            " pub demo hello' in another terminal.",
            "",
            "Exit codes: 0 ok, 1 failed, 2 usage, 3 partial, 4 cannot reach the cluster, 5 environment unfit,",
            "            130 interrupted.");

        return commandLine
            .setResourceBundle(ServerOptions.descriptions())
            .setCommandName(name)
            .registerConverter(Path.class, TypedText::expandHome)
            .registerConverter(Instant.class, (text) -> PlaceParser.local().time(text))
            .registerConverter(Place.class, (text) -> PlaceParser.local().place(text))
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setUsageHelpWidth(HELP_WIDTH)
            .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
            .setOut(new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8))
            .setErr(new PrintWriter(terminal.err(), true, StandardCharsets.UTF_8))
            .setParameterExceptionHandler((ex, typed) -> errors.onUsage(ex))
            .setExecutionExceptionHandler((ex, command, parsed) -> errors.onFailure(ex))
            .setExecutionStrategy((parsed) -> execute(parsed, errors));
    }

    /** Rejects an unknown verb first: picocli would search for a verb among the words after it. */
    private static void checkVerbs(final CommandLine perigee, final String... args)
    {
        CommandLine command = perigee;
        for (int i = 0; i < args.length && !args[i].startsWith("-") && !command.getSubcommands().isEmpty(); i++)
        {
            final CommandLine verb = command.getSubcommands().get(args[i]);
            if (null == verb)
            {
                final String similar = SimilarNames.closest(args[i], List.copyOf(command.getSubcommands().keySet()));
                throw new CommandException(ErrorCode.COMMAND_INVALID, "unknown verb '" + args[i] + "'" +
                    (null == similar ? "" : ".  Did you mean '" + similar + "'?"),
                    "See '" + command.getCommandSpec().qualifiedName() + " --help'.");
            }
            command = verb;
        }
    }

    /** The JVM flag is checked before a command touches a buffer; help needs none. */
    private static int execute(final CommandLine.ParseResult parsed, final UserErrors errors)
    {
        CommandLine.ParseResult last = parsed;
        while (last.hasSubcommand())
        {
            // The verb would ignore the option, and could run with all rights over shared memory.
            if (last.hasMatchedOption("--credentials"))
            {
                throw new ParameterException(last.subcommand().commandSpec().commandLine(),
                    "--credentials belongs after '" + last.subcommand().commandSpec().name() + "'");
            }
            last = last.subcommand();
        }

        errors.options(last.commandSpec().optionsMap().keySet());
        if (!last.isUsageHelpRequested() && !last.isVersionHelpRequested() && !ModuleFlags.isOpen())
        {
            return errors.onFailure(new CommandException(
                ErrorCode.MODULE_NOT_OPEN, ErrorCode.MODULE_NOT_OPEN.sentence() + " (Agrona needs it)"));
        }

        return new CommandLine.RunLast().execute(parsed);
    }

    private static PrintStream stream(final OutputStream out, final boolean isFlushedByLine)
    {
        return new PrintStream(
            new BufferedOutputStream(out, OUTPUT_BUFFER_LENGTH), isFlushedByLine, StandardCharsets.UTF_8);
    }
}
