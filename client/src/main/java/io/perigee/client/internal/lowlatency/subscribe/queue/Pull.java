package io.perigee.client.internal.lowlatency.subscribe.queue;

import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A pull of a queue: the broker sends records as long as its credit lasts. Records that the application keeps take
 * credit until it returns them, also from later pulls of the queue.
 */
public final class Pull
{
    private final DirectPull direct = new DirectPull();
    private long id;
    private long creditLimitBytes;
    private long consumedBytes;
    private long keptBytes;
    private long totalKeptBytes;
    private long totalKeptCount;
    private boolean isCreditDue;
    private boolean isAtSlave;
    private UnsafeBuffer record = new UnsafeBuffer(new byte[0]);
    /** Holds the record whose parts are arriving: the buffer above, or that of the stream. */
    private UnsafeBuffer assembly;
    private int receivedLength;

    /**
     * Start the next pull.
     *
     * @param isMessageDue whether to receive a message even if the application has no room.
     */
    public void start(final long newId, final long creditBytes, final boolean isMessageDue)
    {
        id = newId;
        consumedBytes = -keptBytes;
        creditLimitBytes = Math.max(isMessageDue ? 1 : 0, creditBytes - keptBytes);
        isCreditDue = false;
        receivedLength = 0;
        direct.transition(DirectPull.State.OFF);
        direct.messageCount = 0;
    }

    public void end()
    {
        id = 0;
        isAtSlave = false;
        direct.transition(DirectPull.State.OFF);
    }

    public DirectPull direct()
    {
        return direct;
    }

    /** Send the next pull to a slave. After its end the queue is read at the master again. */
    public void moveToSlave()
    {
        isAtSlave = true;
    }

    public boolean isAtSlave()
    {
        return isAtSlave;
    }

    /** Id of the pull, 0 if it has ended. */
    public long id()
    {
        return id;
    }

    long creditLimitBytes()
    {
        return creditLimitBytes;
    }

    /** Whether the broker may send another record. */
    public boolean hasCredit()
    {
        return 0 != id && consumedBytes + keptBytes < creditLimitBytes;
    }

    /** Whether half of the credit is used up. */
    public boolean isCreditDue(final long creditBytes)
    {
        isCreditDue |= creditLimitBytes - consumedBytes <= creditBytes / 2;
        return isCreditDue;
    }

    /** Whether credit was due and could not be sent. */
    public boolean isCreditDue()
    {
        return isCreditDue && 0 != id;
    }

    /** The limit that gives the broker all of its credit again. */
    public long nextCreditLimitBytes(final long creditBytes)
    {
        return consumedBytes + creditBytes;
    }

    public void onCreditSent(final long limitBytes)
    {
        creditLimitBytes = limitBytes;
        isCreditDue = false;
    }

    public void onConsumed(final int recordLength)
    {
        consumedBytes += recordLength;
    }

    public long keptBytes()
    {
        return keptBytes;
    }

    public void onKept(final int recordLength)
    {
        keptBytes += recordLength;
        totalKeptBytes += recordLength;
        totalKeptCount += recordLength > 0 ? 1 : 0;
    }

    /** The messages that the application keeps, estimated from their bytes and the average length. */
    public long keptMessages()
    {
        return keptBytes <= 0 ? 0 : Math.round((double)keptBytes * totalKeptCount / totalKeptBytes);
    }

    public void onReturned(final int recordLength)
    {
        keptBytes -= recordLength;
        consumedBytes += recordLength;
    }

    /** How much was received of a record that comes in parts. */
    public int receivedLength()
    {
        return receivedLength;
    }

    public void receivedLength(final int length)
    {
        receivedLength = length;
    }

    /** Replace the memory of {@link #record}, also in the views that still refer to it. */
    public void reserve(final int recordLength)
    {
        record.wrap(new byte[recordLength]);
    }

    /** Whether the pull's own buffer holds a record of this length. */
    public boolean fits(final int recordLength)
    {
        return recordLength <= record.capacity();
    }

    /** Whether a buffer holds the first parts of this pull's next record. */
    public boolean isAssembling(final UnsafeBuffer buffer)
    {
        return 0 != id && receivedLength > 0 && buffer == assembly;
    }

    public UnsafeBuffer assembly()
    {
        return assembly;
    }

    public void assembly(final UnsafeBuffer buffer)
    {
        assembly = buffer;
    }

    /** The pull's own buffer for a record that comes in parts. */
    public UnsafeBuffer record(final int recordLength)
    {
        if (record.capacity() < recordLength)
        {
            record = new UnsafeBuffer(new byte[BitUtil.findNextPositivePowerOfTwo(recordLength)]);
        }

        return record;
    }
}
