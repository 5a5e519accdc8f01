package io.perigee.pipeline;

import io.perigee.transport.idle.Doorbell;
import io.perigee.transport.idle.DoorbellWait;
import io.perigee.transport.idle.Lull;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * The strategy of a thread that runs all hot duties. It yields while messages flow and then parks, as
 * {@link ParkingIdleStrategy} does. If the silence lasts, it sleeps until the doorbell rings, and later begins a lull.
 * <p>
 * For patient clients it parks at once: Linux moves no waiting thread to the core of one that yields.
 */
public final class DoorbellIdleStrategy implements IdleStrategy, AutoCloseable
{
    /** Timers of the duties, such as leases, are late by up to this time. */
    static final long MAX_WAIT_MS = 20;
    /** On a virtual machine a ring can take longer than a park, so slow but steady traffic is polled for. */
    static final long DOORBELL_SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    static final long LULL_SILENCE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Work without a sleep in between that is more than keep-alives, such as a reader that catches up. */
    static final int LULL_ENDING_WORK = 64;
    /** Messages for this time end a lull, too. */
    static final long LULL_ENDING_NS = TimeUnit.MICROSECONDS.toNanos(500);
    static final long MIN_WAKE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final DoorbellWait wait = new DoorbellWait();
    private final ParkingIdleStrategy parking;
    private final Doorbell doorbell;
    private final Lull lull;
    private final LongSupplier position;
    private final NanoClock clock;
    private final Clients clients;
    private final Runnable prepare;
    private final Runnable onWake;
    private final LongPredicate isTimerDue;
    private long lullPosition;
    private boolean hasMessage;
    private long firstMessageNs;
    private int workSinceWake;
    private boolean isWakeDue;
    private long lastWakeNs;

    /**
     * The clients of the duties.
     *
     * @param sessions   which could send at any time.
     * @param arePatient whether all of them accept a park between any two messages.
     */
    public record Clients(LongSupplier sessions, BooleanSupplier arePatient)
    {
    }

    /**
     * @param position of the log, which moves with each message.
     * @param prepare  runs between the sleeps of a lull with sessions: work that the next message need not do.
     * @param onWake   runs after each sleep on the doorbell.
     * @param isTimerDue whether work that must not be late is due within so many milliseconds.
     */
    public DoorbellIdleStrategy(
        final Doorbell doorbell,
        final Lull lull,
        final LongSupplier position,
        final Clients clients,
        final NanoClock clock,
        final Runnable prepare,
        final Runnable onWake,
        final LongPredicate isTimerDue)
    {
        this.parking = new ParkingIdleStrategy(position, clients.sessions, clock, this::sleep);
        this.doorbell = doorbell;
        this.lull = lull;
        this.position = position;
        this.clock = clock;
        this.clients = clients;
        this.prepare = prepare;
        this.onWake = onWake;
        this.isTimerDue = isTimerDue;
        this.lastWakeNs = clock.nanoTime() - MIN_WAKE_INTERVAL_NS;
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            wait.reset();
            if (lull.isOn())
            {
                onWorkInLull(workCount);
            }
        }
        else if (clients.arePatient.getAsBoolean())
        {
            parking.idlePatiently();
            return;
        }
        parking.idle(workCount);
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void reset()
    {
        wait.reset();
        parking.reset();
    }

    @Override
    public String alias()
    {
        return "doorbell";
    }

    /** Call it after the thread has ended. */
    @Override
    public void close()
    {
        wait.reset();
        lull.end();
    }

    /** The first messages do not wait for the system calls that end a lull. */
    private void onWorkInLull(final int workCount)
    {
        lull.work();
        final long nowNs = clock.nanoTime();
        if (!hasMessage)
        {
            hasMessage = lullPosition != position.getAsLong();
            firstMessageNs = nowNs;
        }
        isWakeDue = true;
        workSinceWake += workCount;
        if (workSinceWake >= LULL_ENDING_WORK || nowNs - firstMessageNs >= LULL_ENDING_NS)
        {
            lull.end();
        }
    }

    private void sleep(final long silenceNs, final long parkNs)
    {
        if (silenceNs < LULL_SILENCE_NS)
        {
            lull.end();
        }
        else if (wait.isSettled() && !lull.isOn())
        {
            workSinceWake = 0;
            hasMessage = false;
            lullPosition = position.getAsLong();
            lull.begin();
        }
        if (isWakeDue && clock.nanoTime() - lastWakeNs >= MIN_WAKE_INTERVAL_NS)
        {
            isWakeDue = false;
            workSinceWake = 0;
            lastWakeNs = clock.nanoTime();
            lull.wakeAll();
        }
        if (lull.isOn() && wait.isSettled() && clients.sessions.getAsLong() > 0)
        {
            prepare.run();
        }

        if (silenceNs >= DOORBELL_SILENCE_NS && !isTimerDue.test(2 * MAX_WAIT_MS) &&
            wait.tryIdle(doorbell, MAX_WAIT_MS))
        {
            onWake.run();
        }
        else
        {
            wait.reset();
            lull.end();
            doorbell.park(parkNs);
        }
    }
}
