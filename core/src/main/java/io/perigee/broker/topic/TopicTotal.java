package io.perigee.broker.topic;

import io.perigee.broker.metadata.IdMap;

/** The messages that wait for a topic. One agent writes; others may read older values. */
public final class TopicTotal implements IdMap.Value
{
    public long count;
    public long lengthBytes;

    private final int topicId;

    public TopicTotal(final int topicId)
    {
        this.topicId = topicId;
    }

    @Override
    public int id()
    {
        return topicId;
    }
}
