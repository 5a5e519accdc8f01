package io.perigee.transport.aeron.doorbell;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.thread.SharedThread;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The doorbell of a broker, which waits in a read of the {@link Fifo} of all its wires. Such a read has no timeout, so
 * an alarm thread rings when the time is over. Without a pipe there are no wires, and the thread parks.
 */
public final class FifoDoorbell extends WiredDoorbell
{
    private static final byte OWN_RING = 0;
    /** One of the wires is checked for its end after this many sleeps. */
    private static final int ARMS_PER_CHECK = 8;
    /** The alarm sleeps before the next wait begins, so it is a little early for one of the same length. */
    private static final long EARLY_NS = WaitPlan.MIN_TICK_NS / 2;
    /** Sleep of the alarm while no thread waits. */
    private static final long OFF_NS = TimeUnit.HOURS.toNanos(1);

    /** Keeps the rings of this process from filling the pipe. */
    private final AtomicBoolean isRung = new AtomicBoolean();
    private volatile Fifo fifo;
    private volatile Thread sleeper;
    private Thread alarm;
    private volatile long alarmWakeNs;
    private volatile long deadlineNs;
    /** Of the current wait; 0 outside one. */
    private volatile long timeoutNs;
    private long armCount;

    /**
     * @param needsPolling whether some link would not ring now; called by the polling thread.
     */
    public FifoDoorbell(final BooleanSupplier needsPolling)
    {
        super(needsPolling);
    }

    /** Wait in this pipe, and close it with the doorbell. Call it before the first arming. */
    void open(final Fifo newFifo)
    {
        alarm = SharedThread.create("perigee-alarm", this::runAlarm);
        alarm.setDaemon(true);
        alarm.start();
        fifo = newFifo;
    }

    @Override
    public boolean await(final long waitNs)
    {
        if (null == fifo)
        {
            LockSupport.parkNanos(waitNs);
            return false;
        }

        deadlineNs = System.nanoTime() + waitNs;
        timeoutNs = waitNs;
        if (deadlineNs - alarmWakeNs < 0)
        {
            LockSupport.unpark(alarm);
        }
        try
        {
            return isClosed || OWN_RING != fifo.take();
        }
        catch (final IOException ignore)
        {
            isClosed = true;
            return true;
        }
        finally
        {
            timeoutNs = 0;
            isRung.set(false);
        }
    }

    @Override
    public boolean ringsForAllWork()
    {
        return true;
    }

    @Override
    public synchronized void close()
    {
        super.close();
        wakeUp();
        LockSupport.unpark(alarm);
        CloseHelper.quietClose(fifo);
    }

    @Override
    void drain(final Wire[] all)
    {
        if (0 == ++armCount % ARMS_PER_CHECK && all.length > 0)
        {
            final Wire wire = all[(int)(armCount / ARMS_PER_CHECK % all.length)];
            if (wire.isOpen())
            {
                wire.drain();
            }
        }
    }

    /** Rings for an earlier arming are discarded, so that they never fill the pipe: a duty cycle follows anyway. */
    @Override
    boolean tryPrepare(final boolean isArmedAlready)
    {
        sleeper = Thread.currentThread();
        try
        {
            if (!isArmedAlready && null != fifo)
            {
                fifo.discard();
                isRung.set(false);
            }
        }
        catch (final IOException ignore)
        {
            isClosed = true;
        }
        return !isClosed;
    }

    @Override
    void listenTo(final Wire wire)
    {
        // All wires ring through the one pipe.
    }

    @Override
    public void wakeUp()
    {
        if (null == fifo)
        {
            LockSupport.unpark(sleeper);
        }
        else if (!isRung.getAndSet(true))
        {
            try
            {
                fifo.write(OWN_RING, 1);
            }
            catch (final IOException ignore)
            {
                isClosed = true;
            }
        }
    }

    private void runAlarm()
    {
        while (!isClosed)
        {
            final long nowNs = System.nanoTime();
            final long waitNs = timeoutNs;
            final long endNs = deadlineNs;
            final boolean isOver = endNs - nowNs <= EARLY_NS;
            alarmWakeNs = 0 == waitNs ? nowNs + OFF_NS : isOver ? nowNs + waitNs : endNs;
            // A wait that began after the reads above may have missed the new alarm time.
            if (waitNs == timeoutNs && endNs == deadlineNs)
            {
                if (0 != waitNs && isOver)
                {
                    wakeUp();
                }
                LockSupport.parkNanos(alarmWakeNs - nowNs);
                Thread.interrupted();
            }
        }
    }
}
