package io.perigee.client.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

import static io.perigee.client.ClientContext.ROUTE_INTERVAL;

/**
 * Asks for the routes of topics, one after the other: the one that is due for the longest time is next.
 */
public final class RouteQueries implements TopicRoutes
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final PriorityQueue<Route> routes = new PriorityQueue<>(Comparator.comparingLong(Route::dueNs));
    private final NameServerQuery query;
    private final Listener listener;
    private final NanoClock clock;
    private final long startNs;
    private final long intervalNs;
    private Route queried;

    public RouteQueries(final ClientContext context, final Listener listener)
    {
        this.query = new NameServerQuery(context).withSlaves();
        this.listener = listener;
        this.clock = context.nanoClock();
        this.startNs = clock.nanoTime();
        this.intervalNs = context.get(ROUTE_INTERVAL);
    }

    @Override
    public void add(final String topic)
    {
        routes.add(new Route(topic, 0, intervalNs));
    }

    @Override
    public int poll()
    {
        final long nowNs = clock.nanoTime();
        final long elapsedNs = nowNs - startNs;
        if (null == queried && !routes.isEmpty() && routes.peek().dueNs <= elapsedNs)
        {
            queried = routes.poll();
            query.begin(queried.topic, nowNs);
        }
        if (null == queried)
        {
            return 0;
        }

        final int workCount = query.poll(nowNs);
        if (!query.isPending())
        {
            final ErrorCode code = query.result();
            // The first route of a new topic, or from a restarted NameServer, may lack brokers.
            final long pauseNs = ErrorCode.OK == code ? Math.min(intervalNs, queried.pauseNs * 5 / 4) : RETRY_NS;
            routes.add(new Route(queried.topic, elapsedNs + pauseNs, pauseNs));
            final String topic = queried.topic;
            queried = null;
            listener.onRoute(topic, ErrorCode.OK == code ? BrokerInfo.onePerName(query.brokers()) : List.of(), code);
        }
        return workCount;
    }

    @Override
    public String nameServers()
    {
        return query.servers();
    }

    @Override
    public void close()
    {
        query.close();
    }

    /**
     * A topic and when to ask for it.
     *
     * @param topic   name of the topic.
     * @param dueNs   since the start.
     * @param pauseNs since the last query.
     */
    private record Route(String topic, long dueNs, long pauseNs)
    {
    }
}
