package io.perigee.broker.request;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ProducerSequence;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The outcomes of the messages of runs, in the order of the ring, from the sequencer to the ack stage. Neighbours in a
 * queue and in the log share a row. The event of a run publishes its rows.
 */
public final class RunResults
{
    /** Twice the widest window of a publisher; a power of two. */
    private static final int CAPACITY = 2 * ProducerSequence.MAX_GRANTED;

    private final Row[] rows = new Row[CAPACITY];
    private final AtomicLong head = new AtomicLong();
    private long tail;

    public RunResults()
    {
        Arrays.setAll(rows, (i) -> new Row());
    }

    /** Sequencer: whether each message of a run can have a row. */
    public boolean hasRoom(final BrokerEvent run)
    {
        return tail + run.messageCount - head.getAcquire() <= CAPACITY;
    }

    /** Sequencer: the next messages of a run have this outcome, each one queue offset and length after the last. */
    public void add(
        final BrokerEvent run,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int length)
    {
        final Row last = row(tail - 1);
        if (run.resultCount > 0 && 0 == (status | last.status) && queueId == last.queueId && length == last.length &&
            queueOffset == last.queueOffset + last.count && position == last.position + (long)last.count * length)
        {
            last.count += count;
            return;
        }

        final Row row = row(tail++);
        row.count = count;
        row.status = status;
        row.queueId = queueId;
        row.queueOffset = queueOffset;
        row.position = position;
        row.length = length;
        run.results = this;
        run.resultCount++;
    }

    /**
     * Ack stage: add the answers of a run. A status of the event itself applies to each message that was not refused.
     */
    static void answer(final BrokerEvent run, final ReplyQueue replies)
    {
        long sequence = run.requestSequence;
        int answeredCount = 0;
        for (int i = 0; i < run.resultCount; i++)
        {
            final Row row = run.results.row(run.results.head.getPlain() + i);
            final int status = ErrorCode.OK.status() == row.status ? run.status : row.status;
            // An answer with an error stands for one request, and one for several needs consecutive sequences.
            final int step = ErrorCode.OK.status() == status && 0 == run.partBits ? row.count : 1;
            for (int n = 0; n < row.count; n += step)
            {
                replies.addSends(sequence, step, status,
                    row.queueId, row.queueOffset + n, row.position + (long)n * row.length, row.length);
                sequence = run.sequenceAfter(sequence, step);
            }
            answeredCount += row.count;
        }
        for (; answeredCount < run.messageCount; answeredCount++)
        {
            replies.addSends(sequence, 1, run.status, run.queueId, 0, 0, 0);
            sequence = run.sequenceAfter(sequence, 1);
        }
    }

    /** Ack stage: free the rows of a run, answered or not. */
    public static void release(final BrokerEvent run)
    {
        if (run.resultCount > 0)
        {
            run.results.head.setRelease(run.results.head.getPlain() + run.resultCount);
        }
    }

    private Row row(final long index)
    {
        return rows[(int)index & CAPACITY - 1];
    }

    private static final class Row
    {
        long position;
        long queueOffset;
        int length;
        int queueId;
        int count;
        int status;
    }
}
