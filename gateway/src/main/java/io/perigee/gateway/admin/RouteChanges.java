package io.perigee.gateway.admin;

import io.perigee.client.BrokerInfo;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;

import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Delays a response until the NameServers show its change. A client would keep the former route for 30 s. */
final class RouteChanges
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_MS = 5;

    private final Loop loop;
    private final Cluster cluster;

    RouteChanges(final Loop loop, final Cluster cluster)
    {
        this.loop = loop;
        this.cluster = cluster;
    }

    /** @param isExpected gets the broker's part of the route, or null. */
    void await(final Broker broker, final String topic, final Predicate<BrokerInfo> isExpected, final Runnable then)
    {
        final long startNs = loop.nowNs();
        poll(broker, topic, isExpected.or((route) -> loop.nowNs() - startNs > TIMEOUT_NS), then);
    }

    private void poll(final Broker broker, final String topic, final Predicate<BrokerInfo> isDone, final Runnable then)
    {
        cluster.routeSoFar(topic, (code, route) ->
        {
            if (isDone.test(route.stream().filter((info) -> info.name().equals(broker.name())).findAny().orElse(null)))
            {
                then.run();
            }
            else
            {
                loop.after(PAUSE_MS, () -> poll(broker, topic, isDone, then));
            }
        });
    }
}
