package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.protocol.watch.WatchAction;
import io.perigee.protocol.watch.WatchedPattern;

import java.util.ArrayList;
import java.util.List;

/**
 * A change of a list of keys or tags on its way to the broker, which may take several frames.
 */
public final class WatchChange
{
    private static final long[] NO_TAGS = {};

    final int listId;
    final int topicId;
    final int number;
    final int action;
    final List<WatchedPattern> patterns = new ArrayList<>();
    long[] tagHashes = NO_TAGS;
    int sentCount;

    WatchChange(final int listId, final int topicId, final int number, final int action)
    {
        this.listId = listId;
        this.topicId = topicId;
        this.number = number;
        this.action = action;
    }

    public static WatchChange defineTags(final int listId, final TopicSelection topic)
    {
        final WatchChange change = new WatchChange(listId, topic.topicId(), 1, WatchAction.DEFINE_TAGS);
        change.tagHashes = topic.tags().hashes();
        return change;
    }

    public static WatchChange drop(final int listId, final TopicSelection topic)
    {
        return new WatchChange(listId, topic.topicId(), 2, WatchAction.DROP);
    }

    int size()
    {
        return patterns.size() + tagHashes.length;
    }
}
