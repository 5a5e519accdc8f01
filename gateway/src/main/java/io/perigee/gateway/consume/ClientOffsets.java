package io.perigee.gateway.consume;

import io.perigee.gateway.session.QueueId;

import static io.perigee.gateway.session.GroupOffset.NONE;

/** The offsets that the gateway has exchanged with one connection for one queue. */
final class ClientOffsets
{
    /** Whether its application names offsets, which then stay as they are. */
    boolean isChoosing;

    /** Where its group was before an offset that is stale if the client turns out to be a push consumer. */
    long returnOffset = NONE;

    /** Of its last query for an offset of the queue itself. */
    long queueQueryNs;

    private boolean hasQueried;
    private boolean isPulling;
    private long firstPullNs;
    private long queriedOffset;
    private long startOffset = NONE;
    private long nextOffset = NONE;
    private QueueId lastQueue;

    /** @param offset of the group; without one the client chooses its start. */
    void onQuery(final long offset)
    {
        hasQueried = true;
        queriedOffset = offset;
    }

    void onPull(final long offset, final long nowNs)
    {
        firstPullNs = isPulling ? firstPullNs : nowNs;
        isPulling = true;
        if (hasQueried && NONE == startOffset && (NONE == queriedOffset || offset == queriedOffset))
        {
            startOffset = offset;
        }
    }

    /** @param queue null if it is not known. */
    void onPulled(final QueueId queue, final long newNextOffset)
    {
        lastQueue = queue;
        nextOffset = newNextOffset;
    }

    boolean hasPulled()
    {
        return NONE != nextOffset;
    }

    /** Whether its offsets follow from a query at this gateway. */
    boolean hasStartedHere()
    {
        return NONE != startOffset || hasQueried && NONE == queriedOffset;
    }

    /** Whether it has come with an offset from elsewhere, and may not have renewed the lock that it got there yet. */
    boolean mayHaveFormerLock(final long nowNs)
    {
        return !hasStartedHere() && nowNs - firstPullNs < FormerLocks.TRUST_NS;
    }

    /** Its first pull after that query; negative for none. */
    long startOffset()
    {
        return startOffset;
    }

    /** Whether a pull continues the last one, which has read a former topic of the same name. */
    boolean isOfFormerTopic(final QueueId queue, final long offset)
    {
        return offset == nextOffset && null != queue && null != lastQueue && queue.topicId() != lastQueue.topicId();
    }
}
