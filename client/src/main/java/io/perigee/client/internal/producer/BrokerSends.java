package io.perigee.client.internal.producer;

import io.perigee.client.AckHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.producer.SendStatus;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.thread.CompileBoundary;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * The sends of all producers to one broker: those that wait for the transport, and those that wait for an answer. The
 * former take turns, one send for each topic of each producer, so that none holds up another one. Belongs to the I/O
 * thread.
 */
final class BrokerSends implements AckHandler
{
    /** Silence of a broker with unanswered sends after which others are better. */
    static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final int OFFER_LIMIT = 256;

    private final String name;
    private final Publisher publisher;
    private final ProducerAgent agent;
    /** The lists with sends, the one whose turn is next first. */
    private final ArrayDeque<WaitingSends> waiting = new ArrayDeque<>();
    /** In the order of their sequences, which is almost always that of the answers. */
    private final ArrayDeque<SendOperation> inFlight = new ArrayDeque<>();
    /** Sent with the id of a deleted topic, the last one first. They wait for a lookup: it may be recreated. */
    private final ArrayDeque<SendOperation> outdated = new ArrayDeque<>();
    private final OutgoingMessage outgoing = new OutgoingMessage();
    private final UnsafeBuffer attributes = new UnsafeBuffer();
    private final UnsafeBuffer body = new UnsafeBuffer();
    private final ToIntFunction<SendOperation> offerNew = this::offerNew;
    private final long openedNs;
    private long avoidedUntilNs;
    private boolean isAnswerDue;
    /** When the last answer came; the first send after it if none was due. */
    private long lastAnswerNs;
    /** The producer of the sends that this poll has last reported as stored; null for none. */
    private ProducerSends storing;

    BrokerSends(final String name, final Publisher publisher, final ProducerAgent agent)
    {
        this.name = name;
        this.publisher = publisher.ackHandler(this);
        this.agent = agent;
        this.openedNs = agent.nowNs();
        this.avoidedUntilNs = agent.nowNs();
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
        lastAnswerNs = agent.nowNs();
        for (int i = 0; i < count; i++)
        {
            final SendOperation send = answered(sequence + i);
            if (null == send)
            {
                continue; // it has expired
            }
            avoid(ErrorCode.OUTCOME_UNKNOWN.status() == status ? agent.faults().afterUnknownNs() :
                agent.faults().afterNs(agent.nowNs() - send.offeredNs()));
            final boolean lacksSlaves = ErrorCode.SLAVE_NOT_AVAILABLE.status() == status;
            if (ErrorCode.OK.status() == status || lacksSlaves)
            {
                storing(send.producer());
                if (!send.onStored(lacksSlaves ? SendStatus.SLAVE_NOT_AVAILABLE : SendStatus.SEND_OK,
                    name, queueId, queueOffset + i, position + (long)i * recordLengthBytes, agent.nowNs()))
                {
                    agent.dispatch(send);
                }
            }
            else if (ErrorCode.TOPIC_NOT_FOUND.status() == status && send.target().topic().forgetId())
            {
                outdated.addFirst(send);
            }
            else
            {
                storing(null);
                agent.onRefused(send, ErrorCode.of(status));
            }
        }
        isAnswerDue = !inFlight.isEmpty();
    }

    /** End the run of stored sends, unless it is of this producer. */
    private void storing(final ProducerSends producer)
    {
        final ProducerSends last = storing;
        if (last != producer)
        {
            storing = producer;
            if (null != last)
            {
                last.onRunStored();
            }
        }
    }

    /** Remove a send from those in flight; null if it is not among them. */
    private SendOperation answered(final long sequence)
    {
        final SendOperation oldest = inFlight.peek();
        if (null == oldest || oldest.sequence() >= sequence)
        {
            return null != oldest && oldest.sequence() == sequence ? inFlight.remove() : null;
        }
        for (final Iterator<SendOperation> sends = inFlight.iterator(); sends.hasNext();)
        {
            final SendOperation send = sends.next();
            if (send.sequence() == sequence)
            {
                sends.remove();
                return send;
            }
        }
        return null;
    }

