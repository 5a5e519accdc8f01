package io.perigee.client.consumer;

import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;

/**
 * Passes messages to a listener.
 */
public interface MQPushConsumer extends MQConsumer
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
     * Take no more messages, wait for running listeners, store the offsets, and end.
     */
    void shutdown();

    /**
     * Consume messages on many threads at once.
     *
     * @param messageListener that gets the messages.
     */
    @SuppressWarnings("overloads")
    void registerMessageListener(MessageListenerConcurrently messageListener);

    /**
     * Consume the messages of each queue one after the other.
     *
     * @param messageListener that gets the messages.
     */
    @SuppressWarnings("overloads")
    void registerMessageListener(MessageListenerOrderly messageListener);

    /**
     * Subscribe to a topic. All members of a consumer group must have the same subscription, so a running consumer
     * leaves its group and rejoins it with the new one. As long as other members still have the old subscription, they
     * take over this consumer's queues, and it gets no messages until they have changed their subscription too or have
     * left.
     *
     * @param topic         name of the topic.
     * @param subExpression tags separated by {@code ||}; null or {@code *} for all messages.
     * @throws MQClientException if the topic or the expression is not valid.
     */
    void subscribe(String topic, String subExpression) throws MQClientException;

    /**
     * Consume a topic: see {@link #subscribe(String, String)}.
     *
     * @param topic    name of the topic.
     * @param selector which messages; null for all.
     * @throws MQClientException if the topic or the selector is not valid.
     */
    void subscribe(String topic, MessageSelector selector) throws MQClientException;

    /**
     * Stop consuming a topic. All members of the group must do the same: see {@link #subscribe(String, String)}. The
     * group keeps its offsets in that topic.
     */
    void unsubscribe(String topic);

    /**
     * Change how many threads run the listener.
     *
     * @param corePoolSize 1 to the largest number of threads.
     */
    void updateCorePoolSize(int corePoolSize);

    /**
     * Take no more messages until {@link #resume()}. Messages that were taken before are still consumed.
     */
    void suspend();

    /**
     * Go on after {@link #suspend()}.
     */
    void resume();
}
