package io.perigee.client.internal.shared.thread;

import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.platform.thread.ThreadPlacement;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The I/O threads of the producers and consumers of a process: a fixed number of loops, each started when it is first
 * needed. An agent stays in its loop. The first loop also reads the trunks and sleeps on the doorbell.
 * It runs the agents that publish, and gives them further cycles in a long round, so that many busy consumers do not
 * hold up the sends.
 * <p>
 * A cycle can block: in the launch of a media driver, or in an executor or log handler of the application. A watchdog
 * then gives the loop a new thread. While many agents are all idle, the process is quiet, and they rest for longer.
 */
final class IoThreads
{
    private static final int MIN_QUIET_AGENTS = 16;
    private static final WaitPlan UPKEEP = WaitPlan.every(WaitPlan.MIN_TICK_NS);
    private static final WaitPlan QUIET = WaitPlan.every(WaitPlan.REST_NS);
    private static final WaitPlan UNTIL_WOKEN = WaitPlan.every(WaitPlan.FOREVER);

    private final List<Loop> loops = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final int maxLoops;
    private Waiter watchdog;
    private int agentCount;
    private volatile boolean isQuiet;

    IoThreads(final int maxLoops)
    {
        this.maxLoops = maxLoops;
    }

    synchronized void add(final SharedRunner agent)
    {
        if (0 == agentCount)
        {
            final Waiter waiter = new Waiter(WaitPlan.LULL);
            watchdog = waiter;
            start("perigee-io-watchdog", () ->
            {
                while (tryWatch(waiter))
                {
                    waiter.idle();
                    Thread.interrupted();
                }
            });
        }
        final int limit = agent.isSpread() ? maxLoops : 1;
        Loop loop = loops.stream().limit(limit).min(Comparator.comparingInt((it) -> it.agents.size())).orElse(null);
        if (null == loop || !loop.agents.isEmpty() && loops.size() < limit)
        {
            loop = new Loop();
            loop.startThread(0);
            loops.add(loop);
        }
        agentCount++;
        agent.onAdded(this, loop.waiter);
        loop.agents.add(agent);
        if (!agent.isSpread())
        {
            loop.publishing.add(agent);
        }
        loop.onActive(System.nanoTime());
        loop.waiter.wake();
    }

    /** After the last agent, waits for the end of the threads. Not called by one of them. */
    void remove(final SharedRunner agent)
    {
        final List<Thread> ending;
        synchronized (this)
        {
            loops.forEach((loop) -> loop.agents.remove(agent));
            loops.forEach((loop) -> loop.publishing.remove(agent));
            if (--agentCount > 0)
            {
                return;
            }
            for (final Loop loop : loops)
            {
                loop.isStopped = true;
                loop.waiter.stop();
            }
            loops.clear();
            watchdog.stop();
            ending = List.copyOf(threads);
        }
        ending.forEach(ClientThreads::join);
    }

    private void start(final String name, final Runnable task)
    {
        threads.removeIf((thread) -> !thread.isAlive());
        threads.add(ClientThreads.start(name, task));
    }

    /** Returns false if this watchdog must end. */
    private synchronized boolean tryWatch(final Waiter waiter)
    {
        loops.forEach(Loop::replaceIfBlocked);
        isQuiet = agentCount >= MIN_QUIET_AGENTS &&
            loops.stream().allMatch((loop) -> System.nanoTime() - loop.activeNs.get() >= WaitPlan.QUIET_NS);
        return waiter == watchdog && agentCount > 0;
    }

    private final class Loop
    {
        private final List<SharedRunner> agents = new CopyOnWriteArrayList<>();
        /** Those of the agents that are not spread. */
        private final List<SharedRunner> publishing = new CopyOnWriteArrayList<>();
        private final Waiter waiter = new Waiter(WaitPlan.CLIENT);
        /** Odd during a round. The thread that ends the round has the loop. */
        private final AtomicLong step = new AtomicLong();
        /** Counts the cycles of agents: a round of many busy ones is long, but not blocked. */
        private final AtomicLong cycles = new AtomicLong();
        private final AtomicLong activeNs = new AtomicLong();
        private final int index = loops.size();
        private long watchedStep;
        private long watchedCycles;
        private long nextQuietArmNs = System.nanoTime();
        private volatile boolean isStopped;

