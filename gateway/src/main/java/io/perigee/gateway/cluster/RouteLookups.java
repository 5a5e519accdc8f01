package io.perigee.gateway.cluster;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.Sessions;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.LoopDuty;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.session.NameServerQuery;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Queries the NameServers for routes, several at a time. Callers that wait for the same topic share a query. Nothing
 * is cached, because a client keeps each answer for 30 s.
 */
final class RouteLookups implements LoopDuty
{
    private static final int MAX_QUERIES = 16;
    private static final long PARTIAL_RETRY_MS = 20;

    private final Map<String, List<Waiter>> waitersByTopic = new LinkedHashMap<>();
    private final ArrayDeque<NameServerQuery<BrokerInfo>> idle = new ArrayDeque<>();
    private final ArrayDeque<Lookup> running = new ArrayDeque<>();
    private final Loop loop;

    RouteLookups(final Loop loop, final ClientContext context)
    {
        this.loop = loop;
        for (int i = 0; i < MAX_QUERIES; i++)
        {
            idle.add(Sessions.newQuery(context, RouteScope.REPLICAS));
        }
        loop.onClose(() -> running.forEach((lookup) -> lookup.query.close()));
    }

    /** @param waitMs for a complete route. After it, a partial one is reported with ROUTE_INCOMPLETE. */
    void add(final String topic, final long waitMs, final BiConsumer<ErrorCode, List<BrokerInfo>> onRoute)
    {
        enqueue(topic, new Waiter(onRoute, loop.nowNs() + MILLISECONDS.toNanos(waitMs)));
    }

    @Override
    public int perform(final long nowNs)
    {
        while (!waitersByTopic.isEmpty() && !idle.isEmpty())
        {
            final String topic = waitersByTopic.keySet().iterator().next();
            idle.element().begin(topic, nowNs);
            running.add(new Lookup(topic, idle.pop(), waitersByTopic.remove(topic)));
        }

        int workCount = 0;
        for (int i = running.size(); i > 0; i--)
        {
            final Lookup lookup = running.remove();
            running.add(lookup);
            workCount += lookup.query.poll(nowNs);
            if (!lookup.query.isPending())
            {
                idle.push(running.removeLast().query);
                finish(lookup, nowNs);
            }
        }
        return workCount;
    }

    private void enqueue(final String topic, final Waiter waiter)
    {
        waitersByTopic.computeIfAbsent(topic, (key) -> new ArrayList<>()).add(waiter);
    }

    private void finish(final Lookup lookup, final long nowNs)
    {
        final ErrorCode code = lookup.query.isPartial() ? ErrorCode.ROUTE_INCOMPLETE : lookup.query.result();
        final List<BrokerInfo> brokers = BrokerInfo.onePerName(lookup.query.brokers()).stream()
            .sorted(Comparator.comparing(BrokerInfo::name)).toList();
        for (final Waiter waiter : lookup.waiters)
        {
            if (ErrorCode.ROUTE_INCOMPLETE == code && nowNs - waiter.deadlineNs < 0)
            {
                loop.after(PARTIAL_RETRY_MS, () -> enqueue(lookup.topic, waiter));
            }
            else
            {
                loop.execute(() -> waiter.onRoute.accept(code, brokers));
            }
        }
    }

    private record Waiter(BiConsumer<ErrorCode, List<BrokerInfo>> onRoute, long deadlineNs)
    {
    }

    private record Lookup(String topic, NameServerQuery<BrokerInfo> query, List<Waiter> waiters)
    {
    }
}
