package io.perigee.client.internal.classic.producer;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.KeyRoute;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The state of one call of a send method: one or more attempts, one after the other, within one time budget. The
 * sending thread creates it; then it belongs to the agent's cycle. An attempt starts with {@link #choose}, is in flight
 * from {@link #onOffered}, and ends with {@link #onStored}, {@link #onRefused}, {@link #moves} or the deadline.
 */
final class SendOperation extends CompletableFuture<SendResult> implements ProducerCommand, SendQueue.Entry
{
    /** Called once, by the thread that completes a send. */
    interface Outcome
    {
        /**
         * @param failure null if there is a result.
         */
        void onEnded(SendResult result, Throwable failure);
    }

    private final SendOrigin producer;
    private final ProducerRoute route;
    private final EncodedMessage message;
    private final long startNs;
    private final long deadlineNs;
    private Outcome outcome;
    private MessageQueue queue;
    /** Still to be asked for the queue; null if that is done. */
    private Destination undecided;
    private int maxAttempts;
    private boolean isRetriedUnlessOk;
    private boolean takesAnyBroker;
    /** Of an attempt that was stored with another status than OK. */
    private SendResult storedResult;
    private boolean isOutOfRetries;
    private int number;
    private int attempts = 1;
    private BrokerTopic target;
    private TargetBroker refuser;
    private int queueId;
    private long attemptStartNs;
    private long offeredNs;
    private long sequence;
    private long bornTimestampMs;

    /**
     * @param queue       null for any; then further attempts go to other queues, of another broker if there is one.
     * @param number      of the first choice, if any queue will do.
     * @param maxAttempts 1 for no retry.
     */
    SendOperation(
        final SendOrigin producer,
        final ProducerRoute route,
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
    public boolean complete(final SendResult result)
    {
        return super.complete(result) && report(result, null);
    }

    /** A message that an earlier attempt has stored is not reported as failed. */
    @Override
    public boolean completeExceptionally(final Throwable failure)
    {
        return null == storedResult ?
            super.completeExceptionally(failure) && report(null, failure) : complete(storedResult);
    }

    private boolean report(final SendResult result, final Throwable failure)
    {
        if (null != outcome)
        {
            outcome.onEnded(result, failure);
        }
        return true;
    }

    /** Cheaper than {@link #whenComplete}. Called before the send is submitted. */
    void whenEnded(final Outcome newOutcome)
    {
        outcome = newOutcome;
    }

    /** Choose the queue when the route is known. Called before the send is submitted. */
    SendOperation decideLater(final Destination destination)
    {
        undecided = destination;
        maxAttempts = Destination.ANY == destination ? maxAttempts : 1;
        return this;
    }

    /** Send again after a status other than OK. Called before the send is submitted. */
    void retryUnlessOk(final boolean isRetried)
    {
        isRetriedUnlessOk = isRetried;
    }

    /** Let a last value go to the named queue, whichever broker its key has. Called before the send is submitted. */
    void takeAnyBroker(final boolean isAny)
    {
        takesAnyBroker = isAny;
    }

    Destination undecided()
    {
        return undecided;
    }

    boolean isForAnyQueue()
    {
        return null == undecided ? null == queue : Destination.ANY == undecided;
    }

    /** Whether its key may decide about its queue or broker, and cannot yet. */
    boolean awaitsTopic()
    {
        return null != message.key() && (isForAnyQueue() || !takesAnyBroker) && !route.canPlaceKeys();
    }

    /** Ask the destination for the queue. Called by the producer's thread for selectors. */
    void decide(final List<MessageQueue> queues)
    {
        try
        {
            queue = undecided.queue(route.topic(), queues);
        }
        catch (final MQClientException | Error ex)
        {
            completeExceptionally(ex);
        }
    }

    /** The I/O thread may read the result of {@link #decide}. */
    void onDecided()
    {
        undecided = null;
    }

    SendOrigin producer()
    {
        return producer;
    }

    long startNs()
    {
        return startNs;
    }

    long deadlineNs()
    {
        return deadlineNs;
    }

    /** Whether it has failed with a refusal that a further attempt might have overcome. */
    boolean isOutOfRetries()
    {
        return isOutOfRetries;
    }

    ProducerRoute route()
    {
        return route;
    }

    EncodedMessage message()
    {
        return message;
    }

    /** Whether it is a batch of last values that names no queue, and whose keys belong to several. */
    boolean spansQueues()
    {
        return isLastValue() && null == queue && message.spansQueues(route.known().list());
    }

    /** The queue of a last value's key, if the send names another broker; otherwise null. */
    MessageQueue queueAtOtherBroker()
    {
        return !isLastValue() || null == queue || takesAnyBroker ?
            null : message.queueBesides(queue.getBrokerName(), route.known().list());
    }

    private boolean isLastValue()
    {
        return null != message.key() && route.keepsLastValues() && !route.isEmpty();
    }

    /** Choose where to send it now. */
    BrokerTopic choose(final long nowNs)
    {
        attemptStartNs = nowNs;
        if (null == queue && isLastValue())
        {
            // As with a selector: a further attempt could overtake a newer value.
            queue = KeyRoute.select(message.key(), route.known().list());
            maxAttempts = attempts;
        }

        if (route.isEmpty())
        {
            target = null;
        }
        else if (null == queue)
        {
            final int index = route.choose(number, refuser);
            target = route.targetOf(index);
            queueId = route.queueIdOf(index);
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

    int queueId()
    {
        return queueId;
    }

    /** When this attempt was sent. */
    long offeredNs()
    {
        return offeredNs;
    }

    @Override
    public long sequence()
    {
        return sequence;
    }

    void onOffered(final long newSequence, final long nowNs, final long bornMs)
    {
        sequence = newSequence;
        bornTimestampMs = bornMs;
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
    @Override
    public long reviewNs()
    {
        return attempts < maxAttempts ?
            attemptStartNs + Math.min(producer.attemptTimeoutNs, deadlineNs - attemptStartNs) : deadlineNs;
    }

    /**
     * Whether another broker should get the message, because the chosen one is lost or has not taken it in time. Then
     * this prepares the next choice.
     */
    boolean moves(final long nowNs)
    {
        final boolean isLost = !target.isReady();
        final boolean isLate = nowNs - attemptStartNs >= producer.attemptTimeoutNs;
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

    /** Prepare the next attempt after a refusal. Returns false if there is none. */
    boolean onRefused(final ErrorCode code, final long nowNs)
    {
        final boolean isRetryable = producer.isRetryable(code);
        final boolean isRetried = isRetryable && retry(nowNs);
        isOutOfRetries = isRetryable && !isRetried && null == queue;
        return isRetried;
    }

    /** Complete the send, or prepare its next attempt and return false. */
    boolean onStored(
        final SendStatus status, final int storedQueueId, final long queueOffset, final long position, final long nowNs)
    {
        final String brokerName = target.broker().name();
        final SendResult result = new SendResult(
            status,
            message.msgId(),
            bornTimestampMs,
            position,
            new MessageQueue(route.topic(), brokerName, storedQueueId),
            queueOffset);
        if (message.isDelayed())
        {
            result.setQueueOffset(-1);
            result.setRecallHandle(
                new RecallHandle(route.fullName(), brokerName, queueOffset, position, message.msgId()).text());
        }
        if (SendStatus.SEND_OK != status && isRetriedUnlessOk && retry(nowNs))
        {
            storedResult = result;
            return false;
        }

        complete(result);
        return true;
    }
}
