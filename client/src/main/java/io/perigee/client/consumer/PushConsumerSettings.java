package io.perigee.client.consumer;

import io.perigee.client.consumer.listener.MessageListener;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.consumer.listener.StepListener;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.consumer.ConsumerOptions;
import io.perigee.platform.thread.PlacementSettings;

import static io.perigee.client.internal.classic.consumer.ConsumerOptions.NO_LIMIT;

/**
 * The settings of a push consumer, with RocketMQ's names and defaults. Changing them after the consumer has started has
 * no effect, except for the limits on cached messages (the pull thresholds) and the pull interval.
 */
abstract class PushConsumerSettings extends ConsumerSettings
{
    private static final int DEFAULT_PULL_BATCH_SIZE = 32;
    private static final int DEFAULT_RETRIES = 16;

    private MessageListener messageListener;
    private SnapshotListener snapshotListener;
    private int consumeThreadMin = 20;
    private int consumeThreadMax = 20;
    private int consumeConcurrentlyMaxSpan = 2000;
    private int consumeMessageBatchMaxSize = 1;
    private int maxReconsumeTimes = -1;
    private long suspendCurrentQueueTimeMillis = 1000;
    private long consumeTimeout = 15;
    private volatile long pullInterval;
    private volatile int pullBatchSizeInBytes = 256 * 1024;
    private volatile int pullThresholdForTopic = NO_LIMIT;
    private volatile int pullThresholdSizeForTopic = NO_LIMIT;
    private long adjustThreadPoolNumsThreshold = 100_000;
    private boolean clientRebalance = true;
    private boolean postSubscriptionWhenPull;
    private boolean isListenerOnPollingThread = PlacementSettings.isOn();

    PushConsumerSettings(final String consumerGroup)
    {
        super(consumerGroup, DEFAULT_PULL_BATCH_SIZE);
    }

    PushConsumerSettings(final String consumerGroup, final AllocateMessageQueueStrategy strategy)
    {
        super(consumerGroup, DEFAULT_PULL_BATCH_SIZE, strategy);
    }

    public MessageListener getMessageListener()
    {
        return messageListener;
    }

    /**
     * Set the listener that gets the messages.
     */
    public void setMessageListener(final MessageListener messageListener)
    {
        this.messageListener = messageListener;
    }

    final boolean isInOrder()
    {
        return messageListener instanceof MessageListenerOrderly || messageListener instanceof StepListener;
    }

    public boolean isListenerOnPollingThread()
    {
        return isListenerOnPollingThread;
    }

    /**
     * Set whether the thread that polls the brokers also runs the message listener, which avoids handing messages to
     * another thread. The polling thread then keeps a CPU core busy until no message has arrived for 20 ms. The
     * listener may still block, send messages or shut the consumer down: after at most 60 ms, other threads take over
     * the polling and the remaining listener calls. The setting is read when the consumer starts. RocketMQ has no such
     * setting.
     *
     * @param listenerOnPollingThread true to run the listener on the polling thread. The default is false, unless the
     *                                setting {@code perigee.cores} pins threads to CPU cores.
     */
    public void setListenerOnPollingThread(final boolean listenerOnPollingThread)
    {
        this.isListenerOnPollingThread = listenerOnPollingThread;
    }

    public SnapshotListener getSnapshotListener()
    {
        return snapshotListener;
    }

    /**
     * Set the listener that is notified when a queue's initial snapshot starts and ends. Such a snapshot consists of
     * the newest message of each key, and is delivered for topics that are subscribed
     * {@linkplain MessageSelector#fromLastValues() from their last values}.
     *
     * @param snapshotListener null for none.
     */
    public void setSnapshotListener(final SnapshotListener snapshotListener)
    {
        this.snapshotListener = snapshotListener;
    }

    public int getConsumeThreadMin()
    {
        return consumeThreadMin;
    }

    /**
     * Set the number of threads that run the listener.
     *
     * @param consumeThreadMin 1 to 1,000.
     */
    public void setConsumeThreadMin(final int consumeThreadMin)
    {
        this.consumeThreadMin = consumeThreadMin;
    }

