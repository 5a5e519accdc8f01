package io.perigee.gateway.route;

import io.perigee.client.BrokerInfo;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.SystemTopics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Answers the queries for routes and brokers. A broker appears as one master at its port of the gateway, so a
 * failover changes no route.
 * <p>
 * Clients map keys to the writable queues of a route, and keep offsets only for its readable ones. So a route is
 * complete or refused, and a broker stays in it while it is absent or takes no sends.
 */
public final class Routes
{
    private static final int MAX_WAITING_BYTES = 8 * 1024 * 1024;
    private static final int MAX_WAITING_PER_CONNECTION = 256;
    /** RocketMQ's permission of a topic from which others are created. */
    private static final int INHERIT = 1;

    private final Map<RemotingConnection, Integer> waitingCounts = new HashMap<>();
    private final Cluster cluster;
    private final Executor afterFirstContact;
    private int waitingBytes;

    /**
     * @param afterFirstContact runs a task once each broker has answered the gateway, or failed to.
     */
    public Routes(final Cluster cluster, final Executor afterFirstContact)
    {
        this.afterFirstContact = afterFirstContact;
        this.cluster = cluster;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atNameServer(RequestCode.GET_ROUTEINFO_BY_TOPIC, Need.USER, this::onRoute);
        requests.atNameServer(RequestCode.GET_BROKER_CLUSTER_INFO, Need.USER, this::onClusterInfo);
    }

    private void onRoute(final Request request)
    {
        final String topic = request.command().text("topic", "");
        if (topic.isEmpty())
        {
            throw new Refusal(ResultCode.TOPIC_NOT_EXIST, "The name of the topic is empty");
        }

        final int permission = Permission.READ_WRITE | (Cluster.DEFAULT_TOPIC.equals(topic) ? INHERIT : 0);
        lookUp(request, topic, (code, route) ->
        {
            if (ErrorCode.ROUTE_INCOMPLETE == code)
            {
                request.refuse(code, String.format("%.255s", topic));
                return;
            }

            final Map<String, Object> queuesByBroker = new TreeMap<>();
            for (final Broker broker : cluster.brokers())
            {
                final int count = impliedQueueCount(topic, broker, ErrorCode.TOPIC_NOT_FOUND == code);
                if (count > 0)
                {
                    queuesByBroker.put(broker.name(), queueData(broker.name(), count, count, permission));
                }
            }
            final int write =
                route.stream().anyMatch((info) -> Permission.isWritable(info.permission())) ? Permission.WRITE : 0;
            route.forEach((info) -> queuesByBroker.put(info.name(),
                queueData(info.name(), info.readQueueCount(), info.writeQueueCount(), info.permission() | write)));
            if (queuesByBroker.isEmpty())
            {
                request.refuse(ErrorCode.OK == code ? ErrorCode.NO_BROKER : code, String.format("%.255s", topic));
                return;
            }
            // Tools visit the brokers in this order, so a reset fails before it has moved a part of its group.
            final List<Broker> brokers = queuesByBroker.keySet().stream().map(cluster::broker)
                .sorted(Comparator.comparing((broker) -> !broker.isAbsent() && !broker.info().isAway())).toList();
            request.reply(Command.success().json(Map.of(
                "brokerDatas", brokers.stream().map(Routes::brokerData).toList(),
                "queueDatas", brokers.stream().map(Broker::name).map(queuesByBroker::get).toList(),
                "filterServerTable", Map.of())));
        });
    }

    private void onClusterInfo(final Request request)
    {
        lookUp(request, "", (code, route) ->
        {
            if (ErrorCode.ROUTE_INCOMPLETE == code)
            {
                request.refuse(code, "");
                return;
            }

            final Map<String, Object> brokers = new TreeMap<>();
            final Map<String, List<String>> clusters = new TreeMap<>();
            for (final Broker broker : cluster.brokers())
            {
                brokers.put(broker.name(), brokerData(broker));
                clusters.computeIfAbsent(broker.info().cluster(), (name) -> new ArrayList<>()).add(broker.name());
            }
            request.reply(Command.success().json(Map.of("brokerAddrTable", brokers, "clusterAddrTable", clusters)));
        });
    }

    private void lookUp(
        final Request request, final String topic, final BiConsumer<ErrorCode, List<BrokerInfo>> onRoute)
    {
        final RemotingConnection connection = request.connection();
        final int bytes = request.command().footprintBytes();
        if (waitingBytes + bytes > MAX_WAITING_BYTES ||
            waitingCounts.getOrDefault(connection, 0) >= MAX_WAITING_PER_CONNECTION)
        {
            throw new Refusal(ResultCode.SYSTEM_BUSY, "Too many queries wait for the NameServers: try again later");
        }

        waitingBytes += bytes;
        waitingCounts.merge(connection, 1, Integer::sum);
        final Executor whenKnown = Cluster.DEFAULT_TOPIC.equals(topic) ? afterFirstContact : Runnable::run;
        cluster.route(topic, (code, route) -> whenKnown.execute(() ->
        {
            waitingBytes -= bytes;
            waitingCounts.compute(connection, (key, count) -> 1 == count ? null : count - 1);
            onRoute.accept(code, route);
        }));
    }

    /**
     * The queues of a topic that clients expect at a broker without creating it; 0 for other topics. With a route of
     * the default topic a producer sends to missing topics, so only brokers that create them have one. It would also
     * replace the route of an existing topic, and move its keys, while the NameServers have no complete answer.
     */
    public static int impliedQueueCount(final String topic, final Broker broker, final boolean isMissing)
    {
        if (isMissing && Cluster.DEFAULT_TOPIC.equals(topic))
        {
            return broker.isAbsent() ? 0 : broker.autoQueueCount();
        }

        return topic.startsWith(SystemTopics.RETRY_PREFIX) || topic.equals(broker.name()) ||
            topic.equals(broker.info().cluster()) || topic.equals(broker.replyTopic()) ||
            isMissing && SystemTopics.TRACE.equals(topic) ? 1 : 0;
    }

    private static Object brokerData(final Broker broker)
    {
        return Map.of(
            "cluster", broker.info().cluster(),
            "brokerName", broker.name(),
            "brokerAddrs", Map.of(0, broker.routeAddress()));
    }

    private static Object queueData(
        final String brokerName, final int readCount, final int writeCount, final int permission)
    {
        return Map.of("brokerName", brokerName, "readQueueNums", readCount, "writeQueueNums", writeCount,
            "perm", permission, "topicSysFlag", 0);
    }
}
