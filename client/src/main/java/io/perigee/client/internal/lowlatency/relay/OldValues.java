package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.subscribe.QueueSubscriber;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The last values of the source whose messages lie before a bookmark, in the order of the log. A relay copies them
 * first, because retention may have removed those messages. A value that has changed since arrives with the log.
 * A snapshot has the values of the readable queues, and {@link RemovedQueueValues} finds the others.
 */
final class OldValues implements SubscriptionListener, AutoCloseable
{
    private static final int POLL_LIMIT = 1024;

    private final TreeMap<Long, StoredMessage> values = new TreeMap<>();
    /** By topic: the queues whose snapshot has ended. */
    private final Map<String, BitSet> completeQueues = new LinkedHashMap<>();
    private final RelaySetup setup;
    private final Subscriber subscriber;
    private final long fromPosition;
    private final long endPosition;
    private long oldestPosition = Long.MAX_VALUE;
    /** A topic whose values were switched off during the snapshot; null if there is none. */
    private String droppedTopic;
    /** Null until the snapshot is complete. */
    private RemovedQueueValues removed;
    private boolean isComplete;

    OldValues(final RelaySetup setup, final List<String> topics, final long fromPosition, final long endPosition)
    {
        this.setup = setup;
        this.fromPosition = fromPosition;
        this.endPosition = endPosition;
        final Subscription subscription = new Subscription().broker(setup.sourceBroker()).decompress(false);
        topics.forEach((topic) -> subscription.topic(topic).fromLastValues());
        topics.forEach((topic) -> completeQueues.put(topic, new BitSet()));
        subscriber = new QueueSubscriber(setup.source(), subscription.listener(this));
    }

    /**
     * Read the values; true once they are complete.
     *
     * @throws PerigeeException if a topic no longer keeps values, or a search fails.
     */
    boolean poll()
    {
        if (null == removed)
        {
            pollSnapshot();
        }
        else if (!isComplete && removed.poll())
        {
            isComplete = true;
            removed.close();
        }
        return isComplete;
    }

    /** Remove the oldest value; null if none is left. */
    StoredMessage next()
    {
        return values.isEmpty() ? null : values.pollFirstEntry().getValue();
    }

    /** Of all values, also of those that are not copied; {@link Long#MAX_VALUE} if there is none. */
    long oldestPosition()
    {
        return oldestPosition;
    }

    RelayFault fault()
    {
        if (null == removed)
        {
            return RelayFault.atSource(setup, subscriber.fault(), subscriber.faultDetail());
        }
        return isComplete ? null : removed.fault();
    }

    @Override
    public void onSnapshotEnd(final String topic, final int queueId, final long queueOffset)
    {
        completeQueues.get(topic).set(queueId);
    }

    /** A queue that is removed during the snapshot has got an empty one. */
    @Override
    public void onQueueEnded(final String topic, final int queueId, final ErrorCode code)
    {
        completeQueues.get(topic).clear(queueId);
    }

    @Override
    public void onQueueRefused(final String topic, final int queueId, final ErrorCode code, final String explanation)
    {
        droppedTopic = ErrorCode.LAST_VALUES_NOT_KEPT == code ? topic : droppedTopic;
    }

    @Override
    public void close()
    {
        subscriber.closeNow();
        CloseHelper.close(removed);
    }

    private void pollSnapshot()
    {
        subscriber.poll((value) -> onValue(subscriber.topic(value.topicId()), value), POLL_LIMIT);
        if (null != droppedTopic)
        {
            throw new PerigeeException(ErrorCode.LAST_VALUES_NOT_KEPT, droppedTopic);
        }
        if (subscriber.isSnapshotComplete())
        {
            subscriber.closeNow();
            removed = new RemovedQueueValues(setup, endPosition, (value) -> onValue(value.topic(), value.record()));
            completeQueues.forEach((topic, queues) -> removed.add(topic, queues.nextClearBit(0)));
        }
    }

    private void onValue(final String topic, final RecordView value)
    {
        oldestPosition = Math.min(oldestPosition, value.position());
        if (value.position() >= fromPosition && value.position() < endPosition)
        {
            values.put(value.position(), new StoredMessage(topic, subscriber.broker(), value));
        }
    }
}
