package io.perigee.broker.delivery.pull;

import io.perigee.journal.log.BatchCache;
import io.perigee.journal.record.BatchLayout;

/**
 * Bounds the work of a pull in one turn. Its unit is a byte that is verified or sent; a message that is only examined
 * counts too. Owned by the delivery agent.
 */
public final class ReadBudget
{
    /** The work of a turn. The record that crosses this limit is completed. */
    static final int TURN_LENGTH = 64 * 1024;
    /** To find and examine a message takes about as long as to verify so many bytes. */
    private static final int MESSAGE_LENGTH = 128;

    private final BatchCache cache;
    private long otherBytes;
    private long limit;

    public ReadBudget(final int segmentLength)
    {
        // A frame refers to copies until it is sent.
        cache = new BatchCache(segmentLength, TURN_LENGTH + BatchLayout.MAX_LENGTH);
    }

    /** The cache of all pulls. Each record that it verifies is charged to the current turn. */
    public BatchCache cache()
    {
        return cache;
    }

    public boolean isLeft()
    {
        return spent() < limit;
    }

    public void onMessages(final int count)
    {
        otherBytes += (long)count * MESSAGE_LENGTH;
    }

    public void onBytes(final long length)
    {
        otherBytes += length;
    }

    void renew()
    {
        limit = spent() + TURN_LENGTH;
    }

    /** The work of all turns so far. */
    long spent()
    {
        return otherBytes + cache.verifiedBytes();
    }
}