    public int getConsumeThreadMax()
    {
        return consumeThreadMax;
    }

    /**
     * Set the largest number of threads that run the listener.
     *
     * @param consumeThreadMax 1 to 1,000.
     */
    public void setConsumeThreadMax(final int consumeThreadMax)
    {
        this.consumeThreadMax = consumeThreadMax;
    }

    public int getConsumeConcurrentlyMaxSpan()
    {
        return consumeConcurrentlyMaxSpan;
    }

    /**
     * Set the largest difference between the offsets of the first unfinished and the last cached message of a queue,
     * for a concurrent listener. One batch of {@link #getPullBatchSize()} messages may exceed it.
     *
     * @param consumeConcurrentlyMaxSpan 1 to 65,535.
     */
    public void setConsumeConcurrentlyMaxSpan(final int consumeConcurrentlyMaxSpan)
    {
        this.consumeConcurrentlyMaxSpan = consumeConcurrentlyMaxSpan;
    }

    public int getConsumeMessageBatchMaxSize()
    {
        return consumeMessageBatchMaxSize;
    }

    /**
     * Set the largest number of messages that the listener is given at once.
     *
     * @param consumeMessageBatchMaxSize 1 to 1,024.
     */
    public void setConsumeMessageBatchMaxSize(final int consumeMessageBatchMaxSize)
    {
        this.consumeMessageBatchMaxSize = consumeMessageBatchMaxSize;
    }

    public int getMaxReconsumeTimes()
    {
        return maxReconsumeTimes;
    }

    /**
     * Set how often a message that the listener fails on is retried. Then it is stored in the topic {@code %DLQ%GROUP}.
     *
     * @param maxReconsumeTimes 0 or more; -1 means 16 with a concurrent listener, and no limit with an orderly one.
     */
    public void setMaxReconsumeTimes(final int maxReconsumeTimes)
    {
        this.maxReconsumeTimes = maxReconsumeTimes;
    }

    public long getSuspendCurrentQueueTimeMillis()
    {
        return suspendCurrentQueueTimeMillis;
    }

    /**
     * Set the pause of a queue before the messages that an orderly listener failed on are retried.
     *
     * @param suspendCurrentQueueTimeMillis milliseconds.
     */
    public void setSuspendCurrentQueueTimeMillis(final long suspendCurrentQueueTimeMillis)
    {
        this.suspendCurrentQueueTimeMillis = suspendCurrentQueueTimeMillis;
    }

    public long getConsumeTimeout()
    {
        return consumeTimeout;
    }

    /**
     * Set the time after which a listener that still runs is reported in the log and interrupted. With a
     * concurrent listener its messages are sent back to the broker, as if it had failed.
     *
     * @param consumeTimeout minutes.
     */
    public void setConsumeTimeout(final long consumeTimeout)
    {
        this.consumeTimeout = consumeTimeout;
    }

    public long getPullInterval()
    {
        return pullInterval;
    }

    /**
     * Throttle the consumer: in each interval of this length, each queue delivers at most {@link #getPullBatchSize()}
     * messages.
     *
     * @param pullInterval milliseconds; 0 for no limit.
     */
    public void setPullInterval(final long pullInterval)
    {
        this.pullInterval = pullInterval;
    }

    public int getPullBatchSizeInBytes()
    {
        return pullBatchSizeInBytes;
    }

    /**
     * Set how many bytes of messages a queue may deliver in one {@link #setPullInterval(long) pull interval}. The first
     * message is always delivered.
     *
     * @param pullBatchSizeInBytes bytes.
     */
    public void setPullBatchSizeInBytes(final int pullBatchSizeInBytes)
    {
        this.pullBatchSizeInBytes = pullBatchSizeInBytes;
    }

    public int getPullThresholdForTopic()
    {
        return pullThresholdForTopic;
    }

    /**
     * Set the largest number of cached messages of a topic. Its queues have equal shares, of at least one message.
     *
     * @param pullThresholdForTopic 1 or more; -1 for no limit.
     */
    public void setPullThresholdForTopic(final int pullThresholdForTopic)
    {
        this.pullThresholdForTopic = pullThresholdForTopic;
    }

