package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import static io.perigee.client.ClientContext.ROUTE_INTERVAL;

/**
 * Follows routes, and creates topics that do not exist, at all brokers, if their setting for automatic creation allows
 * it. The listener hears of a missing topic when no broker has created it. A route is partial until it
 * contains all brokers that have created the topic.
 */
public final class CreatingRoutes implements TopicRoutes, TopicRoutes.Listener
{
    /** How long to wait for the other brokers when one has answered, and then for the route. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ROUND_TOPICS = 64;

    private final ClientContext context;
    private final Listener listener;
    private final Function<String, Admin> admins;
    private final NanoClock clock;
    private final TopicRoutes routes;
    private final Map<String, Creation> creations = new HashMap<>();
    private final ArrayDeque<Creation> waiting = new ArrayDeque<>();
    /** Null while no topic is created. */
    private Round round;

    /**
     * @param admins opens an admin for the broker of a name.
     */
    public CreatingRoutes(
        final ClientContext context, final Listener listener, final Function<String, Admin> admins)
    {
        this.context = context;
        this.listener = listener;
        this.admins = admins;
        this.clock = context.nanoClock();
        this.routes = new RouteQueries(context, this);
    }

    @Override
    public void add(final String topic)
    {
        routes.add(topic);
    }

    @Override
    public void remove(final String topic)
    {
        routes.remove(topic);
        creations.remove(topic);
    }

    @Override
    public void refresh(final String topic)
    {
        routes.refresh(topic);
    }

    @Override
    public String explanation(final String topic)
    {
        final Creation creation = creations.get(topic);
        final String refusal = null == creation ? "" : creation.refusal;
        final String qualified = Namespace.of(context).qualify(topic);
        return qualified.equals(topic) ? refusal : ("Its name at the brokers is " + qualified + ". " + refusal).trim();
    }

    @Override
    public PerigeeException refusal(final String topic)
    {
        return creations.containsKey(topic) ? creations.get(topic).denial : null;
    }

    @Override
    public int poll()
    {
        final int workCount = routes.poll();
        if (null == round && !waiting.isEmpty())
        {
            round = new Round(clock.nanoTime());
        }
        return null == round ? workCount : workCount + round.poll(clock.nanoTime());
    }

    @Override
    public String nameServers()
    {
        return routes.nameServers();
    }

    @Override
    public void close()
    {
        routes.close();
        if (null != round)
        {
            round.close();
        }
        waiting.clear();
        creations.clear();
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        final long nowNs = clock.nanoTime();
        final Creation creation = creations.get(topic);
        if (null == creation && ErrorCode.TOPIC_NOT_FOUND == code)
        {
            creations.put(topic, new Creation(topic));
            waiting.add(creations.get(topic));
        }
        else if (null == creation || ErrorCode.OK != code && ErrorCode.TOPIC_NOT_FOUND != code)
        {
            listener.onRoute(topic, brokers, code);
        }
        else if (creation.isOver(brokers, nowNs))
        {
            if (ErrorCode.OK == code || nowNs - creation.answeredNs >= context.get(ROUTE_INTERVAL))
            {
                creations.remove(topic);
            }
            listener.onRoute(topic, brokers, code);
        }
        else
        {
            if (creation.isAnswered)
            {
                routes.refresh(topic);
            }
            if (ErrorCode.OK == code)
            {
                listener.onPartialRoute(topic, brokers);
            }
        }
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> brokers)
    {
        listener.onPartialRoute(topic, brokers);
    }

    /** An attempt to create a topic. It stays as long as there is no route, so that the next attempt comes late. */
    private static final class Creation
    {
        /** Names of the brokers that have created the topic. */
        private final Set<String> creators = new HashSet<>();
        private final String topic;
        private String refusal = "";
        private PerigeeException denial;
        private boolean isAnswered;
        private long answeredNs;

        private Creation(final String topic)
        {
            this.topic = topic;
        }

