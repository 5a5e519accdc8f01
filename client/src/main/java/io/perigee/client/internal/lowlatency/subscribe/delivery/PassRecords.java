package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.lowlatency.subscribe.queue.DirectPull;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.journal.record.EntryReader;
import io.perigee.journal.record.RecordLayout;
import org.agrona.DirectBuffer;

/**
 * Hands out the messages of the records that one source of a pass brings, in the order of the log. The source is the
 * broker's tail window, or its frames. Queue offsets decide which message is next, so a record may be passed twice.
 */
abstract class PassRecords
{
    final QueueStream delivery;
    final HandlerInvoker invoker;
    /** Distance of the next entry from the start of the current record, if that is a batch record. */
    int distance;

    private final SubscriberTopics topics;
    private final DirectPull.State source;
    /** Topic of the last message; null if the subscriber does not read it. */
    private TopicSubscription topic;
    private int topicId;

    /** @param source the state of the pulls whose messages are handed out. */
    PassRecords(final QueueStream delivery, final SubscriberTopics topics, final DirectPull.State source)
    {
        this.delivery = delivery;
        this.invoker = delivery.invoker();
        this.topics = topics;
        this.source = source;
    }

    /** Whether a queue takes a message that it has not had yet. If not, the source deals with the cause. */
    abstract boolean admits(QueueSubscription queue, long queueOffset);

    /** The handler has got a number of messages of a queue, and others may have been left out. */
    abstract void onHandedOut(QueueSubscription queue, int count);

    /** A record is not valid. */
    abstract void onInvalid();

    /** A pull has joined, perhaps of a topic that has a new id. */
    final void forgetTopic()
    {
        topicId = 0;
        topic = null;
    }

    /** The queue whose next message a record is; otherwise null. */
    final QueueSubscription nextReader(final DirectBuffer buffer, final int record)
    {
        return nextReader(RecordLayout.topicId(buffer, record), RecordLayout.queueId(buffer, record),
            RecordLayout.queueOffset(buffer, record));
    }

    /** Hand out a record that has its position. Returns whether it is done. */
    final boolean onMessage(final QueueSubscription queue, final DirectBuffer buffer, final int record)
    {
        final int before = invoker.delivered();
        final boolean isDone = invoker.onRecord(queue, buffer, record);
        onHandedOut(queue, invoker.delivered() - before);
        return isDone;
    }

    /** Hand out the entries of a batch record or an excerpt from the {@link #distance} on; true if it is done. */
    final boolean onBatch(final DirectBuffer buffer, final int record, final int length, final long position)
    {
        final EntryReader entry = delivery.entries();
        if (!entry.wrap(buffer, record, length, position))
        {
            onInvalid();
            return false;
        }
        distance = Math.max(distance, entry.firstOffset());
        while (distance < length)
        {
            if (!entry.moveTo(distance))
            {
                onInvalid();
                return false;
            }
            final QueueSubscription queue = nextReader(entry.topicId(), entry.queueId(), entry.queueOffset());
            if (null != queue)
            {
                final int before = invoker.delivered();
                final boolean isDone = invoker.onEntries(queue, entry);
                onHandedOut(queue, invoker.delivered() - before);
                if (!isDone)
                {
                    distance = entry.offset();
                    return false;
                }
            }
            distance = entry.endOffset();
        }

        return true;
    }

    /** Null unless the subscriber reads that queue. */
    final QueueSubscription queue(final int messageTopicId, final int queueId)
    {
        if (messageTopicId != topicId)
        {
            topicId = messageTopicId;
            topic = topics.topic(messageTopicId);
        }
        return null == topic ? null : topic.queue(queueId);
    }

    private QueueSubscription nextReader(final int messageTopicId, final int queueId, final long queueOffset)
    {
        final QueueSubscription queue = queue(messageTopicId, queueId);
        return null != queue && source == queue.pull().direct().state() &&
            queueOffset >= queue.position().nextOffset() && admits(queue, queueOffset) ? queue : null;
    }
}
