package io.perigee.client.consumer;

import io.perigee.common.message.MessageExt;

import java.util.List;

/**
 * Messages of a pull, and where to continue.
 */
public class PullResult
{
    private final PullStatus pullStatus;
    private final long nextBeginOffset;
    private final long minOffset;
    private final long maxOffset;
    private final List<MessageExt> msgFoundList;

    /**
     * Create the result of a pull.
     *
     * @param nextBeginOffset of the next pull.
     * @param minOffset       of the first message that is stored.
     * @param maxOffset       of the next message to be written.
     * @param msgFoundList    the messages, may be empty.
     */
    public PullResult(
        final PullStatus pullStatus,
        final long nextBeginOffset,
        final long minOffset,
        final long maxOffset,
        final List<MessageExt> msgFoundList)
    {
        this.pullStatus = pullStatus;
        this.nextBeginOffset = nextBeginOffset;
        this.minOffset = minOffset;
        this.maxOffset = maxOffset;
        this.msgFoundList = msgFoundList;
    }

    public PullStatus getPullStatus()
    {
        return pullStatus;
    }

    /**
     * Offset of the next pull.
     */
    public long getNextBeginOffset()
    {
        return nextBeginOffset;
    }

    /**
     * The offset of the queue's oldest stored message, as of the consumer's last query.
     */
    public long getMinOffset()
    {
        return minOffset;
    }

    /**
     * Offset of the next message to be written.
     */
    public long getMaxOffset()
    {
        return maxOffset;
    }

    /**
     * The messages, in their order.
     */
    public List<MessageExt> getMsgFoundList()
    {
        return msgFoundList;
    }

    @Override
    public String toString()
    {
        return "PullResult [pullStatus=" + pullStatus + ", nextBeginOffset=" + nextBeginOffset + ", minOffset=" +
            minOffset + ", maxOffset=" + maxOffset + ", msgFoundList=" + msgFoundList.size() + "]";
    }
}
