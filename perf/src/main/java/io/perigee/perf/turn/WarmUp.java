package io.perigee.perf.turn;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Sizes;
import io.perigee.perf.scenario.Spread;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.perf.scenario.LoadResult.round;

/**
 * Chooses the turns that warm up one step, and their end.
 * <ol>
 * <li>A low rate leaves the compilers idle and the code cold. So a faster load comes first, until it is steady or has
 * taken two thirds of the time.</li>
 * <li>The load of the step follows, until it is {@linkplain Steadiness steady} or the time is over. A warm-up of a
 * fixed time ends only then.</li>
 * <li>After that the turns are short, and only keep the side warm until the other one is.</li>
 * </ol>
 */
public final class WarmUp
{
    private static final long FULL_LOAD_NS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final long AT_RATE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_NS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final long SHORT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A pipeline that fills and drains is not at full load, so a deep one needs longer turns. */
    private static final int DRAINS_PER_TURN = 5;
    private static final int RECENT_TURNS = 5;
    private static final long FAST_RATE = 20_000;
    private static final long FAST_BYTES_PER_SECOND = 64 << 20;
    /** A side that cannot keep the faster rate must not need long to drain. */
    private static final int FAST_WINDOW = 256;
    /**
     * On few cores, compilers that use 0.1 cores delay about a tenth of the messages, and would decide the p90.
     * Some never get this quiet, so a fixed rate waits for that only in the first half of the limit.
     */
    private static final double QUIET_COMPILER_CORES = 0.02;

    private final List<Long> drainsNs = new ArrayList<>();
    private final LoadSettings step;
    private final long limitNs;

    private LoadSettings load;
    private Steadiness steadiness = new Steadiness();
    private long spentNs;

    /** @param isFirst whether the processes are still cold. */
    public WarmUp(final LoadSettings step, final boolean isFirst)
    {
        this.step = step;
        limitNs = step.get(LoadKey.WARMUP_NS);
        load = isFirst && step.isOpenLoop() ? faster(step) : step;
    }

    /** Whether the side is ready for its measurement. */
    public boolean isOver()
    {
        return spentNs >= limitNs || step.has(LoadKey.AUTO_WARMUP) && isSteady();
    }

    /** The length of a turn that this side needs. It is constant once the warm-up is over. */
    public long neededNs()
    {
        if (step.isOpenLoop() || drainsNs.isEmpty())
        {
            return step.isOpenLoop() ? AT_RATE_NS : FULL_LOAD_NS;
        }
        final double drainNs = Spread.of(drainsNs.stream().skip(Math.max(0, drainsNs.size() - RECENT_TURNS))
            .mapToDouble(Long::doubleValue).toArray()).median();
        return Math.max(FULL_LOAD_NS, Math.min(LONGEST_NS, (long)(DRAINS_PER_TURN * drainNs)));
    }

    /** @param lengthNs that the sides have agreed on. */
    public Turn next(final long lengthNs)
    {
        return isOver() ? new Turn(step, 0, SHORT_NS, 0) : Turn.of(load, Math.min(lengthNs, limitNs - spentNs));
    }

    /**
     * Count a turn.
     *
     * @param elapsedNs  until all its messages had arrived.
     * @param compilerNs processor time of the compilers of all processes.
     */
    public void add(final Turn turn, final long elapsedNs, final long messages, final long compilerNs)
    {
        if (isOver())
        {
            return;
        }
        final long plannedNs = turn.leadNs() + turn.durationNs();
        drainsNs.add(elapsedNs - plannedNs);
        // A schedule ends with its last message.
        final long timeNs = Math.max(elapsedNs, plannedNs);
        spentNs += timeNs;
        steadiness.add(timeNs, messages, compilerNs);
        if (load != step && spentNs < limitNs &&
            (steadiness.isSteady(LoadResult.MAX_COMPILER_CORES) || spentNs >= limitNs / 3 * 2))
        {
            load = step;
            steadiness = new Steadiness();
        }
    }

    /** Report the length and the outcome of an automatic warm-up. */
    public void addTo(final LoadResult result)
    {
        if (step.has(LoadKey.AUTO_WARMUP))
        {
            final ObjectNode json = result.json().putObject("warmup")
                .put("seconds", round(spentNs / 1e9, 1)).put("limitSeconds", limitNs / 1e9).put("steady", isSteady())
                .put("compilerCores", round(steadiness.compilerCores(), 3));
            if (Double.isFinite(steadiness.rateChange()))
            {
                json.put("rateChange", round(steadiness.rateChange(), 3));
            }
        }
    }

    private boolean isSteady()
    {
        final boolean isStrict = step.isOpenLoop() && spentNs < limitNs / 2;
        return load == step && steadiness.isSteady(isStrict ? QUIET_COMPILER_CORES : LoadResult.MAX_COMPILER_CORES);
    }

    /** Apache's client is compiled only by full load. For the others a schedule keeps the batches small. */
    private static LoadSettings faster(final LoadSettings step)
    {
        if (step.has(LoadKey.FULL_WARMUP))
        {
            return step.copy().with(LoadKey.RATE, LoadSettings.MAX_RATE);
        }
        final long rate = Math.min(FAST_RATE, FAST_BYTES_PER_SECOND / Sizes.of(step).max());
        return step.get(LoadKey.RATE) >= rate ? step :
            step.copy().with(LoadKey.RATE, rate).with(LoadKey.WINDOW, Math.min(step.get(LoadKey.WINDOW), FAST_WINDOW));
    }
}
