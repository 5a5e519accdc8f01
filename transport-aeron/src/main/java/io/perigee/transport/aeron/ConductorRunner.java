package io.perigee.transport.aeron;

import io.perigee.transport.SharedThread;
import io.perigee.transport.aeron.driver.DriverInvoker;
import io.perigee.transport.idle.Lull;
import io.perigee.transport.idle.WaitPlan;
import io.perigee.transport.idle.Waiter;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;

/**
 * Runs the conductor of one Aeron client: on a thread of its own, or in the calls of its links.
 */
abstract class ConductorRunner
{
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
        private final Waiter waiter;
        private AgentRunner runner;

        OnThread(final Lull lull)
        {
            waiter = lull.newWaiter(WaitPlan.CONTROL, WaitPlan.LULL);
        }

        @Override
        void start(final Agent conductor, final ErrorHandler errorHandler)
        {
            runner = new AgentRunner(waiter, errorHandler, null, conductor);
            AgentRunner.startOnThread(runner, (task) -> SharedThread.create(conductor.roleName(), task));
        }

        @Override
        void wake()
        {
            waiter.wake();
        }

        @Override
        void close()
        {
            waiter.stop();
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
