package io.perigee.perf;

import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.input.ArgumentFiles;
import io.perigee.server.terminal.BuildVersion;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.ShutdownHook;
import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.UserErrors;
import io.perigee.settings.TypedText;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The command {@code perigee perf}: measures Perigee and the machine.
 */
@Command(
    name = "perigee perf",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = GateOptions.USAGE,
    subcommands = {
        RunCommand.class, DiffCommand.class, GateCommand.class, CalibrateCommand.class, ThroughputCommand.class,
        LimitsCommand.class, CompareCommand.class, SweepCommand.class, SoakCommand.class, AppendCommand.class,
        RequestCommand.class, FilterCommand.class, LastValueCommand.class, StepsCommand.class, WatchCommand.class},
    description = "Measure latency and throughput. Try: perigee perf run orders --out results",
    footer = {
        "Features have these: soak, append, request, filter, last-value, steps, watch.",
        "",
        "Exit codes: 0 all runs counted, 1 a run failed, 2 usage, 64 no such command,",
        "            130 interrupted. gate and calibrate have their own."})
public final class PerfCommand implements Runnable
{
    private static final int HELP_WIDTH = 110;

    @Spec
    private CommandSpec spec;

    @Override
    public void run()
    {
        throw new ParameterException(
            spec.commandLine(),
            "a command is missing: " + String.join(", ", spec.subcommands().keySet()));
    }

    public static void main(final String[] args)
    {
        runAndExit(newCommandLine(), args);
    }

    /** Run a command, and end the JVM with its exit code, after a signal too. */
    public static void runAndExit(final CommandLine commandLine, final String... args)
    {
        final ShutdownSignal signal = new ShutdownSignal();
        Shutdown.follow(signal::isRequested);
        final ShutdownHook hook = ShutdownHook.install(signal);
        final int exitCode = execute(commandLine, args);
        hook.ended(exitCode);
        System.exit(exitCode);
    }

    static CommandLine newCommandLine()
    {
        return BuildVersion.addTo(new CommandLine(new PerfCommand()))
            .registerConverter(Path.class, TypedText::expandHome)
            .setUsageHelpWidth(HELP_WIDTH)
            .setParameterExceptionHandler((exception, args) -> onUsage(exception))
            .setExecutionExceptionHandler((exception, failed, parsed) -> onFailure(exception, failed));
    }

    /** Read an input, and report an {@link IllegalArgumentException} as a mistake of the user. */
    static <T> T checked(final CommandSpec spec, final Supplier<T> reader)
    {
        try
        {
            return reader.get();
        }
        catch (final IllegalArgumentException exception)
        {
            throw new ParameterException(spec.commandLine(), exception.getMessage(), exception);
        }
    }

    static int onFailure(final Exception exception, final CommandLine failed) throws Exception
    {
        if (Shutdown.isRequested())
        {
            return ExitCode.INTERRUPTED;
        }
        if (!(exception instanceof RunException))
        {
            throw exception;
        }
        failed.getErr().println("error " + ErrorCode.MEASUREMENT_FAILED.label() + ": " + exception.getMessage());
        failed.getErr().println("  " + ErrorCode.MEASUREMENT_FAILED.hint());
        return failed.getCommandSpec().exitCodeOnExecutionException();
    }

    private static int execute(final CommandLine commandLine, final String... args)
    {
        try
        {
            return commandLine.setExpandAtFiles(false).execute(ArgumentFiles.expand(args));
        }
        catch (final CommandException exception)
        {
            return onUsage(new ParameterException(commandLine, exception.getMessage()));
        }
    }

    private static int onUsage(final ParameterException exception)
    {
        final CommandSpec failed = exception.getCommandLine().getCommandSpec();
        final PrintWriter err = exception.getCommandLine().getErr();
        err.println("error " + ErrorCode.COMMAND_INVALID.label() + ": " + UserErrors.sentence(exception));
        err.println("  See '" + failed.qualifiedName() + " --help'.");
        return failed.exitCodeOnInvalidInput();
    }
}
