package io.perigee.perf.turn;

import io.perigee.perf.compare.MethodNotes;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.perf.scenario.Workload;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class WarmUpTest
{
    private final LoadSettings step = new LoadSettings()
        .with(LoadKey.WORKLOAD, Workload.E2E).with(LoadKey.SIZE_BYTES, 100).with(LoadKey.WINDOW, 4096);
    private final LoadResult result = new LoadResult("e2e");
    private final List<Turn> turns = new ArrayList<>();

    private long drainNs;
    private double seconds;

    @Test
    void shouldLastUntilTheCompilersAreIdle()
    {
        run("auto", (time) -> 1e6, (time) -> time < 17 ? 0.5 : 0.02);

        assertEquals(20, result.number("/warmup/seconds"), 0.5);
        assertFalse(result.isUnsteady());
        assertEquals("Perigee was steady after 20.4 s of warm-up; the limit was 120 s.",
            MethodNotes.warmUp("Perigee", List.of(result)).orElseThrow());
    }

    @Test
    void shouldNotTakeAPauseOfALongCompilationForItsEnd()
    {
        run("auto", (time) -> 1e6, (time) -> time < 40 || time > 43 && time < 50 ? 0.5 : 0);

        assertTrue(seconds > 50, seconds + " s");
    }

    @Test
    void shouldLastWhileTheRateRises()
    {
        run("auto", (time) -> 1e5 * Math.pow(1.2, Math.min(time, 10)), (time) -> 0);

        assertEquals(12.5, seconds, 1);
    }

    @Test
    void shouldNameASideThatNeverGetsSteady()
    {
        run("auto/8s", (time) -> 1e6, (time) -> 0.4);

        assertEquals(8, seconds, 0.001);
        assertEquals("Kafka did not become steady within the limit of 8 s, so it may have been measured cold. At the " +
            "end its compilers took 0.40 cores, and its rate changed by +0 %.",
            MethodNotes.unsteady("Kafka", List.of(result)).orElseThrow());
    }

    @Test
    void shouldNotTakeIdleCompilersAtALowRateForWarmCode()
    {
        step.with(LoadKey.RATE, 100L);
        run("auto", (time) -> 0, (time) -> 0);

        assertEquals(20_000, turns.get(0).step().get(LoadKey.RATE));
        assertTrue(turns.stream().filter((turn) -> step == turn.step()).count() * 1.2 >= 15);
        assertFalse(result.isUnsteady());
    }

    @ParameterizedTest
    @CsvSource({"25, 29", "1000, 60"})
    void shouldWaitForQuietCompilersAtAFixedRateWithinHalfOfTheLimit(final int quietSecond, final int endSecond)
    {
        step.with(LoadKey.RATE, 10_000L);
        run("auto", (time) -> 0, (time) -> time < quietSecond ? 0.08 : 0.005);

        assertEquals(endSecond, seconds, 1.5);
        assertFalse(result.isUnsteady());
    }

    @Test
    void shouldSpendAllOfAFixedTime()
    {
        run("10s", (time) -> 1e6, (time) -> 0);

        assertEquals(10, seconds, 0.001);
        assertFalse(result.json().has("warmup"));
    }

    @Test
    void shouldLengthenTheTurnsOfADeepPipelineAndShortenThemWhenWarm()
    {
        drainNs = 200_000_000;
        final WarmUp warmUp = run("auto", (time) -> 1e6, (time) -> 0);
        warmUp.add(warmUp.next(1), 5_000_000_000L, 1, 5_000_000_000L);

        assertTrue(warmUp.isOver());
        assertEquals(1_000_000_000, warmUp.neededNs());
        assertEquals(50_000_000, warmUp.next(warmUp.neededNs()).durationNs());
    }

    /** The functions take the time so far. */
    private WarmUp run(final String time, final DoubleUnaryOperator fullRate, final DoubleUnaryOperator compilerCores)
    {
        final WarmUp warmUp = new WarmUp(WarmUpTime.parse(time).applyTo(step), true);
        while (!warmUp.isOver())
        {
            final Turn turn = warmUp.next(warmUp.neededNs());
            final long elapsedNs = turn.leadNs() + turn.durationNs() + drainNs;
            final double rate = step.isOpenLoop() ? turn.step().get(LoadKey.RATE) : fullRate.applyAsDouble(seconds);
            warmUp.add(turn, elapsedNs, Math.round(rate * elapsedNs / 1e9),
                Math.round(compilerCores.applyAsDouble(seconds) * elapsedNs));
            turns.add(turn);
            seconds += elapsedNs / 1e9;
        }
        warmUp.addTo(result);
        return warmUp;
    }
}
