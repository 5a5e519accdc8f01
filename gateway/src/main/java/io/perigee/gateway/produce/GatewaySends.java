package io.perigee.gateway.produce;

import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.classic.producer.SendQueue;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.LoopDuty;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.GroupSession;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The sends of all clients to one broker, through one idempotent publisher. They are held through a failover and
 * stored once. Topics take turns, so that none holds up another.
 */
final class GatewaySends extends SendQueue<Send> implements LoopDuty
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
    private final Loop loop;
    private final Broker broker;
    private final Function<String, TopicSends> newTopic;
    private final KeyRoutes keyRoutes;
    private final Consumer<Send> toOtherBroker;
    private final SilentBrokers.Silence silence;
    private final HeldSends held;
    private long pendingBytes;
    private long lastConnectedNs;

    GatewaySends(
        final Loop loop,
        final Broker broker,
        final DefaultPublisher publisher,
        final GroupSession session,
        final SilentBrokers silentBrokers,
        final KeyRoutes keyRoutes,
        final HeldSends held,
        final Consumer<Send> toOtherBroker)
    {
        super(publisher);
        this.newTopic = (name) -> new TopicSends(broker, publisher, session, name);
        this.keyRoutes = keyRoutes;
        this.toOtherBroker = toOtherBroker;
        this.loop = loop;
        this.broker = broker;
        this.silence = silentBrokers.watch(broker, publisher, this::hold);
        this.held = held;
        this.lastConnectedNs = loop.nowNs();
        keyRoutes.onFirstRoute(held::placeAgain);
        loop.add(this);
        loop.every(CHECK_INTERVAL_MS, this::expire);
        loop.every(SHRINK_INTERVAL_MS, publisher::shrinkBuffers);
        loop.beforeClose(() -> 0 == pendingBytes);
        loop.onClose(publisher::closeNow);
    }

    int heldCount()
    {
        return held.count();
    }

    void add(final Send send)
    {
        send.broker = broker;
        if (silence.shouldMove(send))
        {
            silence.fail(send, ErrorCode.BROKER_UNREACHABLE);
            return;
        }
        if (pendingBytes > MAX_PENDING_BYTES && !send.hasWaited)
        {
            send.request.refuse(ResultCode.SYSTEM_BUSY, "Too many bytes wait for " + broker.name() + ": send later");
            return;
        }

        final Refusal obstacle = held.obstacle(send);
        if (null != obstacle)
        {
            held.onEnd(send);
            hold(send, obstacle);
            return;
        }

        send.topicSends = topicByName.computeIfAbsent(send.topic, newTopic);
        send.topicSends.pendingCount++;
        send.lookupCount = send.topicSends.lookupCount;
        send.startNs = loop.nowNs();
        pendingBytes += send.request.command().footprintBytes();
        send.pausesClient = pendingBytes > PAUSE_BYTES && !send.hasWaited;
        if (send.pausesClient)
        {
            send.request.connection().pause();
        }
        enqueue(send);
    }

    @Override
    public int perform(final long nowNs)
    {
        final int workCount = offerWaiting() + publisher.poll() + afterPoll();
        if (pendingBytes > 0)
        {
            loop.expectAnswer();
        }
        return workCount;
    }

    @Override
    protected void onAnswer(
        final Send send,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int lengthBytes)
    {
        final ErrorCode code = ErrorCode.of(status);
        if (ErrorCode.OK == code || ErrorCode.SLAVE_NOT_AVAILABLE == code)
        {
            final Command response = ErrorCode.OK == code ?
                Command.success() : Command.response(ResultCode.SLAVE_NOT_AVAILABLE, code.sentence());
            release(send);
            send.answer(response.with("queueId", queueId), queueOffset, position, lengthBytes);
        }
        else
        {
            release(send);
            silence.refuse(send, code, Refusals.of(code, send.topic + " at " + broker.name()));
        }
    }

    @Override
    protected Waiting<Send> listOf(final Send send)
    {
        return send.topicSends.waiting;
    }

    @Override
    protected long offer(final Send send)
    {
        try
        {
            final Refusal obstacle = held.obstacle(send);
            if (null != obstacle)
            {
                release(send);
                hold(send, obstacle);
                return REMOVED;
            }
            if (send.isUnchecked)
            {
                if (!broker.hasAnswered())
                {
                    return Publisher.NOT_CONNECTED;
                }
                send.request.caller().at(broker).require(Right.WRITE, send.topic);
            }
            if (!keyRoutes.place(send, send.topicSends.target, publisher.isConnected()))
            {
                return awaitRoute(send);
            }
            if (broker == send.broker)
            {
                return send.topicSends.offer(send);
            }
            release(send).attempt(() -> toOtherBroker.accept(send));
        }
        catch (final RuntimeException ex)
        {
            release(send).fail(ex);
        }
        return REMOVED;
    }

    @Override
    protected void onSent(final Send send, final long sequence)
    {
        send.sequence = sequence;
    }

    @Override
    protected void onRefused(final Send send, final ErrorCode code)
    {
        release(send);
        silence.refuse(send, code, send.topicSends.refusal(send, code));
    }

    /** A last value waits only for the broker of its key, or it would replace newer values later. */
    private void hold(final Send send, final Refusal reason)
    {
        send.request.attempt(() ->
        {
            final PublishedTopic target = topicByName.computeIfAbsent(send.topic, newTopic).target;
            if (keyRoutes.place(send, target, publisher.isConnected()) && broker != send.broker)
            {
                toOtherBroker.accept(send);
            }
            else
            {
                held.add(send, reason);
            }
        });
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
        lastConnectedNs = publisher.isConnected() ? loop.nowNs() : lastConnectedNs;
        review(loop.nowNs());
        topicByName.values().removeIf(TopicSends::tryClose);
    }

    @Override
    protected boolean tryEndWaiting(final Send send, final long nowNs)
    {
        final long maxWaitNs =
            publisher.isConnected() ? TIMEOUT_NS : nowNs - lastConnectedNs < OUTAGE_NS ? CONNECT_WAIT_NS : 0;
        final boolean isOver = nowNs - send.startNs >= maxWaitNs || silence.shouldMove(send);
        if (isOver)
        {
            release(send);
            silence.fail(send, ErrorCode.BROKER_UNREACHABLE);
        }
        return isOver;
    }

    @Override
    protected boolean awaitsAnswer(final Send send, final long nowNs)
    {
        return nowNs - send.startNs < TIMEOUT_NS && !silence.shouldMove(send);
    }

    @Override
    protected void onGivenUp(final Send send, final long nowNs)
    {
        release(send);
        silence.fail(send, ErrorCode.OUTCOME_UNKNOWN);
    }

    /**
     * Returns the request, to be answered.
     */
    private Request release(final Send send)
    {
        held.onEnd(send);
        send.topicSends.pendingCount--;
        pendingBytes -= send.request.command().footprintBytes();
        if (send.pausesClient)
        {
            send.request.connection().resume();
        }
        return send.request;
    }
}
