package io.perigee.gateway.cluster;

import io.perigee.client.Admin;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Lends the {@link Admin} of a broker to a worker for one blocking call after the other. Between calls the loop keeps
 * its session alive. The owners of calls take turns.
 */
final class AdminCalls
{
    private static final int MAX_WAITING = 1024;
    /** No client waits longer for its response. */
    private static final long MAX_WAIT_NS = SECONDS.toNanos(10);
    private static final long POLL_INTERVAL_MS = 100;

    /** By owner. The first call of the first one is running. */
    private final Map<Object, ArrayDeque<Runnable>> calls = new LinkedHashMap<>();
    private final Budget budget = new Budget(MAX_WAITING);
    private final Loop loop;
    private final Admin admin;

    AdminCalls(final Loop loop, final Admin admin)
    {
        this.loop = loop;
        this.admin = admin;
        loop.every(POLL_INTERVAL_MS, this::keepAlive);
        loop.onClose(admin::close);
    }

    <T> void add(final Object owner, final Function<Admin, T> call, final BiConsumer<T, RuntimeException> onDone)
    {
        if (!budget.hasRoom(owner))
        {
            onDone.accept(null, busy());
            return;
        }

        final long deadlineNs = loop.nowNs() + MAX_WAIT_NS;
        final boolean wasIdle = calls.isEmpty();
        budget.take(owner, 1);
        calls.computeIfAbsent(owner, (key) -> new ArrayDeque<>()).add(() -> run(call, onDone, deadlineNs));
        if (wasIdle)
        {
            startFirst();
        }
    }

    private <T> void run(
        final Function<Admin, T> call, final BiConsumer<T, RuntimeException> onDone, final long deadlineNs)
    {
        try
        {
            if (loop.nowNs() - deadlineNs > 0)
            {
                throw busy();
            }
            final T result = call.apply(admin);
            loop.execute(() -> onDone.accept(result, null));
        }
        catch (final RuntimeException ex)
        {
            loop.execute(() -> onDone.accept(null, ex));
        }
        finally
        {
            loop.execute(this::startNext);
        }
    }

    private void startNext()
    {
        final Object owner = calls.keySet().iterator().next();
        final ArrayDeque<Runnable> ofOwner = calls.remove(owner);
        ofOwner.remove();
        budget.take(owner, -1);
        if (!ofOwner.isEmpty())
        {
            calls.put(owner, ofOwner);
        }
        if (!calls.isEmpty())
        {
            startFirst();
        }
    }

    private void startFirst()
    {
        try
        {
            loop.workers().execute(calls.values().iterator().next().element());
        }
        catch (final RejectedExecutionException ex)
        {
            loop.after(POLL_INTERVAL_MS, this::startFirst);
        }
    }

    private void keepAlive()
    {
        if (calls.isEmpty())
        {
            admin.poll();
        }
    }

    private static Refusal busy()
    {
        return new Refusal(ResultCode.SYSTEM_BUSY, "Too many requests wait for the broker: try again later");
    }
}
