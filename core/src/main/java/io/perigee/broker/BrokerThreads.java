package io.perigee.broker;

import io.perigee.broker.append.FlushGate;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.delivery.Delivery;
import io.perigee.broker.timer.TimerCoordinator;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.AgentScheduler;
import io.perigee.pipeline.CoreShare;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.DutyAgent;
import io.perigee.pipeline.EventLoop;
import io.perigee.pipeline.EventLoop.Source;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.transport.idle.Doorbell;
import io.perigee.transport.idle.Lull;
import io.perigee.transport.idle.WaitPlan;
import io.perigee.transport.idle.Waiter;
import org.agrona.concurrent.IdleStrategy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.IDLE_STRATEGY;
import static io.perigee.broker.config.BrokerContext.THREADING;
import static io.perigee.transport.idle.WaitPlan.FOLLOW_UP_NS;
import static io.perigee.transport.idle.WaitPlan.FOREVER;
import static io.perigee.transport.idle.WaitPlan.LULL_NS;
import static io.perigee.transport.idle.WaitPlan.REST_NS;

/**
 * Groups the duties of a broker into agents, and starts each with its idle strategy.
 */
final class BrokerThreads
{
    private static final long SCRUB_REST_NS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final long SCRUB_RATE_AT_REST = 8L * 1024 * 1024;
    /** It naps after work, so that the hot thread rarely pays the system call that wakes it. */
    private static final WaitPlan EVALUATOR = WaitPlan.every(FOLLOW_UP_NS).resting(REST_NS, FOREVER);
    /** It works two segments ahead, so it needs no short naps. Their wake-ups lengthen the tail of sync flush. */
    private static final WaitPlan PREPARER = new WaitPlan(0, WaitPlan.MAX_TICK_NS, REST_NS);

    private final BrokerContext ctx;
    private final AgentScheduler scheduler;
    private final Waiter flusher;
    private final Waiter prefetcher;
    private final Waiter evaluator = new Waiter(EVALUATOR);
    private final FlushGate flushGate;
    private final Doorbell doorbell;
    private final Lull lull;
    /** Null without an event loop. Its waiter takes the time of its cycle, which saves a clock reading. */
    private DutyAgent loopAgent;

    BrokerThreads(final BrokerContext ctx, final AgentScheduler scheduler)
    {
        this.ctx = ctx;
        this.scheduler = scheduler;
        doorbell = ctx.transport().doorbell();
        lull = ctx.transport().lull();
        // A flusher that yields is scheduled last, and takes a core from the kernel threads that complete its force.
        flusher = lull.newWaiter(FlushMode.SYNC != ctx.get(FLUSH_MODE) ? WaitPlan.every(REST_NS) :
            IdleStrategyKind.SPIN == ctx.get(IDLE_STRATEGY) ? WaitPlan.SPIN : WaitPlan.LULL, WaitPlan.LULL);
        flushGate = new FlushGate(flusher);
        prefetcher = newBackgroundWaiter(LULL_NS);
    }

    FlushGate flushGate()
    {
        return flushGate;
    }

    /**
     * @param touchLog runs on the thread of all duties, between its sleeps during a silence.
     * @param delivery keeps that thread awake while readers catch up, as new messages do.
     * @param writing  duties up to the append, whose frames to other replicas leave before the others work.
     */
    void startHot(
        final BrokerRole role,
        final Runnable touchLog,
        final TimerCoordinator timers,
        final Delivery delivery,
        final List<Duty> writing,
        final List<Duty> answering)
    {
        if (ThreadingMode.SHARED == ctx.get(THREADING))
        {
            startEventLoop(role, new HotLoad(role.hasPeers(), touchLog, timers, delivery), writing, answering);
        }
        else
        {
            Stream.concat(writing.stream(), answering.stream())
                .forEach((duty) -> scheduler.start(hotAgent(duty.roleName(), duty), newIdleStrategy()));
        }
    }

