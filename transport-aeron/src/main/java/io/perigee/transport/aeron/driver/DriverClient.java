package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.AgentInvoker;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The conductor of the Aeron client in the process of a shared media driver. The driver steps it right after its own
 * conductor, so it needs no thread and no wake-up for the driver's answers. Thread-safe.
 */
public final class DriverClient
{
    private final AtomicBoolean isInUse = new AtomicBoolean();
    private final ConductorRest rest;
    /** Null before the first one is attached. */
    private AgentInvoker conductor;

    DriverClient(final ConductorRest rest)
    {
        this.rest = rest;
    }

    /** Step this conductor from now on. An earlier one has lost its driver, and is closed. */
    public void attach(final AgentInvoker next)
    {
        runAlone(() ->
        {
            if (null != conductor)
            {
                conductor.close();
            }
            next.start();
            conductor = next;
        });
    }

    /** Close a conductor between two steps. */
    public void detach(final AgentInvoker attached)
    {
        runAlone(attached::close);
    }

    /** The conductor has work that the driver has not given it. */
    public void wake()
    {
        rest.waiter().wake();
    }

    int invoke()
    {
        if (!isInUse.compareAndSet(false, true))
        {
            return 0;
        }

        try
        {
            return null == conductor ? 0 : conductor.invoke();
        }
        finally
        {
            isInUse.set(false);
        }
    }

    private void runAlone(final Runnable action)
    {
        while (!isInUse.compareAndSet(false, true))
        {
            Thread.yield();
        }

        try
        {
            action.run();
        }
        finally
        {
            isInUse.set(false);
        }
    }
}
