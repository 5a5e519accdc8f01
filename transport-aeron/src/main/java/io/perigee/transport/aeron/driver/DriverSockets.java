package io.perigee.transport.aeron.driver;

import io.perigee.transport.Sockets;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The sender and the receiver of a shared media driver, which any thread may step. A thread that finds another one at
 * work goes on without waiting. {@link DriverLoop} steps them for the driver.
 */
public final class DriverSockets implements Sockets
{
    /** Steps of an agent in one call; each reads each socket once, or sends up to a bundle of each stream. */
    static final int MAX_STEPS = 64;
    /** A call also ends with the step that has sent so many bytes in all. */
    static final int MAX_SENT_LENGTH = 512 * 1024;

    /** Not final: C2 would inline both agents, with the JDK's sockets, into each caller, which takes it seconds. */
    private static MethodHandle doWork = findDoWork();

    private final AtomicBoolean isSending = new AtomicBoolean();
    private final AtomicBoolean isReceiving = new AtomicBoolean();
    private final AtomicInteger visits = new AtomicInteger();
    private final Agent sender;
    private final Agent receiver;
    /** Null if the sockets are read without asking first. */
    private final SocketSelector selector;
    private final BooleanSupplier hasOtherWork;
    private final ConductorRest rest;
    private final ErrorHandler errorHandler;
    private volatile boolean hasPeers;
    private volatile boolean hasLeft = true;
    private volatile boolean hasSleeper;
    private volatile boolean isPolled;
    private volatile boolean hasUnsent;
    private volatile Runnable[] flushes = {};
    /** Each thread compares it only with itself. */
    private Thread flusher;
    /** Whether the last poll has found the sockets empty, and no wait has followed. Guarded by the receiver's turn. */
    private boolean wasEmpty;

    /** @param hasOtherWork whether work can come without a datagram or a ring; called by the serving thread. */
    DriverSockets(
        final Agent sender,
        final Agent receiver,
        final SocketSelector selector,
        final BooleanSupplier hasOtherWork,
        final ConductorRest rest,
        final ErrorHandler errorHandler)
    {
        this.sender = sender;
        this.receiver = receiver;
        this.selector = selector;
        this.hasOtherWork = hasOtherWork;
        this.rest = rest;
        this.errorHandler = errorHandler;
    }

    @Override
    public boolean hasPeers()
    {
        return hasPeers;
    }

    @Override
    public int receive()
    {
        visits.setRelease(visits.getPlain() + 1);
        if (hasLeft)
        {
            hasLeft = false;
        }
        if (null != selector)
        {
            selector.forgetWakeUps();
        }

        return tryReceive();
    }

    /** While another thread sends, the result is 1: that one may have passed the caller's frames already. */
    @Override
    public int send()
    {
        final int workCount = trySend();
        if (workCount < 0)
        {
            Thread.yield(); // It may be waiting for this core.
            return 1;
        }

        return workCount;
    }

    @Override
    public boolean isWaitable()
    {
        final boolean mustPoll = hasOtherWork.getAsBoolean();
        if (mustPoll != isPolled)
        {
            isPolled = mustPoll;
        }

        return !mustPoll && null != selector;
    }

    @Override
    public boolean await(final long timeoutNs)
    {
        if (null == selector || !tryTake(isReceiving))
        {
            giveWay();
            return false;
        }

        try
        {
            wasEmpty = false;
            return selector.await(timeoutNs);
        }
        finally
        {
            visits.setRelease(visits.getPlain() + 1);
            isReceiving.setRelease(false);
        }
    }

    @Override
    public void leave()
    {
        hasLeft = true;
        rest.hurry();
    }

    /**
     * As {@link #leave()}, for a thread that does so often and has left no work. Until it wakes, the driver's thread
     * serves the sockets, because other threads may poll only rarely.
     */
    public void leaveForSleep()
    {
        hasSleeper = true;
        hasLeft = true;
        rest.onLeft();
    }

    public void onWake()
    {
        hasSleeper = false;
    }

    /** A broker's link in shared memory has carried so many further eighths of its window; 0 if it is full. */
    public void onSharedMemory(final int eighths)
    {
        rest.onSharedMemory(eighths);
    }

    /** A reader has made room in its window. Any thread. */
    void onReportDue()
    {
        rest.waiter().wake();
    }

