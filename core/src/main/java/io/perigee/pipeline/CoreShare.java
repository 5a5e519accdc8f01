package io.perigee.pipeline;

import io.perigee.platform.idle.Flow;

import java.util.function.LongSupplier;

import static io.perigee.platform.idle.WaitPlan.FOLLOW_UP_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;

/**
 * Limits an agent on a shared core to a seventh of the time while messages flow, so that most of them meet no delay.
 * docs/internals/threads.md has the measured gain and cost.
 */
public final class CoreShare
{
    private static final int DIVISOR = 7;

    private final Flow messages;
    private long resumeNs;

    /** @param position of the log, which moves with each message. */
    public CoreShare(final LongSupplier position, final long nowNs)
    {
        messages = new Flow(position, nowNs);
        resumeNs = nowNs;
    }

    /** The pause after a cycle with work, or 0. It is bounded, because a long cycle was mostly spent waiting. */
    public long pauseNs(final long startNs, final long endNs)
    {
        messages.update(endNs);
        final long owedNs = Math.max(-NAP_NS, resumeNs - startNs) + (DIVISOR - 1) * (endNs - startNs);
        final long pauseNs = messages.silenceNs() < REST_NS ? Math.min(TICK_NS, owedNs) : 0;
        resumeNs = endNs + pauseNs;

        return pauseNs < FOLLOW_UP_NS ? 0 : pauseNs;
    }
}
