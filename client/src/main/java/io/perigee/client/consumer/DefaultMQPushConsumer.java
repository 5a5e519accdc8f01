package io.perigee.client.consumer;

import io.perigee.client.PerigeeClient;
import io.perigee.client.Validators;
import io.perigee.client.WarmUpResult;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.consumer.listener.StepListener;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.impl.consumer.DefaultMQPushConsumerImpl;
import io.perigee.client.internal.classic.consumer.ConsumerWatches;
import io.perigee.client.internal.classic.consumer.MessageReturn;
import io.perigee.client.internal.classic.consumer.RunningConsumer;
import io.perigee.client.internal.classic.consumer.SubscriptionExpression;
import io.perigee.client.internal.classic.consumer.dispatch.ConcurrentDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.ConsumeThreads;
import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.OrderlyDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.StepCall;
import io.perigee.client.internal.classic.warmup.ClassicTraffic;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.exception.RemotingException;
import org.agrona.CloseHelper;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Passes messages to a listener: create it, {@link #setNamesrvAddr(String) set} the NameServers,
 * {@link #subscribe(String, String) subscribe}, {@link #registerMessageListener(MessageListenerConcurrently) register}
 * a listener, and {@link #start()} it. It runs, and keeps the process alive, until {@link #shutdown()}.
 * <p>
 * A message is consumed at least once. The offset of a queue is stored from time to time, and never past a message that
 * is not done: messages come again after a crash, and after a shutdown in which a listener did not finish in time.
 * <p>
 * The members of a group share its queues; each queue has one reader at a time. Messages that a concurrent listener
 * fails on are stored by the broker, and come again after a delay, to any member. After the last retry they are in the
 * topic {@code %DLQ%GROUP}.
 */
public class DefaultMQPushConsumer extends PushConsumerSettings implements MQPushConsumer
{
    private final Map<String, SubscriptionExpression> subscription = new LinkedHashMap<>();
    /**
     * The topics that the last call of {@link #setSubscription(Map)} has subscribed to. The next call replaces them.
     */
    private final Set<String> setTopics = new HashSet<>();
    private final Object shutdownLock = new Object();
    private volatile RunningConsumer running;
    private volatile ConsumeThreads threads;
    private volatile boolean isShutDown;
    private volatile boolean isSuspended;

    /**
     * Create a consumer whose group must be set before the start.
     */
    public DefaultMQPushConsumer()
    {
        this(DEFAULT_CONSUMER_GROUP);
    }

    /**
     * Create a consumer of a group.
     */
    public DefaultMQPushConsumer(final String consumerGroup)
    {
        super(consumerGroup);
    }

    /**
     * Create a consumer with a strategy that divides the queues among the members of its group.
     */
    public DefaultMQPushConsumer(
        final String consumerGroup, final AllocateMessageQueueStrategy allocateMessageQueueStrategy)
    {
        super(consumerGroup, allocateMessageQueueStrategy);
    }

    /**
     * Create a consumer with a strategy that divides the queues. The signature matches RocketMQ's constructor.
     *
     * @param rpcHook must be null, because Perigee has no RPC hooks.
     */
    public DefaultMQPushConsumer(
        final String consumerGroup,
        final Void rpcHook,
        final AllocateMessageQueueStrategy allocateMessageQueueStrategy)
    {
        this(consumerGroup, allocateMessageQueueStrategy);
    }

    /**
     * Create a consumer with a {@link #setEnableTrace(boolean) message trace}.
     *
     * @param customizedTraceTopic null for the default.
     */
    @SuppressWarnings("this-escape")
    public DefaultMQPushConsumer(
        final String consumerGroup, final boolean enableMsgTrace, final String customizedTraceTopic)
    {
        super(consumerGroup);
        initialise(null, enableMsgTrace, customizedTraceTopic);
    }

    @Override
    public synchronized void start() throws MQClientException
    {
        if (null != running || isShutDown)
        {
            throw new MQClientException("The PushConsumer service state not OK, maybe started once: " +
                (isShutDown ? "SHUTDOWN_ALREADY" : "RUNNING"), null);
        }
        checkSettings();
        checkSteps(subscription.values());
        checkOrder(subscription.values());
        final PerigeeClient client = connect();
        try
        {
            running = prepare(
                client, new ConsumeThreads(this, client.context().epochClock(), client.context().nanoClock()));
            if (isListenerOnPollingThread())
            {
                threads.pollWith(running.pollingTurn());
            }
            running.start();
        }
        catch (final MQClientException | RuntimeException ex)
        {
            CloseHelper.closeAll(threads, this::closeTrace, running);
            threads = null;
            running = null;
            throw ex;
        }
    }

    /** Set up the consumer's dispatcher, hooks and subscription, without starting it on the I/O thread. */
    RunningConsumer prepare(final PerigeeClient client, final ConsumeThreads listenerThreads) throws MQClientException
    {
        threads = listenerThreads;
        final RunningConsumer prepared = new RunningConsumer(options(), dispatcher(), client);
        startHooks(client);
        prepared.suspend(isSuspended);
        prepared.subscribe(subscription);
        return prepared;
    }

    /** Shut the consumer down. The listeners end first, so that all consumed messages can be committed. */
    @Override
    public void shutdown()
    {
        final RunningConsumer consumer;
        synchronized (this)
        {
            consumer = running;
            // There is nothing to do if the consumer was never started. Also return if a shutdown is already under way
            // and the caller is a message listener: that shutdown waits for the listener, so blocking here would
            // deadlock.
            if (isShutDown ? threads.isListenerThread() : null == consumer)
            {
                return;
            }
            isShutDown = true;
        }
        synchronized (shutdownLock)
        {
            if (!threads.isClosed())
            {
                consumer.suspend(true);
                threads.close();
                running = null;
                closeTrace();
                consumer.close();
            }
        }
    }

    /**
     * Have the JVM compile the code of this consumer before its first message, as {@link PerigeeClient#warmUp()} does.
     * That includes the code of producers. It calls no hook or listener of the application.
     *
     * @throws MQClientException if it is not running.
     */
    public WarmUpResult warmUp() throws MQClientException
    {
        return client().warmUp(ClassicTraffic.like(this));
    }

    @Override
    public void sendMessageBack(final MessageExt msg, final int delayLevel, final String brokerName)
        throws RemotingException, MQBrokerException, InterruptedException, MQClientException
    {
        if (null != msg && delayLevel >= 0 && readsLastValues(msg.getTopic()))
        {
            throw new MQClientException("the retry of a last value could arrive after a newer one. Return " +
                "SUSPEND_CURRENT_QUEUE_A_MOMENT instead. (" + ErrorCode.REQUEST_INVALID.label() + ")", null);
        }
        MessageReturn.send(running(), options(), msg, delayLevel, brokerName);
    }

    @Override
    @SuppressWarnings("overloads")
    public void registerMessageListener(final MessageListenerConcurrently messageListener)
    {
        setMessageListener(messageListener);
    }

    @Override
    @SuppressWarnings("overloads")
    public void registerMessageListener(final MessageListenerOrderly messageListener)
    {
        setMessageListener(messageListener);
    }

    /**
     * Register a listener for exactly-once processing, instead of an ordinary message listener. The output messages
     * that it produces are stored atomically with the offsets of the consumed messages.
     */
    public void registerStepListener(final StepListener stepListener)
    {
        setMessageListener(stepListener);
    }

    private boolean hasSteps()
    {
        return getMessageListener() instanceof StepListener;
    }

    @Override
    public void subscribe(final String topic, final String subExpression) throws MQClientException
    {
        subscribe(topic, SubscriptionExpression.of(subExpression));
    }

    @Override
    public void subscribe(final String topic, final MessageSelector selector) throws MQClientException
    {
        subscribe(topic, SubscriptionExpression.of(selector));
    }

    @Override
    public synchronized void unsubscribe(final String topic)
    {
        setTopics.remove(topic);
        if (null != subscription.remove(topic))
        {
            onSubscriptionChanged();
        }
    }

    /**
     * Add key patterns to the {@linkplain MessageSelector#byKeys watch list} of a broadcasting consumer, which is the
     * filter that selects a topic's messages by their keys. Returns at once; the {@link WatchListener} gets the result.
     * If the subscription starts with the newest stored message of each key, the consumer gets that message for each
     * newly matching key and then its later messages; other keys are not delivered again.
     *
     * @throws MQClientException if a pattern is malformed, the topic would have too many patterns, the topic was not
     *                           subscribed with a key filter, or the consumer is not broadcasting. The patterns are
     *                           then unchanged.
     */
    public void watch(final String topic, final String... patterns) throws MQClientException
    {
        changeKeys(topic, true, patterns);
    }

    /**
     * Remove key patterns from a topic's watch list, the filter that selects messages by their keys. Cached messages
     * with those keys are dropped, unless another pattern matches them.
     *
     * @throws MQClientException in the same cases as {@link #watch}, such as a malformed pattern or a topic that was
     *                           not subscribed with a key filter.
     */
    public void unwatch(final String topic, final String... patterns) throws MQClientException
    {
        changeKeys(topic, false, patterns);
    }

    /**
     * Returns the implementation object that programs written for RocketMQ use to call
     * {@link #registerConsumeMessageHook}.
     */
    public DefaultMQPushConsumerImpl getDefaultMQPushConsumerImpl()
    {
        return new DefaultMQPushConsumerImpl(this::registerConsumeMessageHook);
    }

    /**
     * Whether {@link #suspend()} was called, and {@link #resume()} not since.
     */
    public boolean isPause()
    {
        return isSuspended;
    }

    /**
     * Whether the listener gets the messages of each queue one after the other.
     */
    public boolean isConsumeOrderly()
    {
        return getMessageListener() instanceof MessageListenerOrderly || hasSteps();
    }

    /**
     * The subscription expression, such as the tags, of each topic that is consumed.
     *
     * @return expressions by topic; a copy.
     */
    public synchronized Map<String, String> getSubscription()
    {
        final Map<String, String> copy = new LinkedHashMap<>();
        subscription.forEach((topic, expression) -> copy.put(topic, expression.text()));
        return copy;
    }

    /**
     * Replace the subscriptions that the previous call of this method has set. Topics that were added by
     * {@link #subscribe(String, String)} stay subscribed.
     *
     * @param expressions by topic.
     * @throws IllegalArgumentException if a topic or an expression is not valid; nothing changes then.
     */
    public synchronized void setSubscription(final Map<String, String> expressions)
    {
        final Map<String, SubscriptionExpression> parsed = new LinkedHashMap<>();
        try
        {
            for (final Map.Entry<String, String> entry : expressions.entrySet())
            {
                Validators.checkTopic(entry.getKey());
                parsed.put(entry.getKey(), SubscriptionExpression.of(entry.getValue()));
            }
        }
        catch (final MQClientException ex)
        {
            throw new IllegalArgumentException(ex.getErrorMessage(), ex);
        }
        subscription.keySet().removeAll(setTopics);
        subscription.putAll(parsed);
        setTopics.clear();
        setTopics.addAll(parsed.keySet());
        onSubscriptionChanged();
    }

    @Override
    public void updateCorePoolSize(final int corePoolSize)
    {
        final ConsumeThreads current = threads;
        if (null != current)
        {
            current.updateCorePoolSize(corePoolSize);
        }
        else
        {
            setConsumeThreadMin(corePoolSize);
        }
    }

    @Override
    public void suspend()
    {
        suspend(true);
    }

    @Override
    public void resume()
    {
        suspend(false);
    }

    @Override
    public Set<MessageQueue> fetchSubscribeMessageQueues(final String topic) throws MQClientException
    {
        return readableQueues(topic);
    }

    @Override
    protected PerigeeClient client() throws MQClientException
    {
        return running().client();
    }

    /**
     * Get the internal consumer that {@code start()} has created, or throw if the consumer is not running. During a
     * shutdown it remains available until the message listeners have finished, so that they can still use it.
     */
    private RunningConsumer running() throws MQClientException
    {
        final RunningConsumer current = running;
        if (null == current)
        {
            throw new MQClientException("The PushConsumer service state not OK, call start() first, and not after " +
                "shutdown()", null);
        }
        return current;
    }

    private synchronized void subscribe(final String topic, final SubscriptionExpression expression)
        throws MQClientException
    {
        Validators.checkTopic(topic);
        checkSteps(Set.of(expression));
        if (null != running && !isShutDown && !expression.equals(subscription.get(topic)))
        {
            checkOrder(Set.of(expression));
            running.check(topic, expression);
        }
        setTopics.remove(topic);
        if (!expression.equals(subscription.put(topic, expression)))
        {
            onSubscriptionChanged();
        }
    }

    private synchronized void changeKeys(final String topic, final boolean isAdded, final String[] patterns)
        throws MQClientException
    {
        ConsumerWatches.change(running, isBroadcasting(), topic, subscription.get(topic), isAdded, patterns);
    }

    private List<MessageExt> retainWatched(final List<MessageExt> messages)
    {
        final RunningConsumer current = running;
        return null == current ? messages : current.watches().retainWatched(messages);
    }

    private void onSubscriptionChanged()
    {
        if (null != running && !isShutDown)
        {
            running.subscribe(subscription);
        }
    }

    private void suspend(final boolean isToBeSuspended)
    {
        isSuspended = isToBeSuspended;
        final RunningConsumer current = running;
        if (null != current)
        {
            current.suspend(isToBeSuspended);
        }
    }

    private void checkSteps(final Collection<SubscriptionExpression> expressions) throws MQClientException
    {
        if (hasSteps() && (isBroadcasting() || expressions.stream().anyMatch(SubscriptionExpression::readsLastValues)))
        {
            throw new MQClientException("a step listener continues at the offsets of its group. Use CLUSTERING, and " +
                "do not read from last values. (" + ErrorCode.CONFIGURATION_INVALID.label() + ")", null);
        }
    }

    private void checkOrder(final Collection<SubscriptionExpression> expressions) throws MQClientException
    {
        if (!isConsumeOrderly() && expressions.stream().anyMatch(SubscriptionExpression::readsLastValues))
        {
            throw new MQClientException("a concurrent listener and its retries can end with an old value of a key. " +
                "Read last values with a MessageListenerOrderly. (" + ErrorCode.CONFIGURATION_INVALID.label() + ")",
                null);
        }
    }

    private synchronized boolean readsLastValues(final String topic)
    {
        return subscription.containsKey(topic) && subscription.get(topic).readsLastValues();
    }

    private OrderlyDispatcher orderlyDispatcher(final MessageListenerOrderly listener)
    {
        return new OrderlyDispatcher(orderlyWithHooks(listener), threads,
            getConsumeMessageBatchMaxSize(), getSuspendCurrentQueueTimeMillis(), getMaxReconsumeTimes());
    }

    private MessageDispatcher dispatcher()
    {
        if (getMessageListener() instanceof StepListener listener)
        {
            return orderlyDispatcher(StepCall.adapt(listener)).inSteps();
        }
        return isConsumeOrderly() ? orderlyDispatcher((MessageListenerOrderly)getMessageListener()) :
            new ConcurrentDispatcher(concurrentWithHooks((MessageListenerConcurrently)getMessageListener()), threads);
    }

    private MessageListenerOrderly orderlyWithHooks(final MessageListenerOrderly listener)
    {
        final long timeoutMs = TimeUnit.MINUTES.toMillis(getConsumeTimeout());
        return (cached, context) ->
        {
            final List<MessageExt> messages = retainWatched(cached);
            return messages.isEmpty() ? ConsumeOrderlyStatus.SUCCESS :
                !hasHooks() ? listener.consumeMessage(messages, context) :
                callWithHooks(context.getMessageQueue(), messages, () -> listener.consumeMessage(messages, context),
                ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT, timeoutMs);
        };
    }

    private MessageListenerConcurrently concurrentWithHooks(final MessageListenerConcurrently listener)
    {
        final long timeoutMs = TimeUnit.MINUTES.toMillis(getConsumeTimeout());
        return (cached, context) ->
        {
            final List<MessageExt> messages = retainWatched(cached);
            return messages.isEmpty() ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS :
                !hasHooks() ? listener.consumeMessage(messages, context) :
                callWithHooks(context.getMessageQueue(), messages, () -> listener.consumeMessage(messages, context),
                ConsumeConcurrentlyStatus.RECONSUME_LATER, timeoutMs);
        };
    }
}
