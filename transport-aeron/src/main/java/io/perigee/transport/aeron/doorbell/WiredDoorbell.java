package io.perigee.transport.aeron.doorbell;

import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.idle.Waiter;
import org.agrona.CloseHelper;

import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The common part of the doorbells of broker and client: the wires, and the announcement of a sleep on each of them.
 */
abstract class WiredDoorbell implements Doorbell, AutoCloseable
{
    volatile boolean isClosed;

    private final BooleanSupplier needsPolling;
    private volatile Wire[] wires = {};
    private volatile Waiter waiter;
    private volatile boolean isArmed;

    WiredDoorbell(final BooleanSupplier needsPolling)
    {
        this.needsPolling = needsPolling;
    }

    /** Listen to a wire once it is open, and close it with this doorbell. Any thread. */
    public synchronized void add(final Wire wire)
    {
        wires = Stream.concat(Arrays.stream(wires).filter((other) -> !other.isClosed()), Stream.of(wire))
            .toArray(Wire[]::new);
    }

    @Override
    public boolean tryArm()
    {
        // First, because a wire may turn out to be closed, and its links to need polling.
        drain(wires);
        if (isClosed || needsPolling.getAsBoolean() || !tryPrepare(isArmed))
        {
            return false;
        }

        isArmed = true;
        for (final Wire wire : wires)
        {
            if (wire.isOpen())
            {
                listenTo(wire);
                wire.announceSleep(true);
            }
        }
        VarHandle.fullFence();
        return true;
    }

    @Override
    public void disarm()
    {
        if (isArmed)
        {
            isArmed = false;
            for (final Wire wire : wires)
            {
                if (wire.isOpen())
                {
                    wire.announceSleep(false);
                }
            }
        }
    }

    @Override
    public void attach(final Waiter pollingThread)
    {
        waiter = pollingThread;
    }

    @Override
    public boolean isAwake()
    {
        return null != waiter && waiter.isAwake();
    }

    @Override
    public void ring()
    {
        if (null != waiter)
        {
            waiter.wake();
            return;
        }

        VarHandle.fullFence();
        if (isArmed)
        {
            wakeUp();
        }
    }

    @Override
    public synchronized void close()
    {
        isClosed = true;
        CloseHelper.quietCloseAll(wires);
    }

    /** Read from the wires that may have rings, or may have ended. */
    abstract void drain(Wire[] all);

    /** Returns false if the thread could not wait. */
    abstract boolean tryPrepare(boolean isArmedAlready);

    abstract void listenTo(Wire wire);
}
