package io.perigee.faultlab.limits;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.process.RunException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.nio.file.Files;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongBiFunction;

/**
 * The experiment {@code limits}.
 */
@Command(
    name = "limits",
    description = "Fill all tables of a broker to their default limits at once, with the default heap. It must start " +
    "after a kill and after a stop, and refuse one more of each; so must a new replica and a backup. Time and memory " +
    "must be linear from a tenth of each limit.",
    mixinStandardHelpOptions = true)
public final class LimitsCommand extends ExperimentCommand
{
    private static final int GROWTH = 10;
    /** Arrays grow by doubling, and times vary. Quadratic work would take {@link #GROWTH} times the linear amount. */
    private static final int TOLERANCE = 2;
    /** Starts with equal data differ by this much. */
    private static final long NOISE_MS = 250;

    @Option(names = "--percent", paramLabel = "N", defaultValue = "100",
        description = "share of the default limits, from 10 to 100 (default: ${DEFAULT-VALUE})")
    private int percent;

    @Option(names = "--limit-ms", paramLabel = "N", defaultValue = "10000",
        description = "upper limit of a start (default: ${DEFAULT-VALUE})")
    private long limitMs;

    @Spec
    private CommandSpec command;

    private record Figures(long emptyMs, long fillMs, long killedMs, long stoppedMs, long tablesKib)
    {
    }

    @Override
    protected long count()
    {
        return 1;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        if (percent < GROWTH || percent > 100)
        {
            throw new ParameterException(command.commandLine(), "--percent must be from 10 to 100");
        }
        if (!Files.isExecutable(LimitsRig.JCMD))
        {
            throw new SkippedException("a JDK with jcmd, which measures the heap");
        }
        return this::run;
    }

    private void run(final ExperimentRun run)
    {
        final Figures tenth = measure(run, percent / 100.0 / GROWTH, false);
        final Figures full = measure(run, percent / 100.0, true);

        final long slowestMs = Math.max(full.killedMs, full.stoppedMs);
        if (slowestMs > limitMs)
        {
            throw new RunException("a start took " + slowestMs + " ms, more than " + limitMs);
        }
        final long emptyMs = Math.min(tenth.emptyMs, full.emptyMs);
        checkLinear("KiB of the tables", tenth.tablesKib, full.tablesKib);
        checkLinear("ms to fill them", tenth.fillMs, full.fillMs);
        checkLinear("ms to recover them", Math.max(NOISE_MS, tenth.killedMs - emptyMs), full.killedMs - emptyMs);
        checkLinear("ms to load them", Math.max(NOISE_MS, tenth.stoppedMs - emptyMs), full.stoppedMs - emptyMs);
    }

    private static Figures measure(final ExperimentRun run, final double share, final boolean isCopied)
    {
        final ToLongBiFunction<String, Long> counted = (name, value) ->
        {
            run.counts().add(String.format(Locale.ROOT, "%s, at %3.0f %%", name, 100 * share), value);
            return value;
        };
        final FullTables tables = new FullTables(share);
        try (LimitsRig rig = new LimitsRig(tables))
        {
            final long emptyMs = counted.applyAsLong("ms to start empty", rig.startCluster("data"));
            final long emptyKib = rig.heapKib();
            final long fillMs = counted.applyAsLong("ms to fill", durationMs(() -> rig.use(tables::fill)));
            rig.use(tables::check);
            counted.applyAsLong("KiB of heap when filled", rig.heapKib());
            rig.use((client) ->
                counted.applyAsLong("KiB of heap with all sessions", tables.withAllSessions(client, rig::heapKib)));

            rig.kill();
            final long killedMs = counted.applyAsLong("ms to start after a kill", rig.start());
            rig.use(tables::check);
            counted.applyAsLong("ms to stop", durationMs(rig::stop));
            final long stoppedMs = counted.applyAsLong("ms to start after a stop", rig.start());
            rig.use(tables::check);
            final long tablesKib = counted.applyAsLong("KiB of heap after a start", rig.heapKib()) - emptyKib;

            if (isCopied)
            {
                counted.applyAsLong("ms to back up", durationMs(() -> rig.backUp("backup")));
                counted.applyAsLong("ms to add a replica", durationMs(() -> rig.use(rig::replaceByReplica)));
                rig.use(tables::check);
                counted.applyAsLong("KiB of heap of the promoted replica", rig.heapKib());
                counted.applyAsLong("ms to start the backup", rig.startCluster("backup"));
                rig.use(tables::check);
            }
            return new Figures(emptyMs, fillMs, killedMs, stoppedMs, tablesKib);
        }
    }

    private static void checkLinear(final String subject, final long ofTenth, final long ofAll)
    {
        if (ofAll > TOLERANCE * GROWTH * ofTenth)
        {
            throw new RunException("the " + subject + " are not linear: " + ofTenth + " for a tenth, then " + ofAll);
        }
    }

    private static long durationMs(final Runnable action)
    {
        final long startNs = System.nanoTime();
        action.run();
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }
}
