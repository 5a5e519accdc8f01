package io.perigee.client.internal.thread;

import io.perigee.transport.DozingIdleStrategy;
import io.perigee.transport.thread.ThreadPlacement;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The I/O threads of the producers and consumers of a process. One thread runs all agents that have little to do, and a
 * busy agent gets a thread of its own for as long as it is busy. An agent may block, as in an application's strategy or
 * in the last commit at a silent broker: then a watchdog starts another thread for the other agents.
 * <p>
 * During a silence the one thread sleeps until the doorbell of the transport rings, if all links can ring it. While
 * many agents are all idle, the process is quiet: the agents rest for longer, and without a doorbell this thread and
 * the media driver doze, which delays the next message by some milliseconds. The threads start with the first agent and
 * end with the last one.
 */
final class IoThreads
{
    /** Cycles with work in a second from which an agent gets its own thread; it keeps it down to half of that. */
    static final int BUSY_LOAD = 200;

    /** Cycles with work in a second that are more than the upkeep of sessions: more work is worth polling for. */
    private static final int ACTIVE_LOAD = 20;
    private static final int MAX_OWN_THREADS = Math.max(4, Math.min(32, Runtime.getRuntime().availableProcessors()));
    private static final long WATCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MIN_QUIET_AGENTS = 16;
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(1);

    /** Null without agents; guarded by the class. */
    private static IoThreads current;
    private static volatile boolean isQuiet;
    private static volatile boolean isStirred;

    private final PacedIdleStrategy idleStrategy = new PacedIdleStrategy(() -> this.isAnyExpecting);
    private final AtomicInteger ownThreadCount = new AtomicInteger();
    /** Guarded by the class. */
    private final List<Thread> started = new ArrayList<>();
    private volatile SharedAgent[] agents = {};
    private volatile Rounds rounds;
    private volatile boolean isAnyExpecting;
    private volatile boolean isEnded;

    private IoThreads()
    {
    }

    static synchronized IoThreads add(final SharedAgent agent)
    {
        if (null == current)
        {
            current = launch();
        }
        final SharedAgent[] more = Arrays.copyOf(current.agents, current.agents.length + 1);
        more[more.length - 1] = agent;
        agent.moveTo(current.idleStrategy, false);
        current.agents = more;
        stir();
        agent.wake();
        return current;
    }

    private static IoThreads launch()
    {
        final IoThreads threads = new IoThreads();
        try
        {
            threads.startRounds(0);
            threads.start("perigee-io-watchdog", threads::watch);
            return threads;
        }
        catch (final OutOfMemoryError ex)
        {
            threads.isEnded = true;
            throw ex;
        }
    }

    static boolean isQuiet()
    {
        return isQuiet;
    }

    /** An application's thread is about to use the transport: the process is not quiet. */
    static void stir()
    {
        isStirred = true;
        isQuiet = false;
    }

    /** After the last agent, waits for the end of the threads. Not called by one of them. */
    void remove(final SharedAgent agent)
    {
        final List<Thread> ending;
        synchronized (IoThreads.class)
        {
            agents = Arrays.stream(agents).filter((other) -> other != agent).toArray(SharedAgent[]::new);
            if (agents.length > 0)
            {
                return;
            }
            isEnded = true;
            current = null;
            isQuiet = false;
            ending = List.copyOf(started);
        }
        idleStrategy.wake();
        ending.forEach(LockSupport::unpark);
        ending.forEach(ClientThreads::join);
    }

    private void start(final String name, final Runnable task)
    {
        synchronized (IoThreads.class)
        {
            started.removeIf((thread) -> !thread.isAlive());
            if (!isEnded)
            {
                started.add(ClientThreads.start(name, task));
            }
        }
    }

    private void startRounds(final int firstIndex)
    {
        start("perigee-io", new Rounds(firstIndex));
    }

    private void watch()
    {
        long lastTurn = 0;
        while (!isEnded)
        {
            LockSupport.parkNanos(WATCH_INTERVAL_NS);
            Thread.interrupted();
            final Rounds watched = rounds;
            final long turn = null == watched ? 0 : watched.turn;
            final boolean isBlocked = 0 != turn && turn == lastTurn;
            lastTurn = turn;
            try
            {
                if (isBlocked)
                {
                    startRounds(watched.index + 1);
                }
            }
            catch (final OutOfMemoryError ex)
            {
                // The system has no more threads. The blocked one stays in charge until a later attempt.
                lastTurn = 0;
            }
        }
    }

