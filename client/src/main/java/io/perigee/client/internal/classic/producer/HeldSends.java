package io.perigee.client.internal.classic.producer;

import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Holds the sends whose queue cannot be chosen yet, and the later ones of the same producer and topic, which must not
 * overtake them. Belongs to the agent's cycle. Unless it fails first, a held send takes these steps:
 * <ol>
 * <li>It waits for the route; with a key, also until a broker has described the topic.</li>
 * <li>Its selector, which is code of the application, runs in a thread of the producer.</li>
 * <li>It goes to the {@link SendRouter}, after the earlier sends of its line.</li>
 * </ol>
 */
final class HeldSends
{
    /** The held sends of one producer to one topic. A line is submitted as a command when its selectors have run. */
    static final class Line implements ProducerCommand
    {
        private final ArrayDeque<SendOperation> sends = new ArrayDeque<>();
        /** The sends whose queues the producer's thread is choosing. */
        private final List<SendOperation> selecting = new ArrayList<>();
        private final SendOrigin producer;
        private final ProducerRoute route;
        private long reviewNs;
        private boolean awaitsTopic;

        private Line(final SendOrigin producer, final ProducerRoute route)
        {
            this.producer = producer;
            this.route = route;
        }

        private void hold(final SendOperation send, final boolean isFirst)
        {
            reviewNs = isFirst || send.deadlineNs() - reviewNs < 0 ? send.deadlineNs() : reviewNs;
            awaitsTopic |= send.awaitsTopic();
            sends.add(send);
        }
    }

    private final Set<Line> lines = new LinkedHashSet<>();
    private final Map<ProducerRoute, Map<SendOrigin, Line>> linesByRoute = new HashMap<>();
    private final SendRouter router;
    private final Queue<ProducerCommand> commands;
    private final NanoClock cycle;

    HeldSends(final SendRouter router, final Queue<ProducerCommand> commands, final NanoClock cycle)
    {
        this.router = router;
        this.commands = commands;
        this.cycle = cycle;
    }

    boolean isEmpty()
    {
        return lines.isEmpty();
    }

    void passOrHold(final SendOperation send)
    {
        Line line = lines.isEmpty() ? null : linesOf(send.route()).get(send.producer());
        if (null == line && null == send.undecided() && !send.awaitsTopic())
        {
            router.offer(send);
            return;
        }
        if (null == line)
        {
            line = new Line(send.producer(), send.route());
            linesOf(line.route).put(line.producer, line);
            lines.add(line);
        }

        final KnownQueues known = line.route.known();
        if (mayOvertake(send, known))
        {
            router.enqueue(send);
        }
        else
        {
            line.hold(send, line.sends.isEmpty());
        }
        // Else nothing has changed for the earlier sends, and there can be too many to check each time.
        if (line.sends.size() <= 1 || !known.isComplete() && known.isHopeless())
        {
            release(line);
        }
    }

    void onRoute(final ProducerRoute route)
    {
        List.copyOf(linesOf(route).values()).forEach(this::release);
    }

    void onSelected(final Line line)
    {
        line.selecting.forEach(SendOperation::onDecided);
        line.selecting.clear();
        release(line);
    }

    void onTick()
    {
        if (lines.isEmpty())
        {
            return;
        }
        for (final Line line : List.copyOf(lines))
        {
            if (cycle.nanoTime() - line.reviewNs >= 0 || line.awaitsTopic && line.route.canPlaceKeys())
            {
                release(line);
            }
        }
    }

    void close()
    {
        for (final Line line : lines)
        {
            line.sends.forEach((send) -> send.completeExceptionally(SendFailure.abandoned(send, cycle.nanoTime())));
            line.sends.clear();
        }
    }

    /** Pass on the sends and start the selectors that the route suffices for, and fail the sends that cannot wait. */
    private void release(final Line line)
    {
        final KnownQueues known = line.route.known();
        final boolean isSelecting = !line.selecting.isEmpty();
        boolean isBlocked = false;
        line.awaitsTopic = false;
        for (int i = line.sends.size(); i > 0; i--)
        {
            final SendOperation send = line.sends.remove();
            if (fails(send, known, cycle.nanoTime()))
            {
                continue;
            }
            final boolean suffices = suffices(known, send);
            if (!isBlocked && suffices && isChosen(send) && !send.awaitsTopic() || mayOvertake(send, known))
            {
                router.enqueue(send);
            }
            else
            {
                if (!isSelecting && suffices && !isChosen(send))
                {
                    line.selecting.add(send);
                }
                line.hold(send, !isBlocked);
                isBlocked = true;
            }
        }

        if (!isSelecting && !line.selecting.isEmpty())
        {
            final List<SendOperation> batch = List.copyOf(line.selecting);
            line.producer.selectors.execute(() ->
            {
                batch.forEach((send) -> send.decide(known.list()));
                commands.add(line);
            });
        }
        else if (line.sends.isEmpty() && lines.remove(line))
        {
            linesOf(line.route).remove(line.producer);
        }
    }

    private Map<SendOrigin, Line> linesOf(final ProducerRoute route)
    {
        return linesByRoute.computeIfAbsent(route, (key) -> new LinkedHashMap<>());
    }

    private static boolean isChosen(final SendOperation send)
    {
        return null == send.undecided() || send.isForAnyQueue();
    }

    private static boolean suffices(final KnownQueues known, final SendOperation send)
    {
        return null == send.undecided() || known.sufficeFor(send.undecided());
    }

    /** End a send that cannot wait any longer. One whose selector has thrown is done already. */
    private static boolean fails(final SendOperation send, final KnownQueues known, final long nowNs)
    {
        final ProducerRoute route = send.route();
        if (!suffices(known, send) && (known.isHopeless() || send.isExpired(nowNs)))
        {
            send.completeExceptionally(SendFailure.noRoute(route, known.fault()));
        }
        else if (send.isExpired(nowNs) && !route.canPlaceKeys())
        {
            // A thread for selectors may be writing the queue of an undecided send.
            final BrokerTopic target = isChosen(send) ? send.choose(nowNs) : null;
            send.completeExceptionally(route.keepsLastValues() ? SendFailure.noRoute(route, known.fault()) :
                SendFailure.notSent(send, null == target ? ErrorCode.OK : target.broker().fault(), nowNs));
        }
        else if (send.isExpired(nowNs))
        {
            send.completeExceptionally(SendFailure.notSelected(send, nowNs));
        }
        return send.isDone();
    }

    /** A send to any queue has no order to keep, and does not wait for the rest of a partial route. */
    private static boolean mayOvertake(final SendOperation send, final KnownQueues known)
    {
        return !known.isComplete() && !known.list().isEmpty() && send.isForAnyQueue() && !send.awaitsTopic();
    }
}
