package io.perigee.client.internal.classic.consumer;

import io.perigee.client.Subscriber;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.common.message.MessageQueue;

/**
 * Where a consumer continues in a queue, after the subscriber that has read it is closed.
 *
 * @param topicId  of the topic: one that is created again has another. 0 for the topic that the broker has.
 * @param position in the queue.
 */
record TopicPosition(int topicId, Subscriber.Position position)
{
    /** An offset that the application has named. */
    static TopicPosition of(final long queueOffset)
    {
        return new TopicPosition(0, new Subscriber.Position(queueOffset, 0, 0));
    }

    /** An offset of a window; null if the subscriber does not read its queue any more. */
    static TopicPosition of(final Subscriber subscriber, final QueueWindow window, final long queueOffset)
    {
        final Subscriber.Position read = subscriber.position(window.topicId(), window.queue().getQueueId());
        return null == read ? null :
            new TopicPosition(window.topicId(), new Subscriber.Position(queueOffset, read.logId(), read.term()));
    }

    /** Move a subscriber here. Returns false if the topic was recreated, and is read from its start instead. */
    boolean seek(final Subscriber subscriber, final MessageQueue queue)
    {
        final int currentId = subscriber.topicId(queue.getTopic());
        final boolean isCurrent = 0 == topicId || currentId == topicId;
        subscriber.seek(currentId, queue.getQueueId(), isCurrent ? position : of(0).position);
        return isCurrent;
    }
}
