package io.perigee.gateway.stats;

import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.GroupSession;
import io.perigee.protocol.ClientRow;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static java.util.concurrent.TimeUnit.SECONDS;

/** Meters the connections of clients to the port of one broker. */
final class BrokerClients
{
    /** Of all connections together: the queues that they read, and the topics that they write. */
    private static final int MAX_ENTRIES = 65_536;

    /** After this time without a request, a queue counts only for a member that subscribes to its topic. */
    private static final long IDLE_NS = SECONDS.toNanos(10);

    /** The ends of about so many queues are read each second. */
    private static final int ENDS_PER_SECOND = 256;

    private final Map<RemotingConnection, ClientMeter> meters = new LinkedHashMap<>();
    private final Loop loop;
    private final Broker broker;
    private final ClientTable clients;
    private final GroupSession session;
    private long connectionCount;
    private int entryCount;

    BrokerClients(final Loop loop, final Broker broker, final ClientTable clients, final GroupSession session)
    {
        this.loop = loop;
        this.broker = broker;
        this.clients = clients;
        this.session = session;
    }

    void onStart(final Request request)
    {
        final ClientMeter meter = meters.computeIfAbsent(
            request.connection(), (connection) -> new ClientMeter(++connectionCount, request, loop));
        final int code = request.command().code();
        if (isRead(code) || RequestCode.UPDATE_CONSUMER_OFFSET == code)
        {
            final QueueProgress.Key key = QueueProgress.Key.of(request);
            final QueueProgress progress = meter.queues.computeIfAbsent(key, (absent) -> newProgress());
            if (null != progress && isRead(code))
            {
                progress.onStart(request, loop.nowNs());
            }
            else if (null != progress)
            {
                progress.onCommit(request.command().longValue("commitOffset"));
            }
        }
    }

    void onResponse(final Request request, final Command response)
    {
        final ClientMeter meter = meters.get(request.connection());
        final int code = request.command().code();
        if (null != meter && isRead(code))
        {
            meter.read += Traffic.deliveredCount(response);
            final QueueProgress progress = meter.queues.get(QueueProgress.Key.of(request));
            if (null != progress)
            {
                progress.onResponse(response, loop.nowNs());
            }
        }
        else if (null != meter && Traffic.isSend(code))
        {
            final int storedCount = Traffic.storedCount(response);
            meter.written += Math.max(1, storedCount);
            if (storedCount > 0 && entryCount < MAX_ENTRIES &&
                meter.writes.add(IncomingMessage.topicOf(request.command())))
            {
                entryCount++;
            }
        }
    }

    /** The rows of all open connections. To be called each second. */
    List<ClientRow> sample()
    {
        meters.keySet().removeIf((connection) -> !connection.isOpen());
        readMembers();
        removeLeftQueues();
        readEnds();
        entryCount = meters.values().stream().mapToInt((meter) -> meter.queues.size() + meter.writes.size()).sum();

        return meters.values().stream().flatMap((meter) -> meter.sample(loop.nowNs()).stream()).toList();
    }

    void disconnect(final ClientRow row)
    {
        meters.values().stream().filter((meter) -> meter.hasRow(row.key())).findAny()
            .ifPresent((meter) -> meter.connection.close());
    }

    private static boolean isRead(final int code)
    {
        return RequestCode.PULL_MESSAGE == code || RequestCode.LITE_PULL_MESSAGE == code ||
            RequestCode.POP_MESSAGE == code;
    }

    /** Null without room. A consumer with a full cache only commits, also on a new connection. */
    private QueueProgress newProgress()
    {
        if (entryCount >= MAX_ENTRIES)
        {
            return null;
        }
        entryCount++;
        return new QueueProgress(loop.nowNs() - IDLE_NS);
    }

    private void readMembers()
    {
        meters.values().forEach((meter) -> meter.memberships.clear());
        for (final String group : clients.producerGroups(broker))
        {
            clients.producers(broker, group)
                .forEach((member) -> meterOf(member).ifPresent((it) -> it.identify(member)));
        }
        for (final String group : clients.consumerGroups(broker))
        {
            clients.consumers(broker, group).forEach((member) -> meterOf(member).ifPresent((meter) ->
            {
                meter.identify(member);
                meter.memberships.put(group, member);
            }));
        }
    }

    private Optional<ClientMeter> meterOf(final Member member)
    {
        return Optional.ofNullable(meters.get(member.connection()));
    }

    /** A rebalance is not announced to the server. A queue has moved if another member has pulled it since. */
    private void removeLeftQueues()
    {
        final Map<QueueProgress.Key, Long> lastActiveNs = new HashMap<>();
        meters.values().forEach((meter) -> meter.queues.forEach(
            (key, progress) -> lastActiveNs.merge(key, progress.activeNs, (a, b) -> a - b > 0 ? a : b)));

        meters.values().forEach((meter) -> meter.queues.entrySet().removeIf((entry) ->
        {
            final QueueProgress progress = entry.getValue();
            final Member member = meter.memberships.get(entry.getKey().group());
            if (null == member || !member.subscriptions().containsKey(entry.getKey().queue().topic()))
            {
                return !progress.isWaiting() && loop.nowNs() - progress.activeNs > IDLE_NS;
            }
            return progress.needsEnd() && !member.isBroadcasting() &&
                progress.activeNs != lastActiveNs.get(entry.getKey());
        }));
    }

    private void readEnds()
    {
        final long nowNs = loop.nowNs();
        meters.values().stream().flatMap((meter) -> meter.queues.entrySet().stream())
            .filter((entry) -> entry.getValue().needsEnd() && session.isOpen())
            .sorted(Comparator.comparingLong((entry) -> entry.getValue().endNs - nowNs)).limit(ENDS_PER_SECOND)
            .forEach((entry) ->
            {
                final QueueProgress progress = entry.getValue();
                progress.endNs = nowNs;
                session.range(entry.getKey().queue()).thenAccept((range) -> progress.onEnd(range.maxOffset()));
            });
    }
}