    /** The conductor has work. Any thread. */
    void hurry()
    {
        rest.hurry();
    }

    @Override
    public void wakeUp()
    {
        if (null != selector)
        {
            selector.wakeUp();
        }
    }

    /** Send now, or have the driver's thread do it if another thread is sending. */
    void sendNow()
    {
        if (trySend() < 0)
        {
            sendSoon();
        }
        else
        {
            rest.onSend();
        }
    }

    /** Have the driver's thread send the frames that were written, unless another thread is first. */
    void sendSoon()
    {
        hasUnsent = true;
        rest.onBurst();
    }

    boolean hasUnsent()
    {
        return hasUnsent;
    }

    synchronized void addFlush(final Runnable flush)
    {
        flushes = Stream.concat(Arrays.stream(flushes), Stream.of(flush)).toArray(Runnable[]::new);
    }

    synchronized void removeFlush(final Runnable flush)
    {
        flushes = Arrays.stream(flushes).filter((other) -> flush != other).toArray(Runnable[]::new);
    }

    /** Whether the caller writes kept frames now, which the current send takes. */
    boolean isFlushing()
    {
        return Thread.currentThread() == flusher;
    }

    /** Returns -1 if another thread is sending. */
    int trySend()
    {
        if (!tryTake(isSending))
        {
            return -1;
        }

        try
        {
            if (hasUnsent)
            {
                hasUnsent = false;
            }
            if (flushes.length > 0)
            {
                flush();
            }
            return drain(sender, MAX_STEPS, MAX_SENT_LENGTH);
        }
        finally
        {
            isSending.setRelease(false);
        }
    }

    int tryReceive()
    {
        if (!tryTake(isReceiving))
        {
            if (isAwaited())
            {
                wakeUp(); // The sleeper must hand the sockets over.
            }
            return 0;
        }

        try
        {
            if (null != selector)
            {
                selector.select();
            }
            // A datagram after an empty poll is probably alone, and would wait for a read that finds nothing.
            final int steps = drain(receiver, wasEmpty ? 1 : MAX_STEPS, Integer.MAX_VALUE);
            wasEmpty = 0 == steps;
            return steps;
        }
        catch (final IOException ex)
        {
            errorHandler.onError(ex);
            return 0;
        }
        finally
        {
            isReceiving.setRelease(false);
        }
    }

    /** Changes with each visit of a thread that serves the sockets. */
    int visits()
    {
        return visits.getAcquire();
    }

    boolean hasLeft()
    {
        return hasLeft || hasSleeper;
    }

    boolean isAwaited()
    {
        return null != selector && selector.isWaiting();
    }

    /** Whether the serving thread also polls for other work than datagrams. */
    boolean isPolled()
    {
        return isPolled;
    }

    void hasPeers(final boolean hasRecentDatagrams)
    {
        if (hasRecentDatagrams != hasPeers)
        {
            hasPeers = hasRecentDatagrams;
        }
    }

    /** Wait for the threads that are stepping; none does afterwards. Call it once. */
    void stop()
    {
        hasPeers = false;
        while (!tryTake(isSending))
        {
            Thread.yield();
        }
        while (!tryTake(isReceiving))
        {
            wakeUp();
            Thread.yield();
        }
    }

    private void flush()
    {
        flusher = Thread.currentThread();
        try
        {
            for (final Runnable flush : flushes)
            {
                flush.run();
            }
        }
        finally
        {
            flusher = null;
        }
    }

    private static MethodHandle findDoWork()
    {
        try
        {
            return MethodHandles.lookup().findVirtual(Agent.class, "doWork", MethodType.methodType(int.class));
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static boolean tryTake(final AtomicBoolean turn)
    {
        return !turn.get() && turn.compareAndSet(false, true);
    }

    /** With one datagram in a duty cycle, a backlog would never become a run. */
    private int drain(final Agent agent, final int maxSteps, final int maxLength)
    {
        int steps = 0;
        try
        {
            for (int restLength = maxLength; steps < maxSteps && restLength > 0; steps++)
            {
                final int length = (int)doWork.invokeExact(agent);
                if (length <= 0)
                {
                    break;
                }
                restLength -= length;
            }
        }
        catch (final Throwable failure)
        {
            errorHandler.onError(failure);
        }
        if (steps > 0)
        {
            rest.onDatagrams();
        }

        return steps;
    }
}
