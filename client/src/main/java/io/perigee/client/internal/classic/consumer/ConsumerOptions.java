package io.perigee.client.internal.classic.consumer;

import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.client.consumer.MessageQueueListener;
import io.perigee.client.consumer.SnapshotListener;
import io.perigee.client.consumer.WatchListener;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.common.consumer.ConsumeFromWhere;

/**
 * The settings of a consumer as they are now, in the same form for the push, lite pull and pull consumer. Methods
 * without a default have the meaning of the consumer's own.
 */
public interface ConsumerOptions
{
    /** In the place of a threshold. */
    int NO_LIMIT = -1;

    String getConsumerGroup();

    boolean isBroadcasting();

    String buildMQClientId();

    ConsumeFromWhere getConsumeFromWhere();

    long consumeTimestampMs();

    AllocateMessageQueueStrategy getAllocateMessageQueueStrategy();

    MessageQueueListener getMessageQueueListener();

    int getPullBatchSize();

    int getPullThresholdForQueue();

    int getPullThresholdSizeForQueue();

    int getPersistConsumerOffsetInterval();

    int getMqClientApiTimeout();

    long getAwaitTerminationMillisWhenShutdown();

    default Namespace namespace()
    {
        return Namespace.NONE;
    }

    /** Largest number of messages that are dispatched at once. */
    default int dispatchLimit()
    {
        return getPullBatchSize();
    }

    /** Largest distance of the first unfinished and the last cached message of a queue. */
    default int maxSpan()
    {
        return Integer.MAX_VALUE;
    }

    /** Largest number of cached messages of a topic, or {@link #NO_LIMIT}. */
    default int maxCountOfTopic()
    {
        return NO_LIMIT;
    }

    /** Largest length of the cached messages of a topic, or {@link #NO_LIMIT}. */
    default int maxMebibytesOfTopic()
    {
        return NO_LIMIT;
    }

    /** Largest number of all cached messages, or {@link #NO_LIMIT}. */
    default long maxCountOfAll()
    {
        return NO_LIMIT;
    }

    /** Time in which a queue passes at most one batch; 0 for no limit. */
    default long pullIntervalMs()
    {
        return 0;
    }

    /** Largest length of such a batch. */
    default int maxPullBytes()
    {
        return Integer.MAX_VALUE;
    }

    /** How often a message is retried that was sent back to the broker. */
    default int maxReconsumeCount()
    {
        return 0;
    }

    /** Null for none. */
    default SnapshotListener snapshotListener()
    {
        return null;
    }

    /** Whether offsets are stored in steps, with the outputs of the listener. */
    default boolean makesSteps()
    {
        return false;
    }

    /** Null for none. */
    default WatchListener watchListener()
    {
        return null;
    }

    /** Whether the application names the offset of each pull. */
    default boolean namesOffsets()
    {
        return false;
    }

    /** Whether the consumer gets the messages that members of its group have sent back. */
    default boolean readsRetries()
    {
        return false;
    }

    /** Consumed messages of a queue after which its offset is committed, without waiting for the interval. */
    default int commitBatchSize()
    {
        return Integer.MAX_VALUE;
    }
}
