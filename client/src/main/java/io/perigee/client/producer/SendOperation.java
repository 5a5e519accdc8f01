package io.perigee.client.producer;

import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One call of a send method: one or more attempts, one after the other, within one time budget. Made by the sending
 * thread; then it belongs to the I/O thread, which completes it.
 */
final class SendOperation extends CompletableFuture<SendResult> implements ProducerCommand
{
    private final ProducerSends producer;
    private final TopicRoute route;
    private final EncodedMessage message;
    private final MessageQueue queue;
    private final int maxAttempts;
    private final long startNs;
    private final long deadlineNs;
    private int number;
    private int attempts = 1;
    private BrokerTopic target;
    private BrokerSends refuser;
    private int queueId;
    private long attemptStartNs;
    private long offeredNs;

    /**
     * @param queue       null for any; then further attempts go to other queues, of another broker if there is one.
     * @param number      of the first choice, if any queue will do.
     * @param maxAttempts 1 for no retry.
     */
    SendOperation(
        final ProducerSends producer,
        final TopicRoute route,
        final EncodedMessage message,
        final MessageQueue queue,
        final int number,
        final int maxAttempts,
        final long startNs,
        final long deadlineNs)
    {
        this.producer = producer;
        this.route = route;
        this.message = message;
        this.queue = queue;
        this.number = number;
        this.maxAttempts = null == queue ? maxAttempts : 1;
        this.startNs = startNs;
        this.deadlineNs = deadlineNs;
    }

    @Override
    public void execute(final ProducerAgent agent)
    {
        agent.onSend(this);
    }

    @Override
    public void abandon(final long nowNs)
    {
        completeExceptionally(SendFailure.notSent(this, ErrorCode.OK, nowNs));
    }

    TopicRoute route()
    {
        return route;
    }

    EncodedMessage message()
    {
        return message;
    }

    /** Choose where to send it now. */
    BrokerTopic choose(final long nowNs)
    {
        attemptStartNs = nowNs;
        if (route.isEmpty())
        {
            target = null;
        }
        else if (null == queue)
        {
            final int index = route.choose(number, refuser);
            target = route.targetOf(index);
            queueId = route.queues().get(index).getQueueId();
        }
        else
        {
            target = route.target(queue.getBrokerName());
            queueId = queue.getQueueId();
        }
        return target;
    }

    /** The last choice. */
    BrokerTopic target()
    {
        return target;
    }

    /** The sends that it waits with: those of the same producer and the last choice. */
    WaitingSends waiting()
    {
        return producer.waiting(target);
    }

    int queueId()
    {
        return queueId;
    }

    /** When this attempt was sent. */
    long offeredNs()
    {
        return offeredNs;
    }

    void offeredNs(final long nowNs)
    {
        offeredNs = nowNs;
    }

    int attempts()
    {
        return attempts;
    }

    boolean isExpired(final long nowNs)
    {
        return nowNs - deadlineNs >= 0;
    }

    long elapsedMs(final long nowNs)
    {
        return TimeUnit.NANOSECONDS.toMillis(nowNs - startNs);
    }

    /** When the attempt or the whole send ends, if the message is not sent until then. */
    long reviewNs()
    {
        return attempts < maxAttempts ?
            attemptStartNs + Math.min(producer.attemptTimeoutNs(), deadlineNs - attemptStartNs) : deadlineNs;
    }

    /**
     * Whether another broker should get the message, because the chosen one is lost or has not taken it in time. Then
     * this prepares the next choice.
     */
    boolean moves(final long nowNs)
    {
        final boolean isLost = !target.isReady();
        final boolean isLate = nowNs - attemptStartNs >= producer.attemptTimeoutNs();
        return null == queue && (isLost || isLate) && route.isAnyReadyBut(target) && (isLost || retry(nowNs));
    }

    /** Prepare the next attempt. Returns false if there is none. */
    boolean retry(final long nowNs)
    {
        if (attempts >= maxAttempts || isExpired(nowNs))
        {
            return false;
        }

        attempts++;
        number++;
        refuser = target.broker();
        return true;
    }

    void onStored(
        final SendStatus status,
        final String brokerName,
        final InetSocketAddress brokerAddress,
        final int storedQueueId,
        final long queueOffset,
        final long position)
    {
        complete(new SendResult(
            status,
            message.msgId(),
            brokerAddress,
            position,
            new MessageQueue(route.topic(), brokerName, storedQueueId),
            queueOffset));
    }
}
