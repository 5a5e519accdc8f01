package io.perigee.server.metrics;

import io.perigee.gateway.GatewayStatus;

import java.util.List;

/**
 * The metrics of a gateway.
 */
public final class GatewayMetrics
{
    private GatewayMetrics()
    {
    }

    public static void write(final MetricsWriter out, final GatewayStatus status)
    {
        out.metric("perigee_gateway_brokers", "Brokers that have a port.").series().value(status.brokerCount());
        out.metric("perigee_gateway_stale", "1 while the consumers of a broker may be missing new messages.");
        status.isStale().forEach((broker, isStale) -> out.series().label("broker", broker).value(isStale ? 1 : 0));
        out.metric("perigee_gateway_broker_away", "1 while a broker does not answer, and its requests are refused.");
        status.isAway().forEach((broker, isAway) -> out.series().label("broker", broker).value(isAway ? 1 : 0));
        out.metric("perigee_gateway_connections", "Connections of RocketMQ clients.").series()
            .value(status.connectionCount());
        out.metric("perigee_gateway_requests_total", "Requests of RocketMQ clients.").series()
            .value(status.requestCount());
        out.metric("perigee_gateway_oneway_refused_total", "Refused one-way requests, of which clients do not learn.");
        status.oneWayRefusals().forEach((kind, count) -> out.series().label("kind", kind).value(count.longValue()));
        out.metric("perigee_gateway_oneway_waiting", "One-way sends that wait for a broker in the gateway's memory.");
        status.oneWayWaiting().forEach((broker, count) -> out.series().label("broker", broker).value(count.intValue()));
        writeGroups(out.metric("perigee_gateway_producers", "RocketMQ producers of a group."), status.producers());
        writeGroups(out.metric("perigee_gateway_consumers", "RocketMQ consumers of a group."), status.consumers());
    }

    private static void writeGroups(final MetricsWriter out, final List<GatewayStatus.Group> groups)
    {
        for (final GatewayStatus.Group group : groups)
        {
            out.series().label("broker", group.broker()).label("group", group.name()).value(group.memberCount());
        }
    }
}
