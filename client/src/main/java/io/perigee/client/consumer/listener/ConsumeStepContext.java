package io.perigee.client.consumer.listener;

import io.perigee.client.PerigeeException;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;

/**
 * Takes the outputs of one call of a {@link StepListener}. They are copied at once, and sent after the call. Their
 * topics must exist at the broker of the inputs; until then the input queue waits.
 */
public interface ConsumeStepContext
{
    /**
     * Queue of the inputs.
     */
    MessageQueue getMessageQueue();

    /**
     * Why the outputs of this input were refused after an earlier call; null if they were not. Such a call has one
     * input. The listener can send the outputs again, skip the input by sending none, or throw until it becomes a dead
     * letter.
     */
    default PerigeeException getRefusal()
    {
        return null;
    }

    /**
     * Send to the queue with the number of the input queue, modulo the number of queues, which keeps the order of the
     * inputs. A topic that keeps last values gets the message in the queue of its key.
     *
     * @throws MQClientException if the message is not valid, is not due yet, is a batch, or exceeds the step.
     */
    void send(Message msg) throws MQClientException;

    /**
     * Send to a given queue.
     *
     * @throws MQClientException also if the queue is of another topic, or at another broker than the inputs.
     */
    void send(Message msg, MessageQueue mq) throws MQClientException;
}
