package io.perigee.gateway.produce;

import io.perigee.client.BrokerInfo;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorKind;
import io.perigee.protocol.Permission;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Finds the sends that a client should repeat at another broker. The session of a killed broker outlasts a client's
 * timeout, but its keep-alives stop. Those of a broker that is only slow continue. An absent, drained or read-only
 * broker stays in the routes, so its sends are repeated too. The client moves a send, because the request does not
 * show whether a selector has chosen its queue. No client repeats a one-way send, so the gateway moves that itself,
 * unless it has keys. One that stays waits in {@link HeldSends}.
 */
final class SilentBrokers
{
    /** Longer than the time between two keep-alives. */
    private static final long QUIET_NS = MILLISECONDS.toNanos(500);
    private static final long CHECK_INTERVAL_MS = 100;
    /** Silence is counted in checks, so that a pause of the gateway is not taken for one of a broker. */
    private static final int SILENT_CHECKS = 10;
    private static final int MAX_ROUTES = 4096;
    /** A refusal waits this long for the route, which leaves the client time for another broker. */
    private static final long ROUTE_WAIT_MS = 500;
    private static final CompletableFuture<List<BrokerInfo>> NO_ROUTE = CompletableFuture.completedFuture(List.of());

    private final Map<String, Silence> silenceByBroker = new HashMap<>();
    private final Loop loop;
    private final Cluster cluster;
    private final Redirects redirects;
    private final Consumer<Send> toOtherBroker;
    /** Of one-way sends that wait for a route. */
    private int movingCount;
    private int nextTaker;
    private long arrivalCount;

