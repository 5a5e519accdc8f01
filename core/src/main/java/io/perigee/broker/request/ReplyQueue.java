package io.perigee.broker.request;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RunPlace;
import org.agrona.DirectBuffer;

/**
 * Answers of one session that were not sent yet, in the order of the requests: a list of rows from the
 * {@link ReplyPool}. Owned by the ack stage.
 */
public final class ReplyQueue
{
    private final ReplyPool pool;
    private final int maxPlaceCount;
    private Reply first;
    private Reply last;

    /** @param maxFrameLength of the session's link. */
    public ReplyQueue(final ReplyPool pool, final int maxFrameLength)
    {
        this.pool = pool;
        this.maxPlaceCount =
            Math.min(ReplyBlock.MAX_PLACES, (maxFrameLength - RunPlace.FRAME_OVERHEAD) / RunPlace.LENGTH);
    }

    public boolean isEmpty()
    {
        return null == first;
    }

    /** The oldest row; null if there is none. */
    public Reply first()
    {
        return first;
    }

    /** The row that follows one of this queue; null after the last. */
    public Reply after(final Reply row)
    {
        if (last == row)
        {
            return null;
        }
        return isLastOfBlock(row) ? row.block.next.rows[0] : row.block.rows[row.index + 1];
    }

    /** Add the answer to a send that is done. */
    public void add(final BrokerEvent event)
    {
        switch (event.kind)
        {
            case SEND_RUN -> RunResults.answer(event, this);
            case SEND -> addSends(event.requestSequence, 1, event.status,
                event.queueId, event.queueOffset, event.position, event.recordLength);
            default -> addSendRow(event.requestSequence, 1, event.status,
                event.queueId, event.queueOffset, event.position, event.recordLength);
        }
    }

    /** Add the answer to another request. */
    public void add(final Request request)
    {
        addRow(request.sequence, 1, request.status, 0).request = request;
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

        addSendRow(requestSequence, count, status, queueId, queueOffset, position, recordLength).isOpen = true;
    }

    /** The most places of a row, which is one frame. */
    int maxPlaceCount()
    {
        return maxPlaceCount;
    }

    /** Add the answer to consecutive sends that are stored from a position on, and copy their places. */
    void addPlaces(
        final long requestSequence,
        final int count,
        final long position,
        final DirectBuffer places,
        final int offset,
        final int length)
    {
        final Reply row = addRow(requestSequence, count, ErrorCode.OK.status(), length);
        row.position = position;
        row.block.places.putBytes(row.placesOffset, places, offset, length);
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
            if (isLastOfBlock(row))
            {
                pool.release(row.block);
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

    private Reply addSendRow(
        final long requestSequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLength)
    {
        final Reply row = addRow(requestSequence, count, status, 0);
        row.queueId = queueId;
        row.queueOffset = queueOffset;
        row.position = position;
        row.recordLength = recordLength;

        return row;
    }

    private Reply addRow(final long requestSequence, final int count, final int status, final int placesLength)
    {
        final ReplyBlock block = blockWithRoom(placesLength);
        final Reply row = block.rows[block.rowCount++];
        last = row;
        row.requestSequence = requestSequence;
        row.runLength = count;
        row.status = status;
        row.isOpen = false;
        row.placesOffset = (short)block.placesLength;
        row.placesLength = (short)placesLength;
        block.placesLength += placesLength;

        return row;
    }

    private ReplyBlock blockWithRoom(final int placesLength)
    {
        if (null == last)
        {
            first = pool.take().rows[0];
            return first.block;
        }
        if (last.block.hasRoom(placesLength))
        {
            return last.block;
        }

        last.block.next = pool.take();
        return last.block.next;
    }

    private static boolean isLastOfBlock(final Reply row)
    {
        return row.index + 1 == row.block.rowCount;
    }
}
