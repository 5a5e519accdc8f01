package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.session.NameServerQuery;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

import static io.perigee.client.ClientContext.ROUTE_INTERVAL;

/**
 * Asks for the routes of topics: the one that is due for the longest time is next, and new topics come first. A few
 * topics are queried one after the other. Of many, several are queried at once, or the first sends would time out.
 */
public final class RouteQueries implements TopicRoutes
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Between two queries for a topic whose route is about to change. */
    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int TOPICS_PER_LOOKUP = 32;
    private static final int MAX_LOOKUPS = 16;

    private final Map<String, Route> routes = new HashMap<>();
    /** All routes but the queried ones. */
    private final TreeSet<Route> schedule = new TreeSet<>(
        Comparator.<Route>comparingLong((route) -> route.dueNs).thenComparingLong((route) -> route.number));
    private final List<Lookup> lookups = new ArrayList<>();
    private final ClientContext context;
    private final Namespace namespace;
    private final Listener listener;
    private final NanoClock clock;
    private final long startNs;
    private final long intervalNs;
    private Lookup lastAnswered;
    /** Null while the schedule is empty. */
    private Route first;
    private long addedCount;

    public RouteQueries(final ClientContext context, final Listener listener)
    {
        this.context = context;
        this.namespace = Namespace.of(context);
        this.listener = listener;
        this.clock = context.nanoClock();
        this.startNs = clock.nanoTime();
        this.intervalNs = context.get(ROUTE_INTERVAL);
        lastAnswered = new Lookup();
        lookups.add(lastAnswered);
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
            if (lookups.size() < MAX_LOOKUPS && routes.size() > lookups.size() * TOPICS_PER_LOOKUP)
            {
                lookups.add(new Lookup());
            }
        }
    }

    @Override
    public void remove(final String topic)
    {
        final Route route = routes.remove(topic);
        if (null != route && null != route.lookup)
        {
            route.lookup.close();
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
            if (null == route.lookup)
            {
                schedule(route, Math.min(route.dueNs, route.answeredNs + MIN_PAUSE_NS));
            }
        }
    }

    @Override
    public int poll()
    {
        final long nowNs = clock.nanoTime();
        int workCount = 0;
        for (int i = 0; i < lookups.size(); i++)
        {
            workCount += lookups.get(i).poll(nowNs);
        }
        return workCount;
    }

    @Override
    public String nameServers()
    {
        return lastAnswered.query.servers();
    }

    @Override
    public void close()
    {
        lookups.forEach(Lookup::close);
        routes.clear();
        schedule.clear();
        first = null;
    }

    private void onAnswer(final Route route, final NameServerQuery<BrokerInfo> query, final long elapsedNs)
    {
        final ErrorCode code = query.result();
        final boolean isPartial = query.isPartial() || ErrorCode.ROUTE_INCOMPLETE == code;
        if (isPartial)
        {
            route.pauseNs = route.isPartial ? Math.min(RETRY_NS, route.pauseNs * 5 / 4) : MIN_PAUSE_NS;
        }
        else
        {
            // The first route of a new topic may lack brokers, and a broker that has just left is often back soon.
            final boolean hasLeft = query.brokers().stream().anyMatch((broker) ->
                broker.isAway() && !route.brokers.getOrDefault(broker.name(), broker).isAway());
            route.pauseNs = ErrorCode.OK == code && !hasLeft ?
                Math.min(intervalNs, Math.max(RETRY_NS, route.pauseNs * 5 / 4)) : RETRY_NS;
        }
        route.isPartial = isPartial;
        route.answeredNs = elapsedNs;
        schedule(route, elapsedNs + (route.isStale ? MIN_PAUSE_NS : route.pauseNs));

        if (!isPartial && (ErrorCode.OK == code || ErrorCode.TOPIC_NOT_FOUND == code))
        {
            route.brokers.clear();
        }
        BrokerInfo.onePerName(query.brokers()).forEach((broker) -> route.brokers.put(broker.name(), broker));
        if (isPartial)
        {
            listener.onPartialRoute(route.topic, List.copyOf(route.brokers.values()));
            return;
        }
        listener.onRoute(route.topic, ErrorCode.OK == code ? List.copyOf(route.brokers.values()) : List.of(), code);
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

    /** Queries one route at a time. */
    private final class Lookup
    {
        private final NameServerQuery<BrokerInfo> query = Sessions.newQuery(context, RouteScope.REPLICAS);
        /** Null while no query is pending. */
        private Route queried;

        private int poll(final long nowNs)
        {
            final long elapsedNs = nowNs - startNs;
            if (null == queried && null != first && first.dueNs <= elapsedNs)
            {
                queried = first;
                unschedule(queried);
                queried.lookup = this;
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
                route.lookup = null;
                lastAnswered = this;
                onAnswer(route, query, elapsedNs);
            }
            return workCount;
        }

        /** The route is not followed any more. */
        private void close()
        {
            queried = null;
            query.close();
        }
    }

    /** A topic, its brokers, and when to ask for it. Times count from the start. */
    private static final class Route
    {
        private final Map<String, BrokerInfo> brokers = new TreeMap<>();
        private final String topic;
        private final long number;
        /** The lookup that queries it now; null while it is in the schedule. */
        private Lookup lookup;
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
    }
}
