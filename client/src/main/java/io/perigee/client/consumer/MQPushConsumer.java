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
     * Start to consume. Waits until this member is reading all its queues, up to the request timeout. Servers that
     * cannot be reached and topics that do not exist are logged, and consumed from as soon as they are there.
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
     * Consume a topic. All members of a group need the same subscription: a running consumer therefore leaves its group
     * and rejoins it. While other members still have the old subscription, they get its queues, and it waits until they
     * have changed their subscription or have left.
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
