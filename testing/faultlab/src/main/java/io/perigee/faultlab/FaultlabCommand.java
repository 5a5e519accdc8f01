package io.perigee.faultlab;

import io.perigee.faultlab.cluster.NameServerCommand;
import io.perigee.faultlab.cluster.ProducersCommand;
import io.perigee.faultlab.cluster.RebalanceCommand;
import io.perigee.faultlab.cluster.ReplicationCommand;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.faultlab.group.CaptureCommand;
import io.perigee.faultlab.group.ConnectsCommand;
import io.perigee.faultlab.group.DelaysDueCommand;
import io.perigee.faultlab.group.FailoverCommand;
import io.perigee.faultlab.group.GatewayCommand;
import io.perigee.faultlab.group.GatewayKillsCommand;
import io.perigee.faultlab.group.LinksCommand;
import io.perigee.faultlab.group.MixedCommand;
import io.perigee.faultlab.group.PartitionCommand;
import io.perigee.faultlab.group.PauseCommand;
import io.perigee.faultlab.group.RelayKillsCommand;
import io.perigee.faultlab.group.RelaySpeedCommand;
import io.perigee.faultlab.group.SteadyCommand;
import io.perigee.faultlab.group.TakeoverCommand;
import io.perigee.faultlab.group.TransactionsCommand;
import io.perigee.faultlab.group.TransfersCommand;
import io.perigee.faultlab.group.UdpCommand;
import io.perigee.faultlab.limits.LimitsCommand;
import io.perigee.faultlab.live.DelaysWaitingCommand;
import io.perigee.faultlab.live.DeviceFullCommand;
import io.perigee.faultlab.live.EnospcCommand;
import io.perigee.faultlab.live.HostileCommand;
import io.perigee.faultlab.live.Kill9Command;
import io.perigee.faultlab.live.PeriodsCommand;
import io.perigee.faultlab.live.PowerLossCommand;
import io.perigee.faultlab.live.RecoveryCommand;
import io.perigee.faultlab.live.UpgradeSpeedCommand;
import io.perigee.faultlab.memory.CorruptionCommand;
import io.perigee.faultlab.memory.CrashImagesCommand;
import io.perigee.faultlab.memory.EioCommand;
import io.perigee.faultlab.memory.UpgradeCommand;
import io.perigee.faultlab.mutants.MutantsCommand;
import io.perigee.faultlab.scale.ScaleCommand;
import io.perigee.perf.PerfCommand;
import io.perigee.server.terminal.BuildVersion;
import io.perigee.server.terminal.ExitCode;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The command {@code scripts/faultlab}.
 */
@Command(
    name = "scripts/faultlab",
    mixinStandardHelpOptions = true,
    subcommands = {
        CaptureCommand.class,
        ConnectsCommand.class,
        CrashImagesCommand.class,
        DelaysDueCommand.class,
        DelaysWaitingCommand.class,
        PeriodsCommand.class,
        DeviceFullCommand.class,
        EioCommand.class,
        EnospcCommand.class,
        FailoverCommand.class,
        TakeoverCommand.class,
        GatewayCommand.class,
        GatewayKillsCommand.class,
        HostileCommand.class,
        Kill9Command.class,
        LimitsCommand.class,
        MixedCommand.class,
        MutantsCommand.class,
        NameServerCommand.class,
        PartitionCommand.class,
        PauseCommand.class,
        PowerLossCommand.class,
        ProducersCommand.class,
        RebalanceCommand.class,
        RecoveryCommand.class,
        ReplicationCommand.class,
        CorruptionCommand.class,
        ScaleCommand.class,
        EverythingCommand.class,
        SimulationCommand.class,
        SteadyCommand.class,
        TransactionsCommand.class,
        TransfersCommand.class,
        RelayKillsCommand.class,
        RelaySpeedCommand.class,
        UdpCommand.class,
        LinksCommand.class,
        UpgradeCommand.class,
        UpgradeSpeedCommand.class},
    synopsisSubcommandLabel = "EXPERIMENT",
    optionListHeading = "%nOptions:%n",
    commandListHeading = "%nExperiments:%n",
    description = "Search for lost, changed and invented messages under faults.",
    footer = {
        "",
        "Each experiment prints its seed, and for each failed run the line that replays it.",
        "Exit codes: 0 all passed, 1 a run failed, 2 usage, 5 skipped because this machine lacks something,",
        "            130 interrupted."})
public final class FaultlabCommand implements Runnable
{
    private static final int HELP_WIDTH = 110;

    @Spec
    private CommandSpec spec;

    @Override
    public void run()
    {
        throw new ParameterException(spec.commandLine(), "an experiment is missing");
    }

    public static void main(final String[] args)
    {
        PerfCommand.runAndExit(newCommandLine(), args);
    }

    public static CommandLine newCommandLine()
    {
        return BuildVersion.addTo(new CommandLine(new FaultlabCommand()))
            .setUsageHelpWidth(HELP_WIDTH)
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
            .setParameterExceptionHandler((exception, args) -> onUsage(exception))
            .setExecutionExceptionHandler((exception, failed, parsed) ->
            {
                if (exception instanceof SkippedException)
                {
                    failed.getOut().println("skipped: needs " + exception.getMessage());
                    return ExitCode.UNFIT;
                }
                failed.getErr().println("error: " + exception);
                exception.printStackTrace(failed.getErr());
                return ExitCode.FAILED;
            });
    }

    private static int onUsage(final ParameterException exception)
    {
        final CommandLine failed = exception.getCommandLine();
        failed.getErr().println("error: " + exception.getMessage());
        failed.getErr().println("  See '" + failed.getCommandSpec().qualifiedName() + " --help'.");
        return ExitCode.USAGE;
    }
}
