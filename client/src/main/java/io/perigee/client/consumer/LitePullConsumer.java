package io.perigee.client.consumer;

import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Returns messages when the application asks for them.
 */
public interface LitePullConsumer
{
    /**
     * Start the consumer. The call waits until it is reading all its queues, but no longer than the request timeout.
     * Unreachable servers and missing topics are only logged; the consumer reads from them as soon as they become
     * available.
     *
     * @throws MQClientException if a setting is not valid, or the brokers refuse the consumer.
     */
    void start() throws MQClientException;

    /**
     * Store the committed offsets, and stop the consumer.
     */
    void shutdown();

    /**
     * Whether the consumer was started, and not shut down.
     */
    boolean isRunning();

    /**
     * Consume all messages of a topic.
     *
     * @throws MQClientException if the topic is not valid.
     */
    void subscribe(String topic) throws MQClientException;

    /**
     * Consume a topic.
     *
     * @param subExpression tags separated by {@code ||}; null or {@code *} for all messages.
     * @throws MQClientException if the topic or the expression is not valid.
     */
    void subscribe(String topic, String subExpression) throws MQClientException;

    /**
     * Consume a topic.
     *
     * @param selector which messages; null for all.
     * @throws MQClientException if the topic or the selector is not valid.
     */
    void subscribe(String topic, MessageSelector selector) throws MQClientException;

    /**
     * Subscribe to a topic, and {@linkplain DefaultLitePullConsumer#setMessageQueueListener set the listener} that is
     * notified when the queues assigned to this consumer change. The listener applies to all subscribed topics, not
     * only this one.
     *
     * @param subExpression tags separated by {@code ||}; null or {@code *} for all messages.
     * @throws MQClientException if the topic or the expression is not valid.
     */
    default void subscribe(final String topic, final String subExpression, final MessageQueueListener listener)
        throws MQClientException
    {
        throw new MQClientException(getClass().getName() + " does not report its queues", null);
    }

    /**
     * Do not consume a topic any more.
     */
    void unsubscribe(String topic);

    /**
     * The queues that this consumer reads now, or that were assigned to it. For a consumer that subscribes to topics,
     * the set is empty while it is not running.
     */
    Set<MessageQueue> assignment() throws MQClientException;

    /**
     * Consume these queues, instead of those that were assigned before.
     *
     * @param messageQueues one or more.
     * @throws IllegalArgumentException if a queue is not valid; nothing changes then.
     */
    void assign(Collection<MessageQueue> messageQueues);

    /**
     * Set the tag filter for the assigned queues of a topic. Must be called before the start.
     *
     * @param subExpression tags separated by {@code ||}.
     */
    void setSubExpressionForAssign(String topic, String subExpression);

    /**
     * Wait for messages, up to the poll timeout.
     *
     * @return messages of one queue, empty if there are none.
     */
    List<MessageExt> poll();

    /**
     * Wait for messages.
     *
     * @param timeout milliseconds, 0 or more.
     * @return messages of one queue, empty if there are none.
     */
    List<MessageExt> poll(long timeout);

    /**
     * Continue reading a queue at another offset. The next poll returns no messages of the queue from the previous
     * position.
     *
     * @throws MQClientException if the consumer does not read the queue, or the queue does not have the offset.
     */
    void seek(MessageQueue messageQueue, long offset) throws MQClientException;

    /**
     * Continue at the first message that is stored.
     *
     * @throws MQClientException if the consumer does not read the queue.
     */
    void seekToBegin(MessageQueue messageQueue) throws MQClientException;

    /**
     * Continue after the last message.
     *
     * @throws MQClientException if the consumer does not read the queue.
     */
    void seekToEnd(MessageQueue messageQueue) throws MQClientException;

    /**
     * Return no messages of these queues until {@link #resume(Collection)}.
     */
    void pause(Collection<MessageQueue> messageQueues);

    /**
     * Return messages of these queues again.
     */
    void resume(Collection<MessageQueue> messageQueues);

    /**
     * Whether each poll automatically commits the messages that earlier polls have returned.
     */
    boolean isAutoCommit();

    /**
     * Set whether each poll automatically commits the messages that earlier polls have returned.
     */
    void setAutoCommit(boolean autoCommit);

    /**
     * The queues of a topic that can be consumed.
     */
    Collection<MessageQueue> fetchMessageQueues(String topic) throws MQClientException;

    /**
     * Find the first message that was stored at a time or later.
     *
     * @param timestamp in milliseconds since the epoch.
     * @return its offset; if there is none, the offset of the next message.
     */
    Long offsetForTimestamp(MessageQueue messageQueue, Long timestamp) throws MQClientException;

    /**
     * Commit all messages that were polled. Does not wait.
     *
     * @deprecated as in RocketMQ: use {@link #commit()}.
     */
    @Deprecated
    void commitSync();

    /**
     * Commit offsets. Does not wait.
     *
     * @deprecated as in RocketMQ: use {@link #commit(Map, boolean)}.
     */
    @Deprecated
    default void commitSync(final Map<MessageQueue, Long> offsetMap, final boolean persist)
    {
        commit(offsetMap, persist);
    }

    /**
     * Commit all messages that were polled. Does not wait.
     */
    void commit();

    /**
     * Commit offsets. Does not wait.
     *
     * @param offsetMap for each queue, the offset of the next message to consume; -1 to skip the queue. If an offset is
     *                  beyond the messages that were polled so far, a warning is logged, and it is committed only once
     *                  polling has reached it.
     * @param persist   whether the broker is to store them at once, instead of from time to time.
     * @throws IllegalStateException if a queue is not in {@link #assignment()}; the others are committed.
     * @throws IllegalArgumentException if an offset is below -1, or past the end of its queue; nothing is committed.
     */
    void commit(Map<MessageQueue, Long> offsetMap, boolean persist);

    /**
     * Commit the messages that were polled from these queues. Does not wait.
     *
     * @param persist whether the broker is to store that at once, instead of from time to time.
     * @throws IllegalStateException if a queue is not in {@link #assignment()}; the others are committed.
     */
    void commit(Set<MessageQueue> messageQueues, boolean persist);

    /**
     * The offset that the group has committed.
     *
     * @return -1 if it has committed none.
     */
    Long committed(MessageQueue messageQueue) throws MQClientException;

    /**
     * Call a listener when the queues of a topic have changed.
     *
     * @param listener which replaces the topic's previous listener.
     */
    void registerTopicMessageQueueChangeListener(String topic, TopicMessageQueueChangeListener listener)
        throws MQClientException;
}
