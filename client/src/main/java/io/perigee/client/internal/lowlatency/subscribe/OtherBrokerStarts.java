package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.admin.CallSession;
import io.perigee.client.internal.lowlatency.admin.GroupStartCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.client.internal.shared.start.StartReading;
import io.perigee.client.internal.shared.start.TopicStart;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Reads the start of a group at the other brokers of its topics, for a member that has a subscriber at one broker only.
 * Each broker is queried until it has answered once.
 */
final class OtherBrokerStarts implements TopicRoutes.Listener, AutoCloseable
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Map<String, OtherBroker> brokers = new LinkedHashMap<>();
    /** The same, for polls without allocation; only those with unanswered topics. */
    private final List<OtherBroker> polled = new ArrayList<>();
    private final ClientContext context;
    private final String group;
    private final String ownBroker;
    private final int replicaId;
    private final Map<String, TopicStart> starts;
    private final Set<String> withoutRoute;
    private final TopicRoutes routes;

    /**
     * @param replicaId to query, as for a {@link Connection}.
     * @param starts    by topic.
     */
    OtherBrokerStarts(
        final ClientContext context,
        final String group,
        final String ownBroker,
        final int replicaId,
        final Map<String, TopicStart> starts)
    {
        this.replicaId = replicaId;
        this.context = context;
        this.group = group;
        this.ownBroker = ownBroker;
        this.starts = starts;
        withoutRoute = new HashSet<>(starts.keySet());
        routes = new RouteQueries(context, this);
        starts.keySet().forEach(routes::add);
        starts.values().forEach(TopicStart::awaitRoute);
    }

    /** Returns whether all brokers have answered. */
    boolean poll(final long nowNs)
    {
        routes.poll();
        for (int i = polled.size() - 1; i >= 0; i--)
        {
            if (polled.get(i).poll(nowNs))
            {
                polled.remove(i);
            }
        }

        return polled.isEmpty() && withoutRoute.isEmpty();
    }

    boolean hasWholeRoute(final String topic)
    {
        return !withoutRoute.contains(topic);
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> route, final ErrorCode code)
    {
        if (ErrorCode.OK == code || ErrorCode.TOPIC_NOT_FOUND == code)
        {
            onPartialRoute(topic, route);
        }
        if (ErrorCode.OK == code)
        {
            withoutRoute.remove(topic);
        }
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> route)
    {
        final List<String> names = route.stream().map(BrokerInfo::name).toList();
        starts.get(topic).onRoute(names);
        names.stream().filter((name) -> !ownBroker.equals(name))
            .forEach((name) -> brokers.computeIfAbsent(name, OtherBroker::new).add(topic));
    }

    @Override
    public void close()
    {
        routes.close();
        polled.forEach((broker) -> broker.session.connection().close());
        polled.clear();
    }

    private final class OtherBroker
    {
        private final Set<String> topics = new HashSet<>();
        private final List<String> unanswered = new ArrayList<>();
        private final String name;
        private CallSession session;
        private PendingCall<StartReading> call;
        private long sentNs;
        private long retryNs = context.nanoClock().nanoTime();

        OtherBroker(final String name)
        {
            this.name = name;
        }

        void add(final String topic)
        {
            if (topics.add(topic) && unanswered.add(topic) && 1 == unanswered.size())
            {
                session = new CallSession(context, name, replicaId, () -> {}, (ended) -> {});
                polled.add(this);
            }
        }

        /** Returns whether it has answered for all topics, or has left their routes. */
        boolean poll(final long nowNs)
        {
            final String topic = unanswered.get(0);
            if (null == call && nowNs - retryNs >= 0 && session.connection().session().isOpen())
            {
                sentNs = context.nanoClock().nanoTime();
                call = session.connection().calls().start(() -> GroupStartCalls.read(group, topic), Retry.NEVER, 0, 0);
            }
            session.poll(nowNs);

            final boolean isAnswered = null != call && call.isDone() && call.result().isOk();
            if (isAnswered)
            {
                final long answeredNs = context.nanoClock().nanoTime();
                starts.get(topic).onReading(name, call.result().value(), sentNs, answeredNs);
                starts.get(topic).onAnswered(name, answeredNs);
            }
            else if (null != call && call.isDone())
            {
                retryNs = nowNs + RETRY_NS;
            }
            if (isAnswered || !starts.get(topic).expects(name))
            {
                unanswered.remove(0);
                call = null;
            }
            call = null != call && call.isDone() ? null : call;
            if (unanswered.isEmpty())
            {
                session.connection().close();
            }

            return unanswered.isEmpty();
        }
    }
}
