package io.perigee.perf.turn;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;

import java.util.List;
import java.util.Optional;

/**
 * The loads that cannot run in turns. Each reason is a noun, such as "a backlog".
 */
public final class TurnRules
{
    private static final int MIN_BURSTS_PER_SECOND = 10;

    private TurnRules()
    {
    }

    /** The part of a load that needs a warm-up of a fixed time. */
    public static Optional<String> againstAuto(final LoadSettings load)
    {
        return when(load.hasSeveralHosts(), "several hosts")
            .or(() -> when(load.has(LoadKey.BURST), "a light warm-up"))
            .or(() -> when(load.get(LoadKey.MIDDLE_BURST) > 0, "a burst in the middle"))
            .or(() -> when(load.get(LoadKey.SILENCE_NS) > 0, "a silence"))
            .or(() -> when(load.get(LoadKey.BACKLOG) + load.get(LoadKey.LATE_SUBSCRIBERS) > 0, "late subscriptions"))
            .or(() -> when(load.has(LoadKey.MIRRORED), "a mirror"))
            .or(() -> when(load.get(LoadKey.USE_CASE).isMeasuredAlone(), "a use case with loops of its own"));
    }

    /** The part of any of these loads that needs separate runs. They must have their warm-up and rate. */
    public static Optional<String> againstTurns(final List<LoadSettings> sides)
    {
        return sides.stream().flatMap((side) -> againstTurns(side).stream()).findFirst();
    }

    /** Replicas and congestion control would take the other side's turn for a failure of their network. */
    private static Optional<String> againstTurns(final LoadSettings load)
    {
        final long bursts = load.get(LoadKey.RATE) / load.get(LoadKey.BURST_SIZE) / load.get(LoadKey.THREADS);
        return againstAuto(load)
            .or(() -> when(0 == load.get(LoadKey.WARMUP_NS), "cold processes"))
            .or(() -> when(!load.get(LoadKey.NAMESERVER).isEmpty(), "a running broker"))
            .or(() -> when(load.get(LoadKey.REPLICAS) + load.get(LoadKey.SLAVES) > 0, "replicas"))
            .or(() -> when(load.isImpaired(), "a simulated link"))
            .or(() -> when(load.get(LoadKey.MESSAGES) > 0, "a number of messages"))
            .or(() -> when(!load.get(LoadKey.RATE_SEARCH).isEmpty(), "a search"))
            .or(() -> when(load.isOpenLoop() && bursts < MIN_BURSTS_PER_SECOND, "rare messages"));
    }

    private static Optional<String> when(final boolean isPresent, final String part)
    {
        return isPresent ? Optional.of(part) : Optional.empty();
    }
}
