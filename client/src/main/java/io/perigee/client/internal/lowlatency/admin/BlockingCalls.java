package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.Guard;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Awaits calls by polling their session in the caller's thread. Threads that share a session have one of these each,
 * and poll for each other.
 */
final class BlockingCalls
{
    private static final long BUSY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int DONE = -1;

    final Connection connection;
    final CallGuard use;
    Duration timeout = Admin.TIMEOUT_DEFAULT;

    private final ClientContext context;
    private final CallSession session;
    private final Guard guard;

    BlockingCalls(final ClientContext context, final CallSession session, final CallGuard use, final Guard guard)
    {
        this.context = context;
        this.session = session;
        this.connection = session.connection();
        this.use = use;
        this.guard = guard;
    }

    <T> PendingCall<T> start(final Call<T> call, final Retry retry, final long pauseNs)
    {
        return guard.run(() -> connection.calls().start(() -> call, retry, pauseNs, Deadline.nanos(timeout)));
    }

    <T> PendingCall<T> start(final Call<T> call)
    {
        return start(call, Retry.BUSY, BUSY_PAUSE_NS);
    }

    /** Await a call, and throw its refusal, with the texts of {@link Result#about} and {@link Result#ifDenied}. */
    <T> T get(final Call<T> call, final String subject, final String need)
    {
        return await(start(call)).ifDenied(need).about(subject).get();
    }

    /** The timeout applies to each answer. */
    <T> Result<T> await(final PendingCall<T> call)
    {
        try
        {
            while (!guard.run(call::isDone))
            {
                final int answerCount = guard.run(call::answerCount);
                pollUntil(() -> call.isDone() || answerCount != call.answerCount());
            }
            return call.result();
        }
        finally
        {
            cancel(call);
        }
    }

    /** A change that has failed for its caller must not be written by a later call. */
    void cancel(final PendingCall<?> call)
    {
        guard.run(() -> connection.calls().cancel(call));
    }

    void pollUntil(final BooleanSupplier isDone)
    {
        final Deadline deadline = guard.run(this::beginWait);
        int workCount;
        while (DONE != (workCount = guard.run(() -> step(isDone, deadline))))
        {
            deadline.idle(workCount);
        }
    }

    int poll()
    {
        final long outer = use.enter();
        try
        {
            if (use.isClientClosed() || connection.isClosed())
            {
                close();
                return 0;
            }
            return session.poll(context.nanoClock().nanoTime());
        }
        finally
        {
            use.leave(outer);
        }
    }

    void close()
    {
        final long outer = use.enter();
        try
        {
            if (!connection.isClosed())
            {
                connection.close();
                use.close();
            }
            connection.calls().failAll(ErrorCode.CLIENT_CLOSED, use.isClientClosed() ? "" : "the admin was closed");
        }
        finally
        {
            use.leave(outer);
        }
    }

    private Deadline beginWait()
    {
        if (connection.isClosed() && !use.isClientClosed())
        {
            throw new IllegalStateException("the admin is closed");
        }
        // Another thread that waits for a session still has to report the fault.
        if (Guard.NONE == guard || connection.calls().waitingCount() <= 1)
        {
            connection.clearFault();
        }
        return new Deadline(context, timeout);
    }

    private int step(final BooleanSupplier isDone, final Deadline deadline)
    {
        final int workCount = poll();
        if (isDone.getAsBoolean())
        {
            return DONE;
        }
        connection.check(deadline);
        return workCount;
    }
}
