package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.AckHandler;
import io.perigee.client.internal.shared.CounterTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RunAckDecoder;
import io.perigee.protocol.RunPlace;
import io.perigee.protocol.SendAckDecoder;
import org.agrona.BitUtil;
import org.agrona.LangUtil;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/**
 * Matches answers to sends and reports them to the ack handler. A send takes these steps:
 * <ol>
 * <li>Its sequence is added after it was written. Sequences are in order, but not consecutive, because parts of large
 * messages and other requests take sequences too.</li>
 * <li>If its session ends first, a send with a copy is written again in the next one, under another frame sequence.
 * The outcome of any other send is unknown.</li>
 * <li>The ack handler gets the answer or the unknown outcome, and the send leaves the window.</li>
 * </ol>
 * Frame sequences start with 1 in every session. Callers get them added to a base that grows by the sequences of each
 * ended session, so that they are unique for a publisher.
 */
final class InFlightSends
{
    /** Position of the copy of a send that is not written again. */
    static final long NO_COPY = -1;

    private static final AckHandler NO_HANDLER =
        (sequence, count, status, queueId, queueOffset, position, recordLengthBytes) -> {};
    private static final Set<ErrorCode> TOPIC_REFUSALS = EnumSet.of(ErrorCode.TOPIC_NOT_FOUND,
        ErrorCode.QUEUE_NOT_FOUND, ErrorCode.TOPIC_NOT_WRITABLE, ErrorCode.BROKER_DRAINED);
    private static final long ANSWERED = 0;
    private static final long UNSENT = -1;
    private static final int REPEATS_PER_CALL = 64;
    /** The arrays are longer only if more sends have been in flight at once. */
    private static final int INITIAL_SLOTS = 4096;

    private final SendCopies copies;
    private final CounterTable counters;
    private final StepEpoch stepEpoch = new StepEpoch();
    private final int capacity;
    private long[] sequences;
    private long[] publicSequences;
    private long[] copyPositions;
    private int mask;
    /** Sends that may be unanswered in this session; 0 without one. */
    private int window;
    private long head;
    private long tail;
    /** The first send that is still to be written again; the tail if there is none. */
    private long unsent;
    private long sequenceBase;
    private long lastSequence;
    private AckHandler ackHandler = NO_HANDLER;
    private Throwable handlerFailure;
    private boolean isTopicRefused;
    private boolean hasFailed;
    /** Of a feed: why it neither writes sends nor reads their answers; OK while it does. */
    private ErrorCode hold = ErrorCode.OK;
    private boolean holdsAtRefusals;

    /**
     * @param copies of an idempotent publisher, else null.
     */
    InFlightSends(final int capacity, final SendCopies copies, final CounterTable counters)
    {
        this.counters = counters;
        this.copies = copies;
        this.capacity = capacity;
        sequences = new long[BitUtil.findNextPositivePowerOfTwo(Math.min(capacity, INITIAL_SLOTS))];
        publicSequences = new long[sequences.length];
        copyPositions = new long[sequences.length];
        Arrays.fill(copyPositions, NO_COPY);
        mask = sequences.length - 1;
    }

    int size()
    {
        return (int)(tail - head);
    }

    int window()
    {
        return window;
    }

    StepEpoch stepEpoch()
    {
        return stepEpoch;
    }

    /** Whether a new send may be written. */
    boolean hasRoom()
    {
        return size() < window && !hasUnsent() && ErrorCode.OK == hold;
    }

    /** From now on a refusal or the end of a session holds all sends, until {@link #resume()}. They start held. */
    void holdAtRefusals()
    {
        holdsAtRefusals = true;
        hold = ErrorCode.FEED_HELD;
    }

    /** The refusal that holds the sends; OK if none does. */
    ErrorCode hold()
    {
        return hold;
    }

    /** End the hold after the last answer to the sends so far. The unanswered ones are written again. */
    void resume()
    {
        hold = ErrorCode.OK;
        end(true);
        unsent = head;
    }

    void onGrant(final int grantedWindow)
    {
        window = Math.min(capacity, grantedWindow);
    }

    void ackHandler(final AckHandler handler)
    {
        ackHandler = handler;
    }

    /** The sequence that callers get for a frame sequence. */
    long publicSequence(final long sequence)
    {
        return sequenceBase + sequence;
    }

    /** A send was written. Returns its public sequence. */
    long add(final long sequence, final long copyPosition)
    {
        if (size() == sequences.length)
        {
            grow();
        }

        final int slot = (int)tail & mask;
        sequences[slot] = sequence;
        publicSequences[slot] = sequenceBase + sequence;
        copyPositions[slot] = copyPosition;
        tail++;
        unsent = tail;
        lastSequence = sequence;
        return sequenceBase + sequence;
    }

    /** Whether sends of an earlier session are still to be written again, before any other. */
    private boolean hasUnsent()
    {
        return unsent < tail;
    }