    private void startEventLoop(
        final BrokerRole role, final HotLoad load, final List<Duty> writing, final List<Duty> answering)
    {
        final Waiter waiter = new Waiter(() -> WaitPlan.YIELD, null, () -> loopAgent.cycleNs(), ctx.cpuBudget());
        final Source source = !role.hasPeers() ? Source.CLIENTS : role.canLead() ? Source.GROUP : Source.MASTER;
        final EventLoop loop = new EventLoop(
            ctx.get(IDLE_STRATEGY), source, load, ctx.transport(), ctx.cpuBudget(), waiter, ctx.nanoClock().nanoTime());
        loopAgent = hotAgent("hot", Stream.of(
            List.of(loop.receiver()), writing, List.of(loop.sender()), answering, List.of(loop.sender()))
            .flatMap(List::stream).toArray(Duty[]::new));
        waiter.afterSleep(loopAgent::onWake);
        scheduler.start(loopAgent, loop);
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
        final long restNs = duties[0] instanceof Housekeeping ? scrubRestNs() : LULL_NS;
        startRinging(duties, newBackgroundWaiter(restNs));
    }

    void startPrefetcher(final Duty... duties)
    {
        startRinging(duties, prefetcher);
    }

    void signalPrefetcher()
    {
        prefetcher.wakeWithin(WaitPlan.NAP_NS);
    }

    void startPreparer(final Duty duty)
    {
        startRinging(new Duty[] {duty}, lull.newWaiter(PREPARER, PREPARER.resting(REST_NS, LULL_NS)));
    }

    void startFlusher(final Duty... duties)
    {
        startRinging(duties, flusher);
    }

    /** Start the agent of SQL filters, which sleeps while no consumer has one. */
    void startEvaluator(final Duty duty)
    {
        final DutyAgent agent = backgroundAgent(duty);
        final CoreShare share = new CoreShare(ctx.positions().append()::get, ctx.nanoClock().nanoTime());
        final Runnable afterWork = !ctx.cpuBudget().areCoresShared() ? doorbell::ring : () ->
        {
            doorbell.ring();
            evaluator.pause(share.pauseNs(agent.cycleNs(), ctx.nanoClock().nanoTime()));
        };
        scheduler.start(agent, evaluator.afterWork(afterWork).afterSleep(agent::onWake));
    }

    void signalEvaluator()
    {
        evaluator.wakeWithin(FOLLOW_UP_NS);
    }

    Map<String, Thread> byName()
    {
        final Map<String, Thread> threads = new LinkedHashMap<>();
        scheduler.threads().forEach((thread) -> threads.put(thread.getName(), thread));
        threads.putAll(ctx.transport().threads());

        return threads;
    }

    private Waiter newBackgroundWaiter(final long restNs)
    {
        return lull.newWaiter(WaitPlan.BACKGROUND, WaitPlan.BACKGROUND.resting(REST_NS, restNs));
    }

    /** The scrub checks one slice in a cycle, so it needs enough cycles for its rate. */
    private long scrubRestNs()
    {
        return ctx.journal().get(JournalContext.SCRUB_RATE) <= SCRUB_RATE_AT_REST ? SCRUB_REST_NS : REST_NS;
    }

    /** The hot duties may wait for the result of each cycle with work. */
    private void startRinging(final Duty[] duties, final Waiter waiter)
    {
        scheduler.start(backgroundAgent(duties), waiter.afterWork(doorbell::ring));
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

    private final class HotLoad implements EventLoop.Load
    {
        private final boolean isReplica;
        private final Runnable touchLog;
        private final TimerCoordinator timers;
        private final Delivery delivery;

        HotLoad(
            final boolean isReplica, final Runnable touchLog, final TimerCoordinator timers, final Delivery delivery)
        {
            this.isReplica = isReplica;
            this.touchLog = touchLog;
            this.timers = timers;
            this.delivery = delivery;
        }

        @Override
        public long position()
        {
            return ctx.positions().append().get() + delivery.catchUpBytes();
        }

        @Override
        public boolean isCatchingUp()
        {
            return delivery.isCatchingUp();
        }

        @Override
        public long timerBytes()
        {
            return timers.deliveredBytes();
        }

        @Override
        public boolean isTimerDueWithin(final long durationMs)
        {
            return timers.isDueWithin(durationMs);
        }

        @Override
        public long sessions()
        {
            return sessionCount();
        }

        @Override
        public boolean needsPolling()
        {
            return isGatheringSends() || isReplica && ctx.masterAccess().links().mayShareMemory();
        }

        @Override
        public void prepare()
        {
            touchLog.run();
        }
    }
}
