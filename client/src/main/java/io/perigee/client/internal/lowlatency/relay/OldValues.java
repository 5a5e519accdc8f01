package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.QueueSubscriber;
import io.perigee.journal.record.RecordView;

import java.util.List;
import java.util.TreeMap;

/**
 * The last values of the source whose messages lie before a bookmark, in the order of the log. A relay copies them
 * first, because retention may have removed those messages. A value that has changed since arrives with the log.
 */
final class OldValues implements AutoCloseable
{
    private static final int POLL_LIMIT = 1024;

    private final TreeMap<Long, StoredMessage> values = new TreeMap<>();
    private final Subscriber subscriber;
    private final long fromPosition;
    private final long endPosition;
    private boolean isComplete;

    OldValues(final RelaySetup setup, final List<String> topics, final long fromPosition, final long endPosition)
    {
        this.fromPosition = fromPosition;
        this.endPosition = endPosition;
        final Subscription subscription = new Subscription().broker(setup.sourceBroker()).decompress(false);
        topics.forEach((topic) -> subscription.topic(topic).fromLastValues());
        subscriber = new QueueSubscriber(setup.source(), subscription);
    }

    /** Read the snapshot; true once it is complete. */
    boolean poll()
    {
        if (!isComplete)
        {
            subscriber.poll(this::onValue, POLL_LIMIT);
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

    RelayFault fault(final RelaySetup setup)
    {
        return isComplete ? null : RelayFault.atSource(setup, subscriber.fault(), subscriber.faultDetail());
    }

    @Override
    public void close()
    {
        subscriber.closeNow();
    }

    private void onValue(final RecordView value)
    {
        if (value.position() >= fromPosition && value.position() < endPosition)
        {
            values.put(
                value.position(), new StoredMessage(subscriber.topic(value.topicId()), subscriber.broker(), value));
        }
    }
}
