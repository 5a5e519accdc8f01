package io.perigee.gateway.stats;

import io.perigee.client.Admin;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.access.Right;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Serves the status of a broker. RocketMQ's exporter drops all of it if one of the keys is missing. */
public final class BrokerStatus
{
    private static final double GIB = 1 << 30;
    /** Sizes and waits of pools, buffers and locks that Perigee does not have. */
    private static final List<String> ABSENT_PARTS = List.of(
        "sendThreadPoolQueueSize", "sendThreadPoolQueueCapacity", "sendThreadPoolQueueHeadWaitTimeMills",
        "pullThreadPoolQueueSize", "pullThreadPoolQueueCapacity", "pullThreadPoolQueueHeadWaitTimeMills",
        "queryThreadPoolQueueSize", "queryThreadPoolQueueCapacity", "queryThreadPoolQueueHeadWaitTimeMills",
        "litePullThreadPoolQueueSize", "litePullThreadPoolQueueCapacity", "litePullThreadPoolQueueHeadWaitTimeMills",
        "ackThreadPoolQueueSize", "ackThreadPoolQueueCapacity", "ackThreadPoolQueueHeadWaitTimeMills",
        "EndTransactionQueueSize", "EndTransactionThreadPoolQueueCapacity",
        "pageCacheLockTimeMills", "dispatchMaxBuffer", "remainTransientStoreBufferNumbs",
        "startAcceptSendRequestTimeStamp");

    private final Map<Broker, OldestMessage> oldestMessages = new HashMap<>();
    private final Loop loop;
    private final Traffic traffic;

    public BrokerStatus(final Loop loop, final Traffic traffic)
    {
        this.loop = loop;
        this.traffic = traffic;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.GET_BROKER_RUNTIME_INFO, Need.right(Right.MONITOR), this::onStatus);
    }

    private void onStatus(final Request request)
    {
        final OldestMessage oldest = oldestMessages.computeIfAbsent(request.broker(), (key) -> new OldestMessage());
        request.admin((admin) -> describe(admin, oldest), (status) ->
        {
            traffic.at(request.broker()).report(status, loop.epochMs());
            status.replaceAll((name, value) -> value.toString());
            request.reply(Command.success().json(Map.of("table", status)));
        });
    }

    private static Map<String, Object> describe(final Admin admin, final OldestMessage oldest)
    {
        final Admin.Replica replica = admin.describeReplica();
        final Map<String, Object> status = new TreeMap<>();
        ABSENT_PARTS.forEach((name) -> status.put(name, 0));
        status.put("getMessageEntireTimeMax", Admin.UNKNOWN);
        status.put("brokerVersion", Command.VERSION);
        status.put("brokerVersionDesc", "V5_3_3");
        status.put("brokerActive", replica.obstacles().stream().allMatch(Obstacle::leavesReady));
        status.put("commitLogMaxOffset", replica.appendPosition());
        status.put("dispatchBehindBytes", replica.appendPosition() - replica.dispatchPosition());
        status.put("remainHowManyDataToFlush", replica.appendPosition() - replica.durablePosition() + " B");

        final Admin.Storage storage = replica.storage();
        if (null != storage)
        {
            final long logStart = replica.appendPosition() - storage.logLengthBytes();
            final double diskBytes = Math.max(1, storage.diskUsedBytes() + storage.diskFreeBytes());
            status.put("commitLogMinOffset", logStart);
            status.put("earliestMessageTimeStamp", oldest.storeTimestampMs(admin, logStart));
            status.put("commitLogDiskRatio", storage.diskUsedBytes() / diskBytes);
            status.put("consumeQueueDiskRatio", storage.diskUsedBytes() / diskBytes);
            status.put("commitLogDirCapacity", String.format(
                Locale.ROOT, "Total : %.1f GiB, Free : %.1f GiB.", diskBytes / GIB, storage.diskFreeBytes() / GIB));
            status.put("timerCongestNum", storage.delayedMessages());
        }

        return status;
    }
}
