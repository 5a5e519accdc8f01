package io.perigee.client.consumer.listener;

import io.perigee.client.PerigeeException;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;

/**
 * Collects the output messages that a {@link StepListener} (a listener for exactly-once processing) produces in one
 * call. Each message is copied at once, and sent after the call returns. The output topics must exist at the broker
 * from which the input messages came; until they do, consumption of the input queue is paused.
 */
public interface ConsumeStepContext
{
    /**
     * Queue of the inputs.
     */
    MessageQueue getMessageQueue();

    /**
     * The error with which the broker has refused the output messages when this input message was processed before;
     * null if there was no refusal. After a refusal, the listener gets the input message in a batch of its own. The
     * listener can then send outputs again, skip the message by sending none, or keep throwing until the message is
     * moved to the dead-letter topic.
     */
    PerigeeException getRefusal();

    /**
     * Send an output message. It goes to the queue whose id is the input queue's id modulo the output topic's number of
     * queues, which preserves the order of the inputs. If the output topic keeps the last message of each key, the
     * message goes to the queue that its key maps to instead.
     *
     * @throws MQClientException if the message is invalid, is delayed to a future time, is a batch, or would make the
     *                           output messages of this listener call too large in total.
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
