package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Checks once that all topics of a subscription are at one broker and at no other. */
public final class SoleBroker implements TopicRoutes.Listener
{
    private final TopicRoutes routes;
    private final Set<String> unknownTopics = new HashSet<>();
    private final Set<String> brokers = new TreeSet<>();
    private ErrorCode fault = ErrorCode.OK;

    public SoleBroker(final ClientContext context, final List<TopicFilter> topics)
    {
        routes = new RouteQueries(context, this);
        for (final TopicFilter topic : topics)
        {
            unknownTopics.add(topic.name());
            routes.add(topic.name());
        }
    }

    /** Returns whether the routes of all topics are known. */
    public boolean poll()
    {
        routes.poll();
        return unknownTopics.isEmpty();
    }

    /** Names of the brokers that are known to have one of the topics. */
    public Set<String> brokers()
    {
        return brokers;
    }

    /** Why the last query has brought no route; OK if it has. */
    ErrorCode fault()
    {
        return fault;
    }

    public void close()
    {
        routes.close();
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> route, final ErrorCode code)
    {
        // The route of a new topic may be late. The broker reports a topic that does not exist.
        fault = ErrorCode.TOPIC_NOT_FOUND == code ? ErrorCode.ROUTE_INCOMPLETE : code;
        if (ErrorCode.OK == code)
        {
            route.forEach((broker) -> brokers.add(broker.name()));
            unknownTopics.remove(topic);
            routes.remove(topic);
        }
    }
}
