package io.perigee.gateway.produce;

import io.perigee.client.BrokerInfo;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.loop.Reports;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.request.Refusals;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorKind;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * The one-way sends that wait for a broker, because no client repeats them. Those of a topic keep their order: the
 * oldest one is tried at intervals, and the others follow when it has ended. Other requests do not wait for them.
 */
final class HeldSends
{
    /** Of all brokers. A topic of a broker takes no more than it leaves free. */
    static final long MAX_BYTES = 32 * 1024 * 1024;

    private static final long TRIAL_INTERVAL_MS = 200;

    private final Map<String, Line> lineByTopic = new HashMap<>();
    private final Loop loop;
    private final Cluster cluster;
    private final Budget budget;
    private final Broker broker;
    private final Consumer<Send> toBroker;
    private final Reports reports;

    /** @param toBroker takes a send that has waited, for the broker that the send names. */
    HeldSends(
        final Loop loop, final Cluster cluster, final Budget budget, final Broker broker, final Consumer<Send> toBroker)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.budget = budget;
        this.broker = broker;
        this.toBroker = toBroker;
        reports = new Reports(loop);
        loop.every(TRIAL_INTERVAL_MS, () -> List.copyOf(lineByTopic.values()).forEach(Line::advance));
        loop.onClose(() -> List.copyOf(lineByTopic.values())
            .forEach((line) -> line.fail(Refusals.of(ErrorCode.ONE_WAY_LOST, "the gateway stops"))));
    }

    /** Whether a failure concerns all messages of a topic, and can end. */
    static boolean isOutage(final ErrorCode code)
    {
        return switch (code)
        {
            case TOO_MANY_KEYS, TOO_MUCH_WAITING, DELAY_UNSUPPORTED -> false;
            default -> ErrorKind.OUTAGE == code.kind() || ErrorKind.FAILOVER == code.kind();
        };
    }

    int count()
    {
        return lineByTopic.values().stream().mapToInt((line) -> line.sends.size() + (null == line.trial ? 0 : 1)).sum();
    }

    /** The reason why a send must not go to the broker now; null if it may. */
    Refusal obstacle(final Send send)
    {
        if (!send.mayWait || send.remainingMoves > 0)
        {
            return null;
        }
        final Line line = lineByTopic.get(send.topic);
        if (null != line && send != line.trial)
        {
            return line.reason;
        }

        return broker.isAbsent() ? broker.absence() : null;
    }

    void add(final Send send, final Refusal reason)
    {
        final Line line = lineByTopic.computeIfAbsent(send.topic, Line::new);
        if (reason != line.reason)
        {
            line.reason = reason;
            reports.add(send.topic + ' ' + reason.getMessage(),
                "one-way sends to " + send.topic + " wait for " + broker.name() + ": " + reason.getMessage());
        }
        if (!send.hasWaited && !budget.hasRoom(line))
        {
            send.request.refuse(ErrorCode.ONE_WAY_LOST, "too many wait for " + broker.name());
            return;
        }

        send.hasWaited = true;
        send.remainingMoves = 0;
        send.request.detach();
        budget.take(line, send.request.command().footprintBytes());
        line.sends.add(send);
    }

    /** The keys of a topic have got their queues, so those of other brokers stop waiting. */
    void placeAgain(final String topic)
    {
        final Line line = lineByTopic.get(topic);
        if (null != line)
        {
            line.removeAll().forEach(toBroker);
        }
    }

    /** A send has left the queue of the broker, with any result. */
    void onEnd(final Send send)
    {
        final Line line = send.hasWaited ? lineByTopic.get(send.topic) : null;
        if (null != line && send == line.trial)
        {
            line.trial = null;
            // A trial that fails comes back before this task runs.
            loop.execute(() -> line.afterTrial(send));
        }
    }

    /** The sends of one topic. */
    private final class Line
    {
        private final PriorityQueue<Send> sends = new PriorityQueue<>(Comparator.comparingLong((send) -> send.arrival));
        private final String topic;
        private Refusal reason;
        /** The oldest send, while it is on its way to the broker. */
        private Send trial;
        private boolean isLookingUp;

        private Line(final String topic)
        {
            this.topic = topic;
        }

        private void advance()
        {
            if (null != trial || isLookingUp)
            {
                return;
            }
            if (sends.isEmpty())
            {
                removeAll();
            }
            else if (!broker.isAbsent())
            {
                trial = remove();
                toBroker.accept(trial);
            }
            else if (!cluster.brokers().isEmpty() && !cluster.brokers().contains(broker))
            {
                isLookingUp = true;
                cluster.route(topic, this::onRouteAfterRemoval);
            }
        }

        private void afterTrial(final Send send)
        {
            if (null == trial && send != sends.peek())
            {
                removeAll().forEach(toBroker);
            }
        }

        /** The removal of a broker moves its keys. The sends of one queue stay together. */
        private void onRouteAfterRemoval(final ErrorCode code, final List<BrokerInfo> route)
        {
            isLookingUp = false;
            if (ErrorCode.TOPIC_NOT_FOUND == code)
            {
                fail(Refusals.of(ErrorCode.ONE_WAY_LOST, "no other broker has the topic of " + broker.name()));
            }
            else if (ErrorCode.OK == code && !route.isEmpty() &&
                route.stream().noneMatch((info) -> info.name().equals(broker.name())))
            {
                for (final Send send : removeAll())
                {
                    final BrokerInfo taker = route.get(Math.floorMod(send.queueId, route.size()));
                    send.broker = cluster.broker(taker.name());
                    send.namedQueueId = Math.floorMod(send.queueId, Math.max(1, taker.writeQueueCount()));
                    send.isAtBrokerOfKey = false;
                    send.isUnchecked = true;
                    toBroker.accept(send);
                }
            }
        }

        private void fail(final Refusal refusal)
        {
            removeAll().forEach((send) -> send.request.fail(refusal));
        }

        private List<Send> removeAll()
        {
            lineByTopic.remove(topic, this);
            final List<Send> all = new ArrayList<>();
            while (!sends.isEmpty())
            {
                all.add(remove());
            }

            return all;
        }

        private Send remove()
        {
            budget.take(this, -sends.element().request.command().footprintBytes());

            return sends.remove();
        }
    }
}
