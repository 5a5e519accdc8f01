package io.perigee.client.internal.classic.consumer;

import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.exception.RemotingTimeoutException;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A message that the application sends back itself, and for whose answer it waits.
 */
public final class MessageReturn implements PendingSendBack
{
    private record Answer(ErrorCode code, String explanation)
    {
    }

    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final long position;
    private final int delayLevel;
    private volatile boolean isCancelled;

    private MessageReturn(final long position, final int delayLevel)
    {
        this.position = position;
        this.delayLevel = delayLevel;
    }

    /**
     * Send a message back, and wait until its broker has stored it.
     *
     * @param brokerName null or empty for that of the message.
     */
    public static void send(
        final RunningConsumer consumer,
        final ConsumerOptions settings,
        final MessageExt message,
        final int delayLevel,
        final String brokerName)
        throws MQClientException, MQBrokerException, RemotingTimeoutException, InterruptedException
    {
        final String broker = null != brokerName && !brokerName.isEmpty() || null == message ?
            brokerName : message.getBrokerName();
        if (null == message || null == broker || null == message.getTopic())
        {
            throw new MQClientException("only a message that was consumed can be sent back", null);
        }
        if (settings.isBroadcasting())
        {
            throw new MQClientException("broadcast messages are not retried: setMessageModel(CLUSTERING)", null);
        }
        // A retry has the topic that it was sent to; a forwarded message may have the property of a retry.
        final List<String> topics = null == message.getProperty(MessageConst.PROPERTY_RETRY_TOPIC) ?
            List.of(message.getTopic()) :
            List.of(Subscription.RETRY_TOPIC_PREFIX + settings.getConsumerGroup(), message.getTopic());
        Answer last = null;
        for (int i = 0; i < topics.size() && (null == last || ErrorCode.MESSAGE_NOT_FOUND == last.code); i++)
        {
            final Answer next = new MessageReturn(message.getCommitLogOffset(), delayLevel).ask(
                consumer, new MessageQueue(topics.get(i), broker, message.getQueueId()),
                settings.getMqClientApiTimeout());
            last = null == next ? last : next;
        }
        if (null == last)
        {
            throw new MQClientException("the message was not sent back, because this consumer does not read queue " +
                message.getQueueId() + " of " + message.getTopic() + " at " + broker +
                ". Its owner continues at the last commit.", null);
        }
        if (ErrorCode.OK != last.code)
        {
            final PerigeeException cause = new PerigeeException(last.code, last.explanation);
            final MQBrokerException refusal = new MQBrokerException(
                ResponseCode.forError(last.code), MQAdminMethods.failure(cause).getErrorMessage(), broker);
            refusal.initCause(cause);
            throw refusal;
        }
    }

    @Override
    public long position()
    {
        return position;
    }

    @Override
    public int delayLevel()
    {
        return delayLevel;
    }

    @Override
    public boolean isCancelled()
    {
        return isCancelled;
    }

    @Override
    public void onAnswer(final ErrorCode code, final String explanation)
    {
        if (null != code)
        {
            answer.complete(new Answer(code, explanation));
        }
    }

    /** Returns null if the consumer does not read the queue. */
    private Answer ask(final RunningConsumer consumer, final MessageQueue queue, final long timeoutMs)
        throws RemotingTimeoutException, InterruptedException
    {
        if (Thread.interrupted())
        {
            throw new InterruptedException();
        }
        if (!consumer.sendBack(queue, this))
        {
            return null;
        }
        try
        {
            return ClientRuntime.current().get(answer, TimeUnit.MILLISECONDS.toNanos(timeoutMs));
        }
        catch (final TimeoutException | ExecutionException ex)
        {
            throw new RemotingTimeoutException(queue.getBrokerName(), timeoutMs);
        }
        finally
        {
            isCancelled = true;
        }
    }
}
