package io.perigee.client.internal.producer;

import io.perigee.protocol.ErrorCode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends of one producer that wait for the route or the description of their topic, and the later sends that must not
 * overtake them. Selectors are code of the application, so they run in a thread of the producer, which then submits
 * this as a command. All else belongs to the I/O thread.
 */
final class HeldSends implements ProducerCommand
{
    private final ArrayDeque<SendOperation> sends = new ArrayDeque<>();
    /** The sends whose queues the other thread is choosing. */
    private final List<SendOperation> selecting = new ArrayList<>();
    private final ProducerSends producer;
    private final TopicRoute route;
    private long reviewNs;
    private boolean awaitsTopic;

    HeldSends(final ProducerSends producer, final TopicRoute route)
    {
        this.producer = producer;
        this.route = route;
    }

    @Override
    public void execute(final ProducerAgent agent)
    {
        selecting.forEach(SendOperation::onDecided);
        selecting.clear();
        release(agent);
    }

    @Override
    public void abandon(final long nowNs)
    {
        // The agent has failed the sends at its end.
    }

    void add(final SendOperation send, final ProducerAgent agent)
    {
        final KnownQueues known = route.known();
        if (mayOvertake(send, known))
        {
            agent.dispatch(send);
        }
        else
        {
            hold(send, sends.isEmpty());
        }
        // Else nothing has changed for the earlier sends, and there can be too many to check each time.
        if (sends.size() <= 1 || !known.isComplete() && known.isHopeless())
        {
            release(agent);
        }
    }

    void onTick(final ProducerAgent agent)
    {
        if (agent.nowNs() - reviewNs >= 0 || awaitsTopic && route.canPlaceKeys())
        {
            release(agent);
        }
    }

    /** Send what the route suffices for, start the selectors that it suffices for, and fail what cannot wait. */
    void release(final ProducerAgent agent)
    {
        final KnownQueues known = route.known();
        final boolean isSelecting = !selecting.isEmpty();
        boolean isBlocked = false;
        awaitsTopic = false;
        for (int i = sends.size(); i > 0; i--)
        {
            final SendOperation send = sends.remove();
            if (fails(send, known, agent.nowNs()))
            {
                continue;
            }
            final boolean suffices = suffices(known, send);
            if (!isBlocked && suffices && isChosen(send) && !send.awaitsTopic() || mayOvertake(send, known))
            {
                agent.dispatch(send);
            }
            else
            {
                if (!isSelecting && suffices && !isChosen(send))
                {
                    selecting.add(send);
                }
                hold(send, !isBlocked);
                isBlocked = true;
            }
        }

        if (!isSelecting && !selecting.isEmpty())
        {
            select(List.copyOf(selecting), known, agent);
        }
        else if (sends.isEmpty() && producer.held().remove(route, this))
        {
            route.held().remove(this);
            agent.onReleased(this);
        }
    }

    void close(final long nowNs)
    {
        sends.forEach((send) -> send.abandon(nowNs));
        sends.clear();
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
    private boolean fails(final SendOperation send, final KnownQueues known, final long nowNs)
    {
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

    private void hold(final SendOperation send, final boolean isFirst)
    {
        reviewNs = isFirst || send.deadlineNs() - reviewNs < 0 ? send.deadlineNs() : reviewNs;
        awaitsTopic |= send.awaitsTopic();
        sends.add(send);
    }

    private void select(final List<SendOperation> batch, final KnownQueues known, final ProducerAgent agent)
    {
        producer.selectors().execute(() ->
        {
            batch.forEach((send) -> send.decide(known.list()));
            agent.submit(this);
        });
    }
}
