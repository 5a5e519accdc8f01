package io.perigee.broker.delivery.pull;

import io.perigee.journal.log.BatchCache;
import io.perigee.journal.record.BatchLayout;

/**
 * Bounds the work of a pull in one turn. Its unit is a byte that is verified or sent; a message that is only examined
 * counts too. Owned by the delivery agent.
 */
public final class ReadBudget
{
    /** The most work of a turn, beside its free bytes. The record that crosses this limit is completed. */
    static final int TURN_LENGTH = 64 * 1024;
    /** To find and examine a message takes about as long as to verify so many bytes. */
    private static final int MESSAGE_LENGTH = 128;

    private final BatchCache cache;
    private long otherBytes;
    private long limit;
    private long verifiedBeforeTurn;

    public ReadBudget(final int segmentLength)
    {
        // A frame refers to copies until it is sent.
        cache = new BatchCache(segmentLength, TURN_LENGTH + 2 * BatchLayout.MAX_LENGTH);
    }

    /** The cache of all pulls. Each record that it verifies is charged to the current turn. */
    public BatchCache cache()
    {
        return cache;
    }

    /**
     * A turn may verify the length of one batch record for free. A short turn would otherwise end before it has used
     * its first record, and other readers could replace the copy before the next turn.
     */
    public boolean isLeft()
    {
        return spent() - Math.min(cache.verifiedBytes() - verifiedBeforeTurn, BatchLayout.MAX_LENGTH) < limit;
    }

    public void onMessages(final int count)
    {
        otherBytes += (long)count * MESSAGE_LENGTH;
    }

    public void onBytes(final long length)
    {
        otherBytes += length;
    }

    /** Start a turn of at most {@link #TURN_LENGTH}. */
    void renew(final int length)
    {
        limit = spent() + Math.min(length, TURN_LENGTH);
        verifiedBeforeTurn = cache.verifiedBytes();
    }

    /** The work of all turns so far. */
    long spent()
    {
        return otherBytes + cache.verifiedBytes();
    }
}
