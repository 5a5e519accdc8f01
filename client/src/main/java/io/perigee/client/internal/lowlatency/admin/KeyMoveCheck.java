package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.access.SystemTopics;

import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Refuses to add the broker of an admin to a topic that has last values. The queue of a key depends on all brokers of
 * its topic, so keys would move, and their old queues would keep outdated values. Only the other brokers can tell.
 */
public final class KeyMoveCheck implements TopicRoutes.Listener
{
    private final ClientContext context;
    private final BlockingCalls calls;
    /** Null until a NameServer has answered, or the query has failed. */
    private List<BrokerInfo> route;

    KeyMoveCheck(final ClientContext context, final BlockingCalls calls)
    {
        this.context = context;
        this.calls = calls;
    }

    /** Throws KEYS_WOULD_MOVE if the creation of a topic at a broker would move the keys of last values. */
    public static void checkCreation(final ClientContext context, final String broker, final String topic)
    {
        try (DefaultAdmin admin = new DefaultAdmin(context, broker, Connection.ANY_REPLICA, null))
        {
            admin.checkCreation(topic);
        }
    }

    /**
     * Whether a broker has last values whose keys can move. As at the broker, each former message counts. False if the
     * topic is missing or hidden.
     */
    public static boolean hasValues(final Admin admin, final String topic)
    {
        return mayMoveKeys(topic) && keepsValues(admin, topic) && isTrueIfVisible(() ->
            IntStream.range(0, admin.describeTopic(topic).queueCount())
            .anyMatch((queueId) -> admin.queueOffsets(topic, queueId).maxOffset() > 0));
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        route = brokers;
    }

    /** The route of a topic is partial while it is created at one broker after the other. */
    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> brokers)
    {
        route = brokers.isEmpty() ? null : brokers;
    }

    void checkCreation(final Admin own, final String topic)
    {
        if (mayMoveKeys(topic) && !exists(own, topic) && addsBroker(topic) && hasValuesElsewhere(topic))
        {
            throw refusal(topic);
        }
    }

    /** A broker that was removed from the cluster joins its topics when it is resumed. */
    void checkResumption(final Admin own)
    {
        // The resumption itself reports a missing right.
        final Result<Admin.Replica> replica = calls.await(calls.start(ReplicaCalls.replica(ReplicaAction.QUERY, 0)));
        if (ErrorCode.OK != replica.status() || !replica.get().obstacles().contains(Obstacle.REMOVED))
        {
            return;
        }
        for (final String topic : own.listTopics().stream().map(TopicInfo::name).toList())
        {
            if (mayMoveKeys(topic) && addsBroker(topic) && (hasValues(own, topic) || hasValuesElsewhere(topic)))
            {
                throw refusal(topic);
            }
        }
    }

    /** A broker that has lost the topic with its log is still in the route, so no key moves when it gets it again. */
    private boolean addsBroker(final String topic)
    {
        route = null;
        try (TopicRoutes routes = new RouteQueries(context, this))
        {
            // NameServers that are down must not stop the administration of a lone broker.
            final Deadline patience = new Deadline(context, Deadline.nanos(calls.timeout) / 2);
            routes.add(topic);
            calls.pollUntil(() ->
            {
                routes.poll();
                return null != route || patience.isOver();
            });
        }
        return null != route && !route.isEmpty() && route.stream().map(BrokerInfo::name).noneMatch(ownName()::equals);
    }

    /** One broker at which the topic keeps no last values answers for all, so that an away one is rarely needed. */
    private boolean hasValuesElsewhere(final String topic)
    {
        for (final BrokerInfo broker : route.stream().sorted(Comparator.comparing(BrokerInfo::isAway)).toList())
        {
            try (Admin other = new DefaultAdmin(context, broker.name(), Connection.ANY_REPLICA, null))
            {
                if (!keepsValues(other.timeout(calls.timeout), topic))
                {
                    return false;
                }
                if (hasValues(other, topic))
                {
                    return true;
                }
            }
        }
        return false;
    }

    /** No client chooses a broker by key in the topics that start with '%', or in those of gateways and relays. */
    private static boolean mayMoveKeys(final String topic)
    {
        return !topic.startsWith("%") && !SystemTopics.GATEWAY.equals(topic) &&
            !topic.endsWith(SystemTopics.BOOKMARK_SUFFIX);
    }

    private static boolean keepsValues(final Admin admin, final String topic)
    {
        return isTrueIfVisible(() -> admin.describeLastValues(topic).maxKeys() > 0);
    }

    private static boolean exists(final Admin own, final String topic)
    {
        return isTrueIfVisible(() -> null != own.describeTopic(topic));
    }

    private static boolean isTrueIfVisible(final BooleanSupplier testOfTopic)
    {
        try
        {
            return testOfTopic.getAsBoolean();
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.TOPIC_NOT_FOUND != ex.code() && ErrorCode.ACCESS_DENIED != ex.code())
            {
                throw ex;
            }
            return false;
        }
    }

    private PerigeeException refusal(final String topic)
    {
        return new PerigeeException(ErrorCode.KEYS_WOULD_MOVE, "broker " + ownName() + " would join '" + topic + "'");
    }

    private String ownName()
    {
        return calls.connection.broker().name();
    }
}
