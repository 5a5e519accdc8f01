package io.perigee.perf.load;

import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.RunException;

import java.io.File;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Ends a run whose server has died or whose disk is nearly full, and prints the progress of a long run.
 */
public final class RunWatch
{
    /** The start of the lines that the command shows to the user. */
    public static final String PROGRESS = "progress: ";

    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long LONG_RUN_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long MIN_FREE_BYTES = 512L << 20;

    private final LoadControl control;
    private final List<ProcessHandle> servers;
    private final File data;
    private final LoadSettings settings;
    private final boolean isLong;

    private long nextCheckNs = System.nanoTime();
    private long printedNs = nextCheckNs;
    private long printedCount;
    private Phase phase = Phase.CONNECT;
    private long phaseNs = nextCheckNs;
    /** The time of this side's own turns in the phase. */
    private long turnsNs;

    RunWatch(final LoadSettings settings, final LoadControl control)
    {
        this.control = control;
        servers = settings.get(LoadKey.SERVER_PIDS).stream().flatMap((pid) -> ProcessHandle.of(pid).stream()).toList();
        data = settings.get(LoadKey.DATA_DIRECTORY).toFile();
        this.settings = settings;
        isLong = settings.get(LoadKey.WARMUP_NS) + settings.get(LoadKey.DURATION_NS) > LONG_RUN_NS ||
            settings.has(LoadKey.LATE_COUNTS);
    }

    void check(final long nowNs)
    {
        if (phase != control.phase())
        {
            phase = control.phase();
            phaseNs = nowNs;
            turnsNs = 0;
        }
        if (nowNs - nextCheckNs < 0)
        {
            return;
        }
        nextCheckNs = nowNs + CHECK_NS;
        for (final ProcessHandle server : servers)
        {
            if (!server.isAlive())
            {
                throw new RunException("a server has ended");
            }
        }
        if (!servers.isEmpty() && data.getUsableSpace() < MIN_FREE_BYTES && data.exists())
        {
            throw new RunException("the disk of " + data.getParent() + " is nearly full after " +
                control.ofPublishers(Count.SETTLED) + " messages: shorten the run, lower its rate, set a retention, " +
                "or choose a larger disk with --data");
        }
        if ((isLong && !hasShortTurns() || Phase.CONNECT == phase) && nowNs - printedNs >= PROGRESS_NS)
        {
            print(nowNs);
        }
    }

    /** Print the figures of a turn now and then. */
    void onTurn(final Measurement.Load turn)
    {
        final long seconds = TimeUnit.NANOSECONDS.toSeconds(turnsNs + turn.elapsedNs());
        if (isLong && hasShortTurns() && (turnsNs + turn.elapsedNs()) / PROGRESS_NS > turnsNs / PROGRESS_NS)
        {
            System.out.printf(Locale.ROOT, "%s%-7s  %d s  %,.0f stored/s%n", prefix(),
                phase.name().toLowerCase(Locale.ROOT), seconds, 1e9 * turn.messages() / turn.elapsedNs());
        }
        turnsNs += turn.elapsedNs();
        printedNs = System.nanoTime();
        printedCount = control.ofPublishers(Count.SETTLED);
    }

    private boolean hasShortTurns()
    {
        return settings.has(LoadKey.TURNS) || settings.isInTurns() && Phase.WARMUP == phase;
    }

    /** The lines of two sides are mixed. */
    private String prefix()
    {
        return PROGRESS + (settings.has(LoadKey.TURNS) ? settings.get(LoadKey.SIDE) + "  " : "");
    }

    private void print(final long nowNs)
    {
        final long count = control.ofPublishers(Count.SETTLED);
        final long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNs - phaseNs);
        final long planned = TimeUnit.NANOSECONDS.toSeconds(
            settings.get(Phase.MEASURE == phase ? LoadKey.DURATION_NS : LoadKey.WARMUP_NS));
        System.out.printf(Locale.ROOT, "%s%-7s  %d%s s  %,.0f stored/s  lag %,d%n", prefix(),
            phase.name().toLowerCase(Locale.ROOT), seconds,
            Phase.CONNECT == phase || seconds > planned ? "" : " of " + planned,
            1e9 * (count - printedCount) / (nowNs - printedNs), Math.max(0, control.lag()));
        printedNs = nowNs;
        printedCount = count;
    }
}
