package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.internal.shared.TopicFilter;
import org.agrona.collections.Int2ObjectHashMap;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The topics of a subscriber, and all their queues in one array.
 */
public final class SubscriberTopics
{
    private final TopicSubscription[] topics;
    private final Map<String, TopicSubscription> byName = new HashMap<>();
    private final Int2ObjectHashMap<TopicSubscription> byId = new Int2ObjectHashMap<>();
    private QueueSubscription[] queues = {};
    private TopicSubscription hidden;

    public SubscriberTopics(final List<TopicFilter> filters)
    {
        topics = IntStream.range(0, filters.size())
            .mapToObj((index) -> new TopicSubscription(filters.get(index), index)).toArray(TopicSubscription[]::new);
        Stream.of(topics).forEach((topic) -> byName.put(topic.name(), topic));
    }

    public TopicSubscription[] topics()
    {
        return topics;
    }

    /** The queues as of the last time that all topics were described. */
    public QueueSubscription[] queues()
    {
        return queues;
    }

    public void onAllDescribed()
    {
        queues = Stream.of(topics).filter(TopicSubscription::isDescribed).flatMap((topic) -> Stream.of(topic.queues()))
            .toArray(QueueSubscription[]::new);
        hidden = named().filter(TopicSubscription::isHidden).findFirst().orElse(null);
    }

    /** A topic that the policy had hidden when all were last described; null for none. */
    public TopicSubscription hidden()
    {
        return hidden;
    }

    /** Whether the policy hides each topic that the application has named. */
    public boolean areAllHidden()
    {
        return named().findAny().isPresent() && named().allMatch(TopicSubscription::isHidden);
    }

    /** Whether the policy lets the subscriber read none of those topics. */
    public boolean areAllDenied()
    {
        return named().findAny().isPresent() && named().allMatch(TopicSubscription::isDenied);
    }

    /** Whether a queue is still read: its topic may have been deleted or changed. */
    boolean contains(final QueueSubscription queue)
    {
        return queue.topic().isDescribed() && queue == queue.topic().queue(queue.queueId());
    }

    /** The broker has described a topic, which may have another id now. */
    public void onDescribed(final TopicSubscription topic)
    {
        final TopicSubscription former = topic(topic.topicId());
        if (null != former && topic != former)
        {
            former.forgetId();
        }
        byId.put(topic.topicId(), topic);
    }

    public TopicSubscription topic(final int topicId)
    {
        final TopicSubscription topic = byId.get(topicId);
        return null != topic && topic.topicId() == topicId ? topic : null;
    }

    public TopicSubscription topic(final String name)
    {
        return byName.get(name);
    }

    private Stream<TopicSubscription> named()
    {
        return Stream.of(topics).filter((topic) -> !topic.isOptional());
    }
}
