package io.perigee.client.consumer;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.consumer.ConsumerOptions;

/**
 * Settings of a lite pull consumer, with RocketMQ's names and defaults.
 */
abstract class LitePullConsumerSettings extends ConsumerSettings
{
    private static final int DEFAULT_PULL_BATCH_SIZE = 10;

    private volatile long pullThresholdForAll = 10_000;
    private volatile int consumeMaxSpan = 2000;
    private long pollTimeoutMillis = 5_000;
    private long topicMetadataCheckIntervalMillis = 30_000;
    private int pullThreadNums = 20;
    private long consumerPullTimeoutMillis = 10_000;
    private long consumerTimeoutMillisWhenSuspend = 30_000;

    LitePullConsumerSettings(final String consumerGroup)
    {
        super(consumerGroup, DEFAULT_PULL_BATCH_SIZE);
    }

    public long getPollTimeoutMillis()
    {
        return pollTimeoutMillis;
    }

    /**
     * Set how long {@code poll()} waits.
     *
     * @param pollTimeoutMillis milliseconds.
     */
    public void setPollTimeoutMillis(final long pollTimeoutMillis)
    {
        this.pollTimeoutMillis = pollTimeoutMillis;
    }

    public long getAutoCommitIntervalMillis()
    {
        return getPersistConsumerOffsetInterval();
    }

    /**
     * Set how often the committed offsets are stored; another name for {@link #setPersistConsumerOffsetInterval(int)}.
     *
     * @param autoCommitIntervalMillis milliseconds, 1 to 3,600,000.
     */
    public void setAutoCommitIntervalMillis(final long autoCommitIntervalMillis)
    {
        setPersistConsumerOffsetInterval((int)Math.min(autoCommitIntervalMillis, Integer.MAX_VALUE));
    }

    public long getPullThresholdForAll()
    {
        return pullThresholdForAll;
    }

    /**
     * Set the largest number of cached messages of all queues. The queues have equal shares, of at least one message.
     *
     * @param pullThresholdForAll 1 or more.
     */
    public void setPullThresholdForAll(final long pullThresholdForAll)
    {
        this.pullThresholdForAll = pullThresholdForAll;
    }

    public long getTopicMetadataCheckIntervalMillis()
    {
        return topicMetadataCheckIntervalMillis;
    }

    /**
     * Set the time between two checks whether the queues of a topic have changed: see
     * {@link LitePullConsumer#registerTopicMessageQueueChangeListener(String, TopicMessageQueueChangeListener)}.
     *
     * @param topicMetadataCheckIntervalMillis milliseconds.
     */
    public void setTopicMetadataCheckIntervalMillis(final long topicMetadataCheckIntervalMillis)
    {
        this.topicMetadataCheckIntervalMillis = topicMetadataCheckIntervalMillis;
    }

    public int getConsumeMaxSpan()
    {
        return consumeMaxSpan;
    }

    /**
     * Set the largest difference between the offsets of the first and the last cached message of a queue. One batch of
     * {@link #getPullBatchSize()} messages may exceed it.
     *
     * @param consumeMaxSpan messages.
     */
    public void setConsumeMaxSpan(final int consumeMaxSpan)
    {
        this.consumeMaxSpan = consumeMaxSpan;
    }

    public int getPullThreadNums()
    {
        return pullThreadNums;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setPullThreadNums(final int pullThreadNums)
    {
        this.pullThreadNums = pullThreadNums;
    }

    public long getConsumerPullTimeoutMillis()
    {
        return consumerPullTimeoutMillis;
    }

    /** Accepted from programs written for RocketMQ; has no effect. */
    public void setConsumerPullTimeoutMillis(final long consumerPullTimeoutMillis)
    {
        this.consumerPullTimeoutMillis = consumerPullTimeoutMillis;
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

    public boolean isEnableMsgTrace()
    {
        return isEnableTrace();
    }

    /** Another name for {@link #setEnableTrace(boolean)}. */
    public void setEnableMsgTrace(final boolean enableMsgTrace)
    {
        setEnableTrace(enableMsgTrace);
    }

    public String getCustomizedTraceTopic()
    {
        return getTraceTopic();
    }

    /** Another name for {@link #setTraceTopic(String)}. */
    public void setCustomizedTraceTopic(final String customizedTraceTopic)
    {
        setTraceTopic(customizedTraceTopic);
    }

    @Override
    final ConsumerOptions options()
    {
        return new Options()
        {
            @Override
            public long maxCountOfAll()
            {
                return pullThresholdForAll;
            }

            @Override
            public int maxSpan()
            {
                return consumeMaxSpan;
            }
        };
    }

    @Override
    final void checkSettings() throws MQClientException
    {
        super.checkSettings();
        checkRange("pullThresholdForAll", pullThresholdForAll, 1, Integer.MAX_VALUE);
        checkRange("topicMetadataCheckIntervalMillis", topicMetadataCheckIntervalMillis, 1, 86_400_000);
    }
}
