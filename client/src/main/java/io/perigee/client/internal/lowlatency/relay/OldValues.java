package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.subscribe.QueueSubscriber;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.TreeMap;

/**
 * The last values of the source whose messages lie before a bookmark, in the order of the log. A relay copies them
 * first, because retention may have removed those messages. A value that has changed since arrives with the log.
 */
final class OldValues implements SubscriptionListener, AutoCloseable
{
    private static final int POLL_LIMIT = 1024;

    private final TreeMap<Long, StoredMessage> values = new TreeMap<>();
    private final Subscriber subscriber;
    private final long fromPosition;
    private final long endPosition;
    private long oldestPosition = Long.MAX_VALUE;
    /** A topic whose values were switched off during the snapshot; null if there is none. */
    private String droppedTopic;
    private boolean isComplete;

    OldValues(final RelaySetup setup, final List<String> topics, final long fromPosition, final long endPosition)
    {
        this.fromPosition = fromPosition;
        this.endPosition = endPosition;
        final Subscription subscription = new Subscription().broker(setup.sourceBroker()).decompress(false);
        topics.forEach((topic) -> subscription.topic(topic).fromLastValues());
        subscriber = new QueueSubscriber(setup.source(), subscription.listener(this));
    }

    /**
     * Read the snapshot; true once it is complete.
     *
     * @throws PerigeeException if a topic no longer keeps values.
     */
    boolean poll()
    {
        if (!isComplete)
        {
            subscriber.poll(this::onValue, POLL_LIMIT);
            if (null != droppedTopic)
            {
                throw new PerigeeException(ErrorCode.LAST_VALUES_NOT_KEPT, droppedTopic);
            }
            isComplete = subscriber.isSnapshotComplete();
            if (isComplete)
            {
                subscriber.closeNow();
            }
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

    RelayFault fault(final RelaySetup setup)
    {
        return isComplete ? null : RelayFault.atSource(setup, subscriber.fault(), subscriber.faultDetail());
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
    }

    private void onValue(final RecordView value)
    {
        oldestPosition = Math.min(oldestPosition, value.position());
        if (value.position() >= fromPosition && value.position() < endPosition)
        {
            values.put(
                value.position(), new StoredMessage(subscriber.topic(value.topicId()), subscriber.broker(), value));
        }
    }
}
