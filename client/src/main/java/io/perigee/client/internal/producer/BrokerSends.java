package io.perigee.client.internal.producer;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.producer.SendStatus;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

/**
 * The sends of all producers to one broker, with their retries and timeouts. Each topic of each producer has a turn of
 * its own. Belongs to the I/O thread.
 */
final class BrokerSends extends SendQueue<SendOperation>
{
    /** Silence of a broker with unanswered sends after which others are better. */
    static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final String name;
    private final ProducerAgent agent;
    private final OutgoingMessage outgoing = new OutgoingMessage();
    private final UnsafeBuffer attributes = new UnsafeBuffer();
    private final UnsafeBuffer body = new UnsafeBuffer();
    private final long openedNs;
    private long avoidedUntilNs;
    private boolean isAnswerDue;
    /** When the last answer came; the first send after it if none was due. */
    private long lastAnswerNs;
    /** The producer of the sends that this poll has last reported as stored; null for none. */
    private ProducerSends storing;

    BrokerSends(final String name, final Publisher publisher, final ProducerAgent agent)
    {
        super(publisher);
        this.name = name;
        this.agent = agent;
        this.openedNs = agent.nowNs();
        this.avoidedUntilNs = agent.nowNs();
    }

    @Override
    protected void onAnswer(
        final SendOperation send, final int status, final int queueId, final long queueOffset, final long position)
    {
        lastAnswerNs = agent.nowNs();
        avoid(ErrorCode.OUTCOME_UNKNOWN.status() == status ? agent.faults().afterUnknownNs() :
            agent.faults().afterNs(agent.nowNs() - send.offeredNs()));
        final boolean lacksSlaves = ErrorCode.SLAVE_NOT_AVAILABLE.status() == status;
        if (ErrorCode.OK.status() == status || lacksSlaves)
        {
            storing(send.producer());
            if (!send.onStored(lacksSlaves ? SendStatus.SLAVE_NOT_AVAILABLE : SendStatus.SEND_OK,
                name, queueId, queueOffset, position, agent.nowNs()))
            {
                agent.dispatch(send);
            }
        }
        else
        {
            storing(null);
            agent.onRefused(send, ErrorCode.of(status));
        }
    }

    @Override
    void afterAnswers(final boolean areMoreDue)
    {
        lastAnswerNs = agent.nowNs();
        isAnswerDue = areMoreDue;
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

    BrokerTopic addTopic(final String topic)
    {
        return new BrokerTopic(this, publisher.addTopic(topic));
    }

    @Override
    protected long offer(final SendOperation send)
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
        return workCount + afterPoll();
    }

    @Override
    protected void onSent(final SendOperation send, final long sequence)
    {
        lastAnswerNs = isAnswerDue ? lastAnswerNs : agent.nowNs();
        isAnswerDue = true;
        send.onOffered(sequence, agent.nowNs(), publisher.lastBornTimestampMs());
    }

    @Override
    protected void onRefused(final SendOperation send, final ErrorCode code)
    {
        if (ErrorCode.MESSAGE_TOO_LARGE == code)
        {
            send.completeExceptionally(SendFailure.tooLarge(send, publisher));
        }
        else
        {
            agent.onRefused(send, code);
        }
    }

    /** End the sends whose time is over, and move those that another broker should get. */
    void onTick(final long nowNs)
    {
        review(nowNs);
        body.wrap(0, 0); // the last message must not stay in the heap
        attributes.wrap(0, 0);
    }

    @Override
    protected boolean tryEndWaiting(final SendOperation send, final long nowNs)
    {
        if (send.isExpired(nowNs))
        {
            send.completeExceptionally(SendFailure.notSent(send, fault(), nowNs));
            return true;
        }
        final boolean moves = send.moves(nowNs);
        if (moves)
        {
            agent.dispatch(send);
        }
        return moves;
    }

    @Override
    protected boolean awaitsAnswer(final SendOperation send, final long nowNs)
    {
        return !isShutOut(send) && !send.isExpired(nowNs);
    }

    @Override
    protected void onGivenUp(final SendOperation send, final long nowNs)
    {
        avoid(agent.faults().afterUnknownNs());
        send.completeExceptionally(
            isShutOut(send) ? SendFailure.shutOut(send) : SendFailure.notAnswered(send, name, nowNs));
    }

    private boolean isShutOut(final SendOperation send)
    {
        return !isConnected() && send.target().isRefused();
    }

    void close(final long nowNs)
    {
        close((send) -> send.abandon(nowNs),
            (send) -> send.completeExceptionally(SendFailure.notAnswered(send, name, nowNs)));
    }
}
