package io.perigee.gateway.produce;

import io.perigee.client.AckHandler;
import io.perigee.client.ClientContext;
import io.perigee.client.Publisher;
import io.perigee.client.internal.publish.BrokerPublisher;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Duty;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.GroupSession;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.HalfSend;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The sends of all clients to one broker, through one idempotent publisher. They are held through a failover and
 * stored once. Topics take turns, so that none holds up another.
 */
final class BrokerSends implements Duty, AckHandler
{
    /** Beyond this, the connection of a new send is not read until that send has ended. */
    private static final long PAUSE_BYTES = 4 * 1024 * 1024;
    private static final long MAX_PENDING_BYTES = 48 * 1024 * 1024;
    /** A send waits this long for a connection, which leaves a client some of its 3 s for another broker. */
    private static final long CONNECT_WAIT_NS = MILLISECONDS.toNanos(2_500);
    /** An absence of this length is no failover, so sends no longer wait for its end. */
    private static final long OUTAGE_NS = SECONDS.toNanos(10);
    private static final long TIMEOUT_NS = SECONDS.toNanos(30);
    private static final long CHECK_INTERVAL_MS = 50;
    private static final long SHRINK_INTERVAL_MS = 10_000;

    private final Map<String, TopicSends> topicByName = new HashMap<>();
    /** The topics with waiting sends. */
    private final ArrayDeque<TopicSends> turns = new ArrayDeque<>();
    /** By sequence, the oldest first. */
    private final Map<Long, Send> inFlight = new LinkedHashMap<>();
    private final Loop loop;
    private final ClientContext context;
    private final Broker broker;
    private final GroupSession session;
    private final KeyRoutes keyRoutes;
    private final Consumer<Send> toOtherBroker;
    private final BrokerPublisher publisher;
    private final SilentBrokers.Silence silence;
    private long sendCount;
    private long pendingBytes;
    private long lastConnectedNs;

    BrokerSends(
        final Loop loop,
        final ClientContext context,
        final Broker broker,
        final GroupSession session,
        final SilentBrokers silentBrokers,
        final KeyRoutes keyRoutes,
        final Consumer<Send> toOtherBroker)
    {
        this.session = session;
        this.keyRoutes = keyRoutes;
        this.toOtherBroker = toOtherBroker;
        this.loop = loop;
        this.context = context;
        this.broker = broker;
        this.publisher = new BrokerPublisher(context, "", broker.name(), 0, true);
        this.silence = silentBrokers.watch(broker, publisher);
        this.lastConnectedNs = loop.nowNs();
        publisher.ackHandler(this);
        loop.add(this);
        loop.every(CHECK_INTERVAL_MS, this::expire);
        loop.every(SHRINK_INTERVAL_MS, publisher::shrinkBuffers);
        loop.beforeClose(() -> 0 == pendingBytes);
        loop.onClose(publisher::close);
    }

    void add(final Send send)
    {
        send.broker = broker;
        if (silence.shouldMove(send))
        {
            silence.fail(send, ErrorCode.BROKER_UNREACHABLE);
            return;
        }
        if (pendingBytes > MAX_PENDING_BYTES)
        {
            send.request.refuse(ResultCode.SYSTEM_BUSY, "Too many bytes wait for " + broker.name() + ": send later");
            return;
        }

        send.startNs = loop.nowNs();
        send.number = sendCount++;
        pendingBytes += send.request.command().footprintBytes();
        send.pausesClient = pendingBytes > PAUSE_BYTES;
        if (send.pausesClient)
        {
            send.request.connection().pause();
        }
        enqueue(send);
    }

    @Override
    public int perform(final long nowNs)
    {
        final int workCount = offerInTurns() + publisher.poll();
        if (pendingBytes > 0)
        {
            loop.expectAnswer();
        }
        return workCount;
    }

    @Override
    public void onAck(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        for (int i = 0; i < count; i++)
        {
            final Send send = inFlight.remove(sequence + i);
            if (null != send)
            {
                onAnswer(send, ErrorCode.of(status), queueId, queueOffset + i, position + (long)i * recordLengthBytes);
            }
        }
    }

