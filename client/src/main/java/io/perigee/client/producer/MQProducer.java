package io.perigee.client.producer;

import io.perigee.client.MQAdmin;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.exception.RequestTimeoutException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.exception.RemotingException;

import java.util.Collection;
import java.util.List;

/**
 * Sends messages and requests.
 * <p>
 * Methods with a {@link SendCallback} report every error to it. The others throw an {@link MQClientException} if the
 * message is not valid, its topic has no route, or all attempts have failed; a {@link RemotingException} if there was
 * no answer in time, or too many sends are in flight; an {@link MQBrokerException} if the broker refused the message;
 * and an {@link InterruptedException} if the thread was interrupted, in which case the message may still be stored. A
 * timeout is in milliseconds, for all attempts together.
 */
public interface MQProducer extends MQAdmin
{
    /**
     * Start the producer.
     *
     * @throws MQClientException if a setting is not valid, or the transport cannot be started.
     */
    void start() throws MQClientException;

    /**
     * Wait for the sends in flight, up to the send timeout, and stop the producer.
     */
    void shutdown();

    /**
     * The queues that messages of a topic can be sent to.
     *
     * @param topic name of the topic.
     * @return the queues, in order.
     * @throws MQClientException if no route to the topic is known.
     */
    List<MessageQueue> fetchPublishMessageQueues(String topic) throws MQClientException;

    /**
     * Send to a queue that the producer chooses, and wait.
     */
    SendResult send(Message msg)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    SendResult send(Message msg, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Send asynchronously to a queue that the producer chooses, and pass the outcome to the callback.
     */
    void send(Message msg, SendCallback sendCallback)
        throws MQClientException, RemotingException, InterruptedException;

    void send(Message msg, SendCallback sendCallback, long timeout)
        throws MQClientException, RemotingException, InterruptedException;

    /**
     * Send to a queue that the producer chooses, without asking for the outcome.
     */
    void sendOneway(Message msg)
        throws MQClientException, RemotingException, InterruptedException;

    /**
     * Send to this queue and no other.
     */
    SendResult send(Message msg, MessageQueue mq)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    SendResult send(Message msg, MessageQueue mq, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    void send(Message msg, MessageQueue mq, SendCallback sendCallback)
        throws MQClientException, RemotingException, InterruptedException;

    void send(Message msg, MessageQueue mq, SendCallback sendCallback, long timeout)
        throws MQClientException, RemotingException, InterruptedException;

    void sendOneway(Message msg, MessageQueue mq)
        throws MQClientException, RemotingException, InterruptedException;

    /**
     * Send to the queue that the selector chooses.
     *
     * @param arg an argument that is passed on to the selector, such as an order id.
     */
    SendResult send(Message msg, MessageQueueSelector selector, Object arg)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    SendResult send(Message msg, MessageQueueSelector selector, Object arg, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    void send(Message msg, MessageQueueSelector selector, Object arg, SendCallback sendCallback)
        throws MQClientException, RemotingException, InterruptedException;

    void send(Message msg, MessageQueueSelector selector, Object arg, SendCallback sendCallback, long timeout)
        throws MQClientException, RemotingException, InterruptedException;

    void sendOneway(Message msg, MessageQueueSelector selector, Object arg)
        throws MQClientException, RemotingException, InterruptedException;

    /**
     * Send messages of one topic together; they are stored one after the other in one queue.
     */
    SendResult send(Collection<Message> msgs)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    SendResult send(Collection<Message> msgs, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    void send(Collection<Message> msgs, SendCallback sendCallback)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    void send(Collection<Message> msgs, SendCallback sendCallback, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    SendResult send(Collection<Message> msgs, MessageQueue mq)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    SendResult send(Collection<Message> msgs, MessageQueue mq, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    void send(Collection<Message> msgs, MessageQueue mq, SendCallback sendCallback)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    void send(Collection<Message> msgs, MessageQueue mq, SendCallback sendCallback, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Send a request, and wait for its first reply.
     */
    Message request(Message msg, long timeout)
        throws RequestTimeoutException, MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Send a request, and pass its reply or failure to the callback. The call does not wait for the reply. It blocks
     * only while the topic's route is unknown, while the producer first subscribes to replies, and while too many sends
     * are in flight.
     */
    void request(Message msg, RequestCallback requestCallback, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Send a request to this queue, and wait for its first reply.
     */
    Message request(Message msg, MessageQueue mq, long timeout)
        throws RequestTimeoutException, MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Send a request to this queue, and pass its outcome to the callback.
     */
    void request(
        Message msg, MessageQueue mq, RequestCallback requestCallback, long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Send a request to the queue that the selector chooses, and wait for its first reply.
     */
    Message request(
        Message msg, MessageQueueSelector selector, Object arg, long timeout)
        throws RequestTimeoutException, MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Send a request to the queue that the selector chooses, and pass its outcome to the callback.
     */
    void request(
        Message msg,
        MessageQueueSelector selector,
        Object arg,
        RequestCallback requestCallback,
        long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Recall (cancel) a delayed message. If this method returns normally, the message is never delivered. The call may
     * be repeated.
     *
     * @param recallHandle the handle from the {@link SendResult} of the delayed message, which any producer may have
     *                     sent.
     * @return the id of the message.
     * @throws MQBrokerException with {@code ILLEGAL_OPERATION} if the message's delivery time has already been reached.
     */
    String recallMessage(String topic, String recallHandle)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException;

    /**
     * Send a message in a transaction. The broker stores it as a half message, which consumers do not get yet. The
     * listener then runs the local transaction, whose result commits the message or rolls it back.
     *
     * @param arg an argument that is passed on to {@link TransactionListener#executeLocalTransaction}.
     * @throws MQClientException             if sending the half message has failed; the local transaction is then not
     *                                       run.
     * @throws UnsupportedOperationException unless this is a {@link TransactionMQProducer}.
     */
    TransactionSendResult sendMessageInTransaction(Message msg, Object arg) throws MQClientException;
}
