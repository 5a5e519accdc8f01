package io.perigee.transport.aeron;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.platform.thread.SharedThread;
import io.perigee.transport.aeron.driver.DriverInvoker;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;

import java.util.function.BooleanSupplier;

/**
 * Runs the conductor of one Aeron client: on a thread of its own, or in the calls of its links.
 */
abstract class ConductorRunner
{
    /** For a driver whose news the thread finds only by polling. */
    static ConductorRunner onThread()
    {
        return new OnThread(WaitPlan.CONTROL);
    }

    /** For a driver in this process. A shared one wakes the thread when it has news. */
    static ConductorRunner of(final EmbeddedDriver driver)
    {
        if (null != driver.invoker())
        {
            return new InCalls(driver.invoker());
        }
        if (null == driver.sockets())
        {
            return onThread();
        }
        final ConductorRunner runner = new OnThread(WaitPlan.CONTROL.resting(WaitPlan.REST_NS, WaitPlan.LULL_NS));
        driver.threads().onEvent(runner::wake);
        return runner;
    }

    /** @param isConnecting whether the conductor has steps to take that nothing wakes it for. */
    abstract void start(Agent conductor, BooleanSupplier isConnecting, ErrorHandler errorHandler);

    /** The conductor has work. Any thread. */
    abstract void wake();

    /** Wait for the end of the conductor. */
    abstract void close();

    private static final class OnThread extends ConductorRunner
    {
        private final Waiter waiter;
        private BooleanSupplier hasSteps;
        private AgentRunner runner;

        OnThread(final WaitPlan plan)
        {
            waiter = new Waiter(() -> hasSteps.getAsBoolean() ? WaitPlan.CONTROL : plan);
        }

        @Override
        void start(final Agent conductor, final BooleanSupplier isConnecting, final ErrorHandler errorHandler)
        {
            hasSteps = isConnecting;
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
        void start(final Agent conductor, final BooleanSupplier isConnecting, final ErrorHandler errorHandler)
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
