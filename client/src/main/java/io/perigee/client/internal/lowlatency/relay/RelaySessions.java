package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.admin.CallSession;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.session.SessionHandshake;

import java.util.function.Consumer;
import java.util.function.Function;

/** The sessions of a {@link RelayStartup}, which carry one call at a time. The source connects at its first call. */
final class RelaySessions implements AutoCloseable
{
    /** The reason why the startup has failed; null while it has not. */
    RelayFault failure;

    private final RelaySetup setup;
    private final CallSession target;
    private CallSession source;
    private PendingCall<?> call;

    RelaySessions(final RelaySetup setup)
    {
        this.setup = setup;
        target = new CallSession(setup.target(), setup.targetBroker(), Connection.MASTER, () -> {}, (ended) -> {});
    }

    int poll(final long nowNs)
    {
        return target.poll(nowNs) + (null == source ? 0 : source.poll(nowNs));
    }

    boolean isIdle()
    {
        return null == call;
    }

    /** @param next gets the result, unless the call fails. */
    <T> void atTarget(final Function<Connection, Call<T>> attempt, final Consumer<T> next)
    {
        start(target, attempt, next);
    }

    /** @param next gets the result, unless the call fails. */
    <T> void atSource(final Function<Connection, Call<T>> attempt, final Consumer<T> next)
    {
        if (null == source)
        {
            source =
                new CallSession(setup.source(), setup.sourceBroker(), Connection.ANY_REPLICA, () -> {}, (it) -> {});
        }
        start(source, attempt, next);
    }

    /** Valid after a call at the source. */
    SessionHandshake sourceHandshake()
    {
        return source.connection().session().handshake();
    }

    /** The reason why a session waits for its broker; null if there is none. */
    RelayFault fault()
    {
        final CallSession session = null != source && !source.connection().session().isOpen() ? source : target;
        return faultAt(session, session.connection().fault(), session.connection().explanation());
    }

    @Override
    public void close()
    {
        target.connection().close();
        if (null != source)
        {
            source.connection().close();
        }
    }

    private RelayFault faultAt(final CallSession session, final ErrorCode code, final String detail)
    {
        return source == session ? RelayFault.atSource(setup, code, detail) : RelayFault.atTarget(setup, code, detail);
    }

    private <T> void start(
        final CallSession session, final Function<Connection, Call<T>> attempt, final Consumer<T> next)
    {
        final Connection connection = session.connection();
        final PendingCall<T> started = connection.calls().start(() -> attempt.apply(connection), Retry.NEVER, 0, 0);
        call = started;
        started.whenDone((done) ->
        {
            call = null;
            try
            {
                next.accept(done.result().get());
            }
            catch (final PerigeeException ex)
            {
                failure = faultAt(session, ex.code(), ex.getMessage());
            }
        });
    }
}