        void startThread(final long blockedStep)
        {
            start(0 == index ? "perigee-io" : "perigee-io-" + index, () ->
            {
                ThreadPlacement.follow();
                boolean hasLoop = 0 == blockedStep || step.compareAndSet(blockedStep, blockedStep + 1);
                while (hasLoop && !isStopped)
                {
                    hasLoop = round(System.nanoTime());
                }
            });
        }

        void replaceIfBlocked()
        {
            final long lastStep = watchedStep;
            final long lastCycles = watchedCycles;
            watchedStep = step.get();
            watchedCycles = cycles.get();
            try
            {
                if (lastStep == watchedStep && lastCycles == watchedCycles && 1 == lastStep % 2)
                {
                    startThread(lastStep);
                }
            }
            catch (final OutOfMemoryError ignored)
            {
                // The system has no more threads. The blocked one keeps the loop until a later attempt.
            }
        }

        void onActive(final long nowNs)
        {
            activeNs.setRelease(nowNs);
            if (isQuiet)
            {
                isQuiet = false;
            }
        }

        /** Give each due agent a cycle, and wait. Returns false if another thread has taken the loop. */
        private boolean round(final long nowNs)
        {
            final long begun = step.incrementAndGet();
            int workCount = 0 == index ? SharedTransport.pollAll() : 0;
            boolean isAnyDue = false;
            boolean isExpecting = false;
            long publishedNs = nowNs;
            for (final SharedRunner agent : agents)
            {
                if (agent.isDue(nowNs))
                {
                    cycles.setRelease(cycles.getPlain() + 1);
                    final int agentWorkCount = agent.doWork(nowNs, isQuiet);
                    workCount += agentWorkCount;
                    isAnyDue |= agent.isDue(nowNs);
                    isExpecting |= agent.isExpecting();
                    if (isExpecting || agentWorkCount > 0 && agent.isActive())
                    {
                        onActive(nowNs);
                    }
                    publishedNs = agentWorkCount > 0 && agent.isSpread() ? publishIfDue(publishedNs) : publishedNs;
                }
            }
            if (!step.compareAndSet(begun, begun + 1))
            {
                return false;
            }

            final boolean isActive = nowNs - activeNs.get() < WaitPlan.MAX_TICK_NS;
            final WaitPlan resting = index > 0 && !isAnyDue ? UNTIL_WOKEN : isQuiet ? QUIET : UPKEEP;
            idle(workCount, isExpecting ? WaitPlan.EXPECTING : isActive ? WaitPlan.CLIENT : resting, nowNs);
            Thread.interrupted();
            return true;
        }

        /** Give the agents that publish a cycle if they have had none for a tick. Returns the time of their last. */
        private long publishIfDue(final long lastNs)
        {
            final long nowNs = publishing.isEmpty() ? lastNs : System.nanoTime();
            if (nowNs - lastNs < WaitPlan.MIN_TICK_NS)
            {
                return lastNs;
            }

            for (final SharedRunner agent : publishing)
            {
                if (agent.isDue(nowNs))
                {
                    cycles.setRelease(cycles.getPlain() + 1);
                    agent.doWork(nowNs, isQuiet);
                }
            }

            return System.nanoTime();
        }

        private void idle(final int workCount, final WaitPlan plan, final long nowNs)
        {
            final boolean wasArmed = waiter.isArmed();
            final boolean isAttempt = 0 == index && 0 == workCount && WaitPlan.EXPECTING != plan &&
                (QUIET == plan ? nowNs - nextQuietArmNs >= 0 : waiter.idleNs() >= plan.pollNs());
            final boolean mayArm = isAttempt && agents.stream().allMatch(SharedRunner::maySleep);
            waiter.idle(workCount, plan, mayArm ? SharedTransport.doorbell() : Doorbell.NONE,
                SharedRunner.REST_NS - Math.floorMod(nowNs, SharedRunner.REST_NS));
            if (isAttempt && QUIET == plan && (!mayArm || !wasArmed && !waiter.isArmed()))
            {
                // An attempt visits all links, and the keep-alives of many agents make it fail.
                nextQuietArmNs = nowNs + WaitPlan.QUIET_NS;
            }
        }
    }
}
