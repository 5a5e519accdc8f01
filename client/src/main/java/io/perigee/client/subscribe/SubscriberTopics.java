package io.perigee.client.subscribe;

import io.perigee.client.TopicFilter;

import java.util.List;
import java.util.stream.Stream;

/**
 * The topics of a subscriber, and all their queues in one array.
 */
final class SubscriberTopics
{
    private final TopicSubscription[] topics;
    private QueueSubscription[] queues = {};

    SubscriberTopics(final List<TopicFilter> filters)
    {
        topics = filters.stream().map(TopicSubscription::new).toArray(TopicSubscription[]::new);
    }

    TopicSubscription[] topics()
    {
        return topics;
    }

    /** The queues as of the last time that all topics were described. */
    QueueSubscription[] queues()
    {
        return queues;
    }

    void onAllDescribed()
    {
        queues = Stream.of(topics).filter(TopicSubscription::isDescribed).flatMap((topic) -> Stream.of(topic.queues()))
            .toArray(QueueSubscription[]::new);
    }

    /** Whether a queue is still read: its topic may have been deleted or changed. */
    boolean contains(final QueueSubscription queue)
    {
        return queue.topic().isDescribed() && queue == queue.topic().queue(queue.queueId());
    }

    TopicSubscription topic(final int topicId)
    {
        for (final TopicSubscription topic : topics)
        {
            if (topic.topicId() == topicId)
            {
                return topic;
            }
        }

        return null;
    }

    TopicSubscription topic(final String name)
    {
        for (final TopicSubscription topic : topics)
        {
            if (topic.name().equals(name))
            {
                return topic;
            }
        }

        return null;
    }
}
