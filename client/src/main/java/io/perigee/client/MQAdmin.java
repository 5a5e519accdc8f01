package io.perigee.client;

import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.exception.RemotingException;

import java.util.Map;

/**
 * Requests that producers and consumers can send to the brokers.
 */
public interface MQAdmin
{
    /**
     * Create a topic.
     *
     * @param key        not used.
     * @param newTopic   name of the topic.
     * @param queueNum   number of its queues.
     * @param attributes must be null or empty.
     * @throws MQClientException if the topic was not created.
     */
    default void createTopic(
        final String key, final String newTopic, final int queueNum, final Map<String, String> attributes)
        throws MQClientException
    {
        createTopic(key, newTopic, queueNum, 0, attributes);
    }

    /**
     * Create a topic.
     *
     * @param key          not used.
     * @param newTopic     name of the topic.
     * @param queueNum     number of its queues.
     * @param topicSysFlag must be 0.
     * @param attributes   must be null or empty.
     * @throws MQClientException if the topic was not created.
     */
    void createTopic(String key, String newTopic, int queueNum, int topicSysFlag, Map<String, String> attributes)
        throws MQClientException;

    /**
     * Find the first message that was stored at a time or later.
     *
     * @param mq        the queue.
     * @param timestamp in milliseconds since the epoch.
     * @return its offset; if there is none, the offset of the next message.
     */
    long searchOffset(MessageQueue mq, long timestamp) throws MQClientException;

    /**
     * The offset that follows the last readable message of a queue.
     *
     * @param mq the queue.
     * @return the offset.
     */
    long maxOffset(MessageQueue mq) throws MQClientException;

    /**
     * First offset that is still stored.
     *
     * @param mq the queue.
     * @return the offset.
     */
    long minOffset(MessageQueue mq) throws MQClientException;

    /**
     * The store time of the oldest message that a queue still has.
     *
     * @param mq the queue.
     * @return milliseconds since the epoch; -1 if the queue has no message.
     */
    long earliestMsgStoreTime(MessageQueue mq) throws MQClientException;

    /**
     * Get a message by its offset message id, which encodes where the message is stored.
     *
     * @param offsetMsgId broker address and log position, in hexadecimal.
     * @return the message.
     * @throws MQClientException    if there is no such message (any more).
     */
    MessageExt viewMessage(String offsetMsgId)
        throws RemotingException, MQBrokerException, InterruptedException, MQClientException;

    /**
     * Search for messages by a key.
     *
     * @param topic  name of the topic.
     * @param key    one of the keys that the producer gave.
     * @param maxNum largest number of messages, up to 64.
     * @param begin  stored at this time or later, in milliseconds since the epoch.
     * @param end    stored at this time or earlier.
     * @return the messages, the newest first.
     * @throws MQClientException    if there is none, with the response code NO_MESSAGE; with another code if a broker
     *                              of the topic does not answer, because the result could lack messages.
     */
    QueryResult queryMessage(String topic, String key, int maxNum, long begin, long end)
        throws MQClientException, InterruptedException;

    /**
     * Get the newest message with a given key from a topic that keeps the last message of each key, as
     * {@link PerigeeClient#lastValue} does. RocketMQ has no such method.
     *
     * @return null if the key has no value.
     * @throws MQClientException if the topic keeps no last values, or one of its brokers does not answer.
     */
    MessageExt lastValue(String topic, String key) throws MQClientException;

    /**
     * Get a message by its offset message id, which encodes its location, or by the unique id from its producer.
     *
     * @param topic name of the topic.
     * @param msgId offset message id, or the unique id that the producer's client gave.
     * @return the message; the newest if several have the id.
     * @throws MQClientException    if there is no such message (any more).
     */
    MessageExt viewMessage(String topic, String msgId)
        throws RemotingException, MQBrokerException, InterruptedException, MQClientException;
}
