package io.perigee.perf.turn;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Each side has a server that echoes lines, and a load that is a thread of this process.
 */
@EnabledOnOs(OS.LINUX)
class TurnsTest
{
    private static final int MEASURED_TURNS = 2;

    private final ChildProcess[] servers = new ChildProcess[2];
    private final List<String> turns = new CopyOnWriteArrayList<>();
    private final List<Boolean> wereStoppedAtTheEnd = new CopyOnWriteArrayList<>();
    private final AtomicLong pausedNs = new AtomicLong();
    private long readNs = System.nanoTime();
    private long runningNs;

    @TempDir
    private Path directory;

    @AfterEach
    void checkThatNothingIsLeft()
    {
        Shutdown.follow(() -> false);
        assertFalse(wereStoppedAtTheEnd.contains(true));
        assertTrue(Stream.of(servers).noneMatch(ChildProcess::isAlive));
    }

    @Test
    void shouldStopTheWaitingSideAndMeasureWhenBothAreWarm()
    {
        final List<LoadResult> results = run(1, (side) ->
        {
            await(() -> isStopped(servers[1 - side]));
            assertFalse(isStopped(servers[side]));
        });

        assertEquals(List.of("b warms", "a warms", "b warms", "a warms", "b warms",
            "a measures 7", "b measures 7", "a measures 7", "b measures 7"), turns);
        assertTrue(results.stream().noneMatch(LoadResult::isFailed));
    }

    @Test
    void shouldNameASideThatDiesWhileItWaits()
    {
        final List<LoadResult> results = run(0, (side) -> servers[1].kill());

        results.forEach((result) ->
            assertEquals("b: while it waited for its turn, the server ended by itself with 137", result.failure()));
    }

    @Test
    void shouldNameASideThatFailsInItsTurn()
    {
        final List<LoadResult> results = run(1, (side) ->
        {
            throw new RunException("the disk is nearly full");
        });

        results.forEach((result) -> assertEquals("b: the disk is nearly full", result.failure()));
    }

    @Test
    void shouldEndBothSidesAfterASignal()
    {
        assertThrows(RunException.class, () -> run(0, (side) -> Shutdown.follow(() -> true)));

        assertEquals(List.of("a warms"), turns);
    }

    @Test
    void shouldKeepTheWaitingSideAliveDuringASlowTurn()
    {
        final List<LoadResult> results = run(0, (side) ->
        {
            if (1 == turns.size())
            {
                await(() -> isStopped(servers[1]));
                servers[1].send("heartbeat");
                await(() -> servers[1].hasLine("heartbeat") && isStopped(servers[1]));
            }
        });

        assertTrue(results.stream().noneMatch(LoadResult::isFailed));
    }

    @Test
    void shouldRepeatAPausedPairTwiceAndThenWarn()
    {
        final PrintStream original = System.err;
        final ByteArrayOutputStream errors = new ByteArrayOutputStream();
        System.setErr(new PrintStream(errors, true, StandardCharsets.UTF_8));
        try
        {
            assertTrue(run(0, (side) -> pausedNs.addAndGet(Duration.ofSeconds(1).toNanos())).stream()
                .noneMatch(LoadResult::isFailed));
        }
        finally
        {
            System.setErr(original);
        }

        final String again = "the command or the machine was paused in a turn, so this pair starts again";
        assertEquals(
            List.of(again, again, "warning: this pair was paused again, and its figures may include the pause"),
            errors.toString(StandardCharsets.UTF_8).lines().toList());
    }

    /** Side a is warm after one turn, and b after three. */
    private List<LoadResult> run(final int round, final IntConsumer inTurn)
    {
        final List<LoadSettings> loads = Stream.of("a", "b")
            .map((title) -> new LoadSettings().with(LoadKey.TURNS, true).with(LoadKey.SIDE, title)).toList();
        return Turns.run(loads, round, (side, settings) ->
        {
            servers[side] = new ChildProcess("the server", List.of("cat"), directory.resolve(side + ".log"));
            try (TurnLink link = new TurnLink(settings))
            {
                for (int turn = 0, measured = 0; measured < MEASURED_TURNS; turn++)
                {
                    final TurnState pair = link.awaitTurn(new TurnState(turn > 2 * side ? 1 : 0, 6 + side));
                    measured += pair.warmSteps();
                    turns.add(settings.get(LoadKey.SIDE) + (0 == measured ? " warms" : " measures " + pair.lengthNs()));
                    inTurn.accept(side);
                }
                link.awaitEnd();
                return new LoadResult("e2e").judge();
            }
            catch (final RunException exception)
            {
                return new LoadResult("e2e").judge(
                    servers[side].isAlive() ? exception.getMessage() : "the server ended by itself with 137");
            }
            finally
            {
                wereStoppedAtTheEnd.add(!Deadline.after(Duration.ofSeconds(10)).await(() -> !isStopped(servers[side])));
                servers[side].kill();
            }
        }, this::nanoTime);
    }

    /** A busy machine is no pause for this clock. */
    private long nanoTime()
    {
        final long nowNs = System.nanoTime();
        runningNs += Math.min(nowNs - readNs, Duration.ofMillis(200).toNanos());
        readNs = nowNs;
        return runningNs + pausedNs.get();
    }

    private static void await(final BooleanSupplier condition)
    {
        assertTrue(Deadline.after(Duration.ofSeconds(20)).await(condition));
    }

    private static boolean isStopped(final ChildProcess process)
    {
        try
        {
            return Files.readString(Path.of("/proc/" + process.pid(), "stat")).contains(") T ");
        }
        catch (final IOException ignored)
        {
            return false;
        }
    }
}
