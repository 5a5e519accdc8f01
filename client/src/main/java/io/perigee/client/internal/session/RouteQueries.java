package io.perigee.client.internal.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.session.NameServerQuery;
import org.agrona.concurrent.NanoClock;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

import static io.perigee.client.ClientContext.ROUTE_INTERVAL;

/**
 * Asks for the routes of topics, one after the other: the one that is due for the longest time is next. New
 * topics come first.
 */
public final class RouteQueries implements TopicRoutes
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Between two queries for a topic whose route is about to change. */
    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Map<String, Route> routes = new HashMap<>();
    /** All routes but the queried one. */
    private final TreeSet<Route> schedule = new TreeSet<>(
        Comparator.<Route>comparingLong((route) -> route.dueNs).thenComparingLong((route) -> route.number));
    private final NameServerQuery<BrokerInfo> query;
    private final Namespace namespace;
    private final Listener listener;
    private final NanoClock clock;
    private final long startNs;
    private final long intervalNs;
    private Route queried;
    /** Null while the schedule is empty. */
    private Route first;
    private long addedCount;

    public RouteQueries(final ClientContext context, final Listener listener)
    {
        this.query = Sessions.newQuery(context, RouteScope.REPLICAS);
        this.namespace = Namespace.of(context);
        this.listener = listener;
        this.clock = context.nanoClock();
        this.startNs = clock.nanoTime();
        this.intervalNs = context.get(ROUTE_INTERVAL);
    }

    @Override
    public void add(final String topic)
    {
        if (routes.containsKey(topic))
        {
            refresh(topic);
        }
        else
        {
            final Route route = new Route(topic, addedCount++, intervalNs);
            routes.put(topic, route);
            schedule(route, 0);
        }
    }

    @Override
    public void remove(final String topic)
    {
        final Route route = routes.remove(topic);
        if (null != route && route == queried)
        {
            queried = null;
            query.close();
        }
        else if (null != route)
        {
            unschedule(route);
        }
    }

    @Override
    public void refresh(final String topic)
    {
        final Route route = routes.get(topic);
        if (null != route)
        {
            route.pauseNs = Math.min(route.pauseNs, RETRY_NS);
            route.isStale = true;
            if (route != queried)
            {
                schedule(route, Math.min(route.dueNs, route.answeredNs + MIN_PAUSE_NS));
            }
        }
    }

    @Override
    public void forget(final String topic, final String brokerName)
    {
        final Route route = routes.get(topic);
        if (null != route)
        {
            route.brokers.remove(brokerName);
            route.lackingSinceNs.remove(brokerName);
        }
    }

    @Override
    public int poll()
    {
        final long nowNs = clock.nanoTime();
        final long elapsedNs = nowNs - startNs;
        if (null == queried && null != first && first.dueNs <= elapsedNs)
        {
            queried = first;
            unschedule(queried);
            queried.isStale = false;
            query.begin(namespace.qualify(queried.topic), nowNs);
        }
        if (null == queried)
        {
            return 0;
        }

        final int workCount = query.poll(nowNs);
        if (!query.isPending())
        {
            final Route route = queried;
            queried = null;
            onAnswer(route, query.result(), elapsedNs);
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
        routes.clear();
        schedule.clear();
        queried = null;
        first = null;
    }

    private void onAnswer(final Route route, final ErrorCode code, final long elapsedNs)
    {
        final boolean isPartial = query.isPartial() || ErrorCode.ROUTE_INCOMPLETE == code;
        if (isPartial)
        {
            route.pauseNs = route.isPartial ? Math.min(RETRY_NS, route.pauseNs * 5 / 4) : MIN_PAUSE_NS;
        }
        else
        {
            // The first route of a new topic, or from an older NameServer after its restart, may lack brokers.
            route.pauseNs = ErrorCode.OK == code ?
                Math.min(intervalNs, Math.max(RETRY_NS, route.pauseNs * 5 / 4)) : RETRY_NS;
        }
        route.isPartial = isPartial;
        route.answeredNs = elapsedNs;
        schedule(route, elapsedNs + (route.isStale ? MIN_PAUSE_NS : route.pauseNs));

        BrokerInfo.onePerName(query.brokers()).forEach(route::add);
        if (isPartial)
        {
            listener.onPartialRoute(route.topic, List.copyOf(route.brokers.values()));
            return;
        }
        if (ErrorCode.OK == code || ErrorCode.TOPIC_NOT_FOUND == code)
        {
            route.brokers.keySet().removeIf((name) -> isGone(route, name, elapsedNs));
            route.lackingSinceNs.keySet().retainAll(route.brokers.keySet());
        }
        listener.onRoute(route.topic, ErrorCode.OK == code ? List.copyOf(route.brokers.values()) : List.of(), code);
    }

    private boolean isGone(final Route route, final String brokerName, final long elapsedNs)
    {
        return query.brokers().stream().noneMatch((broker) -> brokerName.equals(broker.name())) &&
            elapsedNs - route.lackingSinceNs.computeIfAbsent(brokerName, (name) -> elapsedNs) >= intervalNs;
    }

    private void schedule(final Route route, final long dueNs)
    {
        schedule.remove(route);
        route.dueNs = dueNs;
        schedule.add(route);
        first = schedule.first();
    }

    private void unschedule(final Route route)
    {
        schedule.remove(route);
        first = schedule.isEmpty() ? null : schedule.first();
    }

    /** A topic, its brokers, and when to ask for it. Times count from the start. */
    private static final class Route
    {
        private final Map<String, BrokerInfo> brokers = new TreeMap<>();
        private final Map<String, Long> lackingSinceNs = new HashMap<>();
        private final String topic;
        private final long number;
        private long dueNs;
        private long answeredNs;
        private long pauseNs;
        private boolean isPartial;
        /** Whether it may have changed since the last query began. */
        private boolean isStale;

        private Route(final String topic, final long number, final long pauseNs)
        {
            this.topic = topic;
            this.number = number;
            this.pauseNs = pauseNs;
        }

        private void add(final BrokerInfo broker)
        {
            brokers.put(broker.name(), broker);
            lackingSinceNs.remove(broker.name());
        }
    }
}
