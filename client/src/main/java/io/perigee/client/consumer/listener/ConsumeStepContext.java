package io.perigee.client.consumer.listener;

import io.perigee.client.PerigeeException;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;

/**
 * Collects the output messages of one call of a {@link StepListener}. The outputs are copied at once, and sent after
 * the call. Their topics must exist at the broker of the inputs; until they do, the input queue waits.
 */
public interface ConsumeStepContext
{
    /**
     * Queue of the inputs.
     */
    MessageQueue getMessageQueue();

    /**
     * The error with which the broker has refused the output messages of an earlier attempt at this input message; null
     * if there was no refusal. After a refusal, the listener gets that input message alone. It can send the outputs
     * again, skip the input by sending none, or throw until the input becomes a dead letter.
     */
    default PerigeeException getRefusal()
    {
        return null;
    }

    /**
     * Send an output message. Its queue id is the id of the input queue modulo the topic's number of queues, which
     * preserves the order of the inputs. A topic that keeps last values gets the message in the queue of its key.
     *
     * @throws MQClientException if the message is not valid, is not due yet, is a batch, or makes the outputs of the
     *     call too large.
     */
    void send(Message msg) throws MQClientException;

    /**
     * Send an output message to a given queue.
     *
     * @throws MQClientException in the same cases as {@link #send(Message)}, and if the queue belongs to another topic
     *                           than the message, or to another broker than the input messages.
     */
    void send(Message msg, MessageQueue mq) throws MQClientException;
}
