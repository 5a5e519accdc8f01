package io.perigee.transport.aeron;

import io.perigee.transport.RestingIdleStrategy;
import io.perigee.transport.aeron.driver.DriverInvoker;
import io.perigee.transport.idle.Lull;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the conductor of one Aeron client: on a thread of its own, or in the calls of its links.
 */
abstract class ConductorRunner
{
    private static final long IDLE_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(4);
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(16);
    private static final int IDLES_BEFORE_REST = 12;

    /** @param lull that the driver ends when it has news for this client. */
    static ConductorRunner onThread(final Lull lull)
    {
        return new OnThread(lull);
    }

    static ConductorRunner inCalls(final DriverInvoker invoker)
    {
        return new InCalls(invoker);
    }

    abstract void start(Agent conductor, ErrorHandler errorHandler);

    /** The conductor has work. Any thread. */
    abstract void wake();

    /** Wait for the end of the conductor. */
    abstract void close();

    private static final class OnThread extends ConductorRunner
    {
        private final Lull lull;
        private AgentRunner runner;
        private Thread thread;

        OnThread(final Lull lull)
        {
            this.lull = lull;
        }

        @Override
        void start(final Agent conductor, final ErrorHandler errorHandler)
        {
            runner = new AgentRunner(new RestingIdleStrategy(
                0, IDLE_SLEEP_NS, IDLE_SLEEP_NS, IDLES_BEFORE_REST, REST_NS, lull, Lull.REST_NS),
                errorHandler, null, conductor);
            thread = AgentRunner.startOnThread(runner);
        }

        @Override
        void wake()
        {
            LockSupport.unpark(thread);
        }

        @Override
        void close()
        {
            runner.close();
        }
    }

    private static final class InCalls extends ConductorRunner
    {
        private final DriverInvoker driver;
        private AgentInvoker invoker;

        InCalls(final DriverInvoker driver)
        {
            this.driver = driver;
        }

        @Override
        void start(final Agent conductor, final ErrorHandler errorHandler)
        {
            invoker = new AgentInvoker(errorHandler, null, conductor);
            driver.attach(invoker);
        }

        @Override
        void wake()
        {
            // The link that waits for it is being polled.
        }

        @Override
        void close()
        {
            driver.detach(invoker);
        }
    }
}
