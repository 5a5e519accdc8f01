package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.pipeline.AgentScheduler;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.DutyAgent;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.SignalledIdleStrategy;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.transport.RestingIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.IDLE_STRATEGY;
import static io.perigee.broker.config.BrokerContext.THREADING;

/**
 * Groups the duties of a broker into agents, and starts each with its idle strategy.
 */
final class BrokerThreads
{
    private static final long HOUSEKEEPING_MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long HOUSEKEEPING_MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long HOUSEKEEPING_REST_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int HOUSEKEEPING_IDLES = 500;
    private static final long ASYNC_FLUSHER_PARK_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long SYNC_FLUSHER_PARK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BrokerContext ctx;
    private final AgentScheduler scheduler;
    private final SignalledIdleStrategy flusherIdle;
    private final boolean isSync;

    BrokerThreads(final BrokerContext ctx, final AgentScheduler scheduler)
    {
        this.ctx = ctx;
        this.scheduler = scheduler;
        isSync = FlushMode.SYNC == ctx.get(FLUSH_MODE);
        flusherIdle = new SignalledIdleStrategy(isSync ? SYNC_FLUSHER_PARK_NS : ASYNC_FLUSHER_PARK_NS);
    }

    SignalledIdleStrategy flusherIdle()
    {
        return flusherIdle;
    }

    void startHot(final Duty... duties)
    {
        if (ThreadingMode.SHARED == ctx.get(THREADING))
        {
            scheduler.start(hotAgent("hot", duties), newIdleStrategy());
        }
        else
        {
            for (final Duty duty : duties)
            {
                scheduler.start(hotAgent(duty.roleName(), duty), newIdleStrategy());
            }
        }
    }

    /** Start an agent that no client waits for, so that it takes no core from the others. */
    void startBackground(final Duty... duties)
    {
        scheduler.start(agent(duties[0].roleName(), duties), new RestingIdleStrategy(
            0, HOUSEKEEPING_MIN_PARK_NS, HOUSEKEEPING_MAX_PARK_NS, HOUSEKEEPING_IDLES, HOUSEKEEPING_REST_NS));
    }

    void startFlusher(final Duty... duties)
    {
        scheduler.start(agent(duties[0].roleName(), duties),
            isSync && IdleStrategyKind.SPIN == ctx.get(IDLE_STRATEGY) ? newIdleStrategy() : flusherIdle);
    }

    Map<String, Thread> byName()
    {
        final Map<String, Thread> threads = new LinkedHashMap<>();
        scheduler.threads().forEach((thread) -> threads.put(thread.getName(), thread));
        threads.putAll(ctx.transport().threads());

        return threads;
    }

    private DutyAgent agent(final String roleName, final Duty... duties)
    {
        return new DutyAgent("perigee-" + roleName, ctx.nanoClock(), ctx.counters().maxCycleTime(roleName), duties);
    }

    private DutyAgent hotAgent(final String roleName, final Duty... duties)
    {
        return new DutyAgent(
            "perigee-" + roleName, true, ctx.nanoClock(), ctx.counters().maxCycleTime(roleName), duties);
    }

    private IdleStrategy newIdleStrategy()
    {
        return ctx.get(IDLE_STRATEGY).newStrategy(ctx.positions().append()::get,
            () -> ctx.counters().sessions().get() + ctx.replica().peerCount, ctx.nanoClock());
    }
}