    public int getPullThresholdSizeForTopic()
    {
        return pullThresholdSizeForTopic;
    }

    /**
     * Set the largest length of the cached messages of a topic, with their bodies decompressed. Its queues have equal
     * shares, of at least one message.
     *
     * @param pullThresholdSizeForTopic MiB, 1 or more; -1 for no limit.
     */
    public void setPullThresholdSizeForTopic(final int pullThresholdSizeForTopic)
    {
        this.pullThresholdSizeForTopic = pullThresholdSizeForTopic;
    }

    public long getAdjustThreadPoolNumsThreshold()
    {
        return adjustThreadPoolNumsThreshold;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setAdjustThreadPoolNumsThreshold(final long adjustThreadPoolNumsThreshold)
    {
        this.adjustThreadPoolNumsThreshold = adjustThreadPoolNumsThreshold;
    }

    public boolean isClientRebalance()
    {
        return clientRebalance;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setClientRebalance(final boolean clientRebalance)
    {
        this.clientRebalance = clientRebalance;
    }

    public boolean isPostSubscriptionWhenPull()
    {
        return postSubscriptionWhenPull;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setPostSubscriptionWhenPull(final boolean postSubscriptionWhenPull)
    {
        this.postSubscriptionWhenPull = postSubscriptionWhenPull;
    }

    @Override
    final ConsumerOptions options()
    {
        return new Options()
        {
            @Override
            public boolean makesSteps()
            {
                return messageListener instanceof StepListener;
            }

            @Override
            public SnapshotListener snapshotListener()
            {
                return snapshotListener;
            }

            @Override
            public int maxCountOfTopic()
            {
                return pullThresholdForTopic;
            }

            @Override
            public int maxMebibytesOfTopic()
            {
                return pullThresholdSizeForTopic;
            }

            @Override
            public long pullIntervalMs()
            {
                return pullInterval;
            }

            @Override
            public int maxPullBytes()
            {
                return pullBatchSizeInBytes;
            }

            @Override
            public int dispatchLimit()
            {
                return consumeMessageBatchMaxSize;
            }

            @Override
            public int maxSpan()
            {
                return isInOrder() ? Integer.MAX_VALUE : consumeConcurrentlyMaxSpan;
            }

            @Override
            public int maxReconsumeCount()
            {
                return maxReconsumeTimes < 0 ? defaultRetries() : maxReconsumeTimes;
            }

            @Override
            public int commitBatchSize()
            {
                return getPullBatchSize();
            }

            @Override
            public boolean readsRetries()
            {
                return true;
            }
        };
    }

    @Override
    final void checkSettings() throws MQClientException
    {
        super.checkSettings();
        if (!(messageListener instanceof MessageListenerConcurrently) && !isInOrder())
        {
            throw new MQClientException("messageListener must be instanceof MessageListenerOrderly or " +
                "MessageListenerConcurrently: registerMessageListener() before start()", null);
        }
        checkRange("consumeThreadMin", consumeThreadMin, 1, 1000);
        checkRange("consumeThreadMax", consumeThreadMax, consumeThreadMin, 1000);
        checkRange("consumeConcurrentlyMaxSpan", consumeConcurrentlyMaxSpan, 1, 65_535);
        checkRange("consumeMessageBatchMaxSize", consumeMessageBatchMaxSize, 1, 1024);
        checkRange("maxReconsumeTimes", maxReconsumeTimes, -1, Integer.MAX_VALUE);
        checkRange("pullInterval", pullInterval, 0, Integer.MAX_VALUE);
        checkThreshold("pullThresholdForTopic", pullThresholdForTopic);
        checkThreshold("pullThresholdSizeForTopic", pullThresholdSizeForTopic);
    }

    private static void checkThreshold(final String name, final int value) throws MQClientException
    {
        if (value < 1 && NO_LIMIT != value)
        {
            throw new MQClientException(name + " is " + value + " but must be 1 or more, or -1 for no limit", null);
        }
    }

    /** A broadcast message has no dead letter, so its last retry would lose it. */
    private int defaultRetries()
    {
        return isBroadcasting() ? Integer.MAX_VALUE : DEFAULT_RETRIES;
    }
}
