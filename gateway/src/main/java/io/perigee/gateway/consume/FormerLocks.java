package io.perigee.gateway.consume;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Futures;
import io.perigee.protocol.ErrorCode;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The locks that a former gateway may have granted. A client trusts its lock for 30 s, so for that time after a start
 * or a takeover, a group with offsets gets a lock only through a connection that already pulls or commits in the
 * queue. An orderly consumer does neither before it has the lock.
 */
final class FormerLocks
{
    /** The client's 30 s, and the time that a former gateway takes to find that it stands by. */
    static final long TRUST_NS = TimeUnit.SECONDS.toNanos(32);
    private static final long CHECK_INTERVAL_MS = 250;
    /** Further groups and holders wait for the end of that time. */
    private static final int MAX_ENTRIES = 32 * 1024;
    private static final int MAX_NAME_LENGTH = 255;

    private final Map<String, CompletableFuture<Boolean>> hadOffsetsByGroup = new HashMap<>();
    private final Set<Holder> holders = new HashSet<>();
    private final Loop loop;
    private final Broker broker;
    private long endNs;
    private boolean isOver;

    FormerLocks(final Loop loop, final Broker broker)
    {
        this.loop = loop;
        this.broker = broker;
        endNs = loop.nowNs() + TRUST_NS;
        loop.every(CHECK_INTERVAL_MS, this::check);
    }

    void onRequest(final Request request)
    {
        final Command command = request.command();
        if (!isOver && holders.size() < MAX_ENTRIES &&
            (RequestCode.PULL_MESSAGE == command.code() || RequestCode.UPDATE_CONSUMER_OFFSET == command.code()))
        {
            final Holder holder = new Holder(
                request.connection(), Requests.group(request), command.text("topic"), command.longValue("queueId", 0));
            if (holder.topic.length() <= MAX_NAME_LENGTH)
            {
                holders.add(holder);
            }
        }
    }

    /** Whether consumers of a group may trust such locks. It is true in doubt, and never fails. */
    CompletableFuture<Boolean> mayExist(final Request request, final String group)
    {
        if (isOver || hadOffsetsByGroup.containsKey(group) || hadOffsetsByGroup.size() >= MAX_ENTRIES)
        {
            return hadOffsetsByGroup.getOrDefault(group, CompletableFuture.completedFuture(!isOver));
        }

        final CompletableFuture<Boolean> hadOffsets = new CompletableFuture<>();
        hadOffsetsByGroup.put(group, hadOffsets);
        broker.admin(request.caller().owner(), (admin) -> admin.describeGroup(group).queues(), (queues, failure) ->
            hadOffsets.complete(
            null == failure ? !queues.isEmpty() : ErrorCode.GROUP_NOT_FOUND != Futures.code(failure)));

        return hadOffsets;
    }

    boolean isHolder(final RemotingConnection connection, final String group, final String topic, final long queueId)
    {
        return holders.contains(new Holder(connection, group, topic, queueId));
    }

    private void check()
    {
        endNs = broker.isServedElsewhere() ? loop.nowNs() + TRUST_NS : endNs;
        isOver = loop.nowNs() - endNs >= 0;
        if (isOver || broker.isServedElsewhere())
        {
            hadOffsetsByGroup.clear();
            holders.clear();
        }
    }

    private record Holder(RemotingConnection connection, String group, String topic, long queueId)
    {
    }
}
