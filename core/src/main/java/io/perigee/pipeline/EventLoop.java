package io.perigee.pipeline;

import io.perigee.platform.host.CpuBudget;
import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.idle.Flow;
import io.perigee.platform.idle.Lull;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.transport.ServerTransport;
import io.perigee.transport.Sockets;
import org.agrona.concurrent.IdleStrategy;

import java.util.function.LongSupplier;

import static io.perigee.platform.idle.WaitPlan.MAX_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.MAX_WAIT_NS;
import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.QUIET_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;
import static io.perigee.platform.idle.WaitPlan.SILENCE_NS;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;

/**
 * The sockets and the waits of the thread that runs all hot duties. It receives, works and sends, and then selects a
 * plan for its {@link Waiter}. If all links use UDP, the thread sleeps on the sockets. Otherwise it polls while
 * messages flow, naps between slow ones, and sleeps on the doorbell during a silence. Belongs to that thread.
 */
public final class EventLoop implements IdleStrategy, AutoCloseable
{
    /** While the log grows by this length in each {@link WaitPlan#REST_NS}, polling costs less than wake-ups. */
    static final int BUSY_LENGTH = 10 * 1024;
    /** That does not hold if it grows by this length at a time, because such bursts need few wake-ups. */
    static final int BURST_LENGTH = 4 * 1024;
    /** Delayed messages wake the thread only once in a millisecond: it is not busy if they are this part of the log. */
    private static final int TIMER_SHARE_DIVISOR = 4;
    /** A subscriber on the same core would otherwise run once in a time slice, and its buffer holds less than that. */
    private static final int BUSY_CYCLES_PER_YIELD = 2;

    private static final WaitPlan ON_SOCKETS = WaitPlan.every(TICK_NS).resting(REST_NS, MAX_TICK_NS);
    private static final WaitPlan ON_SOCKETS_IN_LULL = ON_SOCKETS.resting(TICK_NS, MAX_WAIT_NS);
    private static final WaitPlan BEFORE_TIMER = WaitPlan.every(MIN_TICK_NS);

    /** The state of the hot duties, as far as their waits depend on it. */
    public interface Load
    {
        /** Grows by the bytes that are appended, and by those that are read for catch-up readers. */
        long position();

        /** Whether catch-up readers fill the cycles. Live clients on the same core must not wait for such work. */
        boolean isCatchingUp();

        /** Grows with each delayed message that enters its queue, also on a follower. */
        long timerBytes();

        boolean isTimerDueWithin(long durationMs);

        /** Of clients and replicas, which could send at any time. */
        long sessions();

        /** Whether work can come at any moment without a datagram or a ring. */
        boolean needsPolling();

        /** Do work that the next message then need not do. Called between the sleeps of a lull with sessions. */
        void prepare();
    }

    /** Where the messages come from. Links to other brokers do not ring the doorbell. */
    public enum Source
    {
        CLIENTS,
        GROUP,
        /** A slave gets a whole force at a time, so it gains nothing by polling its sockets. */
        MASTER
    }

    private final IdleStrategyKind kind;
    private final Source source;
    private final Load load;
    private final CpuBudget budget;
    private final Waiter waiter;
    private final Sockets sockets;
    private final Doorbell doorbell;
    private final Lull lull;
    private final LullControl lullControl;
    private final Flow messages;
    private final LongSupplier sessions;
    private final boolean usesDoorbell;
    private boolean isServing;
    private long cycleNs;
    private long watchedNs;
    /** Of this cycle. Heartbeats of the media driver bring no work for background threads. */
    private int socketWork;
    private int busyCycles;
    private long intervalNs;
    private long intervalPosition;
    private long intervalTimerBytes;
    /** The cycles of this interval that have found the log longer. */
    private long intervalMoves;
    private boolean isBusy;

    public EventLoop(
        final IdleStrategyKind kind,
        final Source source,
        final Load load,
        final ServerTransport transport,
        final CpuBudget budget,
        final Waiter waiter,
        final long nowNs)
    {
        this.kind = kind;
        this.source = source;
        this.load = load;
        this.budget = budget;
        this.waiter = waiter;
        sockets = IdleStrategyKind.BACKOFF == kind ? Sockets.NONE : transport.sockets();
        doorbell = transport.doorbell();
        doorbell.attach(waiter);
        lull = transport.lull();
        messages = new Flow(load::position, nowNs);
        sessions = load::sessions;
        lullControl = new LullControl(lull, messages, this::prepare);
        usesDoorbell = IdleStrategyKind.YIELD == kind && Source.CLIENTS == source;
        lull.startWatching();
        watchedNs = nowNs;
        intervalNs = nowNs;
        intervalPosition = load.position();
    }

    /** The first duty of a cycle. */
    public Duty receiver()
    {
        return new Receiver();
    }

    /** The last duty of a cycle, and one after each duty whose frames are urgent. */
    public Duty sender()
    {
        return new Sender();
    }

