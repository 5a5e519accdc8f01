package io.perigee.perf.report;

import io.perigee.perf.compare.MethodNotes;
import io.perigee.perf.compare.TailCause;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.Spread;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The reasons to doubt the figures of some runs, as sentences.
 */
final class Warnings
{
    private static final double MAX_MISSED_PERCENT = 1;
    private static final double MAX_WITHHELD_CORES = 0.05;
    private static final double MAX_HOST_PAUSE_MS = 2;

    private final List<Warning> warnings = new ArrayList<>();
    private final List<LoadResult> runs;

    /**
     * A reason to doubt.
     *
     * @param fact   for every reader.
     * @param advice for the person who runs the measurement; empty without one.
     */
    record Warning(String fact, String advice)
    {
        String withAdvice()
        {
            return advice.isEmpty() ? fact : fact.replaceFirst("\\.$", "; ") + advice + ".";
        }
    }

    private Warnings(final List<LoadResult> runs)
    {
        this.runs = runs;
    }

    static List<Warning> of(final List<LoadResult> runs)
    {
        final Warnings all = new Warnings(runs);
        Stream.concat(runs.stream().filter(LoadResult::isBroken).map((run) -> "A run failed: " + run.failure()),
            runs.stream().map((run) -> run.json().at("/network/warning").asString("")))
            .filter((text) -> !text.isEmpty()).distinct().forEach((text) -> all.warnings.add(new Warning(text, "")));
        all.add((run) -> 100 * (1 - run.number("/achievedRate") / run.number("/targetRate")),
            MAX_MISSED_PERCENT, "The rate was missed by up to %.1f %%%s. Latencies include the wait of " +
            "the late messages, but not those that were never sent.", "lower the rate, or use max to find the highest");
        all.add(Warnings::lagSeconds, 1,
            "Subscribers fell up to %.0f s of messages behind%s, so they do not sustain this rate.", "");
        all.add((run) -> run.number("/stolenCores"), MAX_WITHHELD_CORES,
            "The hypervisor withheld up to %.2f cores%s, which lengthens the tail.", "use a quieter machine");
        all.add((run) -> run.number("/throttledCores"), 0,
            "A CPU quota withheld up to %.2f cores%s.", "raise or remove it");
        MethodNotes.unsteady("The load", runs)
            .ifPresent((fact) -> all.warnings.add(new Warning(fact, "raise the limit with --warmup auto/TIME")));
        all.add((run) -> run.isUnsteady() ? 0 : run.number("/compilerCores"), LoadResult.MAX_COMPILER_CORES,
            "The JIT compilers were still busy, with up to %.2f cores%s.", "lengthen the warm-up");
        all.add(Warnings::hostPauseMs, MAX_HOST_PAUSE_MS,
            "A thread that only sleeps woke up to %.0f ms late at its p99.9%s, which explains much of the tail.", "");
        TailCause.of(runs).ifPresent((cause) -> all.warnings.add(new Warning(cause.fact(), cause.advice())));
        if (runs.stream().anyMatch((run) -> run.json().has("throughput") && run.json().has("latencyUs") &&
            run.number("/settings/window") > 1 && !run.json().at("/settings/synchronous").asBoolean(false)))
        {
            all.warnings.add(new Warning("At full load, latency is mostly the wait behind other messages in flight.",
                "window and maxLag set that queue, so compare latencies at a fixed rate"));
        }
        return all.warnings;
    }

    private void add(
        final ToDoubleFunction<LoadResult> figure, final double limit, final String format, final String advice)
    {
        final double[] above = runs.stream().mapToDouble(figure).filter((value) -> value > limit).toArray();
        if (above.length > 0)
        {
            warnings.add(new Warning(String.format(Locale.ROOT, format, Spread.of(above).max(),
                1 == runs.size() ? "" : " in " + above.length + " of " + runs.size() + " runs"), advice));
        }
    }

    /** 0 if the pauses are short beside the tail. */
    private static double hostPauseMs(final LoadResult run)
    {
        final double pauseUs = run.number("/hostPauseUs/p999");
        return 3 * pauseUs >= run.number("/latencyUs/p999") ? pauseUs / 1_000 : 0;
    }

    /** A late subscription is meant to lag. */
    private static double lagSeconds(final LoadResult run)
    {
        return run.json().has("backlog") ? 0 : run.json().path("timeline").valueStream()
            .mapToDouble((interval) -> interval.path("lag").asDouble(0)).max().orElse(0) / run.number("/achievedRate");
    }
}
