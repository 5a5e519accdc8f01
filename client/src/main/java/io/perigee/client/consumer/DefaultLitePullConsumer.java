package io.perigee.client.consumer;

import io.perigee.client.PerigeeClient;
import io.perigee.client.QueueOffsets;
import io.perigee.client.Validators;
import io.perigee.client.WarmUpResult;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.consumer.ConsumerWatches;
import io.perigee.client.internal.classic.consumer.QueueChangeMonitor;
import io.perigee.client.internal.classic.consumer.RunningConsumer;
import io.perigee.client.internal.classic.consumer.SubscriptionExpression;
import io.perigee.client.internal.classic.consumer.dispatch.PollDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.classic.warmup.ClassicTraffic;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Returns messages when the application polls. {@link #subscribe(String) Subscribe} to topics, whose queues are divided
 * among the members of the group, or {@link #assign(Collection) assign} queues.
 * <p>
 * A message is consumed at least once. With {@link #setAutoCommit(boolean) auto commit}, each {@link #poll()} lets the
 * messages of earlier polls be committed. {@link #commit()} includes those of the last poll, and is the only way to
 * commit without auto commit. Messages that are not committed come again after a crash or a shutdown, and if another
 * member gets their queue.
 * <p>
 * One thread may poll at a time; the other methods may be called by any.
 */
public class DefaultLitePullConsumer extends LitePullConsumerSettings implements LitePullConsumer
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final String CONFLICT = "Subscribe and assign are mutually exclusive.";

    private final Map<String, SubscriptionExpression> subscription = new LinkedHashMap<>();
    private final Map<String, SubscriptionExpression> assignedExpressions = new HashMap<>();
    private final PollDispatcher messages = new PollDispatcher();
    @SuppressWarnings("this-escape") // The monitor asks only after the start.
    private final QueueChangeMonitor monitor = new QueueChangeMonitor(this::fetchMessageQueues);
    private Set<MessageQueue> assigned = Set.of();
    private volatile boolean isAutoCommit = true;
    private volatile RunningConsumer running;
    private boolean isShutDown;

    /**
     * Create a consumer whose group must be set before the start.
     */
    public DefaultLitePullConsumer()
    {
        this(DEFAULT_CONSUMER_GROUP);
    }

    /**
     * Create a consumer of a group.
     */
    public DefaultLitePullConsumer(final String consumerGroup)
    {
        super(consumerGroup);
    }

    @Override
    public synchronized void start() throws MQClientException
    {
        if (null != running || isShutDown)
        {
            throw new MQClientException("The PullConsumer service state not OK, maybe started once, " +
                (isShutDown ? "SHUTDOWN_ALREADY" : "RUNNING"), null);
        }
        checkSettings();
        final RunningConsumer consumer = new RunningConsumer(options(), messages, connect());
        final Executor checks = consumer.threadOnDemand("MonitorMessageQueueChangeThread_");
        consumer.every(getTopicMetadataCheckIntervalMillis(), () -> monitor.check(checks));
        select(consumer);
        startHooks(consumer.client());
        // The field is set first, because listeners may use the consumer before start() has returned.
        running = consumer;
        try
        {
            consumer.start();
        }
        catch (final MQClientException | RuntimeException ex)
        {
            running = null;
            closeTrace();
            consumer.close();
            throw ex;
        }
    }

    @Override
    public synchronized void shutdown()
    {
        final RunningConsumer consumer = running;
        if (null != consumer)
        {
            running = null;
            isShutDown = true;
            messages.close();
            closeTrace();
            consumer.close();
        }
    }

    /**
     * Have the JVM compile the code of this consumer before its first message, as {@link PerigeeClient#warmUp()} does.
     * That includes the code of producers. It calls no hook of the application.
     *
     * @throws IllegalStateException if it is not running.
     */
    public WarmUpResult warmUp()
    {
        return client().warmUp(ClassicTraffic.like(this));
    }

    @Override
    public boolean isRunning()
    {
        return null != running;
    }

    @Override
    public void subscribe(final String topic) throws MQClientException
    {
        subscribe(topic, SubscriptionExpression.ALL_MESSAGES);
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
    public synchronized void subscribe(
        final String topic, final String subExpression, final MessageQueueListener listener) throws MQClientException
    {
        subscribe(topic, subExpression);
        setMessageQueueListener(listener);
    }

    @Override
    public synchronized void unsubscribe(final String topic)
    {
        if (null != subscription.remove(topic) && isRunning())
        {
            select(running);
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

    @Override
    public synchronized void assign(final Collection<MessageQueue> messageQueues)
    {
        if (null == messageQueues || messageQueues.isEmpty())
        {
            throw new IllegalArgumentException("Message queues can not be null or empty.");
        }
        if (!subscription.isEmpty() || isBroadcasting())
        {
            throw new IllegalStateException(
                isBroadcasting() ? "A broadcasting consumer reads all queues: subscribe instead." : CONFLICT);
        }
        assigned = messageQueues.stream().map(DefaultLitePullConsumer::checked).collect(Collectors.toUnmodifiableSet());
        if (isRunning())
        {
            select(running);
        }
    }

    @Override
    public synchronized void setSubExpressionForAssign(final String topic, final String subExpression)
    {
        if (null == subExpression || subExpression.isBlank())
        {
            throw new IllegalArgumentException("subExpression can not be null or empty.");
        }
        if (isRunning())
        {
            throw new IllegalStateException("setSubExpressionForAssign only can be called before start.");
        }
        try
        {
            assignedExpressions.put(topic, SubscriptionExpression.of(subExpression));
        }
        catch (final MQClientException ex)
        {
            throw new IllegalArgumentException(ex.getErrorMessage(), ex);
        }
    }

    @Override
    public synchronized Set<MessageQueue> assignment()
    {
        return assigned.isEmpty() && isRunning() ? running.queues() : new TreeSet<>(assigned);
    }

    @Override
    public List<MessageExt> poll()
    {
        return poll(getPollTimeoutMillis());
    }

    @Override
    public List<MessageExt> poll(final long timeout)
    {
        final ConsumerWatches watches = running().watches();
        if (timeout < 0)
        {
            throw new IllegalArgumentException("Timeout must not be negative");
        }
        return onPulled(watches.retainWatched(
            messages.poll(getPullBatchSize(), isAutoCommit, TimeUnit.MILLISECONDS.toNanos(timeout))));
    }

    @Override
    public void seek(final MessageQueue messageQueue, final long offset) throws MQClientException
    {
        seek(messageQueue, (stored) -> offset);
    }

    @Override
    public void seekToBegin(final MessageQueue messageQueue) throws MQClientException
    {
        seek(messageQueue, QueueOffsets::minOffset);
    }

    @Override
    public void seekToEnd(final MessageQueue messageQueue) throws MQClientException
    {
        seek(messageQueue, QueueOffsets::maxOffset);
    }

    @Override
    public void pause(final Collection<MessageQueue> messageQueues)
    {
        messages.pause(messageQueues);
    }

    @Override
    public void resume(final Collection<MessageQueue> messageQueues)
    {
        messages.resume(messageQueues);
    }

    @Override
    public boolean isAutoCommit()
    {
        return isAutoCommit;
    }

    @Override
    public void setAutoCommit(final boolean autoCommit)
    {
        isAutoCommit = autoCommit;
    }

    @Override
    public Set<MessageQueue> fetchMessageQueues(final String topic) throws MQClientException
    {
        return readableQueues(topic);
    }

    @Override
    public Long offsetForTimestamp(final MessageQueue messageQueue, final Long timestamp) throws MQClientException
    {
        return searchOffset(messageQueue, timestamp);
    }

    @Override
    @Deprecated
    public void commitSync()
    {
        commit();
    }

    @Override
    public void commit()
    {
        messages.commit();
        running().commit(false);
    }

    @Override
    public void commit(final Map<MessageQueue, Long> offsetMap, final boolean persist)
    {
        final Map<MessageQueue, Long> named = new HashMap<>(offsetMap);
        named.forEach((queue, offset) ->
        {
            if (offset < QueueWindow.UNKNOWN)
            {
                throw new IllegalArgumentException("offset " + offset + " of " + queue + " is negative");
            }
        });
        named.values().removeIf((offset) -> QueueWindow.UNKNOWN == offset);
        final Map<MessageQueue, Long> own = new HashMap<>(named);
        own.keySet().retainAll(assignment());
        own.forEach(this::checkCommit);
        messages.commit(own);
        running().commit(persist);
        requireCommitted(named.keySet(), own.keySet());
    }

    @Override
    public void commit(final Set<MessageQueue> messageQueues, final boolean persist)
    {
        final Set<MessageQueue> own = new TreeSet<>(messageQueues);
        own.retainAll(assignment());
        messages.commit(own);
        running().commit(persist);
        requireCommitted(messageQueues, own);
    }

    /**
     * The offset that the group has committed in a queue; -1 for none. It includes the last commit of this consumer,
     * which may still be on its way to the broker.
     */
    @Override
    public Long committed(final MessageQueue messageQueue) throws MQClientException
    {
        return Math.max(running().committed(messageQueue), ask(messageQueue.getBrokerName(), (admin) ->
            admin.committedOffset(getConsumerGroup(), messageQueue.getTopic(), messageQueue.getQueueId())));
    }

    @Override
    public void registerTopicMessageQueueChangeListener(
        final String topic, final TopicMessageQueueChangeListener listener) throws MQClientException
    {
        Validators.checkTopic(topic);
        if (null == listener)
        {
            throw new MQClientException("Topic or listener is null", null);
        }
        monitor.register(topic, listener, isRunning());
    }

    @Override
    protected PerigeeClient client()
    {
        return running().client();
    }

    private RunningConsumer running()
    {
        final RunningConsumer current = running;
        if (null == current)
        {
            throw new IllegalStateException("The consumer not running, please start it first.");
        }
        return current;
    }

    private synchronized void subscribe(final String topic, final SubscriptionExpression expression)
        throws MQClientException
    {
        Validators.checkTopic(topic);
        if (!assigned.isEmpty())
        {
            throw new MQClientException(CONFLICT, null);
        }
        if (isRunning() && !expression.equals(subscription.get(topic)))
        {
            running.check(topic, expression);
        }
        if (!expression.equals(subscription.put(topic, expression)) && isRunning())
        {
            select(running);
        }
    }

    private synchronized void changeKeys(final String topic, final boolean isAdded, final String[] patterns)
        throws MQClientException
    {
        ConsumerWatches.change(running, isBroadcasting(), topic, subscription.get(topic), isAdded, patterns);
    }

    /** Pass the current subscriptions, or the assigned queues, to the running consumer. */
    private void select(final RunningConsumer consumer)
    {
        if (assigned.isEmpty())
        {
            consumer.subscribe(subscription);
        }
        else
        {
            consumer.assign(assigned, assignedExpressions);
        }
    }

    private void seek(final MessageQueue queue, final ToLongFunction<QueueOffsets> position) throws MQClientException
    {
        if (!assignment().contains(queue))
        {
            throw notAssigned(queue);
        }
        final QueueOffsets stored = ask(
            queue.getBrokerName(), (admin) -> admin.queueOffsets(queue.getTopic(), queue.getQueueId()));
        final long offset = position.applyAsLong(stored);
        if (offset < stored.minOffset() || offset > stored.maxOffset())
        {
            throw new MQClientException("Seek offset illegal, seek offset = " + offset + ", min offset = " +
                stored.minOffset() + ", max offset = " + stored.maxOffset(), null);
        }
        if (!running().seek(queue, offset))
        {
            throw notAssigned(queue);
        }
    }

    private void checkCommit(final MessageQueue queue, final long offset)
    {
        final long position = running().position(queue);
        if (offset <= position)
        {
            return;
        }
        try
        {
            final long maxOffset = maxOffset(queue);
            if (offset > maxOffset)
            {
                throw new IllegalArgumentException("Not committed, because offset " + offset + " is past the end of " +
                    queue + ", which is " + maxOffset + ".");
            }
        }
        catch (final MQClientException ignored)
        {
            // The broker could not report the end of the queue, so the offset stays unchecked. That is safe, because
            // the consumer never commits past the messages that it has polled.
        }
        LOGGER.log(System.Logger.Level.WARNING, "group " + getConsumerGroup() + " commits offset " + offset + " of " +
            queue + " only when it has polled that far: seek() skips messages");
    }

    /** Validate a queue, and return a copy of it that the application cannot change. */
    private static MessageQueue checked(final MessageQueue queue)
    {
        if (null == queue || null == queue.getBrokerName() || queue.getQueueId() < 0)
        {
            throw new IllegalArgumentException("Not a message queue: " + queue);
        }
        try
        {
            Validators.checkTopic(queue.getTopic());
        }
        catch (final MQClientException ex)
        {
            throw new IllegalArgumentException(ex.getErrorMessage(), ex);
        }
        return new MessageQueue(queue.getTopic(), queue.getBrokerName(), queue.getQueueId());
    }

    private static void requireCommitted(final Set<MessageQueue> named, final Set<MessageQueue> committed)
    {
        final List<MessageQueue> others = named.stream().filter((queue) -> !committed.contains(queue)).toList();
        if (!others.isEmpty())
        {
            throw new IllegalStateException("Not committed, because this consumer does not own them: " + others +
                ". Their owner continues at the last commit.");
        }
    }

    private static MQClientException notAssigned(final MessageQueue queue)
    {
        return new MQClientException("The message queue is not in assigned list, may be rebalancing, " +
            "message queue: " + queue, null);
    }
}
