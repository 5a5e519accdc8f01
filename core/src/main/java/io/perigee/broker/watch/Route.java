package io.perigee.broker.watch;

import io.perigee.broker.topic.TopicQueue;

import java.util.ArrayList;

/** The router's place in a queue that has selecting pulls. */
final class Route
{
    final TopicQueue queue;
    final TopicIndex index;
    final ArrayList<Selection> selections = new ArrayList<>();
    /** Of the first message that was not matched yet. */
    long nextOffset;
    /** Whether it waits for its turn. */
    boolean isDue;

    Route(final TopicQueue queue, final TopicIndex index)
    {
        this.queue = queue;
        this.index = index;
        nextOffset = queue.consumeQueue().maxOffset();
    }
}
