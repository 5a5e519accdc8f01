package io.perigee.gateway.stats;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.access.Right;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Counts sends, deliveries and retries from their responses, and serves the statistics of topics and groups. */
public final class Traffic
{
    /** Beyond this, the meter that was idle longest is dropped. */
    private static final int MAX_METERS = 8192;

    private final Map<Broker, BrokerTraffic> brokers = new HashMap<>();
    private final Map<Key, Meter> meters = new LinkedHashMap<>(16, 0.75f, true);
    private final Loop loop;

    public Traffic(final Loop loop, final Cluster cluster)
    {
        this.loop = loop;
        cluster.onBroker((broker) -> brokers.put(broker, new BrokerTraffic(loop.epochMs())));
        loop.every(TimeUnit.SECONDS.toMillis(Meter.TICK_SECONDS), () ->
        {
            brokers.values().forEach((traffic) -> traffic.tick(loop.epochMs()));
            meters.values().forEach(Meter::tick);
        });
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.observe(this::onResponse);
        requests.atBroker(RequestCode.VIEW_BROKER_STATS_DATA, Need.right(Right.MONITOR), this::onQuery);
    }

    /** The messages per second that were sent to a topic in the last minute. */
    public double sendRate(final Broker broker, final String topic)
    {
        final Meter meter = meters.get(new Key(broker, Kind.SENT, topic, ""));

        return null == meter ? 0 : meter.in(Meter.Window.MINUTE).perSecond(Meter.Counts::messages);
    }

    BrokerTraffic at(final Broker broker)
    {
        return brokers.get(broker);
    }

    private void onResponse(final Request request, final Command response)
    {
        switch (request.command().code())
        {
            case RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE ->
                onSend(request, response);
            case RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE, RequestCode.POP_MESSAGE ->
                onPull(request, response);
            case RequestCode.CONSUMER_SEND_MSG_BACK -> onSendBack(request, response);
            case RequestCode.DELETE_TOPIC_IN_BROKER -> onDelete(request, response, "topic", Key::topic);
            case RequestCode.DELETE_SUBSCRIPTIONGROUP -> onDelete(request, response, "groupName", Key::group);
            default ->
            {
            }
        }
    }

    static boolean isSend(final int code)
    {
        return RequestCode.SEND_MESSAGE == code || RequestCode.SEND_MESSAGE_V2 == code ||
            RequestCode.SEND_BATCH_MESSAGE == code;
    }

    /** The response to a stored send has an id for each message, separated by commas. */
    static int storedCount(final Command response)
    {
        final String ids = response.text("msgId", null);
        if (null == ids)
        {
            return 0;
        }
        final int comma = ids.indexOf(',');
        return comma < 0 ? 1 : (ids.length() + 1) / (comma + 1);
    }

    /** Each message in the body of a successful pull or pop starts with its length. */
    static int deliveredCount(final Command response)
    {
        final ByteBuffer body = ByteBuffer.wrap(response.body());
        int count = 0;
        for (int offset = 0; ResultCode.SUCCESS == response.code() && offset < body.limit(); count++)
        {
            offset += body.getInt(offset);
        }
        return count;
    }

    private void onSend(final Request request, final Command response)
    {
        final int count = storedCount(response);
        if (0 == count)
        {
            at(request.broker()).onFailedSend();
            return;
        }

        at(request.broker()).onSend(
            count, request.bodyLengthBytes(), TimeUnit.NANOSECONDS.toMillis(loop.nowNs() - request.startNs()));
        meter(new Key(request.broker(), Kind.SENT, IncomingMessage.topicOf(request.command()), ""))
            .add(count, request.bodyLengthBytes());
    }

    private void onPull(final Request request, final Command response)
    {
        if (ResultCode.SUCCESS != response.code())
        {
            at(request.broker()).emptyPulls.add(0, 0);
            return;
        }

        final int count = deliveredCount(response);
        final Command pull = request.command();
        at(request.broker()).foundPulls.add(count, response.body().length);
        meter(new Key(request.broker(), Kind.DELIVERED, pull.text("topic"), pull.text("consumerGroup")))
            .add(count, response.body().length);
    }

    /** The topic is unchecked text of the client, so it counts only if the group has got messages of it. */
    private void onSendBack(final Request request, final Command response)
    {
        final String topic = request.command().text("originTopic", "");
        final String group = request.command().text("group", "");
        if (ResultCode.SUCCESS == response.code() &&
            meters.containsKey(new Key(request.broker(), Kind.DELIVERED, topic, group)))
        {
            meter(new Key(request.broker(), Kind.SENT_BACK, topic, group)).add(1, 0);
        }
    }

    private void onDelete(
        final Request request, final Command response, final String field, final Function<Key, String> nameOf)
    {
        final String name = request.command().text(field);
        if (ResultCode.SUCCESS == response.code() && !name.isEmpty())
        {
            meters.keySet().removeIf((key) -> request.broker() == key.broker && name.equals(nameOf.apply(key)));
        }
    }

    private Meter meter(final Key key)
    {
        final Meter meter = meters.computeIfAbsent(key, (absent) -> new Meter());
        if (meters.size() > MAX_METERS)
        {
            meters.remove(meters.keySet().iterator().next());
        }

        return meter;
    }

    private void onQuery(final Request request)
    {
        final String name = request.command().text("statsName");
        final Meter meter = find(request.broker(), name, request.command().text("statsKey"));
        if (null == meter)
        {
            throw new Refusal(ResultCode.SYSTEM_ERROR, "The gateway has counted nothing under this name and key");
        }

        final ToLongFunction<Meter.Counts> figure =
            name.endsWith("_SIZE") ? Meter.Counts::bytes : Meter.Counts::messages;
        request.reply(Command.success().json(Map.of(
            "statsMinute", item(meter.in(Meter.Window.MINUTE), figure),
            "statsHour", item(meter.in(Meter.Window.HOUR), figure),
            "statsDay", item(meter.in(Meter.Window.DAY), figure))));
    }

    /** @param key a cluster, a topic, or TOPIC@GROUP. */
    private Meter find(final Broker broker, final String name, final String key)
    {
        final String[] parts = key.split("@", 2);
        final String group = 2 == parts.length ? parts[1] : "";

        return switch (name)
        {
            case "BROKER_PUT_NUMS" -> key.equals(broker.info().cluster()) ? at(broker).sends : null;
            case "BROKER_GET_NUMS" -> key.equals(broker.info().cluster()) ? at(broker).foundPulls : null;
            case "TOPIC_PUT_NUMS", "TOPIC_PUT_SIZE" -> meters.get(new Key(broker, Kind.SENT, key, ""));
            case "GROUP_GET_NUMS", "GROUP_GET_SIZE" -> meters.get(new Key(broker, Kind.DELIVERED, parts[0], group));
            case "SNDBCK_PUT_NUMS" -> meters.get(new Key(broker, Kind.SENT_BACK, parts[0], group));
            default -> null;
        };
    }

    private static Object item(final Meter.Counts counts, final ToLongFunction<Meter.Counts> figure)
    {
        final long sum = figure.applyAsLong(counts);

        return Map.of("sum", sum, "tps", counts.perSecond(figure), "avgpt", sum / Math.max(1.0, counts.requests()));
    }

    private enum Kind
    {
        SENT, DELIVERED, SENT_BACK
    }

    private record Key(Broker broker, Kind kind, String topic, String group)
    {
    }
}