    private void tryStartOwnThread(final SharedAgent agent)
    {
        if (ownThreadCount.get() < MAX_OWN_THREADS && !agent.isClosing())
        {
            final PacedIdleStrategy own = new PacedIdleStrategy(agent::isExpecting);
            ownThreadCount.incrementAndGet();
            agent.moveTo(own, true);
            try
            {
                start(agent.roleName(), () -> runAlone(agent, own));
            }
            catch (final OutOfMemoryError ex)
            {
                // The system has no more threads. The count stays, which bounds the attempts.
                agent.moveTo(idleStrategy, false);
            }
        }
    }

    private void runAlone(final SharedAgent agent, final PacedIdleStrategy own)
    {
        ThreadPlacement.follow();
        while (!agent.isClosing() && agent.load() >= BUSY_LOAD / 2)
        {
            own.idle(agent.doWork());
        }
        agent.moveTo(idleStrategy, false);
        ownThreadCount.decrementAndGet();
    }

    /** Gives each agent without a thread of its own its turn, until the watchdog replaces it. */
    private final class Rounds implements Runnable
    {
        /** Rounds start after the agent that has blocked the last thread. */
        private final int firstIndex;
        /** Identifies the cycle of an agent that is running; 0 between two. */
        private volatile long turn;
        /** Of the agent that has the turn. */
        private int index;
        private long lastActiveNs = System.nanoTime();
        private long nextQuietSleepNs = lastActiveNs;

        Rounds(final int firstIndex)
        {
            this.firstIndex = firstIndex;
        }

        @Override
        public void run()
        {
            rounds = this;
            ThreadPlacement.follow();
            while (isCurrent())
            {
                round();
            }
        }

        private boolean isCurrent()
        {
            return this == rounds && !isEnded;
        }

        private void round()
        {
            final long nowNs = System.nanoTime();
            turn = nowNs | 1;
            boolean hasWorked = SharedTransport.pollAll() > 0;
            turn = 0;
            boolean isActive = false;
            boolean isExpecting = false;
            boolean isPolledInTurn = false;
            final SharedAgent[] all = agents;
            for (int i = 0; i < all.length; i++)
            {
                index = (firstIndex + i) % all.length;
                final SharedAgent agent = all[index];
                isPolledInTurn |= agent.isPolledInTurn();
                if (agent.isDue(nowNs))
                {
                    turn = nowNs + 2L * i | 1;
                    final int workCount = agent.doWork(nowNs);
                    turn = 0;
                    if (!isCurrent())
                    {
                        return;
                    }
                    hasWorked |= workCount > 0;
                    isActive |= workCount > 0 && agent.load() >= ACTIVE_LOAD;
                    isExpecting |= agent.isExpecting();
                    if (workCount > 0 && agent.load() >= BUSY_LOAD)
                    {
                        tryStartOwnThread(agent);
                    }
                }
            }
            isAnyExpecting = isExpecting;
            checkQuiet(isActive || isExpecting || isPolledInTurn, nowNs);
            if (isActive)
            {
                idleStrategy.reset();
            }
            if (hasWorked || isExpecting || !trySleep(nowNs))
            {
                idleStrategy.doorbellWait().reset();
                if (!hasWorked)
                {
                    idle();
                }
            }
            Thread.interrupted();
        }

        private void checkQuiet(final boolean isActive, final long nowNs)
        {
            if (isActive || isStirred || ownThreadCount.get() > 0)
            {
                isStirred = false;
                lastActiveNs = nowNs;
            }
            final boolean isQuietNow = agents.length >= MIN_QUIET_AGENTS && nowNs - lastActiveNs >= QUIET_NS;
            if (isQuietNow != isQuiet)
            {
                isQuiet = isQuietNow;
            }
        }

        /** Take a step of sleeping on the doorbell, until the agents' rest ends at the latest. */
        private boolean trySleep(final long nowNs)
        {
            if (isQuiet ? nowNs - nextQuietSleepNs < 0 : !idleStrategy.isParking())
            {
                return false;
            }
            final boolean hasSlept = trySleepNow(nowNs);
            // An attempt visits all links, which costs more than a doze. The keep-alives of many agents make it fail.
            nextQuietSleepNs = isQuiet && !hasSlept ? nowNs + QUIET_NS : nowNs;
            return hasSlept;
        }

        private boolean trySleepNow(final long nowNs)
        {
            for (final SharedAgent agent : agents)
            {
                if (!agent.maySleep())
                {
                    return false;
                }
            }
            final long restNs = SharedAgent.REST_NS - Math.floorMod(nowNs, SharedAgent.REST_NS);
            return idleStrategy.doorbellWait().tryIdle(
                SharedTransport.doorbell(), TimeUnit.NANOSECONDS.toMillis(restNs) + 1);
        }

        private void idle()
        {
            if (isQuiet)
            {
                idleStrategy.park(DozingIdleStrategy.DOZE_NS);
            }
            else
            {
                idleStrategy.idle();
            }
        }
    }
}
