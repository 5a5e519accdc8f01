package io.perigee.client.internal.classic.producer;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.client.producer.SendStatus;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Consumer;

/**
 * The attempts of all producers at one broker. Belongs to the agent's cycle.
 * <ol>
 * <li>A send waits until the publisher takes it. Each topic of each producer has a turn of its own.</li>
 * <li>It is in flight until its answer or its deadline.</li>
 * <li>It is completed, or passed on for a further attempt. A send whose outcome is unknown is never passed on.</li>
 * </ol>
 */
final class BrokerSends extends SendQueue<SendOperation>
{
    final TargetBroker broker;
    /** The keys are weak, because a producer can end long before the agent, and even before its own sends. */
    private final Map<SendOrigin, Map<BrokerTopic, Waiting<SendOperation>>> lists = new WeakHashMap<>();
    private final TopicRoutes topicRoutes;
    private final NanoClock cycle;
    private final Consumer<SendOperation> nextAttempt;
    private final OutgoingMessage outgoing = new OutgoingMessage();
    private final UnsafeBuffer attributes = new UnsafeBuffer();
    private final UnsafeBuffer body = new UnsafeBuffer();
    /** The producer of the sends that this poll has last reported as stored; null for none. */
    private SendOrigin storing;

    BrokerSends(
        final TargetBroker broker,
        final TopicRoutes topicRoutes,
        final NanoClock cycle,
        final Consumer<SendOperation> nextAttempt)
    {
        super(broker.publisher);
        this.broker = broker;
        this.topicRoutes = topicRoutes;
        this.cycle = cycle;
        this.nextAttempt = nextAttempt;
    }

    @Override
    protected Waiting<SendOperation> listOf(final SendOperation send)
    {
        return lists.computeIfAbsent(send.producer(), (producer) -> new HashMap<>())
            .computeIfAbsent(send.target(), (target) -> new Waiting<>(target.topic()));
    }

    @Override
    protected long offer(final SendOperation send)
    {
        outgoing.topic(send.target().topic()).queueId(send.queueId());
        return send.message().offerTo(publisher, outgoing, attributes, body);
    }

    @Override
    protected void onSent(final SendOperation send, final long sequence)
    {
        broker.onSent();
        send.onOffered(sequence, cycle.nanoTime(), publisher.lastBornTimestampMs());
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
            retryOrFail(send, code);
        }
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
    protected void onAnswer(
        final SendOperation send,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int lengthBytes)
    {
        broker.onAnswer(status, send.offeredNs());
        final boolean lacksSlaves = ErrorCode.SLAVE_NOT_AVAILABLE.status() == status;
        if (ErrorCode.OK.status() == status || lacksSlaves)
        {
            storing(send.producer());
            if (!send.onStored(lacksSlaves ? SendStatus.SLAVE_NOT_AVAILABLE : SendStatus.SEND_OK,
                queueId, queueOffset, position, cycle.nanoTime()))
            {
                nextAttempt.accept(send);
            }
        }
        else
        {
            storing(null);
            retryOrFail(send, ErrorCode.of(status));
        }
    }

    @Override
    void afterAnswers(final boolean areMoreDue)
    {
        broker.afterAnswers(areMoreDue);
    }

    /** End an attempt whose message is not stored, or not known to be. */
    private void retryOrFail(final SendOperation send, final ErrorCode code)
    {
        if (SendFailure.changesRoute(code))
        {
            topicRoutes.refresh(send.route().topic());
        }
        if (send.onRefused(code, cycle.nanoTime()))
        {
            nextAttempt.accept(send);
        }
        else
        {
            send.completeExceptionally(AccessRefusals.contains(code) ? SendFailure.denied(send, code) :
                SendFailure.refused(code, send.route().topic(), broker.name()));
        }
    }

    /** End the run of stored sends, unless it is of this producer. */
    private void storing(final SendOrigin producer)
    {
        final SendOrigin last = storing;
        if (last != producer)
        {
            storing = producer;
            if (null != last)
            {
                last.whenRunStored.run();
            }
        }
    }

    /** End the sends whose time is over, and move those that another broker should get. */
    void onTick()
    {
        review(cycle.nanoTime());
        body.wrap(0, 0); // the last message must not stay in the heap
        attributes.wrap(0, 0);
    }

    @Override
    protected boolean tryEndWaiting(final SendOperation send, final long nowNs)
    {
        if (send.isExpired(nowNs))
        {
            send.completeExceptionally(SendFailure.notSent(send, broker.fault(), nowNs));
            return true;
        }
        final boolean moves = send.moves(nowNs);
        if (moves)
        {
            nextAttempt.accept(send);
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
        broker.onGivenUp();
        send.completeExceptionally(isShutOut(send) ? SendFailure.shutOut(send) : SendFailure.notAnswered(send, nowNs));
    }

    private boolean isShutOut(final SendOperation send)
    {
        return !broker.isConnected() && send.target().isRefused();
    }

    void close(final long nowNs)
    {
        close((send) -> send.completeExceptionally(SendFailure.abandoned(send, nowNs)),
            (send) -> send.completeExceptionally(SendFailure.notAnswered(send, nowNs)));
    }
}
