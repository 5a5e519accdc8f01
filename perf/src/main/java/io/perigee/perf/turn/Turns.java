package io.perigee.perf.turn;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

import java.io.IOException;
import java.nio.channels.Selector;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Runs one pair in turns, so that both sides meet the same machine.
 * <ol>
 * <li>Both sides start at the same time, each in new processes.</li>
 * <li>When both are connected, they alternate. A side is stopped with all its processes after each turn.</li>
 * <li>A side measures from the turn on in which both are warm.</li>
 * <li>When both are done, or one has failed, all processes are continued and end.</li>
 * </ol>
 * Sessions end after 5 s of silence. So a side that a slow turn of the other keeps waiting runs for a moment.
 */
public final class Turns
{
    private static final long CHECK_MS = 100;
    private static final long MAX_STOP_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long HEARTBEATS_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A longer gap between two checks means Ctrl-Z, or a machine that stood still. */
    private static final long MAX_GAP_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ATTEMPTS = 3;
    /** It includes the download of a peer. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(30);
    private static final Duration TURN_TIMEOUT = Duration.ofMinutes(5);
    /** The path of a socket has at most 104 bytes. */
    private static final int MAX_PARENT_LENGTH = 56;

    private final List<TurnSide> sides = new ArrayList<>();
    private final Map<TurnSide, Long> stoppedAtNs = new HashMap<>();
    private final boolean isRepeatable;
    private final NanoClock clock;

    private Selector selector;
    private Signals signals;
    /** Null until both sides are connected. */
    private TurnSide active;
    private long checkedNs;
    /** The side that has ended the pair early; null without one. */
    private TurnSide failed;
    private String circumstance = "";
    private boolean wasPaused;

    private Turns(final boolean isRepeatable, final NanoClock clock)
    {
        this.isRepeatable = isRepeatable;
        this.clock = clock;
    }

    /**
     * Run a pair. If a side fails, both results have its title and its reason.
     *
     * @param loads of the sides, each with {@link LoadKey#TURNS} and its {@link LoadKey#SIDE}.
     * @param round index of the pair, which chooses the side that begins.
     * @param rig   does the run of the side with an index, in the calling thread, and completes the given settings.
     * @return the results in the order of the sides.
     */
    public static List<LoadResult> run(
        final List<LoadSettings> loads, final int round, final BiFunction<Integer, LoadSettings, LoadResult> rig)
    {
        return run(loads, round, rig, System::nanoTime);
    }

    static List<LoadResult> run(
        final List<LoadSettings> loads,
        final int round,
        final BiFunction<Integer, LoadSettings, LoadResult> rig,
        final NanoClock clock)
    {
        for (int attempt = 1; ; attempt++)
        {
            final Turns turns = new Turns(attempt < MAX_ATTEMPTS, clock);
            turns.runSides(loads, round, rig);
            if (Shutdown.isRequested())
            {
                System.err.println("interrupted " + (null == turns.active ? "at the start" : "in a turn of " +
                    turns.active.title()) + ": this pair does not count, and its processes have ended");
            }
            Shutdown.check();
            if (!turns.wasPaused)
            {
                return turns.results();
            }
            if (!turns.isRepeatable)
            {
                System.err.println("warning: this pair was paused again, and its figures may include the pause");
                return turns.results();
            }
            System.err.println("the command or the machine was paused in a turn, so this pair starts again");
        }
    }

    private void runSides(
        final List<LoadSettings> loads, final int round, final BiFunction<Integer, LoadSettings, LoadResult> rig)
    {
        final String temporary = System.getProperty("java.io.tmpdir");
        final Path parent = Path.of(temporary.length() > MAX_PARENT_LENGTH ? "/tmp" : temporary);
        try (TemporaryDirectory sockets = new TemporaryDirectory(parent, "perf").guarded())
        {
            selector = Selector.open();
            for (final LoadSettings load : loads)
            {
                final int index = sides.size();
                sides.add(new TurnSide(load.copy().with(LoadKey.TURN_SOCKET, sockets.resolve("side-" + index)),
                    (settings) -> rig.apply(index, settings), selector));
            }
            if (sides.stream().allMatch((side) -> await(side, side::isWaiting, START_TIMEOUT)))
            {
                alternate(round);
            }
        }
        catch (final IOException exception)
        {
            throw failure(exception);
        }
        finally
        {
            CloseHelper.quietCloseAll(signals, selector);
            sides.forEach(TurnSide::close);
            sides.forEach(TurnSide::awaitEnd);
        }
    }

