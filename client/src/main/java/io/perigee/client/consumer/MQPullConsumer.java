package io.perigee.client.consumer;

import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.exception.RemotingException;

/**
 * Returns messages at the offsets that the application names.
 */
public interface MQPullConsumer extends MQConsumer
{
    /**
     * Start the consumer.
     *
     * @throws MQClientException if a setting is not valid.
     */
    void start() throws MQClientException;

    /**
     * Store the committed offsets, and stop the consumer.
     */
    void shutdown();

    /**
     * Get the messages that are stored, without waiting for new ones.
     *
     * @param subExpression tags separated by {@code ||}; null or {@code *} for all messages.
     * @param offset        of the first message.
     * @param maxNums       largest number of messages.
     * @throws MQClientException if the queue cannot be read.
     */
    PullResult pull(MessageQueue mq, String subExpression, long offset, int maxNums)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Get the messages that are stored, without waiting for new ones.
     *
     * @param subExpression tags separated by {@code ||}; null or {@code *} for all messages.
     * @param offset        of the first message.
     * @param maxNums       largest number of messages.
     * @param timeout       milliseconds that the broker may take.
     * @throws MQClientException if the queue cannot be read.
     */
    PullResult pull(MessageQueue mq, String subExpression, long offset, int maxNums, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Get the messages that are stored, without waiting for new ones.
     *
     * @param selector which messages; null for all.
     * @param offset   of the first message.
     * @param maxNums  largest number of messages.
     * @throws MQClientException if the queue cannot be read.
     */
    PullResult pull(MessageQueue mq, MessageSelector selector, long offset, int maxNums)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Get the messages that are stored, without waiting for new ones.
     *
     * @param selector which messages; null for all.
     * @param offset   of the first message.
     * @param maxNums  largest number of messages.
     * @param timeout  milliseconds that the broker may take.
     * @throws MQClientException if the queue cannot be read.
     */
    PullResult pull(MessageQueue mq, MessageSelector selector, long offset, int maxNums, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Get messages. If there is none, wait for the next one for a while.
     *
     * @param subExpression tags separated by {@code ||}; null or {@code *} for all messages.
     * @param offset        of the first message.
     * @param maxNums       largest number of messages.
     * @throws MQClientException if the queue cannot be read.
     */
    PullResult pullBlockIfNotFound(MessageQueue mq, String subExpression, long offset, int maxNums)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Get messages. If there is none, wait for the next one for a while.
     *
     * @param selector which messages; null for all.
     * @param offset   of the first message.
     * @param maxNums  largest number of messages.
     * @throws MQClientException if the queue cannot be read.
     */
    PullResult pullBlockIfNotFoundWithMessageSelector(
        MessageQueue mq, MessageSelector selector, long offset, int maxNums)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Commit an offset for the group, in a queue that this consumer pulls. It is stored from time to time.
     *
     * @param offset of the next message to consume; it is independent of the offset at which this consumer pulls.
     * @throws MQClientException if this consumer does not pull the queue, or the offset is past its end.
     */
    void updateConsumeOffset(MessageQueue mq, long offset) throws MQClientException;

    /**
     * The offset that the group has committed.
     *
     * @param fromStore whether to ask the broker, even if this consumer has committed one.
     * @return -1 if it has committed none.
     */
    long fetchConsumeOffset(MessageQueue mq, boolean fromStore) throws MQClientException;
}
