package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.TopicInfo;
import io.perigee.gateway.access.AccessControl;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.Caller;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestTable;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Describes brokers, and lists the topics of all of them. */
public final class ClusterAdmin
{
    /** The tools of version 4 fail without these rates, which brokers do not report to clients. */
    private static final List<String> RATES = List.of("putTps", "getTransferedTps", "getTransferredTps");
    /** Columns of {@code clusterList} about parts that Perigee does not have. */
    private static final List<String> WAITS = List.of(
        "sendThreadPoolQueueSize", "sendThreadPoolQueueHeadWaitTimeMills",
        "pullThreadPoolQueueSize", "pullThreadPoolQueueHeadWaitTimeMills", "pageCacheLockTimeMills");

    private final Cluster cluster;
    private final AccessControl access;

    public ClusterAdmin(final Cluster cluster, final AccessControl access)
    {
        this.cluster = cluster;
        this.access = access;
    }

    public void addRequests(final RequestTable requests)
    {
        requests.atBroker(RequestCode.GET_BROKER_RUNTIME_INFO, Need.right(Right.MONITOR), ClusterAdmin::onStatus);
        requests.atNameServer(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, Need.USER, this::onTopicList);
    }

    /** As in RocketMQ, dead brokers are left out. If all are dead, the client gets the error of the first. */
    private void onTopicList(final Request request)
    {
        final List<Broker> reachable = cluster.brokers().stream().filter(access::isReachable).toList();
        listTopics(request, reachable.isEmpty() ? List.copyOf(cluster.brokers()) : reachable, new TreeSet<>());
    }

    private static void onStatus(final Request request)
    {
        request.admin(Admin::describeReplica,
            (replica) -> request.reply(Command.success().json(Map.of("table", status(replica)))));
    }

    private static Map<String, Object> status(final Admin.Replica replica)
    {
        final Map<String, Object> table = new TreeMap<>();
        RATES.forEach((name) -> table.put(name, "0.0 0.0 0.0"));
        WAITS.forEach((name) -> table.put(name, 0));
        table.put("brokerVersion", Command.VERSION);
        table.put("brokerVersionDesc", "V5_3_3");
        table.put("brokerActive", replica.obstacles().stream().allMatch(Obstacle.REPAIRING::equals));
        table.put("commitLogMaxOffset", replica.appendPosition());
        table.put("dispatchBehindBytes", replica.appendPosition() - replica.dispatchPosition());

        final Admin.Storage storage = replica.storage();
        if (null != storage)
        {
            final double diskBytes = Math.max(1, storage.diskUsedBytes() + storage.diskFreeBytes());
            table.put("commitLogDiskRatio", storage.diskUsedBytes() / diskBytes);
            table.put("timerCongestNum", storage.delayedMessages());
        }
        table.replaceAll((name, value) -> value.toString());

        return table;
    }

    /** Each broker's policy decides about its own topics. */
    private void listTopics(final Request request, final List<Broker> remaining, final Set<String> found)
    {
        if (remaining.isEmpty())
        {
            request.reply(Command.success().json(Map.of("topicList", found)));
            return;
        }

        final Caller caller = access.authenticate(request.connection(), request.command(), remaining.get(0));
        remaining.get(0).admin(caller.owner(), ClusterAdmin::topicNames, (names, failure) -> request.attempt(() ->
        {
            if (null != failure)
            {
                throw failure;
            }
            names.stream().filter(caller::seesTopic).forEach(found::add);
            listTopics(request, remaining.subList(1, remaining.size()), found);
        }));
    }

    /** Tools find the groups by their retry topics, which Perigee creates only at the first retry. */
    private static List<String> topicNames(final Admin admin)
    {
        final Stream<String> retryTopics = admin.listGroups().stream().filter((group) -> !group.queues().isEmpty())
            .map((group) -> SystemTopics.RETRY_PREFIX + group.name());

        return Stream.concat(admin.listTopics().stream().map(TopicInfo::name), retryTopics).toList();
    }
}
