package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.IdleStrategy;

import java.time.Duration;

/**
 * Bounds the wait of a method that blocks. Such methods poll in their caller's thread.
 */
public final class Deadline
{
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final ClientContext context;
    private final IdleStrategy idleStrategy;
    private final long deadlineNs;

    public Deadline(final ClientContext context, final Duration timeout)
    {
        this(context, nanos(timeout));
    }

    public Deadline(final ClientContext context, final long timeoutNs)
    {
        this.context = context;
        this.idleStrategy = context.idleStrategy().get();
        this.deadlineNs = context.nanoClock().nanoTime() + timeoutNs;
    }

    /** The close of the client ends each wait. */
    public boolean isOver()
    {
        return context.nanoClock().nanoTime() - deadlineNs >= 0 || context.monitor().isClosed();
    }

    public void idle(final int workCount)
    {
        idleStrategy.idle(workCount);
    }

    /**
     * Throw if the deadline is over, the thread is interrupted, or more time cannot help.
     *
     * @param code the last error, OK if none is known.
     */
    public void check(final ErrorCode code, final String explanation)
    {
        checkInterrupt();
        if (code.kind().endsWait() || isOver())
        {
            throw new PerigeeException(ErrorCode.OK == code ? ErrorCode.BROKER_UNREACHABLE : code, explanation);
        }
    }

    /** Throw if the client is closed, or the thread is interrupted. Its flag stays set. */
    public void checkInterrupt()
    {
        if (context.monitor().isClosed())
        {
            throw new PerigeeException(ErrorCode.CLIENT_CLOSED, "");
        }
        if (Thread.currentThread().isInterrupted())
        {
            throw new PerigeeException(ErrorCode.INTERRUPTED, "", new InterruptedException());
        }
    }

    /** A timeout in nanoseconds, bounded so that it can be added to a time. */
    public static long nanos(final Duration timeout)
    {
        return timeout.compareTo(LONGEST) < 0 ? timeout.toNanos() : LONGEST.toNanos();
    }
}
