package io.perigee.broker.topic;

import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.protocol.ErrorCode;

/**
 * A queue of a topic, with the fields that each agent keeps for it.
 */
public final class TopicQueue
{
    private final int topicId;
    private final int queueId;
    private final ConsumeQueue consumeQueue;

    /** Offset of the next message that is appended. Written by the sequencer; delivery may read an older value. */
    public long nextAppendOffset;
    /** The session whose step has last written to this queue; 0 for none. The sequencer only. */
    public long stepSessionId;

    /** Last batch of records in which the dispatcher passed this queue. The dispatcher only. */
    public long dispatchBatch;
    /** Number of the list of pulls that wait for a message; 0 if none does. The delivery agent only. */
    public int longPollList;
    /** Messages that were sent to consumers since the start. Written by delivery; others may read an older value. */
    public long sentMessages;

    private volatile QueueLeases leases = QueueLeases.NONE;
    private volatile ErrorCode readStatus = ErrorCode.OK;
    private ErrorCode writeStatus = ErrorCode.OK;
    /** Whether pulls wait for a message. Written by the delivery agent. */
    private volatile boolean hasWaiters;
    /** Whether the dispatcher has told the delivery agent and was not heard yet. Written by both. */
    private volatile boolean isWakePending;

    TopicQueue(final int topicId, final int queueId, final ConsumeQueue consumeQueue)
    {
        this.topicId = topicId;
        this.queueId = queueId;
        this.consumeQueue = consumeQueue;
    }

    public int topicId()
    {
        return topicId;
    }

    public int queueId()
    {
        return queueId;
    }

    public ConsumeQueue consumeQueue()
    {
        return consumeQueue;
    }

    /** Why consumers may not read it; OK if they may. Any agent. */
    public ErrorCode readStatus()
    {
        return readStatus;
    }

    /** Why producers may not send to it; OK if they may. The sequencer only. */
    public ErrorCode writeStatus()
    {
        return writeStatus;
    }

    void allow(final ErrorCode newReadStatus, final ErrorCode newWriteStatus)
    {
        readStatus = newReadStatus;
        writeStatus = newWriteStatus;
    }

    /** The last lease of each group that has had one. Any agent. */
    public Lease[] leases()
    {
        return leases.all();
    }

    /** The last lease of a group; null if it has never had one. Any agent. */
    public Lease lease(final int groupId)
    {
        return leases.get(groupId);
    }

    /** A committed record gives the queue to a member of a group, or releases it. */
    public void lease(final Lease newLease)
    {
        leases = leases.put(newLease);
    }

    /** The group was deleted. */
    void removeLease(final int groupId)
    {
        leases.remove(groupId);
    }

    public boolean hasWaiters()
    {
        return hasWaiters;
    }

    public void hasWaiters(final boolean hasWaiters)
    {
        this.hasWaiters = hasWaiters;
    }

    public boolean isWakePending()
    {
        return isWakePending;
    }

    public void isWakePending(final boolean isWakePending)
    {
        this.isWakePending = isWakePending;
    }
}
