package io.perigee.client.producer;

import io.perigee.client.PerigeeClient;
import io.perigee.client.Validators;
import io.perigee.client.WarmUpResult;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.exception.RequestTimeoutException;
import io.perigee.client.hook.EndTransactionHook;
import io.perigee.client.hook.SendMessageHook;
import io.perigee.client.impl.producer.DefaultMQProducerImpl;
import io.perigee.client.internal.classic.hook.SendHooks;
import io.perigee.client.internal.classic.producer.ClientInstance;
import io.perigee.client.internal.classic.producer.Destination;
import io.perigee.client.internal.classic.producer.MessageSender;
import io.perigee.client.internal.classic.producer.RequestSender;
import io.perigee.client.internal.classic.warmup.ClassicTraffic;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageBatch;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.exception.RemotingException;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;

/**
 * Sends messages: create it, {@link #setNamesrvAddr(String) set} the NameServers, {@link #start()} it, send from any
 * number of threads, and {@link #shutdown()} at the end.
 * <p>
 * Each message is stored once. When a connection is lost, its unanswered sends are sent again to the same broker, in
 * their order and until their timeout; the broker knows which of them it has stored. A message that was not sent, or
 * that the broker has refused with a temporary error, goes to another queue, unless its queue was given or selected.
 * The messages of one thread to one queue are stored in the order in which they were sent, unless one was refused.
 * <p>
 * Producers of one process share their connections to brokers and their I/O thread, as long as they have the same
 * NameServers, namespace, {@link #setMaxMessageSize(int) maximum message size}, interval of route queries, settings for
 * slow brokers and {@link #setCallbackOnPollingThread(boolean) thread for callbacks}. They take turns in sending.
 * <p>
 * Selectors and {@link #fetchPublishMessageQueues(String)} get all queues of the topic's route, sorted by broker name,
 * also those of a broker that does not answer. They wait while the route is incomplete; an asynchronous send waits
 * without blocking its caller.
 */
public class DefaultMQProducer extends ProducerSettings implements MQProducer
{
    /** Group of a producer that was not given one. */
    public static final String DEFAULT_PRODUCER_GROUP = "DEFAULT_PRODUCER";

    private ExecutorService callbackExecutor;
    private SendHooks hooks = SendHooks.NONE;
    private boolean isShutDown;
    private volatile MessageSender sender;
    /**
     * Sends the messages of request-reply calls. This field need not be volatile: it is set once, before the volatile
     * field {@link #sender} is written, which makes it visible to other threads.
     */
    private RequestSender requests;

    /**
     * Create a producer of the default group.
     */
    public DefaultMQProducer()
    {
        this(DEFAULT_PRODUCER_GROUP);
    }

    /**
     * Create a producer of a group.
     *
     * @param producerGroup name of its group, which has no meaning without transactions.
     */
    public DefaultMQProducer(final String producerGroup)
    {
        super(producerGroup);
    }

    /**
     * Create a producer in a {@link #setNamespaceV2(String) namespace}.
     */
    @SuppressWarnings("this-escape")
    public DefaultMQProducer(final String namespace, final String producerGroup)
    {
        super(producerGroup);
        initialise(namespace, false, null);
    }

    /**
     * Create a producer with a {@link #setEnableTrace(boolean) message trace}.
     *
     * @param customizedTraceTopic the topic for the trace records; null for the default trace topic.
     */
    @SuppressWarnings("this-escape")
    public DefaultMQProducer(
        final String producerGroup, final boolean enableMsgTrace, final String customizedTraceTopic)
    {
        super(producerGroup);
        initialise(null, enableMsgTrace, customizedTraceTopic);
    }

    @Override
    public synchronized void start() throws MQClientException
    {
        if (null != sender || isShutDown)
        {
            throw new MQClientException("The producer service state not OK, maybe started once: " +
                (isShutDown ? "SHUTDOWN_ALREADY" : "RUNNING"), null);
        }
        checkSettings();
        changeInstanceNameToPID();
        final ClientInstance instance = ClientInstance.join(this, this::sharedSettings, this::connect);
        final MessageSender newSender = new MessageSender(this, instance, instance.client().context().nanoClock());
        onConnected(instance.client());
        newSender.callbackExecutor(callbackExecutor);
        newSender.hooks(hooks);
        requests = new RequestSender(this, newSender, instance);
        sender = newSender;
    }

    @Override
    public synchronized void shutdown()
    {
        final MessageSender running = sender;
        if (null != running)
        {
            sender = null;
            isShutDown = true;
            running.close();
        }
    }

    /**
     * Have the JVM compile the code of this producer before its first message, as {@link PerigeeClient#warmUp()} does.
     * It calls no hook or callback of the application.
     *
     * @throws MQClientException if it is not running.
     */
    public WarmUpResult warmUp() throws MQClientException
    {
        return client().warmUp(ClassicTraffic.like(this));
    }

