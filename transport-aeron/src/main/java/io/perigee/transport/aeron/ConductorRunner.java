package io.perigee.transport.aeron;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.platform.thread.SharedThread;
import io.perigee.transport.aeron.driver.DriverClient;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;

import java.util.function.BooleanSupplier;

/**
 * Runs the conductor of one Aeron client: on a thread of its own, or within a shared media driver of this process.
 */
abstract class ConductorRunner
{
    /** For a server, whose thread finds the streams of new clients only by polling. */
    static ConductorRunner onThread()
    {
        return new OnThread(WaitPlan.CONTROL);
    }

    /** For a client of another process's driver. No message waits for its thread once the links are open. */
    static ConductorRunner onRestingThread()
    {
        return new OnThread(WaitPlan.LULL);
    }

    /** For a driver in this process. */
    static ConductorRunner of(final EmbeddedDriver driver)
    {
        return null == driver.client() ? onThread() : new InDriver(driver.client());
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

    private static final class InDriver extends ConductorRunner
    {
        private final DriverClient client;
        private AgentInvoker invoker;

        InDriver(final DriverClient client)
        {
            this.client = client;
        }

        @Override
        void start(final Agent conductor, final BooleanSupplier isConnecting, final ErrorHandler errorHandler)
        {
            invoker = new AgentInvoker(errorHandler, null, conductor);
            client.attach(invoker);
        }

        @Override
        void wake()
        {
            client.wake();
        }

        @Override
        void close()
        {
            client.detach(invoker);
        }
    }
}
