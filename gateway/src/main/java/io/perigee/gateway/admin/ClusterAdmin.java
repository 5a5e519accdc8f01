package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.TopicInfo;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestUser;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Lists the topics of all brokers, shows the settings of one, and drains it. */
public final class ClusterAdmin
{
    private final Cluster cluster;
    private final BrokerCalls calls;
    private final ClientTable clients;
    private final RouteChanges routes;

    public ClusterAdmin(final Loop loop, final Cluster cluster, final BrokerCalls calls, final ClientTable clients)
    {
        this.cluster = cluster;
        this.calls = calls;
        this.clients = clients;
        routes = new RouteChanges(loop, cluster);
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.GET_BROKER_CONFIG, Need.right(Right.MONITOR), this::onSettings);
        requests.atBroker(
            RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER, Need.right(Right.MONITOR), this::onSystemTopics);
        requests.atNameServer(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS, Need.USER, this::onSystemTopics);
        requests.atNameServer(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, Need.USER,
            (request) -> listTopics(request, calls.all()));
        requests.atNameServer(RequestCode.GET_TOPICS_BY_CLUSTER, Need.USER, this::onTopicsOfCluster);
        requests.atNameServer(RequestCode.WIPE_WRITE_PERM_OF_BROKER, Need.USER, (request) -> onDrain(request, true));
        requests.atNameServer(RequestCode.ADD_WRITE_PERM_OF_BROKER, Need.USER, (request) -> onDrain(request, false));
    }

    /** Only the settings that a broker reports to its clients, so no secrets and no paths. */
    private void onSettings(final Request request)
    {
        final Broker broker = request.broker();
        request.admin((admin) -> admin.describeReplica().storage(), (storage) ->
        {
            final Map<String, Object> settings = new TreeMap<>(Map.of(
                "brokerClusterName", broker.info().cluster(),
                "brokerName", broker.name(),
                "brokerId", 0,
                "brokerIP1", broker.address().getHostString(),
                "listenPort", broker.address().getPort(),
                "namesrvAddr", cluster.nameServerAddress(),
                "autoCreateSubscriptionGroup", true,
                "msgTraceTopicName", SystemTopics.TRACE));
            settings.put("autoCreateTopicEnable", broker.autoQueueCount() > 0);
            settings.put("defaultTopicQueueNums", broker.autoQueueCount());
            if (null != storage && storage.retentionTimeMs() > 0)
            {
                settings.put("fileReservedTime", TimeUnit.MILLISECONDS.toHours(storage.retentionTimeMs()));
            }

            final StringBuilder lines = new StringBuilder();
            settings.forEach((name, value) -> lines.append(name).append('=').append(value).append('\n'));
            request.reply(Command.success().body(lines.toString().getBytes(UTF_8)));
        });
    }

    private void onSystemTopics(final Request request)
    {
        final Set<String> names =
            new TreeSet<>(List.of(Cluster.DEFAULT_TOPIC, SystemTopics.TRACE, SystemTopics.REPLY, SystemTopics.GATEWAY));
        cluster.brokers().forEach(
            (broker) -> names.addAll(List.of(broker.name(), broker.info().cluster(), broker.replyTopic())));
        request.reply(Command.success().json(Map.of("topicList", names)));
    }

    private void onTopicsOfCluster(final Request request)
    {
        final String name = request.command().text("cluster");
        listTopics(request, calls.all().stream().filter((one) -> name.equals(one.info().cluster())).toList());
    }

    private void listTopics(final Request request, final List<Broker> brokers)
    {
        calls.each(request, brokers, (broker, admin) -> topicNames(admin), (answers) ->
        {
            final Set<String> names = new TreeSet<>();
            for (final BrokerCalls.Answer<Stream<String>> answer : answers)
            {
                final Stream<String> ofConnectedGroups =
                    clients.consumerGroups(answer.broker()).stream().map(SystemTopics.RETRY_PREFIX::concat);
                Stream.concat(answer.value(), ofConnectedGroups).filter(answer.caller()::seesTopic).forEach(names::add);
            }
            request.reply(Command.success().json(Map.of("topicList", names)));
        });
    }

    /** Tools find the groups by their retry topics, which Perigee creates only at the first retry. */
    private static Stream<String> topicNames(final Admin admin)
    {
        final Stream<String> retryTopics = admin.listGroups().stream().filter((group) -> !group.queues().isEmpty())
            .map((group) -> SystemTopics.RETRY_PREFIX + group.name());

        return Stream.concat(admin.listTopics().stream().map(TopicInfo::name), retryTopics);
    }

    private void onDrain(final Request request, final boolean isDrain)
    {
        final Broker broker = cluster.broker(request.command().text("brokerName"));
        if (null == broker)
        {
            throw Refusal.invalid("brokerName is not one of " + cluster.brokers().stream().map(Broker::name).toList());
        }
        final RequestUser caller = calls.caller(request, broker);
        caller.requireAdmin();

        calls.each(request, List.of(broker), (same, admin) -> drain(admin, isDrain), (answers) ->
        {
            caller.onChange(isDrain ? "broker-drain" : "broker-resume", "broker " + broker.name());
            final List<TopicInfo> topics = answers.get(0).value();
            final Runnable reply = () ->
                request.reply(Command.success().with(isDrain ? "wipeTopicCount" : "addTopicCount", topics.size()));
            topics.stream().filter((topic) -> !topic.name().startsWith("%") && isWritable(topic.permission()))
                .findAny().ifPresentOrElse((topic) -> routes.await(broker, topic.name(),
                    (route) -> null != route && isDrain != isWritable(route.permission()), reply), reply);
        });
    }

    /** Returns the topics with the permissions that they have while the broker is not drained. */
    private static List<TopicInfo> drain(final Admin admin, final boolean isDrain)
    {
        if (!isDrain)
        {
            admin.resumeBroker();
            return admin.listTopics();
        }

        final List<TopicInfo> topics = admin.listTopics();
        admin.drainBroker();

        return topics;
    }

    private static boolean isWritable(final int permission)
    {
        return 0 != (permission & Permission.WRITE);
    }
}