    /** Write sends of an earlier session again, as far as there is room. Returns their number. */
    int repeat(final SendProxy sends)
    {
        int count = 0;
        while (hasUnsent() && count < REPEATS_PER_CALL && unsent - head < window && !sends.hasParts() &&
            ErrorCode.OK == hold)
        {
            final int slot = (int)unsent & mask;
            if (UNSENT == sequences[slot] && copyPositions[slot] >= 0)
            {
                sends.prepareRepeat(copies.buffer(), copies.offset(copyPositions[slot]), stepEpoch);
                final long sequence = sends.repeat(copies.buffer(), copies.offset(copyPositions[slot]));
                if (sequence < 0)
                {
                    break;
                }
                sequences[slot] = sequence;
                lastSequence = sequence;
            }
            unsent++;
            count++;
            if (UNSENT == sequences[slot])
            {
                // It was given up, or this broker cannot read it.
                sequences[slot] = ANSWERED;
                removeAnswered();
                report(publicSequences[slot], 1, ErrorCode.OUTCOME_UNKNOWN.status(), -1, -1, -1, 0);
            }
        }
        return count;
    }

    /** Do not write a send again: its outcome is unknown when its session ends. */
    void giveUp(final long publicSequence)
    {
        long low = head;
        long high = tail;
        while (low < high)
        {
            final long middle = low + high >>> 1;
            if (publicSequences[(int)middle & mask] < publicSequence)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        final int slot = (int)low & mask;
        if (low < tail && publicSequence == publicSequences[slot] && copyPositions[slot] >= 0)
        {
            copyPositions[slot] = ~copyPositions[slot];
        }
    }

    /** Returns false if the answers do not match the sends. */
    boolean onAcks(final SendAckDecoder.ResultsDecoder acks)
    {
        boolean areValid = true;
        while (areValid && acks.hasNext())
        {
            acks.next();
            isTopicRefused |= TOPIC_REFUSALS.contains(ErrorCode.of(acks.status()));
            hold = holdsAtRefusals && ErrorCode.OK == hold ? ErrorCode.of(acks.status()) : hold;
            areValid = ErrorCode.OK != hold || isToBeRepeated(acks.requestSequence(), acks.status()) || onAnswer(
                acks.requestSequence(), acks.runLength(), acks.status(), acks.queueId(), acks.queueOffset(),
                acks.position(), acks.recordLengthBytes());
        }

        return areValid;
    }

    /** Returns false if the places do not match the sends. */
    boolean onRunAck(final RunAckDecoder ack)
    {
        long sequence = ack.requestSequence();
        long position = ack.position();
        final RunAckDecoder.PlacesDecoder places = ack.places();
        boolean areValid = true;
        while (areValid && ErrorCode.OK == hold && places.hasNext())
        {
            final long queue = places.next().queueAndOffset();
            final int count = places.runLength();
            final int length = places.recordLengthBytes();
            areValid = onAnswer(sequence, count, ErrorCode.OK.status(),
                RunPlace.queueId(queue), RunPlace.queueOffset(queue), position, length);
            sequence += count;
            position += (long)count * length;
        }

        return areValid;
    }

    /** Whether the broker has refused a send because of its topic, since the last call. */
    boolean takeTopicRefusal()
    {
        final boolean wasRefused = isTopicRefused;
        isTopicRefused = false;
        return wasRefused;
    }

    /** Whether a send has had another result than OK, since the last call. */
    boolean takeFailure()
    {
        final boolean hadFailed = hasFailed;
        hasFailed = false;
        return hadFailed;
    }

    /** Returns false if the error is not the answer to a send. */
    boolean onError(final long sequence, final ErrorCode code)
    {
        return onAnswer(sequence, 1, code.status(), -1, -1, -1, 0);
    }

    /** The outcome of unanswered sends is unknown, except for those that can be written again. */
    void onSessionEnded()
    {
        window = 0;
        hold = holdsAtRefusals ? ErrorCode.FEED_HELD : hold;
        end(true);
        sequenceBase += lastSequence;
        lastSequence = 0;
        unsent = head;
    }

    /** The outcome of all unanswered sends is unknown, as there will be no session in which they can be repeated. */
    void abandon()
    {
        end(false);
        unsent = tail;
    }

    /** Throw what the ack handler threw since the last call. */
    void rethrowFailure()
    {
        if (null != handlerFailure)
        {
            final Throwable failure = handlerFailure;
            handlerFailure = null;
            LangUtil.rethrowUnchecked(failure);
        }
    }

    /**
     * Forget sends with consecutive sequences. Almost always they are the oldest ones; a refused send may be answered
     * before older ones that wait for the disk.
     *
     * @return false if one of them does not wait for an answer.
     */
    boolean answered(final long sequence, final int count)
    {
        if (count < 1 || count > size())
        {
            return false;
        }

        if (areInStep(head, sequence, count))
        {
            head += count;
            removeAnswered();
            return true;
        }

        boolean areAllKnown = true;
        long index = head;
        for (int i = 0; i < count && areAllKnown; i++)
        {
            index = indexOf(sequence + i, index);
            areAllKnown = index < tail;
            if (areAllKnown)
            {
                sequences[(int)index & mask] = ANSWERED;
                index++;
            }
        }
        removeAnswered();

        return areAllKnown;
    }

    private void end(final boolean isRepeating)
    {
        long index = head;
        while (index < tail)
        {
            final int slot = (int)index & mask;
            if (isRepeating && copyPositions[slot] >= 0 && ANSWERED != sequences[slot])
            {
                sequences[slot] = UNSENT;
            }
            if (isOver(index, isRepeating))
            {
                final long first = publicSequences[slot];
                int count = 0;
                while (index < tail && isOver(index, isRepeating) &&
                    first + count == publicSequences[(int)index & mask])
                {
                    sequences[(int)index & mask] = ANSWERED;
                    index++;
                    count++;
                }
                removeAnswered();
                report(first, count, ErrorCode.OUTCOME_UNKNOWN.status(), -1, -1, -1, 0);
            }
            else
            {
                index++;
            }
        }
    }

    private boolean isOver(final long index, final boolean isRepeating)
    {
        final int slot = (int)index & mask;
        return ANSWERED != sequences[slot] && !(isRepeating && copyPositions[slot] >= 0);
    }

    /**
     * Whether the broker has ended the term before it could store a send. The session ends, too, and in the next one
     * the broker can say more.
     */
    private boolean isToBeRepeated(final long sequence, final int status)
    {
        if (null == copies || ErrorCode.OUTCOME_UNKNOWN.status() != status)
        {
            return false;
        }
        final long index = indexOf(sequence, head);
        final long copyPosition = index < tail ? copyPositions[(int)index & mask] : NO_COPY;
        return copyPosition >= 0 && !SendProxy.isRepeated(copies.buffer(), copies.offset(copyPosition));
    }

    private boolean onAnswer(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        final boolean isStored = isStored(status);
        final boolean hasQueue = isStored || ErrorCode.CONDITION_FAILED.status() == status;
        boolean areKnown = count > 0;
        int done = 0;
        while (areKnown && done < count)
        {
            // Sends that were written again may have other distances than their frames, and some were given up.
            final long index = indexOf(sequence + done, head);
            final long first = publicSequences[(int)index & mask];
            int run = areInStep(index, sequence + done, count - done) ? count - done : 1;
            while (done + run < count && run < size() && first + run == publicSequences[(int)(index + run) & mask] &&
                sequence + done + run == sequences[(int)(index + run) & mask])
            {
                run++;
            }
            areKnown = answered(sequence + done, run);
            if (areKnown)
            {
                report(first, run, status, hasQueue ? queueId : -1, hasQueue ? queueOffset + done : -1,
                    isStored ? position + (long)done * recordLengthBytes : -1, recordLengthBytes);
            }
            done += run;
        }

        return areKnown;
    }

    private static boolean isStored(final int status)
    {
        return ErrorCode.OK.status() == status || ErrorCode.SLAVE_NOT_AVAILABLE.status() == status;
    }

    /** Whether the sends from an index on have consecutive sequences of both kinds. They rise, so the ends decide. */
    private boolean areInStep(final long index, final long sequence, final int count)
    {
        final int first = (int)index & mask;
        final int last = first + count - 1 & mask;
        return count <= tail - index && sequence == sequences[first] && sequence + count - 1 == sequences[last] &&
            publicSequences[first] + count - 1 == publicSequences[last];
    }

    private void removeAnswered()
    {
        while (head < tail && ANSWERED == sequences[(int)head & mask])
        {
            head++;
        }
        if (null != copies)
        {
            final long copyPosition = copyPositions[(int)head & mask];
            copies.free(head == tail ? copies.tail() : copyPosition < 0 ? ~copyPosition : copyPosition);
        }
    }

    private long indexOf(final long sequence, final long from)
    {
        // Sequences are mostly consecutive, and a search for each send of a full window would take long.
        final long guess = from + sequence - sequences[(int)from & mask];
        if (guess >= from && guess < tail && sequence == sequences[(int)guess & mask])
        {
            return guess;
        }

        long index = from;
        while (index < tail && sequences[(int)index & mask] != sequence)
        {
            index++;
        }

        return index;
    }

    /** Each array is repeated, so that every index finds its value under the wider mask. */
    private void grow()
    {
        sequences = doubled(sequences);
        publicSequences = doubled(publicSequences);
        copyPositions = doubled(copyPositions);
        mask = sequences.length - 1;
    }

    private static long[] doubled(final long[] values)
    {
        final long[] longer = Arrays.copyOf(values, 2 * values.length);
        System.arraycopy(values, 0, longer, values.length, values.length);

        return longer;
    }

    private void report(
        final long publicSequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        stepEpoch.onAnswer(publicSequence, count, isStored(status));
        hasFailed |= ErrorCode.OK.status() != status;
        if (!isStored(status) && ErrorCode.OUTCOME_UNKNOWN.status() != status)
        {
            counters.onRefusals(count);
        }
        try
        {
            ackHandler.onAck(publicSequence, count, status, queueId, queueOffset, position, recordLengthBytes);
        }
        catch (final Throwable failure)
        {
            // The other results must not be lost: the poll throws after the last one.
            handlerFailure = null == handlerFailure ? failure : handlerFailure;
        }
    }
}
