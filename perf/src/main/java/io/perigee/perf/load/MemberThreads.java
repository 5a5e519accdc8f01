package io.perigee.perf.load;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Threads for the consensus module and the service of an Aeron Cluster. Until the election is over and the client has
 * its session, these wait for each other and for the driver. Then the threads end and hand their agents over, so that
 * one thread runs the whole member. Such a member can serve neither a second election nor a second session.
 *
 * @param isSettled      whether the agents no longer wait for each other.
 * @param idleStrategies of the threads until then.
 * @param heir           runs each agent afterwards.
 */
record MemberThreads(BooleanSupplier isSettled, Supplier<IdleStrategy> idleStrategies, Consumer<AgentInvoker> heir)
    implements ThreadFactory
{
    @Override
    public Thread newThread(final Runnable runner)
    {
        final Thread thread = new Thread(() -> run(((AgentRunner)runner).agent()));
        thread.setDaemon(true);
        return thread;
    }

    private void run(final Agent agent)
    {
        final AgentInvoker invoker = new AgentInvoker(ClusterMember::onError, null, agent);
        final IdleStrategy idleStrategy = idleStrategies.get();
        invoker.start();
        while (!isSettled.getAsBoolean())
        {
            idleStrategy.idle(invoker.invoke());
        }
        heir.accept(invoker);
    }
}