    private void alternate(final int round) throws IOException
    {
        signals = new Signals(sides.stream().flatMap((side) -> side.processes().stream()).toList());
        for (final TurnSide side : sides)
        {
            stop(side);
        }
        checkedNs = clock.nanoTime();
        boolean isRunning = true;
        for (int turn = round; isRunning && !sides.stream().allMatch(TurnSide::isDone); turn++)
        {
            isRunning = giveTurn(sides.get(turn % sides.size()));
        }
    }

    /** Returns false if the pair is given up. */
    private boolean giveTurn(final TurnSide side) throws IOException
    {
        if (side.isDone())
        {
            exchangeHeartbeats(side);
            return true;
        }
        active = side;
        stoppedAtNs.remove(side);
        signals.resume(side.processes());
        side.startTurn(sides.stream().map(TurnSide::state).reduce(TurnState::with).orElseThrow());
        if (!await(side, side::isWaiting, TURN_TIMEOUT))
        {
            return false;
        }
        stop(side);
        if (!side.leavesDirtyPages())
        {
            return true;
        }
        final CompletableFuture<Void> written = CompletableFuture.runAsync(side::writeBack);
        written.thenRun(selector::wakeup);
        return await(side, written::isDone, TURN_TIMEOUT);
    }

    /** Every wait of the command. Returns false if the pair is given up. */
    private boolean await(final TurnSide awaited, final BooleanSupplier condition, final Duration timeout)
    {
        final Deadline deadline = Deadline.after(timeout);
        try
        {
            while (check())
            {
                if (condition.getAsBoolean())
                {
                    return true;
                }
                if (deadline.isOver())
                {
                    // Its load may never notice the end of its link.
                    awaited.processes().forEach(ChildProcess::kill);
                    failed = awaited;
                    circumstance = "it hung for " + timeout.toMinutes() + " minutes, and was killed: ";
                    return false;
                }
                selector.select((key) -> {}, CHECK_MS);
            }
            return false;
        }
        catch (final IOException exception)
        {
            throw failure(exception);
        }
    }

    private boolean check() throws IOException
    {
        final long nowNs = clock.nanoTime();
        wasPaused |= null != active && nowNs - checkedNs > MAX_GAP_NS;
        checkedNs = nowNs;
        if (wasPaused && isRepeatable || Shutdown.isRequested())
        {
            return false;
        }
        for (final TurnSide side : sides)
        {
            if (!side.poll())
            {
                failed = side;
                circumstance = stoppedAtNs.containsKey(side) ? "while it waited for its turn, " : "";
                return false;
            }
            if (nowNs - stoppedAtNs.getOrDefault(side, nowNs) > MAX_STOP_NS)
            {
                exchangeHeartbeats(side);
            }
        }
        return true;
    }

    private void exchangeHeartbeats(final TurnSide side) throws IOException
    {
        signals.resume(side.processes());
        LockSupport.parkNanos(HEARTBEATS_NS);
        stop(side);
    }

    private void stop(final TurnSide side) throws IOException
    {
        signals.stop(side.processes());
        stoppedAtNs.put(side, clock.nanoTime());
    }

    private List<LoadResult> results()
    {
        final List<LoadResult> results = sides.stream().map(TurnSide::result).toList();
        if (null != failed)
        {
            final String reason = failed.result().failure();
            final String sentence = failed.title() + ": " + circumstance +
                (reason.isEmpty() || TurnLink.ENDED.equals(reason) ? "one of its processes ended" : reason);
            results.forEach((result) -> result.steps().forEach((step) -> step.judge(sentence)));
        }
        return results;
    }

    private static RunException failure(final IOException cause)
    {
        return new RunException(
            "the sides cannot take turns (" + cause.getMessage() + "): use --method separate", cause);
    }
}
