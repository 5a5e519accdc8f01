package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.KeyBroker;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Looks up the topics of a publisher in each session, and again from time to time. The work for a poll or an answer
 * does not depend on the number of topics.
 */
final class TopicLookups
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Open requests at which repeated lookups pause, so that sends and new topics do not wait for them. */
    private static final int MAX_REPEATED = 32;

    private final List<TopicLookup> topics = new ArrayList<>();
    private final Map<String, TopicLookup> byName = new HashMap<>();
    private final ArrayDeque<TopicLookup> due = new ArrayDeque<>();
    /** The oldest request first. */
    private final ArrayDeque<TopicLookup> failed = new ArrayDeque<>();
    private final BoundCalls<TopicLookup> requested;
    private final ClientContext context;
    private final int maxLengthBytes;
    private final Connection connection;
    private final RequestProxy requests;
    private final long intervalNs;
    private final boolean takesNamedBroker;
    /** Null until the keys of a topic need its route. */
    private TopicRoutes routes;
    private long nextLookupNs;
    /** Number of topics that are still to be looked up again, from the cursor on. */
    private int staleCount;
    private int cursor;

    TopicLookups(final ClientContext context, final Connection connection)
    {
        this.context = context;
        this.maxLengthBytes = context.get(ClientContext.MAX_MESSAGE_LENGTH);
        this.connection = connection;
        this.requests = connection.calls().requests();
        this.requested = connection.calls().bind(this::onAnswer);
        this.intervalNs = context.get(ClientContext.ROUTE_INTERVAL);
        this.takesNamedBroker = KeyBroker.NAMED == context.get(ClientContext.KEY_BROKER);
        this.nextLookupNs = context.nanoClock().nanoTime() + intervalNs;
        connection.calls().onNotice(this::onNotice);
    }

    TopicLookup add(final String name)
    {
        TopicLookup topic = byName.get(name);
        if (null == topic)
        {
            topic = new TopicLookup(name, this);
            topics.add(topic);
            byName.put(name, topic);
            enqueue(topic, due);
            staleCount += staleCount > 0 ? 1 : 0;
        }

        return topic;
    }

    void remove(final TopicLookup topic)
    {
        byName.remove(topic.name(), topic);
        if (null != routes)
        {
            routes.remove(topic.name());
        }
        topics.remove(topic);
        due.remove(topic);
        failed.remove(topic);
        requested.cancel(topic);
        topic.onSessionEnded();
        cursor = 0;
        staleCount = staleCount > 0 ? topics.size() : 0;
    }

    int maxLengthBytes()
    {
        return maxLengthBytes;
    }

    long timeMs()
    {
        return context.epochClock().time();
    }

    Connection connection()
    {
        return connection;
    }

    void followRoute(final TopicLookup topic)
    {
        routes = null == routes ? new RouteQueries(context, this::onRoute) : routes;
        routes.add(topic.name());
        takeRouteOfConnection(topic, intervalNs);
    }

    /** Whether the senders choose the broker of a key. */
    boolean takesNamedBroker()
    {
        return takesNamedBroker;
    }

    private void takeRouteOfConnection(final TopicLookup topic, final long maxAgeNs)
    {
        final List<BrokerInfo> brokers = connection.route(topic.name(), maxAgeNs);
        if (!brokers.isEmpty())
        {
            topic.onRoute(brokers, ErrorCode.OK);
        }
    }

    /** Why the keys of a topic wait for its route; OK if none do. */
    ErrorCode routeFault()
    {
        for (int i = 0; null != routes && i < topics.size(); i++)
        {
            if (ErrorCode.OK != topics.get(i).routeFault())
            {
                return topics.get(i).routeFault();
            }
        }
        return ErrorCode.OK;
    }

    /** Whether a topic is neither resolved nor refused, or its keys still need its route. */
    boolean hasUnanswered()
    {
        for (int i = topics.size() - 1; i >= 0; i--)
        {
            final TopicLookup topic = topics.get(i);
            if (topic.isResolved() ? topic.awaitsRoute() : ErrorCode.OK == topic.fault())
            {
                return true;
            }
        }
        return false;
    }

    /** A topic whose id has changed at a reconnect since the last call; null for none. */
    String takeChangedTopic()
    {
        String changed = null;
        for (final TopicLookup topic : topics)
        {
            changed = topic.takeIdChange() ? topic.name() : changed;
        }
        return changed;
    }

    /** Look all topics up again. */
    void refresh()
    {
        staleCount = topics.size();
    }

    /** Look a topic up at once; the answer to an earlier request does not count. */
    void restart(final TopicLookup topic)
    {
        requested.cancel(topic);
        if (!topic.isQueued() || failed.remove(topic))
        {
            enqueue(topic, due);
        }
    }

    /** Request the topics that are not resolved or may have changed. Returns the number of requests. */
    int poll(final long nowNs)
    {
        if (null != routes)
        {
            routes.poll();
        }
        if (nowNs - nextLookupNs >= 0)
        {
            nextLookupNs = nowNs + intervalNs;
            refresh();
        }

        return due.isEmpty() && failed.isEmpty() && 0 == staleCount ? 0 : requestDue(nowNs);
    }

    private int requestDue(final long nowNs)
    {
        final int countBefore = requested.size();
        while (!due.isEmpty() && request(due.peek(), nowNs))
        {
            due.remove();
        }
        while (!failed.isEmpty() && nowNs - failed.peek().requestedNs() >= RETRY_NS &&
            requested.size() < MAX_REPEATED && request(failed.peek(), nowNs))
        {
            failed.remove();
        }
        while (staleCount > 0 && requested.size() < MAX_REPEATED)
        {
            final TopicLookup topic = topics.get(cursor);
            if (!topic.isQueued() && !requested.contains(topic) && !request(topic, nowNs))
            {
                break;
            }
            cursor = (cursor + 1) % topics.size();
            staleCount--;
        }

        return requested.size() - countBefore;
    }

    private void onRoute(final String name, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        final TopicLookup topic = byName.get(name);
        topic.onRoute(brokers, code);
        if (ErrorCode.OK == code && ErrorCode.OK != topic.routeFault())
        {
            routes.refresh(name);
        }
        else if (ErrorCode.NAMESERVER_UNREACHABLE == topic.routeFault())
        {
            takeRouteOfConnection(topic, Long.MAX_VALUE);
        }
    }

    private void onNotice(final Answer notice)
    {
        topics.forEach((known) -> known.onNotice(notice.topic()));
        refresh(); // It may have replaced another notice, or be of a recreated topic.
    }

    private void onAnswer(final TopicLookup topic, final Answer answer)
    {
        topic.onReply(answer.topic());
        if (ErrorCode.OK != topic.fault())
        {
            enqueue(topic, failed);
        }
    }

    void onSessionEnded()
    {
        if (null != routes && connection.isClosed())
        {
            routes.close();
        }
        failed.clear();
        due.clear();
        staleCount = 0;
        for (final TopicLookup topic : topics)
        {
            topic.onSessionEnded();
            enqueue(topic, due);
        }
    }

    void clearFaults()
    {
        topics.forEach(TopicLookup::clearFault);
        due.addAll(failed);
        failed.clear();
    }

    private static void enqueue(final TopicLookup topic, final ArrayDeque<TopicLookup> queue)
    {
        topic.isQueued(true);
        queue.add(topic);
    }

    private boolean request(final TopicLookup topic, final long nowNs)
    {
        final boolean isWritten = requested.add(topic, requests.topicWatch(topic.name()));
        if (isWritten)
        {
            topic.isQueued(false);
            topic.onRequested(nowNs);
        }

        return isWritten;
    }
}
