package io.perigee.gateway.session;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.admin.CallSession;
import io.perigee.client.internal.session.Call;
import io.perigee.client.internal.session.Connection;
import io.perigee.client.internal.session.PendingCall;
import io.perigee.client.internal.session.Retry;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs calls with the gateway's timeouts, within which a failover is only a delay, and completes their futures. */
final class FutureCalls
{
    /** RocketMQ's clients wait 5 s for an offset. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);
    /** An absence of this length is no failover. Consumers query queue after queue, so a wait delays other brokers. */
    private static final long OUTAGE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long OUTAGE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RETRY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int MAX_WAITING = 32 * 1024;

    final Connection connection;

    private final NanoClock clock;
    private final CallSession session;
    private long lastOpenNs;

    FutureCalls(final ClientContext context, final String brokerName, final Runnable onOpen)
    {
        clock = context.nanoClock();
        session = new CallSession(context, brokerName, Connection.ANY_REPLICA, onOpen,
            (ended) -> ended.calls().expire(clock.nanoTime(), ended.explanation()));
        connection = session.connection();
        lastOpenNs = clock.nanoTime();
    }

    <T> CompletableFuture<T> run(final Supplier<Call<T>> attempt)
    {
        if (connection.calls().waitingCount() >= MAX_WAITING)
        {
            return CompletableFuture.failedFuture(
                new PerigeeException(ErrorCode.LIMIT_REACHED, MAX_WAITING + " requests wait for the broker"));
        }
        final boolean isOutage = !connection.session().isOpen() && clock.nanoTime() - lastOpenNs > OUTAGE_NS;
        final CompletableFuture<PendingCall<T>> done = new CompletableFuture<>();
        connection.calls().start(attempt, Retry.FAILOVER, RETRY_PAUSE_NS, isOutage ? OUTAGE_TIMEOUT_NS : TIMEOUT_NS)
            .whenDone(done::complete);
        return done.thenApply((call) -> call.result().get());
    }

    int poll(final long nowNs)
    {
        final int workCount = session.poll(nowNs);
        lastOpenNs = connection.session().isOpen() ? nowNs : lastOpenNs;
        return workCount + connection.calls().expire(nowNs, connection.explanation());
    }
}
