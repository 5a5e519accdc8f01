package io.perigee.server.metrics;

import io.perigee.client.internal.lowlatency.relay.RelayStatus;

import java.util.concurrent.TimeUnit;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * The metrics of an instance of a relay. All have a series from its start on, except for the lag in bytes, which no
 * alert uses.
 */
public final class RelayMetrics
{
    private static final long MAX_LEFT_MS = TimeUnit.DAYS.toMillis(36_500);

    private RelayMetrics()
    {
    }

    public static void write(
        final MetricsWriter out,
        final String relay,
        final RelayStatus status,
        final boolean hasFault,
        final long nowMs)
    {
        write(out.metric("perigee_relay_active", "1 at the instance that copies."),
            relay, RelayStatus.Role.ACTIVE == status.role() ? 1 : 0);
        write(out.metric("perigee_relay_fault", "1 while /health names a fault."),
            relay, hasFault ? 1 : 0);
        write(out.metric("perigee_relay_copied_total", "Messages that this instance has copied."),
            relay, status.copiedCount());
        write(out.metric("perigee_relay_returned_total", "Messages left out because they have come from the target."),
            relay, status.returnedCount());
        write(out.metric("perigee_relay_lag_seconds", "Age of the moment up to which all messages are copied."),
            relay, MILLISECONDS.toNanos(status.lagMs(nowMs)));
        write(out.metric("perigee_relay_lag_bytes", "Log of the source after the bookmark."), relay, status.lagBytes());
        write(out.metric("perigee_relay_retention_left_seconds", "Time until retention passes the bookmark."),
            relay, MILLISECONDS.toNanos(Math.min(MAX_LEFT_MS, status.retentionLeftMs(nowMs))));
    }

    private static void write(final MetricsWriter metric, final String relay, final long value)
    {
        if (value >= 0)
        {
            metric.series().label("relay", relay).value(value);
        }
    }
}
