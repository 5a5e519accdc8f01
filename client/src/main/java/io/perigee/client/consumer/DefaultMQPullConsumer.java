package io.perigee.client.consumer;

import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.impl.consumer.DefaultMQPullConsumerImpl;
import io.perigee.client.internal.classic.consumer.ConsumerOptions;
import io.perigee.client.internal.classic.consumer.MessageReturn;
import io.perigee.client.internal.classic.consumer.RunningConsumer;
import io.perigee.client.internal.classic.consumer.SubscriptionExpression;
import io.perigee.client.internal.classic.consumer.dispatch.PollDispatcher;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.exception.RemotingException;
import org.agrona.concurrent.NanoClock;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Returns messages at the offsets that the application names. {@link DefaultLitePullConsumer} keeps the offsets itself,
 * and divides the queues among the members of a group.
 * <p>
 * A queue belongs to the consumer of its group that pulls it first, until that one is shut down. Messages after the
 * last pull are fetched ahead, so it is fast to pull a queue in its order. Several threads may pull different queues.
 * The broker evaluates a SQL filter for all queues of a topic: to change it is slow, and fails during other pulls.
 */
public class DefaultMQPullConsumer extends ConsumerSettings implements MQPullConsumer
{
    private static final int DEFAULT_PULL_BATCH_SIZE = 32;
    private static final long ACCESS_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final PollDispatcher messages = new PollDispatcher();
    private final Map<MessageQueue, PulledQueue> queues = new ConcurrentHashMap<>();
    /** The broker-side filter of each topic. Access is guarded by the lock of the map {@code queues}. */
    private final Map<String, BrokerFilter> filters = new HashMap<>();
    private long brokerSuspendMaxTimeMillis = 20_000;
    private long consumerPullTimeoutMillis = 10_000;
    private long consumerTimeoutMillisWhenSuspend = 30_000;
    private int maxReconsumeTimes = 16;
    private volatile RunningConsumer running;
    private boolean isShutDown;

    /**
     * Create a consumer whose group must be set before the start.
     */
    public DefaultMQPullConsumer()
    {
        this(DEFAULT_CONSUMER_GROUP);
    }

    /**
     * Create a consumer of a group.
     */
    public DefaultMQPullConsumer(final String consumerGroup)
    {
        super(consumerGroup, DEFAULT_PULL_BATCH_SIZE);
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
        consumer.start();
        startHooks(consumer.client());
        running = consumer;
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

    @Override
    public PullResult pull(final MessageQueue mq, final String subExpression, final long offset, final int maxNums)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return pull(mq, subExpression, offset, maxNums, consumerPullTimeoutMillis);
    }

    @Override
    public PullResult pull(
        final MessageQueue mq, final String subExpression, final long offset, final int maxNums, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return pull(mq, SubscriptionExpression.of(subExpression), offset, maxNums, timeout, 0);
    }

