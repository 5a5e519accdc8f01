package io.perigee.broker.request;

import io.perigee.protocol.ProducerSequence;

/**
 * The rows that the {@link ReplyQueue}s of all sessions share. The pool grows to the most rows that have waited at
 * once, and limits the windows of the sessions so that clients that do not read cannot fill the heap. Owned by the ack
 * stage.
 */
public final class ReplyPool
{
    /** Rows that may wait before the windows shrink; each takes about 56 bytes. */
    static final int SHARED_ROWS = 16 * ProducerSequence.MAX_GRANTED;

    private static final int INITIAL_ROWS = 1024;

    private Reply free;
    private int rowCount;
    private int takenCount;
    private volatile boolean isExhausted;

    public ReplyPool()
    {
        grow(INITIAL_ROWS);
    }

    /** The most unanswered requests that a session may have now, whatever it was granted. Any thread. */
    public int windowLimit()
    {
        return isExhausted ? ProducerSequence.MAX_UNANSWERED : Integer.MAX_VALUE;
    }

    Reply take()
    {
        if (null == free)
        {
            grow(Math.min(rowCount, ProducerSequence.MAX_GRANTED));
        }
        if (++takenCount == SHARED_ROWS)
        {
            isExhausted = true;
        }

        final Reply row = free;
        free = row.next;
        row.next = null;

        return row;
    }

    /** Return a list of rows that hold no request. */
    void release(final Reply first, final Reply last, final int count)
    {
        last.next = free;
        free = first;
        takenCount -= count;
        if (isExhausted && takenCount < SHARED_ROWS)
        {
            isExhausted = false;
        }
    }

    private void grow(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final Reply row = new Reply();
            row.next = free;
            free = row;
        }
        rowCount += count;
    }
}
