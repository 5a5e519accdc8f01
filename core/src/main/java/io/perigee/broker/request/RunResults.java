package io.perigee.broker.request;

import io.perigee.journal.record.BatchLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ProducerSequence;
import io.perigee.protocol.RunAckEncoder.PlacesEncoder;
import io.perigee.protocol.RunPlace;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.atomic.AtomicLong;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The results of runs, in the order of the ring, from the sequencer to the ack stage. The event of a run publishes its
 * results, which are contiguous. A run that is stored as one record has {@linkplain RunPlace places}, already encoded
 * for their frame. A run that is appended message by message has an outcome for each message:
 * <pre>
 *    0  position     i64
 *    8  queueOffset  i64
 *   16  queueId      i32
 *   20  length       i32
 *   24  status       i32
 * </pre>
 */
public final class RunResults
{
    private static final int OK = ErrorCode.OK.status();
    private static final int QUEUE_OFFSET_OFFSET = 8;
    private static final int QUEUE_ID_OFFSET = 16;
    private static final int LENGTH_OFFSET = 20;
    private static final int STATUS_OFFSET = 24;
    private static final int OUTCOME_LENGTH = 32;
    /** For twice the widest window of a publisher; a power of two. */
    private static final int CAPACITY = 2 * ProducerSequence.MAX_GRANTED * OUTCOME_LENGTH;
    /** The results of a run do not wrap, but continue past the capacity. */
    private static final int MAX_RUN_LENGTH = BatchLayout.MAX_LENGTH / BatchLayout.SHORT_HEADER_LENGTH * OUTCOME_LENGTH;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[CAPACITY + MAX_RUN_LENGTH]);
    private final AtomicLong head = new AtomicLong();
    private long tail;
    /** The queue and offset, and the length, of a message that would continue the last place. */
    private long nextQueueAndOffset;
    private int nextLength;

    /** Sequencer: whether each message of a run can have a result of its own. */
    public boolean hasRoom(final BrokerEvent run)
    {
        return tail + (long)run.messageCount * OUTCOME_LENGTH - head.getAcquire() <= CAPACITY;
    }

    /** Sequencer: the next messages in the record of a run have this queue and length, and consecutive offsets. */
    public void addPlace(
        final BrokerEvent run, final int count, final int queueId, final long queueOffset, final int length)
    {
        final long queueAndOffset = RunPlace.queueAndOffset(queueId, queueOffset);
        if (queueAndOffset == nextQueueAndOffset && length == nextLength && run.resultsLength > 0)
        {
            final int place = end(run) - RunPlace.LENGTH;
            putLengthAndCount(place, length, count(place) + count);
        }
        else
        {
            final int place = claim(run, RunPlace.LENGTH);
            buffer.putLong(place + PlacesEncoder.queueAndOffsetEncodingOffset(), queueAndOffset, LITTLE_ENDIAN);
            putLengthAndCount(place, length, count);
        }
        nextQueueAndOffset = queueAndOffset + count;
        nextLength = length;
    }

    /** Sequencer: the next message of a run was appended or refused by itself, as this event. */
    public void addOutcome(final BrokerEvent run, final BrokerEvent message)
    {
        final int outcome = claim(run, OUTCOME_LENGTH);
        buffer.putLong(outcome, message.position);
        buffer.putLong(outcome + QUEUE_OFFSET_OFFSET, message.queueOffset);
        buffer.putInt(outcome + QUEUE_ID_OFFSET, message.queueId);
        buffer.putInt(outcome + LENGTH_OFFSET, message.recordLength);
        buffer.putInt(outcome + STATUS_OFFSET, message.status);
    }

    /**
     * Ack stage: add the answers of a run. A status of the event itself applies to each message that was not refused.
     */
    static void answer(final BrokerEvent run, final ReplyQueue replies)
    {
        if (0 == run.resultsLength || run.doneCount > 0)
        {
            answerOutcomes(run, replies);
        }
        else if (OK == run.status && 0 == run.partBits && run.resultsLength > RunPlace.LENGTH)
        {
            run.results.answerPlaces(run, replies);
        }
        else
        {
            run.results.answerPlacesInRows(run, replies);
        }
    }

    /** Ack stage: free the results of a run, answered or not. */
    public static void release(final BrokerEvent run)
    {
        if (run.resultsLength > 0)
        {
            run.results.head.setRelease(run.results.head.getPlain() + run.resultsLength);
        }
    }

    /** Pass the places on as they are, in as many replies as they need frames. */
    private void answerPlaces(final BrokerEvent run, final ReplyQueue replies)
    {
        final int maxLength = replies.maxPlaceCount() * RunPlace.LENGTH;
        final int end = start() + run.resultsLength;
        long position = run.position;
        int doneCount = 0;
        int first = start();
        for (; end - first > maxLength; first += maxLength)
        {
            int count = 0;
            int length = 0;
            for (int place = first; place < first + maxLength; place += RunPlace.LENGTH)
            {
                count += count(place);
                length += count(place) * length(place);
            }
            replies.addPlaces(run.requestSequence + doneCount, count, position, buffer, first, maxLength);
            doneCount += count;
            position += length;
        }
        replies.addPlaces(
            run.requestSequence + doneCount, run.messageCount - doneCount, position, buffer, first, end - first);
    }

    private void answerPlacesInRows(final BrokerEvent run, final ReplyQueue replies)
    {
        long sequence = run.requestSequence;
        long position = run.position;
        for (int place = start(); place < start() + run.resultsLength; place += RunPlace.LENGTH)
        {
            final long queue = buffer.getLong(place + PlacesEncoder.queueAndOffsetEncodingOffset(), LITTLE_ENDIAN);
            final int count = count(place);
            final int length = length(place);
            // A row with an error stands for one request, and one for several needs consecutive sequences.
            final int step = OK == run.status && 0 == run.partBits ? count : 1;
            for (int n = 0; n < count; n += step)
            {
                replies.addSends(sequence, step, run.status,
                    RunPlace.queueId(queue), RunPlace.queueOffset(queue) + n, position, length);
                sequence = run.sequenceAfter(sequence, step);
                position += (long)step * length;
            }
        }
    }

    /** The last messages have no outcome if the run was refused, or its term has ended. */
    private static void answerOutcomes(final BrokerEvent run, final ReplyQueue replies)
    {
        long sequence = run.requestSequence;
        for (int i = 0; i < run.messageCount; i++)
        {
            if (i < run.doneCount)
            {
                final UnsafeBuffer outcomes = run.results.buffer;
                final int outcome = run.results.start() + i * OUTCOME_LENGTH;
                final int status = outcomes.getInt(outcome + STATUS_OFFSET);
                replies.addSends(sequence, 1, OK == status ? run.status : status,
                    outcomes.getInt(outcome + QUEUE_ID_OFFSET), outcomes.getLong(outcome + QUEUE_OFFSET_OFFSET),
                    outcomes.getLong(outcome), outcomes.getInt(outcome + LENGTH_OFFSET));
            }
            else
            {
                replies.addSends(sequence, 1, run.status, run.queueId, 0, 0, 0);
            }
            sequence = run.sequenceAfter(sequence, 1);
        }
    }

    /** Ack stage: the offset of the results of the oldest run. */
    private int start()
    {
        return (int)head.getPlain() & CAPACITY - 1;
    }

    /** Sequencer: the offset after the results of the newest run. */
    private int end(final BrokerEvent run)
    {
        return ((int)tail - run.resultsLength & CAPACITY - 1) + run.resultsLength;
    }

    private int claim(final BrokerEvent run, final int length)
    {
        final int offset = end(run);
        if (0 == run.resultsLength)
        {
            run.results = this;
        }
        run.resultsLength += length;
        tail += length;

        return offset;
    }

    /** The two fields are neighbours. */
    private void putLengthAndCount(final int place, final int length, final int count)
    {
        buffer.putInt(
            place + PlacesEncoder.recordLengthBytesEncodingOffset(), length | count << Short.SIZE, LITTLE_ENDIAN);
    }

    private int length(final int place)
    {
        return buffer.getChar(place + PlacesEncoder.recordLengthBytesEncodingOffset(), LITTLE_ENDIAN);
    }

    private int count(final int place)
    {
        return buffer.getChar(place + PlacesEncoder.runLengthEncodingOffset(), LITTLE_ENDIAN);
    }
}
