package io.perigee.broker.request;

/**
 * Answers of one session that were not sent yet, in the order of the requests: a list of rows from the
 * {@link ReplyPool}. Owned by the ack stage.
 */
public final class ReplyQueue
{
    private final ReplyPool pool;
    private Reply first;
    private Reply last;

    public ReplyQueue(final ReplyPool pool)
    {
        this.pool = pool;
    }

    public boolean isEmpty()
    {
        return null == first;
    }

    /** The oldest row; null if there is none. A run of sends is one row. */
    public Reply first()
    {
        return first;
    }

    /** The row that follows one of this queue; null after the last. */
    public Reply after(final Reply row)
    {
        return last == row ? null : row.next;
    }

    /** Add the answer to a send that is done. */
    public void add(final BrokerEvent event)
    {
        switch (event.kind)
        {
            case SEND_RUN -> RunResults.answer(event, this);
            case SEND -> addSends(event.requestSequence, 1, event.status,
                event.queueId, event.queueOffset, event.position, event.recordLength);
            default -> addRow(event.requestSequence, 1, event.status,
                event.queueId, event.queueOffset, event.position, event.recordLength).isOpen = false;
        }
    }

    /** Add the answer to another request. */
    public void add(final Request request)
    {
        final Reply row = addRow(request.sequence, 1, request.status, 0, 0, 0, 0);
        row.request = request;
        row.isOpen = false;
    }

    /** Add the answer to consecutive sends, each one queue offset and record length after the last. */
    void addSends(
        final long requestSequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLength)
    {
        if (null != last && last.isOpen && 0 == (status | last.status) &&
            queueId == last.queueId && recordLength == last.recordLength &&
            requestSequence == last.requestSequence + last.runLength &&
            queueOffset == last.queueOffset + last.runLength &&
            position == last.position + (long)last.runLength * recordLength)
        {
            last.runLength += count;
            return;
        }

        addRow(requestSequence, count, status, queueId, queueOffset, position, recordLength).isOpen = true;
    }

    /**
     * Remove the first rows, which have been sent.
     *
     * @param rowCount of them.
     * @return how many requests they answer.
     */
    public int remove(final int rowCount)
    {
        int requests = 0;
        for (int i = 0; i < rowCount; i++)
        {
            final Reply row = first;
            first = after(row);
            requests += row.runLength;
            if (null != row.request)
            {
                row.request.release();
                row.request = null;
            }
            if (row.endsBlock || null == first)
            {
                pool.release(row);
            }
        }
        last = null == first ? null : last;

        return requests;
    }

    /** Drop the rows of a session that has ended. */
    public void clear()
    {
        while (!isEmpty())
        {
            remove(1);
        }
    }

    private Reply addRow(
        final long requestSequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLength)
    {
        if (null == last)
        {
            first = pool.take();
        }
        else if (last.endsBlock)
        {
            last.next = pool.take();
        }

        final Reply row = null == last ? first : last.next;
        last = row;
        row.requestSequence = requestSequence;
        row.runLength = count;
        row.status = status;
        row.queueId = queueId;
        row.queueOffset = queueOffset;
        row.position = position;
        row.recordLength = recordLength;

        return row;
    }
}
