package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.Bookmark;
import io.perigee.client.MessageHandler;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.journal.record.RecordView;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Collects the last values with which a new service starts, as they are at one bookmark:
 * <ol>
 * <li>Read the snapshot of each queue. It is exact at an offset, but the queues are read at different times.</li>
 * <li>Read the later messages in log order, from those offsets up to the latest one. The bookmark is its end.</li>
 * </ol>
 * The values are valid only if both steps, and the store of the first snapshot, have met one term of one log.
 */
final class FirstValues implements MessageHandler, SubscriptionListener, AutoCloseable
{
    private static final int POLL_LIMIT = 1024;

    private record Key(String topic, int queueId, ByteBuffer bytes)
    {
    }

    private final Map<Key, RecordView> values = new HashMap<>();
    private final Map<String, Integer> topicIds = new HashMap<>();
    private final Set<ConfirmedTerm> terms = new HashSet<>();
    private final ServiceSetup setup;
    private final String broker;
    private Subscriber subscriber;
    private boolean hasSnapshots;
    private Bookmark bookmark;

    FirstValues(final ServiceSetup setup, final String broker)
    {
        this.setup = setup;
        this.broker = broker;
        final Subscription snapshots = setup.valueSelection(broker).untilLatest().listener(this);
        snapshots.topics().forEach(TopicFilter::fromLastValues);
        subscriber = setup.subscribe(snapshots);
    }

    /** Call until there is a {@link #bookmark()}. */
    int poll()
    {
        final int count = subscriber.poll(this, POLL_LIMIT);
        if (subscriber.isAtEnd() && !hasSnapshots)
        {
            final Subscription changes = setup.valueSelection(broker).untilLatest().inLogOrder();
            changes.topics().forEach(this::startAfterSnapshot);
            subscriber.closeNow();
            subscriber = setup.subscribe(changes);
            hasSnapshots = true;
        }
        else if (subscriber.isAtEnd())
        {
            terms.add(ConfirmedTerm.of(subscriber));
            bookmark = subscriber.bookmark();
        }

        return count;
    }

    /** After which the inputs continue; null until the values are complete. */
    Bookmark bookmark()
    {
        return bookmark;
    }

    /** The one that reads now. */
    Subscriber subscriber()
    {
        return subscriber;
    }

    /** Whether the values belong to the log and the topics of a subscriber that its master has confirmed. */
    boolean fit(final Subscriber inputs)
    {
        return 1 == terms.size() && terms.contains(ConfirmedTerm.of(inputs)) &&
            topicIds.entrySet().stream().allMatch((topic) -> topic.getValue() == inputs.topicId(topic.getKey()));
    }

    /** Append the values in the order of the log. */
    void appendTo(final SavedState snapshot)
    {
        values.values().stream().sorted(Comparator.comparingLong(RecordView::position))
            .forEach((value) -> snapshot.write(value.buffer().byteArray(), 0, value.length()));
    }

    @Override
    public void onMessage(final RecordView message)
    {
        final RecordView copy = new StoredMessage(null, null, message).record();
        final Key key = new Key(subscriber.topic(copy.topicId()), copy.queueId(),
            ByteBuffer.wrap(copy.buffer().byteArray(), copy.keysOffset(), copy.keysLength()));
        // A put would keep the former key, and with it the bytes of the former value.
        values.remove(key);
        if (copy.bodyLength() > 0)
        {
            values.put(key, copy);
        }
    }

    @Override
    public void onSnapshotStart(final String topic, final int queueId)
    {
        values.keySet().removeIf((key) -> queueId == key.queueId && topic.equals(key.topic));
    }

    @Override
    public void close()
    {
        subscriber.closeNow();
    }

    private void startAfterSnapshot(final TopicFilter topic)
    {
        final int topicId = subscriber.topicId(topic.name());
        final long[] offsets = new long[subscriber.queueCount(topic.name())];
        for (int queueId = 0; queueId < offsets.length; queueId++)
        {
            final Subscriber.Position end = subscriber.position(topicId, queueId);
            if (null != end)
            {
                offsets[queueId] = end.queueOffset();
                terms.add(new ConfirmedTerm(end.logId(), end.term()));
            }
        }
        topicIds.put(topic.name(), topicId);
        topic.startAtOffsets(offsets);
    }
}
