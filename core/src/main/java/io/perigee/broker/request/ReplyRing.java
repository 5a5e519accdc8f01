package io.perigee.broker.request;

import org.agrona.BitUtil;

import java.util.Arrays;

/**
 * Answers of one session that were not sent yet, in the order of the requests. It starts small, because few sessions
 * need more, and grows to as many rows as the session may have requests in flight, so that it is never full. Owned by
 * the ack stage.
 */
public final class ReplyRing
{
    private static final int INITIAL_ROWS = 64;

    private final int maxRows;
    private Reply[] rows;
    private int head;
    private int tail;

    public ReplyRing(final int maxInFlight)
    {
        maxRows = BitUtil.findNextPositivePowerOfTwo(maxInFlight);
        rows = new Reply[Math.min(INITIAL_ROWS, maxRows)];
        Arrays.setAll(rows, (i) -> new Reply());
    }

    public boolean isEmpty()
    {
        return head == tail;
    }

    /** How many rows there are; a run of sends is one. */
    public int size()
    {
        return tail - head;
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
        final Reply last = row(size() - 1);
        if (head != tail && last.isOpen && 0 == (status | last.status) &&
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
     * A row that was not sent yet.
     *
     * @param i from 0 to {@link #size()} less one.
     * @return the row, until it is removed.
     */
    public Reply row(final int i)
    {
        return rows[head + i & rows.length - 1];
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
            final Reply row = row(i);
            requests += row.runLength;
            if (null != row.request)
            {
                row.request.release();
                row.request = null;
            }
        }
        head += rowCount;

        return requests;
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
        if (size() == rows.length)
        {
            grow();
        }
        tail++;
        final Reply row = row(size() - 1);
        row.requestSequence = requestSequence;
        row.runLength = count;
        row.status = status;
        row.queueId = queueId;
        row.queueOffset = queueOffset;
        row.position = position;
        row.recordLength = recordLength;

        return row;
    }

    private void grow()
    {
        if (rows.length == maxRows)
        {
            throw new IllegalStateException("more answers than requests in flight: " + maxRows);
        }
        final Reply[] longer = new Reply[2 * rows.length];
        Arrays.setAll(longer, (i) -> i < rows.length ? row(i) : new Reply());
        tail = rows.length;
        head = 0;
        rows = longer;
    }
}
