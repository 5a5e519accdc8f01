package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.client.internal.lowlatency.session.SourceCheck;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.session.BrokerSession;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs calls at any replica without blocking, with timeouts within which a failover is only a delay. */
public final class FailoverCalls
{
    /** RocketMQ's clients wait 5 s for an offset. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);
    /** An absence of this length is no failover. Consumers query queue after queue, so a wait delays other brokers. */
    private static final long OUTAGE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long OUTAGE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RETRY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int MAX_WAITING = 32 * 1024;

    private final Connection connection;
    private final NanoClock clock;
    private final CallSession calls;
    private final SourceCheck source;
    private long lastOpenNs;

    public FailoverCalls(final ClientContext context, final String brokerName, final Runnable onOpen)
    {
        clock = context.nanoClock();
        calls = new CallSession(context, brokerName, Connection.ANY_REPLICA, onOpen,
            (ended) -> ended.calls().expire(clock.nanoTime(), ended.explanation()));
        connection = calls.connection();
        lastOpenNs = clock.nanoTime();
        source = new SourceCheck(connection, lastOpenNs).needsMaster();
    }

    /** Whether a call that has failed so can succeed later. */
    public static boolean isTemporary(final ErrorCode code)
    {
        return Retry.OUTAGE.covers(code) || ErrorCode.LIMIT_REACHED == code;
    }

    public BrokerSession session()
    {
        return connection.session();
    }

    /** The replica that the session is open with; null if there is none. */
    public BrokerInfo replica()
    {
        return session().isOpen() ? connection.broker() : null;
    }

    /** Whether groups at that replica may be missing new messages. */
    public SourceCheck source()
    {
        return source;
    }

    public Namespace namespace()
    {
        return connection.namespace();
    }

    public void close()
    {
        connection.close();
    }

    /** @param onDone gets a supplier that returns the value of the call, or throws its failure. */
    public <T> void start(final Supplier<Call<T>> attempt, final Consumer<Supplier<T>> onDone)
    {
        if (connection.calls().waitingCount() >= MAX_WAITING)
        {
            onDone.accept(() ->
            {
                throw new PerigeeException(ErrorCode.LIMIT_REACHED, MAX_WAITING + " requests wait for the broker");
            });
            return;
        }
        final boolean isOutage = !session().isOpen() && clock.nanoTime() - lastOpenNs > OUTAGE_NS;
        connection.calls().start(attempt, Retry.FAILOVER, RETRY_PAUSE_NS, isOutage ? OUTAGE_TIMEOUT_NS : TIMEOUT_NS)
            .whenDone((call) -> onDone.accept(() -> call.result().get()));
    }

    public int poll(final long nowNs)
    {
        final int workCount = calls.poll(nowNs);
        lastOpenNs = session().isOpen() ? nowNs : lastOpenNs;
        if (source.isDue(nowNs))
        {
            source.check(session(), session().isOpen(), nowNs);
        }
        return workCount + connection.calls().expire(nowNs, connection.explanation());
    }
}