    private void onAnswer(
        final Send send, final ErrorCode code, final int queueId, final long queueOffset, final long position)
    {
        if (ErrorCode.OK == code || ErrorCode.SLAVE_NOT_AVAILABLE == code)
        {
            final Command response = ErrorCode.OK == code ?
                Command.success() : Command.response(ResultCode.SLAVE_NOT_AVAILABLE, code.sentence());
            release(send);
            send.answer(response.with("queueId", HalfSend.queueId(queueId)), queueOffset, position);
        }
        else if (ErrorCode.TOPIC_NOT_FOUND == code && !send.isRepeated)
        {
            // The topic was deleted, and may exist again with another id.
            send.isRepeated = true;
            enqueue(send).lookUpAgain();
        }
        else
        {
            release(send).fail(Refusals.of(code, send.topic + " at " + broker.name()));
        }
    }

    private TopicSends enqueue(final Send send)
    {
        final TopicSends topic = topicByName.computeIfAbsent(
            send.topic, (name) -> new TopicSends(context, broker, publisher, session, name));
        if (topic.waiting.isEmpty())
        {
            turns.add(topic);
        }
        topic.waiting.add(send);
        return topic;
    }

    private int offerInTurns()
    {
        int workCount = 0;
        int notReadyCount = 0;
        while (notReadyCount < turns.size())
        {
            final TopicSends topic = turns.element();
            final long result = offerFirst(topic);
            if (Publisher.BACK_PRESSURED == result)
            {
                break;
            }
            workCount += result < 0 ? 0 : 1;
            notReadyCount = result < 0 ? notReadyCount + 1 : 0;
            turns.remove();
            if (!topic.waiting.isEmpty())
            {
                turns.add(topic);
            }
        }
        return workCount;
    }

    /**
     * Returns a negative result if the send still waits.
     */
    private long offerFirst(final TopicSends topic)
    {
        try
        {
            final Send send = topic.waiting.element();
            if (!keyRoutes.place(send, topic.target()))
            {
                return awaitRoute(send);
            }
            if (broker != send.broker)
            {
                release(topic.waiting.remove());
                send.request.attempt(() -> toOtherBroker.accept(send));
                return 0;
            }

            final long sequence = topic.offerFirst();
            if (sequence > 0)
            {
                inFlight.put(sequence, topic.waiting.remove());
            }
            return sequence;
        }
        catch (final RuntimeException ex)
        {
            release(topic.waiting.remove()).fail(ex);
            return 0;
        }
    }

    private long awaitRoute(final Send send)
    {
        if (send.request.awaitsResponse() && loop.nowNs() - send.startNs >= CONNECT_WAIT_NS)
        {
            throw Refusals.of(ErrorCode.ROUTE_INCOMPLETE, "the queue of a key in " + send.topic + " is unknown");
        }
        return Publisher.NOT_CONNECTED;
    }

    private void expire()
    {
        final long nowNs = loop.nowNs();
        lastConnectedNs = publisher.isConnected() ? nowNs : lastConnectedNs;
        final long maxWaitNs =
            publisher.isConnected() ? TIMEOUT_NS : nowNs - lastConnectedNs < OUTAGE_NS ? CONNECT_WAIT_NS : 0;
        for (final TopicSends topic : turns)
        {
            topic.waiting.removeIf((send) ->
            {
                final boolean isOver = nowNs - send.startNs >= maxWaitNs || silence.shouldMove(send);
                if (isOver)
                {
                    release(send);
                    silence.fail(send, ErrorCode.BROKER_UNREACHABLE);
                }
                return isOver;
            });
        }
        turns.removeIf((topic) -> topic.waiting.isEmpty());
        topicByName.values().removeIf(TopicSends::tryClose);

        while (!inFlight.isEmpty() && nowNs - inFlight.values().iterator().next().startNs >= TIMEOUT_NS)
        {
            giveUp(inFlight.keySet().iterator().next());
        }
        if (silence.isLasting())
        {
            inFlight.keySet().stream().filter((sequence) -> silence.shouldMove(inFlight.get(sequence))).toList()
                .forEach(this::giveUp);
        }
    }

    private void giveUp(final long sequence)
    {
        publisher.giveUp(sequence);
        final Send send = inFlight.remove(sequence);
        release(send);
        silence.fail(send, ErrorCode.OUTCOME_UNKNOWN);
    }

    /**
     * Returns the request, to be answered.
     */
    private Request release(final Send send)
    {
        pendingBytes -= send.request.command().footprintBytes();
        if (send.pausesClient)
        {
            send.request.connection().resume();
        }
        return send.request;
    }
}
