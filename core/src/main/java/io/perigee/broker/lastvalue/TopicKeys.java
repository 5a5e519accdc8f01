package io.perigee.broker.lastvalue;

import io.perigee.broker.metadata.IdMap;
import org.agrona.collections.LongHashSet;

/** The keys of a topic that have a value, as hashes of 64 bits. Owned by the sequencer. */
public final class TopicKeys implements IdMap.Value
{
    final int topicId;
    final LongHashSet hashes = new LongHashSet();
    volatile LastValueLimits limits;
    private long lastCheckNumber;
    private int newKeyCount;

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

    /** A check has found another new key. Returns the number of keys if its messages are appended. */
    int countWithNewKey(final long checkNumber)
    {
        newKeyCount = checkNumber == lastCheckNumber ? newKeyCount + 1 : 1;
        lastCheckNumber = checkNumber;
        return count() + newKeyCount;
    }

    @Override
    public int id()
    {
        return topicId;
    }
}