    /**
     * Set the executor that runs the callbacks of asynchronous sends, in place of the producer's own threads.
     *
     * @param callbackExecutor runs the callbacks; null to use the producer's own threads.
     */
    public synchronized void setCallbackExecutor(final ExecutorService callbackExecutor)
    {
        this.callbackExecutor = callbackExecutor;
        if (null != sender)
        {
            sender.callbackExecutor(callbackExecutor);
        }
    }

    /** Run a hook around each send from now on, after the hooks that were registered before. */
    public synchronized void registerSendMessageHook(final SendMessageHook hook)
    {
        useHooks(hooks.with(hook));
    }

    /**
     * Run a hook after each decision about a transaction from now on. Only a {@link TransactionMQProducer} has
     * transactions.
     */
    public synchronized void registerEndTransactionHook(final EndTransactionHook hook)
    {
        useHooks(hooks.with(hook));
    }

    /** The object through which programs written for RocketMQ register hooks with this producer. */
    public DefaultMQProducerImpl getDefaultMQProducerImpl()
    {
        return new DefaultMQProducerImpl(this::registerSendMessageHook, this::registerEndTransactionHook);
    }

    @Override
    public List<MessageQueue> fetchPublishMessageQueues(final String topic) throws MQClientException
    {
        final MessageSender running = sender();
        Validators.checkTopic(topic);
        return running.queues(topic, getMqClientApiTimeout(), true);
    }

    @Override
    public void createTopic(
        final String key,
        final String newTopic,
        final int queueNum,
        final int topicSysFlag,
        final Map<String, String> attributes)
        throws MQClientException
    {
        super.createTopic(key, newTopic, queueNum, topicSysFlag, attributes);
        sender().queues(newTopic, getMqClientApiTimeout(), false);
    }

