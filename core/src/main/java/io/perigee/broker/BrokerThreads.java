package io.perigee.broker;

import io.perigee.broker.append.FlushGate;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.AgentScheduler;
import io.perigee.pipeline.BackgroundIdleStrategy;
import io.perigee.pipeline.DoorbellIdleStrategy;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.DutyAgent;
import io.perigee.pipeline.EventLoop;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.NappingIdleStrategy;
import io.perigee.pipeline.SignalledIdleStrategy;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.transport.RestingIdleStrategy;
import io.perigee.transport.Sockets;
import io.perigee.transport.idle.Doorbell;
import io.perigee.transport.idle.Lull;
import org.agrona.concurrent.IdleStrategy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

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
    private static final long SCRUB_REST_NS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final long SCRUB_RATE_AT_REST = 8L * 1024 * 1024;
    private static final long ASYNC_FLUSHER_PARK_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long SYNC_FLUSHER_PARK_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** All of its work comes with a signal, and so does its end. */
    private static final long EVALUATOR_PARK_NS = TimeUnit.HOURS.toNanos(1);
    /** Of the hot thread and of a client. */
    private static final int BUSY_CORES = 2;

    private final BrokerContext ctx;
    private final AgentScheduler scheduler;
    private final SignalledIdleStrategy flusherIdle;
    private final SignalledIdleStrategy evaluatorSleep;
    private final FlushGate flushGate;
    private final Doorbell doorbell;
    private final Lull lull;
    private final boolean isSync;

    BrokerThreads(final BrokerContext ctx, final AgentScheduler scheduler)
    {
        this.ctx = ctx;
        this.scheduler = scheduler;
        doorbell = ctx.transport().doorbell();
        lull = ctx.transport().lull();
        isSync = FlushMode.SYNC == ctx.get(FLUSH_MODE);
        flusherIdle = new SignalledIdleStrategy(isSync ? SYNC_FLUSHER_PARK_NS : ASYNC_FLUSHER_PARK_NS, lull);
        flushGate = new FlushGate(flusherIdle);
        evaluatorSleep = new SignalledIdleStrategy(EVALUATOR_PARK_NS);
    }

    FlushGate flushGate()
    {
        return flushGate;
    }

    /**
     * @param touchLog runs on the thread of all duties, between its sleeps during a silence.
     * @param writing  duties up to the append, whose frames to other replicas leave before the others work.
     */
    void startHot(
        final BrokerRole role,
        final Runnable touchLog,
        final EventLoop.Timers timers,
        final List<Duty> writing,
        final List<Duty> answering)
    {
        if (ThreadingMode.SHARED == ctx.get(THREADING))
        {
            startEventLoop(role, touchLog, timers, writing, answering);
        }
        else
        {
            Stream.concat(writing.stream(), answering.stream())
                .forEach((duty) -> scheduler.start(hotAgent(duty.roleName(), duty), newIdleStrategy()));
        }
    }

    private void startEventLoop(
        final BrokerRole role,
        final Runnable touchLog,
        final EventLoop.Timers timers,
        final List<Duty> writing,
        final List<Duty> answering)
    {
        final IdleStrategyKind kind = ctx.get(IDLE_STRATEGY);
        final boolean isReplica = role.hasPeers();
        // A slave or member also polls links to other brokers, which do not ring this doorbell.
        final boolean usesDoorbell = IdleStrategyKind.YIELD == kind && !isReplica;
        final LongSupplier position = ctx.positions().append()::get;
        // A slave always sleeps: it gets whole forces of its master, and may share cores with it.
        final EventLoop loop = new EventLoop(
            IdleStrategyKind.BACKOFF == kind ? Sockets.NONE : ctx.transport().sockets(),
            role.canLead() ? position : () -> 0, usesDoorbell);
        final DutyAgent agent = hotAgent("hot", Stream.of(
            List.of(loop.receiver()), writing, List.of(loop.sender()), answering, List.of(loop.sender()))
            .flatMap(List::stream).toArray(Duty[]::new));
        // A datagram would not end a park.
        final DoorbellIdleStrategy.Clients clients = new DoorbellIdleStrategy.Clients(
            this::sessionCount, () -> ctx.patience().areAllPatient() && !ctx.transport().sockets().hasPeers());
        final IdleStrategy polling = !usesDoorbell ? newIdleStrategy() : new DoorbellIdleStrategy(
            doorbell, lull, position, clients, ctx.nanoClock(), touchLog, agent::onWake, timers.isDueWithin());
        scheduler.start(agent, loop.waiting(polling, () -> IdleStrategyKind.YIELD == kind && !isGatheringSends() &&
            !(isReplica && ctx.masterAccess().links().mayShareMemory()), timers, lull, agent::onWake));
    }

    /** The end of that wait is too near for a sleep on the sockets, which counts in milliseconds. */
    private boolean isGatheringSends()
    {
        final long durablePosition = ctx.positions().durable().get();
        return flushGate.isHeld(durablePosition) && ctx.positions().append().get() > durablePosition;
    }

    /** Start an agent that no client waits for, so that it takes no core from the others. */
    void startBackground(final Duty... duties)
    {
        startRinging(duties, new RestingIdleStrategy(
            0, HOUSEKEEPING_MIN_PARK_NS, HOUSEKEEPING_MAX_PARK_NS, HOUSEKEEPING_IDLES, HOUSEKEEPING_REST_NS,
            lull, duties[0] instanceof Housekeeping ? scrubRestNs() : Lull.REST_NS));
    }

    void startFlusher(final Duty... duties)
    {
        startRinging(
            duties, isSync && IdleStrategyKind.SPIN == ctx.get(IDLE_STRATEGY) ? newIdleStrategy() : flusherIdle);
    }

    /** Start the agent of SQL filters, which sleeps while no consumer has one. */
    void startEvaluator(final Duty evaluator)
    {
        final DutyAgent agent = backgroundAgent(evaluator);
        final boolean hasSpareCore = Runtime.getRuntime().availableProcessors() > BUSY_CORES;
        scheduler.beforeStopOfNext(evaluatorSleep::stop);
        scheduler.start(agent, new BackgroundIdleStrategy(new NappingIdleStrategy(
            evaluatorSleep, ctx.nanoClock(), hasSpareCore, ctx.positions().append()::get, agent::onWake), doorbell));
    }

    void signalEvaluator()
    {
        evaluatorSleep.signal();
    }

    Map<String, Thread> byName()
    {
        final Map<String, Thread> threads = new LinkedHashMap<>();
        scheduler.threads().forEach((thread) -> threads.put(thread.getName(), thread));
        threads.putAll(ctx.transport().threads());

        return threads;
    }

    /** The scrub checks one slice in a cycle, so it needs enough cycles for its rate. */
    private long scrubRestNs()
    {
        return ctx.journal().get(JournalContext.SCRUB_RATE) <= SCRUB_RATE_AT_REST ?
            SCRUB_REST_NS : HOUSEKEEPING_REST_NS;
    }

    private void startRinging(final Duty[] duties, final IdleStrategy idleStrategy)
    {
        scheduler.start(backgroundAgent(duties), new BackgroundIdleStrategy(idleStrategy, doorbell));
    }

    private DutyAgent backgroundAgent(final Duty... duties)
    {
        final String roleName = duties[0].roleName();
        return new DutyAgent("perigee-" + roleName, ctx.nanoClock(), ctx.counters().maxCycleTime(roleName), duties);
    }

    private DutyAgent hotAgent(final String roleName, final Duty... duties)
    {
        return new DutyAgent(
            "perigee-" + roleName, true, ctx.nanoClock(), ctx.counters().maxCycleTime(roleName), duties);
    }

    private IdleStrategy newIdleStrategy()
    {
        return ctx.get(IDLE_STRATEGY).newStrategy(ctx.positions().append()::get, this::sessionCount, ctx.nanoClock());
    }

    private long sessionCount()
    {
        return ctx.counters().sessions().get() + ctx.replica().peerCount;
    }
}
