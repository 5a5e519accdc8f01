package io.perigee.client.consumer;

import io.perigee.client.MQAdmin;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.exception.RemotingException;

import java.util.Set;

/**
 * The methods of all consumers.
 */
public interface MQConsumer extends MQAdmin
{
    /**
     * The queues of a topic that can be consumed.
     *
     * @param topic name of the topic.
     * @return the queues.
     */
    Set<MessageQueue> fetchSubscribeMessageQueues(String topic) throws MQClientException;

    /**
     * Send a message back to its broker: see {@link #sendMessageBack(MessageExt, int, String)}.
     */
    default void sendMessageBack(final MessageExt msg, final int delayLevel)
        throws RemotingException, MQBrokerException, InterruptedException, MQClientException
    {
        sendMessageBack(msg, delayLevel, null);
    }

    /**
     * Send a message back, so that the group gets it again in {@code %RETRY%GROUP}, and wait until the broker has
     * stored it. After the last retry it is stored in {@code %DLQ%GROUP}.
     *
     * @param msg        of a queue that this consumer reads.
     * @param delayLevel selects the delay before the retry: 1 for the broker's shortest delay level, 0 for a delay that
     *                   grows with each retry, -1 to store the message in the dead-letter topic without a retry.
     * @param brokerName that has the message; null for the one that the message names.
     * @throws MQClientException if the consumer does not read the queue any more, or broadcasts.
     * @throws MQBrokerException if the broker refuses it.
     * @throws RemotingException if the broker does not answer in time; it may have stored the message.
     */
    default void sendMessageBack(final MessageExt msg, final int delayLevel, final String brokerName)
        throws RemotingException, MQBrokerException, InterruptedException, MQClientException
    {
        throw new MQClientException(getClass().getName() + " cannot send messages back", null);
    }
}