    /** Whether the broker was slow not long ago, or is silent, so that others are better. */
    boolean isAvoided()
    {
        return avoidedUntilNs - agent.nowNs() > 0 || isSilent();
    }

    /**
     * A broker that was killed or suspended stays connected until its session expires. What waits for it stays, because
     * it may only be slow, and another broker would change the order.
     */
    private boolean isSilent()
    {
        return isAnswerDue && agent.nowNs() - lastAnswerNs >= SILENCE_NS;
    }

    private void avoid(final long durationNs)
    {
        avoidedUntilNs = 0 == durationNs ? avoidedUntilNs : agent.nowNs() + durationNs;
    }

    String name()
    {
        return name;
    }

    boolean isConnected()
    {
        return publisher.isConnected();
    }

    /** Whether the first attempt to connect has just begun. */
    boolean isNew()
    {
        return agent.nowNs() - openedNs < WarmUp.LIMIT_NS;
    }

    /** Why there is no connection; OK if there is one, or no error is known. */
    ErrorCode fault()
    {
        return publisher.isConnected() ? ErrorCode.OK : publisher.fault();
    }

    boolean isExpecting()
    {
        return !inFlight.isEmpty() || !waiting.isEmpty() || !outdated.isEmpty();
    }

    BrokerTopic addTopic(final String topic)
    {
        return new BrokerTopic(this, publisher.addTopic(topic));
    }

    /** Offer a send to the transport when its turn comes. */
    void add(final SendOperation send)
    {
        final WaitingSends sends = send.waiting();
        sends.add(send);
        giveTurn(sends);
    }

    /** Put an outdated send before the later ones, unless its topic is still being looked up. */
    private boolean tryPutBack(final SendOperation send)
    {
        final PublishedTopic topic = send.target().topic();
        if (!topic.isResolved() && ErrorCode.OK == topic.fault() && !send.isExpired(agent.nowNs()))
        {
            return false;
        }
        send.waiting().addFirst(send);
        giveTurn(send.waiting());
        return true;
    }

    private void giveTurn(final WaitingSends sends)
    {
        if (!sends.hasTurn())
        {
            sends.hasTurn(true);
            waiting.add(sends);
        }
    }

    /** Offer a new send to the transport at once, unless others wait for their turn. Not during a poll. */
    void offerOrAdd(final SendOperation send)
    {
        if (!waiting.isEmpty() || 0 == CompileBoundary.call(offerNew, send))
        {
            add(send);
        }
    }

    /** Returns 0 if the send has to wait. */
    private int offerNew(final SendOperation send)
    {
        final long result;
        try
        {
            result = offer(send);
        }
        catch (final RuntimeException ex)
        {
            add(send); // it must still end by its timeout
            throw ex;
        }
        if (Publisher.BACK_PRESSURED == result || Publisher.NOT_CONNECTED == result)
        {
            return 0;
        }
        onOffered(send, result);
        return 1;
    }

    private long offer(final SendOperation send)
    {
        outgoing.topic(send.target().topic()).queueId(send.queueId());
        return send.message().offerTo(publisher, outgoing, attributes, body);
    }

    int poll()
    {
        final int workCount;
        try
        {
            workCount = publisher.poll();
        }
        finally
        {
            storing(null);
        }
        if (!outdated.isEmpty())
        {
            outdated.removeIf(this::tryPutBack);
        }
        return workCount + offerWaiting();
    }

    int offerWaiting()
    {
        return waiting.isEmpty() ? 0 : CompileBoundary.call(BrokerSends::offerInTurns, this);
    }

