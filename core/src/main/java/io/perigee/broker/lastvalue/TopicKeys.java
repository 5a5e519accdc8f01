package io.perigee.broker.lastvalue;

import io.perigee.broker.metadata.IdMap;
import org.agrona.collections.LongHashSet;

/** The keys of a topic that have a value, as hashes of 64 bits. Owned by the sequencer. */
public final class TopicKeys implements IdMap.Value
{
    final int topicId;
    final LongHashSet hashes = new LongHashSet();
    volatile LastValueLimits limits;

    TopicKeys(final int topicId, final LastValueLimits limits)
    {
        this.topicId = topicId;
        this.limits = limits;
    }

    /** Any agent. */
    public LastValueLimits limits()
    {
        return limits;
    }

    /** Other agents may read an older value. */
    public int count()
    {
        return hashes.size();
    }

    @Override
    public int id()
    {
        return topicId;
    }
}
