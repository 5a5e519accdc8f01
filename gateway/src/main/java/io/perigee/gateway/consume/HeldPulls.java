package io.perigee.gateway.consume;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Filter;
import io.perigee.gateway.session.QueueName;
import io.perigee.gateway.session.QueueReadAhead;
import io.perigee.protocol.access.Right;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Holds pulls until they can be answered, and keeps the reader of each for the client's next pull.
 */
final class HeldPulls
{
    private static final long SCAN_INTERVAL_MS = 50;
    private static final long IDLE_READER_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_HELD = 16 * 1024;

    final Loop loop;
    final Cluster cluster;
    final QueueLocks locks;

    private final Function<Broker, BrokerGroups> brokers;
    /** By owner, the oldest first. */
    private final Map<Object, Set<HeldPull>> held = new HashMap<>();
    private final Map<Key, IdleReader> idle = new HashMap<>();
    private final Budget budget = new Budget(MAX_HELD);
    private boolean isLibraryReported;

    HeldPulls(
        final Loop loop, final Cluster cluster, final QueueLocks locks, final Function<Broker, BrokerGroups> brokers)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.locks = locks;
        this.brokers = brokers;
        loop.every(SCAN_INTERVAL_MS, this::scan);
    }

    void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.PULL_MESSAGE, Consuming.CONSUME, this::pull);
        requests.atBroker(RequestCode.LITE_PULL_MESSAGE, Consuming.CONSUME, this::pull);
        requests.atBroker(RequestCode.CHECK_CLIENT_CONFIG,
            (request) -> request.caller().require(Right.READ, subscription(request).text("topic")), this::checkFilter);
    }

    /** The reader of the client's last pull, if that has ended at this offset; otherwise null. */
    QueueReadAhead takeReader(final Key key, final Filter filter, final long offset)
    {
        final IdleReader last = idle.get(key);
        return null != last && offset == last.offset && filter.equals(last.filter) ? idle.remove(key).reader : null;
    }

    void keepReader(final Key key, final Filter filter, final QueueReadAhead reader)
    {
        reader.listen(null);
        final IdleReader replaced = idle.put(key, new IdleReader(reader, filter, reader.offset(), loop.nowNs()));
        if (null != replaced)
        {
            replaced.reader.close();
        }
    }

    void onEnd(final Request request, final HeldPull pull)
    {
        held.get(request.caller().owner()).remove(pull);
        budget.take(request.caller().owner(), -1);
    }

    void onMissingLibrary()
    {
        if (!isLibraryReported)
        {
            isLibraryReported = true;
            loop.notice(Batch.NO_ZSTD);
        }
    }

    private void pull(final Request request)
    {
        final Object owner = request.caller().owner();
        final Set<HeldPull> ofOwner = held.computeIfAbsent(owner, (ignored) -> new LinkedHashSet<>());
        final HeldPull pull = new HeldPull(this, brokers.apply(request.broker()), request);
        if (!budget.hasRoom(owner))
        {
            // A client pauses after a refusal, so its queues take turns.
            final Refusal busy = new Refusal(ResultCode.SYSTEM_BUSY,
                "this client has its share of the " + MAX_HELD + " pulls that the gateway holds: use fewer queues");
            if (ofOwner.isEmpty() || !ofOwner.iterator().next().tryEndTurn(busy))
            {
                throw busy;
            }
        }
        ofOwner.add(pull);
        budget.take(owner, 1);
        pull.serve();
    }

    private void checkFilter(final Request request)
    {
        final JsonObject subscription = subscription(request);
        final Filter filter = Filter.of(subscription.text("expressionType", ""), subscription.text("subString", ""));
        Requests.then(request, brokers.apply(request.broker()).readers().check(request.caller().owner(), filter),
            (ignored) -> request.reply(Command.success()));
    }

    private void scan()
    {
        held.values().stream().flatMap(Set::stream).toList().forEach(HeldPull::serve);
        held.values().removeIf(Set::isEmpty);
        idle.entrySet().removeIf((entry) ->
        {
            final boolean isOver =
                !entry.getKey().connection.isOpen() || loop.nowNs() - entry.getValue().sinceNs >= IDLE_READER_NS;
            if (isOver)
            {
                entry.getValue().reader.close();
            }
            return isOver;
        });
    }

    private static JsonObject subscription(final Request request)
    {
        return request.command().json().object("subscriptionData");
    }

    record Key(RemotingConnection connection, String group, QueueName queue)
    {
    }

    private record IdleReader(QueueReadAhead reader, Filter filter, long offset, long sinceNs)
    {
    }
}
