package io.perigee.gateway.produce;

import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.shared.Replies;
import io.perigee.client.internal.shared.ReplyInbox;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.LoopDuty;
import io.perigee.gateway.message.Compression;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.message.PropertyText;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Request;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.access.Principal;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Carries replies to requesters. To all responders the gateway is one requester of Perigee: a request gets the
 * gateway's tag as its reply address, and the correlation id leads back to the client. A reply from a client of the
 * same gateway is passed on directly, and any other travels through {@link Replies#TOPIC}. Clients choose their
 * correlation ids, so that of a user gets the user's name appended, and no other user can wait for it.
 */
final class RequestReply
{
    private static final String REPLY_TO = MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT;
    private static final String CORRELATION_ID = MessageConst.PROPERTY_CORRELATION_ID;
    private static final Pattern TTL = Pattern.compile("[0-9]{1,8}");
    private static final long TTL_DEFAULT_MS = 60_000;
    private static final long EXPIRY_INTERVAL_MS = 1_000;
    /** The first requests wait this long for the inbox. Without it they can still get replies through the gateway. */
    private static final long INBOX_WAIT_NS = SECONDS.toNanos(2);
    private static final int POLL_LIMIT = 64;
    private static final int REQUESTER_BYTES = 256;

    private final Map<String, Waiter> waiterById = new HashMap<>();
    private final Map<Broker, Inbox> inboxes = new HashMap<>();
    private final Loop loop;
    private final Cluster cluster;
    private final Function<Broker, GatewaySends> sends;
    private final String tag;

    RequestReply(final Loop loop, final Cluster cluster, final Function<Broker, GatewaySends> sends)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.sends = sends;
        this.tag = Replies.tag(cluster.client().context());
        loop.every(EXPIRY_INTERVAL_MS, this::expire);
    }

    /**
     * RocketMQ's client ids are HOST@INSTANCE. A request that a consumer forwards has a tag instead, and keeps it.
     */
    static boolean isRequest(final IncomingMessage message)
    {
        return message.properties().containsKey(CORRELATION_ID) &&
            message.properties().getOrDefault(REPLY_TO, "").contains("@");
    }

    void onRequest(final Request request, final IncomingMessage message)
    {
        final String ownId = message.properties().get(CORRELATION_ID);
        final String id = request.caller().owner() instanceof Principal user ?
            ownId + "/" + user.kind() + "/" + user.name() : ownId;
        message.properties().put(CORRELATION_ID, id);
        final String clientId = message.properties().put(REPLY_TO, tag);
        final long ttlNs = ttlNs(request.command(), message);
        final Send send = new MessageSend(request, message);
        final Waiter waiter = new Waiter(
            id, ownId, clientId, request.connection(), Compression.of(request.command()), loop.nowNs() + ttlNs);
        if (null == waiterById.putIfAbsent(id, waiter))
        {
            waiter.connection.hold(waiter.footprintBytes());
        }
        inboxes.computeIfAbsent(request.broker(), Inbox::new).add(send);
    }

    void onReply(final Request request)
    {
        final IncomingMessage reply = IncomingMessage.of(request.command());
        final String replyTo = reply.properties().get(REPLY_TO);
        if (null == replyTo || reply.isBatch() || null != reply.transactionGroup())
        {
            throw new Refusal(ResultCode.MESSAGE_ILLEGAL, "Make a reply with MessageUtil.createReplyMessage");
        }

        request.caller().charge(reply.lengthBytes());
        if ("GO".equals(request.command().language()) && !hasZlibHeader(reply.body()))
        {
            // That client flags a long reply as compressed, but sends the original.
            reply.properties().remove(MessageConst.PROPERTY_COMPRESSED);
        }
        if (!tag.equals(replyTo))
        {
            reply.properties().put(MessageConst.PROPERTY_TAGS, replyTo);
            store(request, reply.to(Replies.TOPIC, Replies.QUEUE_ID));
            return;
        }
        push(request.broker(), reply.properties(), reply.body(), reply.flag(), reply.bornTimestampMs());
        request.reply(
            Command.success().with("msgId", request.broker().messageId(0)).with("queueId", 0).with("queueOffset", 0));
    }

    /**
     * A reply does not name the broker at which its requester reads, so all get it. The response is that of the
     * broker which the client has chosen.
     */
    private void store(final Request request, final IncomingMessage reply)
    {
        sends.apply(request.broker()).add(new MessageSend(request, reply));
        cluster.brokers().stream().filter((broker) -> broker != request.broker())
            .forEach((broker) -> sends.apply(broker).add(new MessageSend(request.silentCopy(), reply)));
    }

    /**
     * A late or second reply is dropped, as the requester would drop it.
     */
    private void push(
        final Broker broker, final Map<String, String> properties, final byte[] data, final int flag, final long bornMs)
    {
        final Waiter waiter = waiterById.get(properties.get(CORRELATION_ID));
        if (null != waiter)
        {
            remove(waiter);
            properties.put(REPLY_TO, waiter.clientId);
            properties.put(CORRELATION_ID, waiter.ownId);
            final Compression.Body body = waiter.compression.outwards(properties, data);
            waiter.connection.sendOneWay(Command.request(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT)
                .with("producerGroup", "")
                .with("topic", broker.replyTopic())
                .with("defaultTopic", Cluster.DEFAULT_TOPIC)
                .with("defaultTopicQueueNums", Cluster.DEFAULT_QUEUE_COUNT)
                .with("queueId", 0)
                .with("sysFlag", body.sysFlag())
                .with("flag", flag)
                .with("properties", PropertyText.format(properties))
                .with("bornTimestamp", bornMs)
                .with("bornHost", broker.routeAddress())
                .with("storeTimestamp", loop.epochMs())
                .with("storeHost", broker.routeAddress())
                .body(body.bytes()));
        }
    }

    /**
     * The Go client gives seconds, rounded down.
     */
    private static long ttlNs(final Command send, final IncomingMessage message)
    {
        final String text = message.properties().getOrDefault(MessageConst.PROPERTY_MESSAGE_TTL, "");
        if (!TTL.matcher(text).matches())
        {
            return MILLISECONDS.toNanos(TTL_DEFAULT_MS);
        }
        final long ttl = Long.parseLong(text);
        return "GO".equals(send.language()) ? SECONDS.toNanos(ttl + 1) : MILLISECONDS.toNanos(ttl);
    }

    /**
     * RFC 1950: deflate with the usual window, and two bytes that are a multiple of 31.
     */
    private static boolean hasZlibHeader(final byte[] body)
    {
        return body.length > 1 && 0x78 == body[0] && 0 == (body[0] << Byte.SIZE | body[1] & 0xFF) % 31;
    }

    private void expire()
    {
        final long nowNs = loop.nowNs();
        waiterById.values().stream().filter((waiter) -> nowNs - waiter.deadlineNs > 0 || !waiter.connection.isOpen())
            .toList().forEach(this::remove);
    }

    private void remove(final Waiter waiter)
    {
        waiterById.remove(waiter.id);
        waiter.connection.hold(-waiter.footprintBytes());
    }

    private record Waiter(
        String id, String ownId, String clientId, RemotingConnection connection, Compression compression,
        long deadlineNs)
    {
        private int footprintBytes()
        {
            return REQUESTER_BYTES + id.length() + ownId.length() + clientId.length();
        }
    }

    /**
     * Reads the gateway's replies at a broker, and holds requests back until it cannot miss any.
     */
    private final class Inbox implements LoopDuty
    {
        private final ArrayDeque<Send> held = new ArrayDeque<>();
        private final MessageHandler onStoredReply = this::onStoredReply;
        private final long startNs = loop.nowNs();
        private final Broker broker;
        private final ReplyInbox replies;

        private Inbox(final Broker broker)
        {
            final PerigeeClient client = cluster.client().auxiliary();
            this.broker = broker;
            this.replies = new ReplyInbox(broker.name(), tag, client::addSubscriber, client::admin, loop::nowNs);
            loop.add(this);
            loop.onClose(replies::close);
        }

        @Override
        public int perform(final long nowNs)
        {
            return replies.poll(onStoredReply, POLL_LIMIT) + release(nowNs);
        }

        private void add(final Send request)
        {
            held.add(request);
            release(loop.nowNs());
        }

        private int release(final long nowNs)
        {
            final int heldCount = held.size();
            while (!held.isEmpty() && (replies.isStarted() || nowNs - startNs > INBOX_WAIT_NS))
            {
                sends.apply(broker).add(held.remove());
            }
            return heldCount - held.size();
        }

        private void onStoredReply(final RecordView reply)
        {
            final Map<String, String> properties = new HashMap<>();
            reply.properties(properties);
            properties.remove(MessageConst.PROPERTY_TAGS);
            properties.remove(Replies.BROKER_PROPERTY);
            if (reply.keysLength() > 0)
            {
                properties.put(MessageConst.PROPERTY_KEYS,
                    reply.buffer().getStringWithoutLengthUtf8(reply.keysOffset(), reply.keysLength()));
            }
            final byte[] body = new byte[reply.bodyLength()];
            reply.buffer().getBytes(reply.bodyOffset(), body);
            push(broker, properties, body, reply.userFlag(), reply.bornTimestampMs());
        }
    }
}