    private int offerInTurns()
    {
        int count = 0;
        int notReady = 0;
        while (count < OFFER_LIMIT && notReady < waiting.size())
        {
            final WaitingSends sends = waiting.peek();
            final SendOperation send = sends.first();
            final long result = offer(send);
            if (Publisher.BACK_PRESSURED == result)
            {
                break; // it is still the turn of this list
            }
            waiting.remove();
            if (Publisher.NOT_CONNECTED == result)
            {
                notReady++;
            }
            else
            {
                notReady = 0;
                count++;
                sends.removeFirst();
                onOffered(send, result);
            }
            endTurn(sends);
        }
        return count;
    }

    private void endTurn(final WaitingSends sends)
    {
        if (sends.isEmpty())
        {
            sends.hasTurn(false);
        }
        else
        {
            waiting.add(sends);
        }
    }

    private void onOffered(final SendOperation send, final long result)
    {
        if (result > 0)
        {
            lastAnswerNs = isAnswerDue ? lastAnswerNs : agent.nowNs();
            isAnswerDue = true;
            inFlight.add(send);
            send.onOffered(result, agent.nowNs(), publisher.lastBornTimestampMs());
        }
        else if (Publisher.MESSAGE_TOO_LARGE == result)
        {
            send.completeExceptionally(SendFailure.tooLarge(send, publisher));
        }
        else if (Publisher.REFUSED == result)
        {
            agent.onRefused(send, send.target().topic().refusal());
        }
        else if (Publisher.TRANSACTIONS_UNSUPPORTED == result)
        {
            agent.onRefused(send, ErrorCode.TRANSACTIONS_UNSUPPORTED);
        }
        else if (Publisher.DELAY_UNSUPPORTED == result)
        {
            agent.onRefused(send, ErrorCode.DELAY_UNSUPPORTED);
        }
        else
        {
            agent.onRefused(send,
                Publisher.QUEUE_NOT_FOUND == result ? ErrorCode.QUEUE_NOT_FOUND : ErrorCode.TOPIC_NOT_FOUND);
        }
    }

    /** End the sends whose time is over, and move those that another broker should get. */
    void onTick(final long nowNs)
    {
        for (int i = waiting.size(); i > 0; i--)
        {
            final WaitingSends sends = waiting.remove();
            if (sends.isToBeReviewed(nowNs))
            {
                review(sends, nowNs);
            }
            endTurn(sends);
        }
        body.wrap(0, 0); // the last message must not stay in the heap
        attributes.wrap(0, 0);
        for (final Iterator<SendOperation> unanswered = inFlight.iterator(); unanswered.hasNext();)
        {
            final SendOperation send = unanswered.next();
            final boolean isShutOut = !isConnected() && send.target().isRefused();
            if (isShutOut || send.isExpired(nowNs))
            {
                publisher.giveUp(send.sequence());
                unanswered.remove();
                avoid(agent.faults().afterUnknownNs());
                send.completeExceptionally(
                    isShutOut ? SendFailure.shutOut(send) : SendFailure.notAnswered(send, name, nowNs));
            }
        }
    }

    private void review(final WaitingSends sends, final long nowNs)
    {
        for (int i = sends.startReview(nowNs); i > 0; i--)
        {
            final SendOperation send = sends.removeFirst();
            if (send.isExpired(nowNs))
            {
                send.completeExceptionally(SendFailure.notSent(send, fault(), nowNs));
            }
            else if (send.moves(nowNs))
            {
                agent.dispatch(send);
            }
            else
            {
                sends.add(send); // all that stay keep their order
            }
        }
    }

    void close(final long nowNs)
    {
        for (final WaitingSends sends : waiting)
        {
            while (!sends.isEmpty())
            {
                sends.removeFirst().abandon(nowNs);
            }
        }
        waiting.clear();
        outdated.forEach((send) -> send.abandon(nowNs));
        outdated.clear();
        for (final SendOperation send : inFlight)
        {
            send.completeExceptionally(SendFailure.notAnswered(send, name, nowNs));
        }
        inFlight.clear();
        publisher.close();
    }
}
