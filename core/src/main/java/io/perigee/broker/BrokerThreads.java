package io.perigee.broker;

import io.perigee.broker.append.FlushGate;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.delivery.Delivery;
import io.perigee.broker.state.Signals;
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
import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.idle.Lull;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.IdleStrategy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.FLUSH_INTERVAL;
import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.IDLE_STRATEGY;
import static io.perigee.broker.config.BrokerContext.THREADING;
import static io.perigee.platform.idle.WaitPlan.FOLLOW_UP_NS;
import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.LULL_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;

/**
 * Groups the duties of a broker into agents, and starts each with its idle strategy. A background thread wakes for a
 * request ({@link Signals}), at the deadline of a duty ({@link Duty#dueInNs}), and after each step of the log's growth.
 * Its plan only bounds the delay of other work.
 */
final class BrokerThreads
{
    /** Housekeeping and the preparer wake whenever the log has grown by this length, or this part of a segment. */
    private static final int MAX_STEP_LENGTH = 1024 * 1024;
    private static final int STEPS_PER_SEGMENT = 16;
    private static final WaitPlan PREFETCHER = WaitPlan.BACKGROUND.resting(REST_NS, LULL_NS);
    /** It naps after work, so that the hot thread rarely pays the system call that wakes it. */
    private static final WaitPlan EVALUATOR = WaitPlan.every(FOLLOW_UP_NS).resting(REST_NS, FOREVER);

    private final BrokerContext ctx;
    private final AgentScheduler scheduler;
    private final Waiter flusher;
    private final Waiter housekeeping = new Waiter(WaitPlan.LULL);
    private final Waiter prefetcher = new Waiter(PREFETCHER);
    private final Waiter preparer = new Waiter(WaitPlan.LULL);
    private final Waiter evaluator = new Waiter(EVALUATOR);
    private final FlushGate flushGate;
    private final Doorbell doorbell;
    /** Null without an event loop. Its waiter takes the time of its cycle, which saves a clock reading. */
    private DutyAgent loopAgent;

    BrokerThreads(final BrokerContext ctx, final AgentScheduler scheduler)
    {
        this.ctx = ctx;
        this.scheduler = scheduler;
        doorbell = ctx.transport().doorbell();
        final Lull lull = ctx.transport().lull();
        final WaitPlan async = WaitPlan.every(Math.max(REST_NS, Math.min(LULL_NS, ctx.get(FLUSH_INTERVAL))));
        // A flusher that yields is scheduled last, and takes a core from the kernel threads that complete its force.
        flusher = lull.newWaiter(FlushMode.SYNC != ctx.get(FLUSH_MODE) ? async :
            IdleStrategyKind.SPIN == ctx.get(IDLE_STRATEGY) ? WaitPlan.SPIN : WaitPlan.LULL, WaitPlan.LULL);
        flushGate = new FlushGate(flusher);
        ctx.signals().connect(housekeeping, prefetcher);
    }

    /**
     * Have the growth of the log wake the threads that must keep up with it. Call it before any agent starts.
     *
     * @param isFlushUrgent whether so much is unforced that the flusher must not wait for its interval.
     */
    void followGrowth(final BooleanSupplier isFlushUrgent)
    {
        final int stepLength =
            Math.min(MAX_STEP_LENGTH, ctx.journal().get(JournalContext.SEGMENT_LENGTH) / STEPS_PER_SEGMENT);
        ctx.positions().dispatch().onEach(stepLength, ctx.signals()::wakeHousekeeping);
        ctx.positions().append().onEach(stepLength, () ->
        {
            preparer.wake();
            if (isFlushUrgent.getAsBoolean())
            {
                flusher.wake();
            }
        });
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

    void startHousekeeping(final Duty... duties)
    {
        startRinging(duties, housekeeping);
    }

    /** Start the agent that polls the connections of a replica to the others. */
    void startConductor(final Duty... duties)
    {
        startRinging(duties, new Waiter(WaitPlan.BACKGROUND));
    }

    void startPrefetcher(final Duty... duties)
    {
        startRinging(duties, prefetcher);
    }

    void startPreparer(final Duty duty)
    {
        startRinging(new Duty[] {duty}, preparer);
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

    /** The hot duties may wait for the result of each cycle with work. */
    private void startRinging(final Duty[] duties, final Waiter waiter)
    {
        final DutyAgent agent = backgroundAgent(duties);
        scheduler.start(agent, waiter.until(agent::dueInNs).afterWork(doorbell::ring).afterSleep(agent::onWake));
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