        /** Whether a route shows the result of the attempt, or no such route will come. */
        private boolean isOver(final List<BrokerInfo> route, final long nowNs)
        {
            return isAnswered && (nowNs - answeredNs >= TIMEOUT_NS ||
                route.stream().map(BrokerInfo::name).toList().containsAll(creators));
        }
    }

    private record Request(Creation creation, String brokerName, AdminRequest result)
    {
        private boolean isAnswered()
        {
            return result.isDone() && ErrorCode.BROKER_UNREACHABLE != result.status() &&
                ErrorCode.OUTCOME_UNKNOWN != result.status();
        }

        private void report(final Namespace namespace)
        {
            final Result<?> answer = ((AdminCall)result).call().result()
                .ifDenied(AccessRefusals.needs(Right.MANAGE, namespace.qualify(creation.topic)));
            if (answer.isOk())
            {
                creation.creators.add(brokerName);
            }
            else if (AccessRefusals.contains(answer.status()))
            {
                creation.denial = new PerigeeException(answer.status(),
                    "topic " + creation.topic + " does not exist, and was not created: " + answer.explanation());
            }
            else if (ErrorCode.LIMIT_REACHED == answer.status())
            {
                creation.refusal = "Broker " + brokerName + " has not created it: " +
                    answer.about(creation.topic).failure().getMessage();
            }
        }
    }

    /** Creates the topics that were waiting at its start, with one admin for each broker. */
    private final class Round implements Listener
    {
        private final List<Creation> topics = new ArrayList<>();
        private final TopicRoutes allBrokers = new RouteQueries(context, this);
        private final List<Admin> open = new ArrayList<>();
        private final List<Request> requests = new ArrayList<>();
        private long deadlineNs;
        private long doneCount;

        private Round(final long nowNs)
        {
            // The first answer takes longer, because it needs a connection.
            deadlineNs = nowNs + 2 * TIMEOUT_NS;
            while (!waiting.isEmpty() && topics.size() < MAX_ROUND_TOPICS)
            {
                topics.add(waiting.remove());
            }
            allBrokers.add("");
        }

        @Override
        public void onRoute(final String all, final List<BrokerInfo> brokers, final ErrorCode code)
        {
            for (final BrokerInfo broker : brokers.stream().filter((each) -> !each.isAway()).toList())
            {
                final Admin admin = admins.apply(broker.name());
                open.add(admin);
                topics.forEach((creation) ->
                    requests.add(new Request(creation, broker.name(), admin.requestCreateTopic(creation.topic, 0))));
            }
        }

        private int poll(final long nowNs)
        {
            int workCount = requests.isEmpty() ? allBrokers.poll() : 0;
            for (final Admin admin : open)
            {
                workCount += admin.poll();
            }
            final long count = requests.stream().filter((request) -> request.result.isDone()).count();
            if (count > doneCount)
            {
                doneCount = count;
                deadlineNs = clock.nanoTime() + TIMEOUT_NS;
            }
            if (count > 0 && count == requests.size() && requests.stream().anyMatch(Request::isAnswered) ||
                nowNs - deadlineNs >= 0)
            {
                finish(nowNs);
            }
            return workCount;
        }

        private void finish(final long nowNs)
        {
            final List<Request> answered = requests.stream().filter(Request::isAnswered).toList();
            close();
            topics.forEach((creation) -> creation.refusal = "");
            answered.forEach((request) -> request.report(Namespace.of(context)));
            for (final Creation creation : topics)
            {
                if (answered.stream().anyMatch((request) -> creation == request.creation))
                {
                    creation.isAnswered = true;
                    creation.answeredNs = nowNs;
                    routes.refresh(creation.topic);
                }
                else if (creation == creations.get(creation.topic))
                {
                    creation.refusal = "No broker has answered whether it creates the topic; they are asked again.";
                    waiting.add(creation);
                    listener.onRoute(creation.topic, List.of(), ErrorCode.TOPIC_NOT_FOUND);
                }
            }
        }

        private void close()
        {
            round = null;
            allBrokers.close();
            CloseHelper.closeAll(open);
        }
    }
}
