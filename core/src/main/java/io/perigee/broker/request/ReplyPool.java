package io.perigee.broker.request;

import io.perigee.protocol.ProducerSequence;

import java.util.ArrayList;

/**
 * The rows that the {@link ReplyQueue}s of all sessions share. The pool grows to the most rows that have waited at
 * once, and limits the windows of the sessions so that clients that do not read cannot fill the heap. Owned by the ack
 * stage.
 */
public final class ReplyPool
{
    /** Rows that may wait before the windows shrink; each takes about 100 bytes, with its share of the places. */
    static final int SHARED_ROWS = 16 * ProducerSequence.MAX_GRANTED;

    private static final int INITIAL_BLOCKS = 16;

    private final ArrayList<ReplyBlock> free = new ArrayList<>();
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

    /** Returns an empty block. */
    ReplyBlock take()
    {
        if (free.isEmpty())
        {
            grow(Math.min(blockCount, ProducerSequence.MAX_GRANTED / ReplyBlock.MAX_ROWS));
        }

        final ReplyBlock block = free.remove(free.size() - 1);
        checkExhausted();

        return block;
    }

    /** Return a block. None of its rows holds a request. */
    void release(final ReplyBlock block)
    {
        block.clear();
        free.add(block);
        checkExhausted();
    }

    private void checkExhausted()
    {
        final boolean areAllTaken = blockCount - free.size() >= SHARED_ROWS / ReplyBlock.MAX_ROWS;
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
            free.add(new ReplyBlock());
        }
    }
}
