package io.perigee.gateway.consume;

import io.perigee.client.internal.shared.NameChecks;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.QueueName;
import io.perigee.protocol.access.Right;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The locks of orderly consumers. A lock outlasts its connection, because its client trusts it for 30 s.
 */
final class QueueLocks
{
    private static final long LIFETIME_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long SCAN_INTERVAL_MS = 1000;
    private static final int MAX_LOCKS = 32 * 1024;
    private static final int MAX_CLIENT_ID_LENGTH = 255;

    private final Loop loop;
    private final Map<Key, Lock> locks = new HashMap<>();
    private final Map<Broker, FormerLocks> formerLocks = new HashMap<>();
    private final Budget budget = new Budget(MAX_LOCKS);

    QueueLocks(final Loop loop, final Cluster cluster)
    {
        this.loop = loop;
        cluster.onBroker((broker) -> formerLocks.put(broker, new FormerLocks(loop, broker)));
        loop.every(SCAN_INTERVAL_MS, this::expire);
    }

    void addRequests(final HandlerTable requests)
    {
        final Need need =
            (request) -> request.caller().require(Right.GROUPS, request.command().json().text(Consuming.GROUP));
        requests.atBroker(RequestCode.LOCK_BATCH_MQ, need, this::lock);
        requests.atBroker(RequestCode.UNLOCK_BATCH_MQ, need, this::unlock);
        requests.observeStarts((request) ->
        {
            if (null != request.broker())
            {
                formerLocks.get(request.broker()).onRequest(request);
            }
        });
    }

    boolean hasLocks(final String group)
    {
        return locks.keySet().stream().anyMatch((key) -> group.equals(key.group));
    }

    boolean isLocked(final Broker broker, final String group, final QueueName queue)
    {
        return locks.containsKey(new Key(broker, group, queue.topic(), queue.queueId()));
    }

    private void lock(final Request request)
    {
        final JsonObject body = request.command().json();
        final Owner owner = owner(request, body);
        final List<Key> keys = keys(request, body);
        Requests.then(request, formerLocks.get(request.broker()).mayExist(request, body.text(Consuming.GROUP)),
            (mayHaveFormerLocks) -> grant(request, owner, keys, mayHaveFormerLocks));
    }

    private void grant(final Request request, final Owner owner, final List<Key> keys, final boolean mayHaveFormerLocks)
    {
        final Lock wanted = new Lock(owner, request.caller().owner(), loop.nowNs() + LIFETIME_NS);
        final List<Map<String, Object>> granted = new ArrayList<>();
        for (final Key key : keys)
        {
            final Lock held = locks.get(key);
            if (!request.caller().may(Right.READ, key.topic))
            {
                request.logRefusal(ResultCode.NO_PERMISSION,
                    "group " + key.group + " gets no lock in " + key.topic + ": give its user the right to read");
            }
            else if (null == held && !budget.hasRoom(wanted.share))
            {
                request.logRefusal(ResultCode.SYSTEM_BUSY,
                    "group " + key.group + " gets no lock: its client has its share of the " + MAX_LOCKS + " locks");
            }
            else if (null == held && mayHaveFormerLocks &&
                !formerLocks.get(key.broker).isHolder(request.connection(), key.group, key.topic, key.queueId))
            {
                request.logRefusal(ResultCode.SYSTEM_BUSY, "group " + key.group + " waits for its locks: " +
                    "those of a former gateway last for 30 s after the start or takeover of this one");
            }
            else if (null == held || held.owner.equals(wanted.owner))
            {
                remove(key);
                locks.put(key, wanted);
                budget.take(wanted.share, 1);
                granted.add(Map.of("topic", key.topic, "brokerName", key.broker.name(), "queueId", key.queueId));
            }
        }
        request.reply(Command.success().json(Map.of("lockOKMQSet", granted)));
    }

    private void unlock(final Request request)
    {
        final JsonObject body = request.command().json();
        final Owner owner = owner(request, body);
        for (final Key key : keys(request, body))
        {
            if (locks.containsKey(key) && locks.get(key).owner.equals(owner))
            {
                remove(key);
            }
        }
        request.reply(Command.success());
    }

    /** A lock cannot be renewed while its broker is absent, so it lasts until its owner has had the time for that. */
    private void expire()
    {
        final long nowNs = loop.nowNs();
        final long renewedNs = nowNs + FormerLocks.TRUST_NS;
        locks.replaceAll((key, lock) ->
            key.broker.isAbsent() && lock.endNs - renewedNs < 0 ? new Lock(lock.owner, lock.share, renewedNs) : lock);
        locks.keySet().stream().filter((key) -> nowNs - locks.get(key).endNs >= 0).toList().forEach(this::remove);
    }

    private void remove(final Key key)
    {
        final Lock lock = locks.remove(key);
        if (null != lock)
        {
            budget.take(lock.share, -1);
        }
    }

    private static Owner owner(final Request request, final JsonObject body)
    {
        final String clientId = body.text("clientId");
        if (clientId.length() > MAX_CLIENT_ID_LENGTH)
        {
            throw new Refusal(ResultCode.SYSTEM_ERROR, "a client id may have " + MAX_CLIENT_ID_LENGTH + " characters");
        }
        return new Owner(request.caller().name(), clientId);
    }

    private static List<Key> keys(final Request request, final JsonObject body)
    {
        final String group = NameChecks.checkGroup(body.text(Consuming.GROUP));
        return body.objects("mqSet").stream().map((queue) -> new Key(
            request.broker(), group, NameChecks.checkTopic(queue.text("topic")), queue.longValue("queueId", 0)))
            .toList();
    }

    private record Key(Broker broker, String group, String topic, long queueId)
    {
    }

    private record Owner(String user, String clientId)
    {
    }

    private record Lock(Owner owner, Object share, long endNs)
    {
    }
}
