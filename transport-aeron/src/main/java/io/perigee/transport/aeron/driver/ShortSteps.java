package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.NanoClock;

import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Steps Aeron's sender or receiver. A <em>whole step</em> is Aeron's own, which visits every stream. A <em>short
 * step</em> only moves datagrams, and leaves out the streams that have none. Timers and commands need whole steps, so
 * one is due for each command, and after a pause that grows with the number of streams. One thread at a time may step.
 */
abstract class ShortSteps implements Agent
{
    /** Between two whole steps, for each stream. A visit takes up to 0.3 us, as it misses the caches. */
    static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(10);
    /** Repeats and NAKs have timers of about this length. */
    static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Agent agent;
    private final Queue<?> commands;
    private final NanoClock clock;
    private final CachedNanoClock cachedClock;
    private long wholeStepNs;

    /** @param cachedClock that the agent updates at the start of its step. */
    ShortSteps(
        final Agent agent, final AeronMember commandQueue, final NanoClock clock, final CachedNanoClock cachedClock)
        throws ReflectiveOperationException
    {
        this.agent = agent;
        this.clock = clock;
        this.cachedClock = cachedClock;
        commands = (Queue<?>)commandQueue.field().get(agent);
        wholeStepNs = clock.nanoTime() - MAX_PAUSE_NS;
    }

    @Override
    public final String roleName()
    {
        return agent.roleName();
    }

    final long updateClock()
    {
        final long nowNs = clock.nanoTime();
        cachedClock.update(nowNs);
        return nowNs;
    }

    final boolean isWholeStepDue(final int streamCount, final long nowNs)
    {
        return nowNs - wholeStepNs >= Math.min(MAX_PAUSE_NS, streamCount * PAUSE_NS) || !commands.isEmpty();
    }

    final int wholeStep() throws Exception
    {
        final int workCount = agent.doWork();
        wholeStepNs = clock.nanoTime();
        return workCount;
    }
}