    @Override
    public void idle(final int workCount)
    {
        if (cycleNs - watchedNs >= MIN_TICK_NS)
        {
            watchedNs = cycleNs;
            lull.checkWatches();
        }
        if (lull.isOn())
        {
            lullControl.onCycle(workCount - socketWork);
            if (workCount > 0 && !isServing && sockets.hasPeers())
            {
                sockets.wakeUp(); // The transport's thread sleeps on them, and must send the responses.
            }
        }

        busyCycles = workCount > 0 ? busyCycles + 1 : 0;
        final boolean isOnSockets = isServing && sockets.isWaitable() && !load.needsPolling();
        if (IdleStrategyKind.YIELD != kind)
        {
            waiter.idle(workCount, kind.plan(messages, sessions));
        }
        else if (workCount > 0)
        {
            waiter.idle(workCount, WaitPlan.YIELD);
            if (!isOnSockets && isYieldDue())
            {
                doorbell.giveWay();
            }
        }
        else if (isOnSockets)
        {
            idleOnSockets();
        }
        else
        {
            idleOnLinks();
        }
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void reset()
    {
        waiter.reset();
    }

    /** Call it after the thread has ended. */
    @Override
    public void close()
    {
        waiter.reset();
        lull.stopWatching();
        lull.end();
    }

    private boolean isYieldDue()
    {
        return (0 == busyCycles % BUSY_CYCLES_PER_YIELD || load.isCatchingUp()) &&
            (budget.areCoresShared() || budget.hasOneHotCore());
    }

    private void idleOnSockets()
    {
        updateLull(usesDoorbell && !isTimerDue(2 * MAX_WAIT_NS), true);
        waiter.idle(0, isBusy() && waiter.mayPoll() ? WaitPlan.YIELD : isTimerDue(MAX_TICK_NS) ? BEFORE_TIMER :
            lull.isOn() ? ON_SOCKETS_IN_LULL : ON_SOCKETS, sockets);
    }

    private void idleOnLinks()
    {
        final WaitPlan plan = kind.plan(messages, sessions);
        final boolean mayArm = usesDoorbell && !isServing &&
            (messages.isOver(SILENCE_NS) || !waiter.mayPoll()) &&
            !isTimerDue(2 * MAX_WAIT_NS) && !load.needsPolling();

        final boolean wasArmed = waiter.isArmed();
        updateLull(mayArm, wasArmed);
        waiter.idle(0, plan, mayArm ? doorbell : Doorbell.NONE, MAX_WAIT_NS);
        if (!wasArmed && !waiter.isArmed() && waiter.idleNs() >= plan.pollNs())
        {
            lull.end(); // The thread has napped, because some link cannot ring.
        }
    }

    private void updateLull(final boolean isAllowed, final boolean isAboutToSleep)
    {
        if (!isAllowed && messages.isOver(QUIET_NS))
        {
            lull.end();
        }
        else if (isAboutToSleep && messages.isOver(QUIET_NS))
        {
            lullControl.beforeSleep(waiter.idleNs());
        }
    }

    private void prepare()
    {
        if (load.sessions() > 0)
        {
            load.prepare();
        }
    }

    private boolean isTimerDue(final long withinNs)
    {
        return load.isTimerDueWithin(withinNs / MIN_TICK_NS);
    }

    private boolean isBusy()
    {
        final long intervals = (cycleNs - intervalNs) / REST_NS;
        if (intervals > 0 && Source.MASTER != source)
        {
            final long length = messages.position() - intervalPosition;
            final long timerLength = load.timerBytes() - intervalTimerBytes;
            isBusy = length / intervals >= BUSY_LENGTH && length < intervalMoves * BURST_LENGTH &&
                (!budget.areCoresShared() || timerLength < length / TIMER_SHARE_DIVISOR);
            intervalTimerBytes += timerLength;
            intervalPosition += length;
            intervalMoves = 0;
            intervalNs = cycleNs;
        }

        return isBusy;
    }

    private void leave()
    {
        if (isServing)
        {
            isServing = false;
            sockets.leave();
        }
    }

    private final class Receiver implements Duty
    {
        @Override
        public int perform(final long nowNs)
        {
            cycleNs = nowNs;
            socketWork = 0;
            intervalMoves += 0 == messages.update(nowNs) ? 0 : 1;
            // During a sleep on the doorbell, the transport's thread must receive, and ring it.
            if (!sockets.hasPeers() || usesDoorbell && messages.isOver(SILENCE_NS) && !sockets.isWaitable())
            {
                leave();
                return 0;
            }

            isServing = true;
            socketWork = sockets.receive();
            return socketWork;
        }

        @Override
        public void onClose()
        {
            leave();
        }

        @Override
        public String roleName()
        {
            return "receiver";
        }
    }

    private final class Sender implements Duty
    {
        @Override
        public int perform(final long nowNs)
        {
            final int workCount = isServing ? sockets.send() : 0;
            socketWork += workCount;
            return workCount;
        }

        @Override
        public String roleName()
        {
            return "sender";
        }
    }
}
