package io.perigee.broker.request;

import io.perigee.protocol.ProducerSequence;

import java.util.ArrayList;

/**
 * The rows that the {@link ReplyQueue}s of all sessions share. The pool grows to the most rows that have waited at
 * once, and limits the windows of the sessions so that clients that do not read cannot fill the heap. Owned by the ack
 * stage.
 * <p>
 * Rows are handed out in blocks, which are lists that stay neighbours in memory.
 */
public final class ReplyPool
{
    /** Rows that may wait before the windows shrink; each takes about 72 bytes. */
    static final int SHARED_ROWS = 16 * ProducerSequence.MAX_GRANTED;
    static final int BLOCK_ROWS = 64;

    private static final int INITIAL_BLOCKS = 16;

    /** The first row of each free block. */
    private final ArrayList<Reply> free = new ArrayList<>();
    private int blockCount;
    private volatile boolean isExhausted;

    public ReplyPool()
    {
        grow(INITIAL_BLOCKS);
    }

    /** The most unanswered requests that a session may have now, whatever it was granted. Any thread. */
    public int windowLimit()
    {
        return isExhausted ? ProducerSequence.MAX_UNANSWERED : Integer.MAX_VALUE;
    }

    /** Returns the first row of a block. */
    Reply take()
    {
        if (free.isEmpty())
        {
            grow(Math.min(blockCount, ProducerSequence.MAX_GRANTED / BLOCK_ROWS));
        }

        final Reply first = free.remove(free.size() - 1);
        checkExhausted();

        return first;
    }

    /** Return the block of a row. None of its rows holds a request. */
    void release(final Reply row)
    {
        free.add(row.firstOfBlock);
        checkExhausted();
    }

    private void checkExhausted()
    {
        final boolean areAllTaken = blockCount - free.size() >= SHARED_ROWS / BLOCK_ROWS;
        if (isExhausted != areAllTaken)
        {
            isExhausted = areAllTaken;
        }
    }

    private void grow(final int count)
    {
        blockCount += count;
        free.ensureCapacity(blockCount);
        for (int i = 0; i < count; i++)
        {
            Reply row = new Reply(null);
            free.add(row);
            for (int n = 1; n < BLOCK_ROWS; n++)
            {
                row.next = new Reply(row.firstOfBlock);
                row = row.next;
            }
            row.endsBlock = true;
        }
    }
}