    @Override
    public SendResult send(final Message msg)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(msg, Destination.ANY, getSendMsgTimeout());
    }

    @Override
    public SendResult send(final Message msg, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(msg, Destination.ANY, timeout);
    }

    @Override
    public void send(final Message msg, final SendCallback sendCallback)
        throws MQClientException, RemotingException, InterruptedException
    {
        sender().sendAsync(msg, Destination.ANY, getSendMsgTimeout(), sendCallback);
    }

    @Override
    public void send(final Message msg, final SendCallback sendCallback, final long timeout)
        throws MQClientException, RemotingException, InterruptedException
    {
        sender().sendAsync(msg, Destination.ANY, timeout, sendCallback);
    }

    @Override
    public void sendOneway(final Message msg)
        throws MQClientException, RemotingException, InterruptedException
    {
        sender().sendOneway(msg, Destination.ANY, getSendMsgTimeout());
    }

    @Override
    public SendResult send(final Message msg, final MessageQueue mq)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(msg, Destination.queue(mq), getSendMsgTimeout());
    }

    @Override
    public SendResult send(final Message msg, final MessageQueue mq, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(msg, Destination.queue(mq), timeout);
    }

    @Override
    public void send(final Message msg, final MessageQueue mq, final SendCallback sendCallback)
        throws MQClientException, RemotingException, InterruptedException
    {
        sender().sendAsync(msg, Destination.queue(mq), getSendMsgTimeout(), sendCallback);
    }

    @Override
    public void send(final Message msg, final MessageQueue mq, final SendCallback sendCallback, final long timeout)
        throws MQClientException, RemotingException, InterruptedException
    {
        sender().sendAsync(msg, Destination.queue(mq), timeout, sendCallback);
    }

    @Override
    public void sendOneway(final Message msg, final MessageQueue mq)
        throws MQClientException, RemotingException, InterruptedException
    {
        sender().sendOneway(msg, Destination.queue(mq), getSendMsgTimeout());
    }

    @Override
    public SendResult send(final Message msg, final MessageQueueSelector selector, final Object arg)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(msg, Destination.selected(selector, msg, arg), getSendMsgTimeout());
    }

    @Override
    public SendResult send(final Message msg, final MessageQueueSelector selector, final Object arg, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(msg, Destination.selected(selector, msg, arg), timeout);
    }

    @Override
    public void send(
        final Message msg, final MessageQueueSelector selector, final Object arg, final SendCallback sendCallback)
        throws MQClientException, RemotingException, InterruptedException
    {
        sender().sendAsync(msg, Destination.selected(selector, msg, arg), getSendMsgTimeout(), sendCallback);
    }

    @Override
    public void send(
        final Message msg,
        final MessageQueueSelector selector,
        final Object arg,
        final SendCallback sendCallback,
        final long timeout)
        throws MQClientException, RemotingException, InterruptedException
    {
        sender().sendAsync(msg, Destination.selected(selector, msg, arg), timeout, sendCallback);
    }

    @Override
    public void sendOneway(final Message msg, final MessageQueueSelector selector, final Object arg)
        throws MQClientException, RemotingException, InterruptedException
    {
        sender().sendOneway(msg, Destination.selected(selector, msg, arg), getSendMsgTimeout());
    }

    @Override
    public SendResult send(final Collection<Message> msgs)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(batch(msgs), Destination.ANY, getSendMsgTimeout());
    }

    @Override
    public SendResult send(final Collection<Message> msgs, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(batch(msgs), Destination.ANY, timeout);
    }

    @Override
    public void send(final Collection<Message> msgs, final SendCallback sendCallback)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        sender().sendAsync(batch(msgs), Destination.ANY, getSendMsgTimeout(), sendCallback);
    }

    @Override
    public void send(final Collection<Message> msgs, final SendCallback sendCallback, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        sender().sendAsync(batch(msgs), Destination.ANY, timeout, sendCallback);
    }

    @Override
    public SendResult send(final Collection<Message> msgs, final MessageQueue mq)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(batch(msgs), Destination.queue(mq), getSendMsgTimeout());
    }

    @Override
    public SendResult send(final Collection<Message> msgs, final MessageQueue mq, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().send(batch(msgs), Destination.queue(mq), timeout);
    }

    @Override
    public void send(final Collection<Message> msgs, final MessageQueue mq, final SendCallback sendCallback)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        sender().sendAsync(batch(msgs), Destination.queue(mq), getSendMsgTimeout(), sendCallback);
    }

    @Override
    public void send(
        final Collection<Message> msgs, final MessageQueue mq, final SendCallback sendCallback, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        sender().sendAsync(batch(msgs), Destination.queue(mq), timeout, sendCallback);
    }

    @Override
    public Message request(final Message msg, final long timeout)
        throws RequestTimeoutException, MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return requests().request(msg, Destination.ANY, timeout);
    }

    @Override
    public void request(final Message msg, final RequestCallback requestCallback, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        requests().request(msg, Destination.ANY, timeout, requestCallback);
    }

    @Override
    public Message request(final Message msg, final MessageQueue mq, final long timeout)
        throws RequestTimeoutException, MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return requests().request(msg, Destination.queue(mq), timeout);
    }

    @Override
    public void request(
        final Message msg, final MessageQueue mq, final RequestCallback requestCallback, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        requests().request(msg, Destination.queue(mq), timeout, requestCallback);
    }

    @Override
    public Message request(final Message msg, final MessageQueueSelector selector, final Object arg, final long timeout)
        throws RequestTimeoutException, MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return requests().request(msg, Destination.selected(selector, msg, arg), timeout);
    }

    @Override
    public void request(
        final Message msg,
        final MessageQueueSelector selector,
        final Object arg,
        final RequestCallback requestCallback,
        final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        requests().request(msg, Destination.selected(selector, msg, arg), timeout, requestCallback);
    }

    @Override
    public String recallMessage(final String topic, final String recallHandle)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return sender().recall(topic, recallHandle, getSendMsgTimeout());
    }

    @Override
    public TransactionSendResult sendMessageInTransaction(final Message msg, final Object arg) throws MQClientException
    {
        throw new UnsupportedOperationException("sendMessageInTransaction needs a TransactionMQProducer");
    }

    @Override
    protected PerigeeClient client() throws MQClientException
    {
        return sender().client();
    }

    private RequestSender requests() throws MQClientException
    {
        sender(); // throws unless the producer is running
        return requests;
    }

    final MessageSender sender() throws MQClientException
    {
        final MessageSender running = sender;
        if (null == running)
        {
            throw notRunning();
        }
        return running;
    }

    static MQClientException notRunning()
    {
        return new MQClientException(
            "The producer service state not OK, call start() first, and not after shutdown()", null);
    }

    private static MessageBatch batch(final Collection<Message> msgs) throws MQClientException
    {
        if (null == msgs)
        {
            throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the batch is null");
        }
        for (final Message msg : msgs)
        {
            if (null == msg)
            {
                throw new MQClientException(ResponseCode.MESSAGE_ILLEGAL, "the message is null");
            }
            Validators.checkTopic(msg.getTopic());
        }
        try
        {
            return MessageBatch.generateFromList(msgs);
        }
        catch (final UnsupportedOperationException | IllegalArgumentException ex)
        {
            throw new MQClientException("Failed to initiate the MessageBatch: " + ex.getMessage(), ex);
        }
    }

    private void useHooks(final SendHooks registered)
    {
        hooks = registered;
        if (null != sender)
        {
            sender.hooks(hooks);
        }
    }
}