    SilentBrokers(final Loop loop, final Cluster cluster, final Consumer<Send> toOtherBroker)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.redirects = new Redirects(loop);
        this.toOtherBroker = toOtherBroker;
        loop.beforeClose(() -> 0 == movingCount);
    }

    /** @param hold takes the one-way sends that wait for the broker, with the reason. */
    Silence watch(final Broker broker, final DefaultPublisher publisher, final BiConsumer<Send, Refusal> hold)
    {
        final Silence silence = new Silence(broker, publisher, hold);
        silenceByBroker.put(broker.name(), silence);
        loop.every(CHECK_INTERVAL_MS, silence::check);
        return silence;
    }

    void refuseAbsent(final Request send)
    {
        silenceByBroker.get(send.broker().name())
            .failOrRedirect(send, IncomingMessage.topicOf(send.command()), send.broker().absence());
    }

    /**
     * A send can name another broker than that of its port. If the client has moved it, its queue id is that of the
     * first broker. Otherwise the ports have changed, and its key belongs to the named broker.
     */
    void address(final Send send)
    {
        final Command command = send.request.command();
        send.mayWait = command.isOneWay();
        send.arrival = arrivalCount++;
        send.remainingMoves = send.mayWait && !send.hasKeys() ? silenceByBroker.size() - 1 : 0;
        final Silence named = silenceByBroker.get(command.text("n", command.text("bname", "")));
        if (null == named || named.broker == send.broker)
        {
            return;
        }

        if (send.request.awaitsResponse() && (named.hasRedirected || named.broker.isServedElsewhere()))
        {
            send.namedQueueId = -1;
        }
        else if (named.broker.isAbsent() && !send.mayWait)
        {
            throw named.broker.absence();
        }
        else
        {
            send.broker = named.broker;
            send.checkRight();
        }
    }

    /** Pass a one-way send for an absent broker to another one, if it may move. */
    boolean tryMove(final Send send)
    {
        final boolean moves = send.remainingMoves > 0 && send.broker.isAbsent();
        if (moves)
        {
            silenceByBroker.get(send.broker.name()).move(send, ErrorCode.BROKER_AWAY, send.broker.absence());
        }

        return moves;
    }

    /** Of one broker. */
    final class Silence
    {
        /** One without another broker is queried every second. */
        private final Map<String, CompletableFuture<List<BrokerInfo>>> routeByTopic = new HashMap<>();
        private final Broker broker;
        private final DefaultPublisher publisher;
        private final BiConsumer<Send, Refusal> hold;
        private long checkCount;
        /** Not true during the failover of a Raft group, whose next leader stores the unanswered sends once. */
        private boolean isLasting;
        private boolean hasRedirected;

        private Silence(final Broker broker, final DefaultPublisher publisher, final BiConsumer<Send, Refusal> hold)
        {
            this.broker = broker;
            this.publisher = publisher;
            this.hold = hold;
        }

        boolean shouldMove(final Send send)
        {
            return isLasting && (canMove(send) || send.remainingMoves > 0) &&
                hasTaker(route(send.topic).getNow(List.of()));
        }

        void fail(final Send send, final ErrorCode code)
        {
            final Refusal refusal =
                ErrorCode.BROKER_UNREACHABLE == code && isLasting ? broker.absence() : Refusals.of(code, broker.name());
            if (send.remainingMoves > 0)
            {
                move(send, code, refusal);
            }
            else if (shouldMove(send))
            {
                redirect(send.request, refusal);
            }
            else
            {
                holdOrFail(send, code, refusal);
            }
        }

        /** End a send that the broker has refused. */
        void refuse(final Send send, final ErrorCode code, final Refusal refusal)
        {
            if (send.remainingMoves > 0 && (ErrorKind.OUTAGE == code.kind() || ErrorCode.TOPIC_NOT_FOUND == code))
            {
                move(send, code, refusal);
            }
            else if ((ErrorCode.BROKER_DRAINED == code || ErrorCode.TOPIC_NOT_WRITABLE == code) && canMove(send))
            {
                failOrRedirect(send.request, send.topic, refusal);
            }
            else
            {
                holdOrFail(send, code, refusal);
            }
        }

        private void holdOrFail(final Send send, final ErrorCode code, final Refusal refusal)
        {
            if (send.mayWait && HeldSends.isOutage(code))
            {
                hold.accept(send, refusal);
            }
            else
            {
                send.request.fail(refusal);
            }
        }

        /** The other brokers of the topic take turns. Without one, the send waits or ends with the refusal. */
        private void move(final Send send, final ErrorCode code, final Refusal refusal)
        {
            movingCount++;
            route(send.topic).thenAccept((route) -> send.request.attempt(() ->
            {
                movingCount--;
                final List<Silence> takers =
                    writableOthers(route).filter((other) -> !other.isLasting && !other.broker.isAbsent()).toList();
                if (takers.isEmpty())
                {
                    holdOrFail(send, code, refusal);
                    return;
                }

                send.broker = takers.get(Math.floorMod(nextTaker++, takers.size())).broker;
                send.checkRight();
                send.namedQueueId = -1;
                send.remainingMoves--;
                toOtherBroker.accept(send);
            }));
        }

        private boolean canMove(final Send send)
        {
            return send.request.awaitsResponse() && !(send instanceof Recall) && broker == send.request.broker();
        }

        private void failOrRedirect(final Request send, final String topic, final Refusal refusal)
        {
            route(topic).thenAccept((route) ->
            {
                if (hasTaker(route))
                {
                    redirect(send, refusal);
                }
                else
                {
                    send.fail(refusal);
                }
            });
        }

        private void redirect(final Request send, final Refusal refusal)
        {
            hasRedirected = true;
            redirects.fail(send, refusal);
        }

        private boolean hasTaker(final List<BrokerInfo> route)
        {
            return writableOthers(route).anyMatch((other) -> other.publisher.hasHeardWithin(QUIET_NS));
        }

        private Stream<Silence> writableOthers(final List<BrokerInfo> route)
        {
            return route.stream().filter((other) -> Permission.isWritable(other.permission()) &&
                other.writeQueueCount() > 0 && !other.isAway() && !other.name().equals(broker.name()))
                .map((other) -> silenceByBroker.get(other.name()));
        }

        private CompletableFuture<List<BrokerInfo>> route(final String topic)
        {
            if (routeByTopic.size() < MAX_ROUTES && !routeByTopic.containsKey(topic))
            {
                final CompletableFuture<List<BrokerInfo>> answer = new CompletableFuture<>();
                routeByTopic.put(topic, answer);
                cluster.routeSoFar(topic, (code, route) -> answer.obtrudeValue(route));
                loop.after(ROUTE_WAIT_MS, () -> answer.complete(List.of()));
            }

            return routeByTopic.getOrDefault(topic, NO_ROUTE);
        }

        private void check()
        {
            checkCount = publisher.hasHeardWithin(QUIET_NS) ? 0 : checkCount + 1;
            isLasting = broker.isAbsent() || checkCount >= SILENT_CHECKS && 0 == broker.info().memberId();
            if (!isLasting)
            {
                routeByTopic.values().removeIf(CompletableFuture::isDone);
            }
            else if (0 == checkCount % SILENT_CHECKS)
            {
                routeByTopic.values().removeIf((route) -> route.isDone() && !hasTaker(route.join()));
            }
        }
    }
}
