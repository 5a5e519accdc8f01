package io.perigee.pipeline;

import io.perigee.platform.idle.Waiter;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;

/**
 * Runs agents on threads, or without threads by calls of {@link #invoke()}. The only place where the broker creates
 * threads.
 */
public final class AgentScheduler implements AutoCloseable
{
    private final List<AutoCloseable> runners = new ArrayList<>();
    private final List<AgentInvoker> invokers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final ThreadFactory threadFactory;
    private final ErrorHandler errorHandler;
    private final boolean hasThreads;

    /**
     * Create a scheduler without agents.
     *
     * @param mode          decides whether there are threads.
     * @param threadFactory makes them.
     * @param errorHandler  for exceptions of agents.
     */
    public AgentScheduler(final ThreadingMode mode, final ThreadFactory threadFactory, final ErrorHandler errorHandler)
    {
        this.threadFactory = threadFactory;
        this.hasThreads = ThreadingMode.INVOKER != mode;
        this.errorHandler = errorHandler;
    }

    /**
     * Start an agent: on its own thread with the name of its role, or stepped by {@link #invoke()}.
     *
     * @param agent        to run.
     * @param idleStrategy for its thread; closed after it if it is {@link AutoCloseable}.
     */
    public void start(final Agent agent, final IdleStrategy idleStrategy)
    {
        if (hasThreads)
        {
            final AgentRunner runner = new AgentRunner(idleStrategy, errorHandler, null, agent);
            if (idleStrategy instanceof Waiter waiter)
            {
                runners.add(waiter::stop);
            }
            runners.add(runner);
            if (idleStrategy instanceof AutoCloseable closeable)
            {
                runners.add(closeable);
            }
            threads.add(AgentRunner.startOnThread(runner, threadFactory));
        }
        else
        {
            final AgentInvoker invoker = new AgentInvoker(errorHandler, null, agent);
            invokers.add(invoker);
            invoker.start();
        }
    }

    /**
     * Step every agent once, in the order in which they were started. Without threads only.
     *
     * @return how much was done.
     */
    public int invoke()
    {
        int workCount = 0;
        for (final AgentInvoker invoker : invokers)
        {
            workCount += invoker.invoke();
        }

        return workCount;
    }

    /**
     * How many agents are stepped by {@link #invoke()}. Without threads only.
     *
     * @return their number.
     */
    public int invokerCount()
    {
        return invokers.size();
    }

    /**
     * Step one agent, so that agents can be stepped in any order, as threads would. Without threads only.
     *
     * @param index of the agent, from 0 in the order in which they were started.
     * @return how much was done.
     */
    public int invoke(final int index)
    {
        return invokers.get(index).invoke();
    }

    /**
     * The threads of the agents, in the order in which they were started.
     *
     * @return a copy; empty without threads.
     */
    public List<Thread> threads()
    {
        return List.copyOf(threads);
    }

    /**
     * Stop the agents in the order in which they were started, each before the next.
     */
    @Override
    public void close()
    {
        CloseHelper.closeAll(errorHandler, runners);
        CloseHelper.closeAll(errorHandler, invokers);
    }
}
