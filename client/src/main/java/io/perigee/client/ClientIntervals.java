package io.perigee.client;

import io.perigee.settings.Setting;

/**
 * The old constants and accessors for the client's timeouts and intervals. They exist so that code written for version
 * 0.1 still compiles.
 *
 * @param <C> the type of the client context that implements this interface.
 * @deprecated use {@code get} and {@code set} with the settings of {@link ClientContext}.
 */
@Deprecated(since = "0.2")
@SuppressWarnings("checkstyle:MissingJavadocMethod")
public interface ClientIntervals<C extends ClientIntervals<C>>
{
    String HOLD_PROP_NAME = "perigee.client.hold";
    long HOLD_DEFAULT_NS = 15_000_000_000L;
    String KEEP_ALIVE_INTERVAL_PROP_NAME = "perigee.client.keepalive.interval";
    long KEEP_ALIVE_INTERVAL_DEFAULT_NS = 300_000_000L;
    String SESSION_TIMEOUT_PROP_NAME = "perigee.client.session.timeout";
    long SESSION_TIMEOUT_DEFAULT_NS = 5_000_000_000L;
    String CONNECT_TIMEOUT_PROP_NAME = "perigee.client.session.connect.timeout";
    long CONNECT_TIMEOUT_DEFAULT_NS = 4_000_000_000L;
    String NAMESERVER_TIMEOUT_PROP_NAME = "perigee.client.nameserver.timeout";
    long NAMESERVER_TIMEOUT_DEFAULT_NS = 1_800_000_000L;
    String NAMESERVER_RESEND_PROP_NAME = "perigee.client.nameserver.resend";
    long NAMESERVER_RESEND_DEFAULT_NS = 200_000_000L;
    String RECONNECT_MIN_PROP_NAME = "perigee.client.reconnect.min";
    long RECONNECT_MIN_DEFAULT_NS = 100_000_000L;
    String RECONNECT_MAX_PROP_NAME = "perigee.client.reconnect.max";
    long RECONNECT_MAX_DEFAULT_NS = 2_000_000_000L;
    String COMMIT_INTERVAL_PROP_NAME = "perigee.client.commit.interval";
    long COMMIT_INTERVAL_DEFAULT_NS = 500_000_000L;
    String CLOSE_TIMEOUT_PROP_NAME = "perigee.client.close.timeout";
    long CLOSE_TIMEOUT_DEFAULT_NS = 2_000_000_000L;

    long holdNs();

    default C holdNs(final long valueNs)
    {
        return setInterval(ClientContext.LONG_POLL, valueNs);
    }

    long keepAliveIntervalNs();

    default C keepAliveIntervalNs(final long valueNs)
    {
        return setInterval(ClientContext.KEEP_ALIVE_INTERVAL, valueNs);
    }

    long sessionTimeoutNs();

    default C sessionTimeoutNs(final long valueNs)
    {
        return setInterval(ClientContext.SESSION_TIMEOUT, valueNs);
    }

    long connectTimeoutNs();

    default C connectTimeoutNs(final long valueNs)
    {
        return setInterval(ClientContext.CONNECT_TIMEOUT, valueNs);
    }

    long nameServerTimeoutNs();

    default C nameServerTimeoutNs(final long valueNs)
    {
        return setInterval(ClientContext.NAMESERVER_TIMEOUT, valueNs);
    }

    long nameServerResendNs();

    default C nameServerResendNs(final long valueNs)
    {
        return setInterval(ClientContext.NAMESERVER_RESEND, valueNs);
    }

    long reconnectMinNs();

    default C reconnectMinNs(final long valueNs)
    {
        return setInterval(ClientContext.RECONNECT_MIN, valueNs);
    }

    long reconnectMaxNs();

    default C reconnectMaxNs(final long valueNs)
    {
        return setInterval(ClientContext.RECONNECT_MAX, valueNs);
    }

    long commitIntervalNs();

    default C commitIntervalNs(final long valueNs)
    {
        return setInterval(ClientContext.COMMIT_INTERVAL, valueNs);
    }

    long closeTimeoutNs();

    default C closeTimeoutNs(final long valueNs)
    {
        return setInterval(ClientContext.CLOSE_TIMEOUT, valueNs);
    }

    @SuppressWarnings("unchecked")
    private C setInterval(final Setting<Long> setting, final long valueNs)
    {
        return (C)((ClientContext)this).set(setting, valueNs);
    }
}