    @Override
    public PullResult pull(
        final MessageQueue mq, final MessageSelector selector, final long offset, final int maxNums)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return pull(mq, selector, offset, maxNums, consumerPullTimeoutMillis);
    }

    @Override
    public PullResult pull(
        final MessageQueue mq, final MessageSelector selector, final long offset, final int maxNums, final long timeout)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return pull(mq, SubscriptionExpression.of(selector), offset, maxNums, timeout, 0);
    }

    @Override
    public PullResult pullBlockIfNotFound(
        final MessageQueue mq, final String subExpression, final long offset, final int maxNums)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return pull(mq, SubscriptionExpression.of(subExpression), offset, maxNums, consumerPullTimeoutMillis,
            brokerSuspendMaxTimeMillis);
    }

    @Override
    public PullResult pullBlockIfNotFoundWithMessageSelector(
        final MessageQueue mq, final MessageSelector selector, final long offset, final int maxNums)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return pull(mq, SubscriptionExpression.of(selector), offset, maxNums, consumerPullTimeoutMillis,
            brokerSuspendMaxTimeMillis);
    }

    @Override
    public void updateConsumeOffset(final MessageQueue mq, final long offset) throws MQClientException
    {
        if (offset < 0 || !queues.containsKey(mq))
        {
            throw new MQClientException(offset < 0 ? "offset < 0" : "this consumer does not pull " + mq, null);
        }
        if (offset > running().position(mq) && offset > offsets(mq).maxOffset())
        {
            throw new MQClientException("offset " + offset + " is past the end of " + mq, null);
        }
        messages.commitExactly(mq, offset);
    }

    @Override
    public long fetchConsumeOffset(final MessageQueue mq, final boolean fromStore) throws MQClientException
    {
        final Long latest = fromStore ? null : messages.exactOffset(mq);
        if (null == latest)
        {
            checkTopic(mq);
        }
        return null != latest ? latest : ask(mq.getBrokerName(), (admin) ->
            admin.committedOffset(getConsumerGroup(), mq.getTopic(), mq.getQueueId()));
    }

    @Override
    public void sendMessageBack(final MessageExt msg, final int delayLevel, final String brokerName)
        throws RemotingException, MQBrokerException, InterruptedException, MQClientException
    {
        MessageReturn.send(running(), options(), msg, delayLevel, brokerName);
    }

    @Override
    public Set<MessageQueue> fetchSubscribeMessageQueues(final String topic) throws MQClientException
    {
        return readableQueues(topic);
    }

    /**
     * Returns the implementation object that programs written for RocketMQ use to call
     * {@link #registerConsumeMessageHook}.
     */
    public DefaultMQPullConsumerImpl getDefaultMQPullConsumerImpl()
    {
        return new DefaultMQPullConsumerImpl(this::registerConsumeMessageHook);
    }

    public long getBrokerSuspendMaxTimeMillis()
    {
        return brokerSuspendMaxTimeMillis;
    }

    /**
     * Set how long {@link #pullBlockIfNotFound} waits for a message.
     *
     * @param brokerSuspendMaxTimeMillis milliseconds.
     */
    public void setBrokerSuspendMaxTimeMillis(final long brokerSuspendMaxTimeMillis)
    {
        this.brokerSuspendMaxTimeMillis = brokerSuspendMaxTimeMillis;
    }

    public long getConsumerPullTimeoutMillis()
    {
        return consumerPullTimeoutMillis;
    }

    /**
     * Set how long a pull waits for the broker to deliver messages that are already stored.
     *
     * @param consumerPullTimeoutMillis milliseconds.
     */
    public void setConsumerPullTimeoutMillis(final long consumerPullTimeoutMillis)
    {
        this.consumerPullTimeoutMillis = consumerPullTimeoutMillis;
    }

    public int getMaxReconsumeTimes()
    {
        return maxReconsumeTimes;
    }

    /**
     * Set after how many retries {@link #sendMessageBack(MessageExt, int)} makes a message a dead letter.
     *
     * @param maxReconsumeTimes 0 or more.
     */
    public void setMaxReconsumeTimes(final int maxReconsumeTimes)
    {
        this.maxReconsumeTimes = maxReconsumeTimes;
    }

    public long getConsumerTimeoutMillisWhenSuspend()
    {
        return consumerTimeoutMillisWhenSuspend;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setConsumerTimeoutMillisWhenSuspend(final long consumerTimeoutMillisWhenSuspend)
    {
        this.consumerTimeoutMillisWhenSuspend = consumerTimeoutMillisWhenSuspend;
    }

    @Override
    final ConsumerOptions options()
    {
        return new Options()
        {
            @Override
            public int maxReconsumeCount()
            {
                return Math.max(0, maxReconsumeTimes);
            }

            @Override
            public boolean namesOffsets()
            {
                return true;
            }
        };
    }

    @Override
    protected PerigeeClient client() throws MQClientException
    {
        return running().client();
    }

    @Override
    void checkSettings() throws MQClientException
    {
        super.checkSettings();
        if (isBroadcasting())
        {
            throw new MQClientException("a DefaultMQPullConsumer cannot broadcast: setMessageModel(CLUSTERING)", null);
        }
    }

    private RunningConsumer running() throws MQClientException
    {
        final RunningConsumer current = running;
        if (null == current)
        {
            throw new MQClientException("The consumer is not in running status: start() it first", null);
        }
        return current;
    }

    private PullResult pull(
        final MessageQueue queue,
        final SubscriptionExpression expression,
        final long offset,
        final int maxCount,
        final long timeoutMs,
        final long waitMs)
        throws MQClientException, InterruptedException
    {
        if (expression.readsLastValues())
        {
            throw new MQClientException(
                "a pull reads from an offset: subscribe to last values with a push or lite pull consumer", null);
        }
        if (null == queue || offset < 0 || maxCount <= 0)
        {
            throw new MQClientException(
                null == queue ? "mq is null" : offset < 0 ? "offset < 0" : "maxNums <= 0", null);
        }
        checkInterrupt();
        final BrokerFilter filter = beginPull(queue.getTopic(), expression);
        try
        {
            final PullResult result = pullChecked(queue, expression, filter, offset, maxCount, timeoutMs, waitMs);
            if (null != filter.refusal)
            {
                throw filter.refusal;
            }
            if (PullStatus.FOUND == result.getPullStatus())
            {
                onPulled(result.getMsgFoundList());
            }
            return result;
        }
        catch (final MQClientException ex)
        {
            checkInterrupt();
            throw ex;
        }
        finally
        {
            filter.pullCount.decrementAndGet();
        }
    }

    private BrokerFilter beginPull(final String topic, final SubscriptionExpression expression)
        throws MQClientException
    {
        final SubscriptionExpression wanted = expression.isSql() ? expression : SubscriptionExpression.ALL_MESSAGES;
        synchronized (queues)
        {
            BrokerFilter filter = filters.get(topic);
            if (null == filter || !filter.expression.equals(wanted))
            {
                if (null != filter && filter.pullCount.get() > 0)
                {
                    throw new MQClientException("another thread pulls topic " + topic + " with another SQL filter, " +
                        "or without one: use one filter for a topic at a time, or a consumer for each", null);
                }
                filter = new BrokerFilter(wanted);
                filters.put(topic, filter);
            }
            filter.pullCount.incrementAndGet();
            return filter;
        }
    }

    private PullResult pullChecked(
        final MessageQueue queue,
        final SubscriptionExpression expression,
        final BrokerFilter filter,
        final long offset,
        final int maxCount,
        final long timeoutMs,
        final long waitMs)
        throws MQClientException, InterruptedException
    {
        final PulledQueue pulled = queues.computeIfAbsent(queue, (key) -> new PulledQueue());
        synchronized (pulled)
        {
            // Check at every pull that the consumer's position in the queue is still the requested offset, and seek if
            // it is not. The position can have moved, because another member of the group may have read the queue since
            // the last pull.
            if (null == pulled.stored || filter != pulled.filter || offset != running().position(queue))
            {
                checkTopic(queue);
                pulled.stored = offsets(queue);
                final long legalOffset = pulled.stored.nearest(messages.takeValidOffset(queue, offset));
                seek(queue, legalOffset);
                pulled.filter = filter;
                if (legalOffset != offset)
                {
                    return pulled.result(PullStatus.OFFSET_ILLEGAL, legalOffset, List.of());
                }
            }
            if (expression.isSql())
            {
                return pullBySql(queue, pulled, offset, maxCount, timeoutMs, waitMs);
            }
            List<MessageExt> found = take(queue, maxCount, TimeUnit.MILLISECONDS.toNanos(waitMs));
            if (found.isEmpty())
            {
                checkInterrupt();
                pulled.stored = offsets(queue);
                found = awaitStored(queue, pulled.stored.maxOffset(), maxCount, timeoutMs);
            }
            if (found.isEmpty())
            {
                return withoutMessages(queue, pulled, offset, offset);
            }
            final List<MessageExt> selected = found.stream().filter(expression::accepts).toList();
            return pulled.result(selected.isEmpty() ? PullStatus.NO_MATCHED_MSG : PullStatus.FOUND,
                found.get(found.size() - 1).getQueueOffset() + 1, selected);
        }
    }

    /**
     * Pull with a SQL filter. The result's next offset is the consumer's position in the queue, which is past the
     * messages that the broker has filtered out.
     */
    private PullResult pullBySql(
        final MessageQueue queue,
        final PulledQueue pulled,
        final long offset,
        final int maxCount,
        final long timeoutMs,
        final long waitMs)
        throws MQClientException, InterruptedException
    {
        List<MessageExt> found = await(queue, () -> hasAccepted(queue, pulled.filter, offset), maxCount, timeoutMs,
            TimeUnit.MILLISECONDS.toNanos(waitMs));
        if (found.isEmpty())
        {
            checkInterrupt();
            pulled.stored = offsets(queue);
            found = awaitStored(queue, Math.min(offset + 1, pulled.stored.maxOffset()), maxCount, timeoutMs);
        }

        final long nextOffset = Math.max(
            running().position(queue), found.isEmpty() ? offset : found.get(found.size() - 1).getQueueOffset() + 1);
        return found.isEmpty() ?
            withoutMessages(queue, pulled, offset, nextOffset) : pulled.result(PullStatus.FOUND, nextOffset, found);
    }

    /** The result of a pull that has found nothing. Throws if the message at the offset is damaged. */
    private PullResult withoutMessages(
        final MessageQueue queue, final PulledQueue pulled, final long offset, final long nextOffset)
        throws MQClientException
    {
        final PerigeeException wait = messages.waitAt(queue, offset);
        if (null == wait)
        {
            return pulled.result(
                nextOffset > offset ? PullStatus.NO_MATCHED_MSG : PullStatus.NO_NEW_MSG, nextOffset, List.of());
        }
        if (ErrorCode.WAITS_AT_DAMAGE == wait.code())
        {
            throw new MQClientException("the message at offset " + offset + " of " + queue + " is damaged: restore " +
                "its file from a backup, or pull the next offset to skip it", wait);
        }
        pulled.stored = offsets(queue);
        return pulled.result(PullStatus.OFFSET_ILLEGAL, pulled.stored.nearest(offset), List.of());
    }

    /**
     * Whether the broker of the given queue has accepted the topic's SQL filter. If the broker has refused the filter,
     * this method throws, after removing the filter so that it does not also block the consumer's other topics at that
     * broker.
     */
    private boolean hasAccepted(final MessageQueue queue, final BrokerFilter filter, final long offset)
        throws MQClientException
    {
        try
        {
            return running().hasAccepted(queue.getBrokerName());
        }
        catch (final MQClientException ex)
        {
            synchronized (queues)
            {
                filter.refusal = ex;
                filters.remove(queue.getTopic(), filter);
                seek(queue, offset);
            }
            throw ex;
        }
    }

    /**
     * Move the underlying consumer to an offset in the given queue. The other queues that were pulled before stay
     * assigned to it.
     */
    private void seek(final MessageQueue queue, final long offset) throws MQClientException
    {
        synchronized (queues)
        {
            final Set<MessageQueue> pulled = new HashSet<>();
            queues.forEach((other, state) ->
            {
                if (null != state.stored)
                {
                    pulled.add(other);
                }
            });
            final Map<String, SubscriptionExpression> expressions = new HashMap<>();
            filters.forEach((topic, filter) -> expressions.put(topic, filter.expression));
            running().assign(pulled, expressions, queue, messages.topicId(queue), messages.positionOf(queue, offset));
        }
    }

    /**
     * Wait for the already stored messages of a queue to arrive from the broker. Returns an empty list if the
     * consumer's position has reached the given end offset without any message to return.
     */
    private List<MessageExt> awaitStored(
        final MessageQueue queue, final long endOffset, final int maxCount, final long timeoutMs)
        throws MQClientException, InterruptedException
    {
        return await(queue, () ->
        {
            final long position = running().position(queue);
            return position >= endOffset || null != messages.waitAt(queue, position);
        }, maxCount, timeoutMs, 0);
    }

    /**
     * Wait for messages of a queue, and return them as soon as they arrive. Once the given condition is true, wait at
     * most {@code waitNs} longer, and then return an empty list. Throws if the timeout expires while no message has
     * arrived and the condition is still false.
     */
    private List<MessageExt> await(
        final MessageQueue queue, final Condition isOver, final int maxCount, final long timeoutMs, final long waitNs)
        throws MQClientException, InterruptedException
    {
        final NanoClock clock = client().context().nanoClock();
        final long startNs = clock.nanoTime();
        List<MessageExt> found = List.of();
        while (found.isEmpty() && !isOver.holds())
        {
            checkInterrupt();
            running().checkAccess(queue);
            if (clock.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(timeoutMs))
            {
                throw new MQClientException("no answer for " + queue + " within " + timeoutMs + " ms: its broker is " +
                    "not connected, or another member of group " + getConsumerGroup() + " reads it",
                    new PerigeeException(ErrorCode.BROKER_UNREACHABLE, ""));
            }
            found = messages.take(queue, maxCount, TimeUnit.MILLISECONDS.toNanos(10));
        }
        return found.isEmpty() ? take(queue, maxCount, waitNs) : found;
    }

    /**
     * Take messages of a queue, and wait for them up to the given time. The wait ends with an exception if the broker
     * denies access.
     */
    private List<MessageExt> take(final MessageQueue queue, final int maxCount, final long waitNs)
        throws MQClientException, InterruptedException
    {
        long remainingNs = waitNs;
        while (true)
        {
            final List<MessageExt> found = messages.take(queue, maxCount, Math.min(remainingNs, ACCESS_CHECK_NS));
            final RunningConsumer consumer = running;
            if (!found.isEmpty() || null == consumer)
            {
                return found;
            }
            checkInterrupt();
            consumer.checkAccess(queue);
            if (remainingNs <= ACCESS_CHECK_NS)
            {
                return found;
            }
            remainingNs -= ACCESS_CHECK_NS;
        }
    }

    private static void checkInterrupt() throws InterruptedException
    {
        if (Thread.interrupted())
        {
            throw new InterruptedException();
        }
    }

    private QueueOffsets offsets(final MessageQueue queue) throws MQClientException
    {
        return ask(queue.getBrokerName(), (admin) -> admin.queueOffsets(queue.getTopic(), queue.getQueueId()));
    }

    /** Look up the topic's current id, to detect that the topic was recreated while no subscriber was reading it. */
    private void checkTopic(final MessageQueue queue) throws MQClientException
    {
        messages.onTopic(queue, ask(queue.getBrokerName(), (admin) -> admin.describeTopic(queue.getTopic())).topicId());
    }

    private interface Condition
    {
        boolean holds() throws MQClientException;
    }

    /**
     * The filter that the brokers apply to one topic. A new instance replaces it whenever the SQL filter changes.
     */
    private static final class BrokerFilter
    {
        private final SubscriptionExpression expression;
        private final AtomicInteger pullCount = new AtomicInteger();
        /**
         * The error with which a broker has refused this filter; null if none has. The pulls of other threads fail with
         * it too.
         */
        private volatile MQClientException refusal;

        private BrokerFilter(final SubscriptionExpression expression)
        {
            this.expression = expression;
        }
    }

    /**
     * The state of one pulled queue, and the lock for its pulls. It holds the offsets that the broker has last
     * reported, which are null before the first report.
     */
    private static final class PulledQueue
    {
        private volatile QueueOffsets stored;
        /** The filter that applied when the queue's cached messages were prefetched. */
        private BrokerFilter filter;

        private PullResult result(final PullStatus status, final long nextOffset, final List<MessageExt> found)
        {
            final long maxOffset = found.isEmpty() ? stored.maxOffset() : Math.max(stored.maxOffset(),
                Long.parseLong(found.get(found.size() - 1).getProperty(MessageConst.PROPERTY_MAX_OFFSET)));
            return new PullResult(status, nextOffset, stored.minOffset(), Math.max(maxOffset, nextOffset), found);
        }
    }
}
