package io.perigee.broker.sequencer;

import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.invariant.Invariant;
import io.perigee.journal.log.LogAppender;
import io.perigee.protocol.StepLayout;

/**
 * The progress of the send that is being appended. Its records form a chain, which the log keeps whole or not at all; a
 * single message is a chain of one record. Part of the sequencer.
 * <ol>
 * <li>An appender opens the chain when it has claimed the first record.
 * <li>A chain that outlasts a duty cycle is suspended, and resumed in a later cycle.
 * <li>The appender closes the chain after the last record. A full disk, the end of the term or a stop takes the chain
 *     back instead.
 * </ol>
 * Invariants:
 * <ul>
 * <li>At most one chain is open, and only the send that has opened it continues it.
 * <li>No other record lies between the records of a chain, except for the padding of a segment.
 * <li>The published append position never lies inside a chain.
 * </ul>
 */
final class OpenChain
{
    private static final int NO_CLAIM = -1;

    private final LogAppender log;
    private final LastValueKeys lastValues;
    /** The queue of each offset that {@link #takeOffset} has assigned in this chain. */
    private final TopicQueue[] advancedQueues = new TopicQueue[StepLayout.MAX_MESSAGES];
    private int advancedCount;
    private boolean isOpen;
    private boolean hasRecords;
    private long startPosition;
    private int claimedPayload = NO_CLAIM;
    private int doneCount;
    private int doneLength;
    private BrokerEvent suspendedSend;
    private long suspendedPosition;

    OpenChain(final LogAppender log, final LastValueKeys lastValues)
    {
        this.log = log;
        this.lastValues = lastValues;
    }

    boolean isOpen()
    {
        return isOpen;
    }

    /** End of the log without the open chain. Readers and the flusher stop there. */
    long endPosition()
    {
        return isOpen ? startPosition : log.appendPosition();
    }

    /** Start a chain whose first record is claimed. The position is the end of the log before that claim. */
    void open(final long position)
    {
        Invariant.check(!isOpen, "only one chain is open at a time");
        isOpen = true;
        startPosition = position;
    }

    /** Whether a record is claimed, and its payload is not completely copied yet. */
    boolean hasClaim()
    {
        return NO_CLAIM != claimedPayload;
    }

    /** Offset of the claimed record's keys in the buffer of the log. */
    int claimedPayload()
    {
        return claimedPayload;
    }

    void onClaimed(final int payloadOffset)
    {
        claimedPayload = payloadOffset;
    }

    void onPublished()
    {
        claimedPayload = NO_CLAIM;
        hasRecords = true;
    }

    /** Number of the messages of a batch or step that have their own record by now; 0 if no chain is open. */
    int doneCount()
    {
        return doneCount;
    }

    /** Bytes of the send's payload that the messages of {@link #doneCount()} occupy. */
    int doneLength()
    {
        return doneLength;
    }

    void onMessageDone(final int entryLength)
    {
        doneCount++;
        doneLength += entryLength;
    }

    /** Advance a queue past a message of a step. {@link #takeBack()} returns the offset to the queue. */
    void takeOffset(final TopicQueue queue)
    {
        advancedQueues[advancedCount++] = queue;
        queue.nextAppendOffset++;
    }

    /** A send is pending at the end of its turn in a duty cycle. */
    void suspend(final BrokerEvent send)
    {
        suspendedSend = send;
        suspendedPosition = log.appendPosition();
    }

    /** A send is about to continue the open chain. */
    void resume(final BrokerEvent send)
    {
        Invariant.check(send == suspendedSend, "only the send that has opened a chain continues it");
        Invariant.checkEqual(log.appendPosition(), suspendedPosition, "no other record is appended inside a chain");
    }

    /** End a chain whose records are all appended. */
    void close()
    {
        Invariant.check(hasRecords && !hasClaim(), "a chain ends with a complete record");
        reset();
    }

    /** Remove the open chain, if there is one, from the log, the last values and the queues. */
    void takeBack()
    {
        if (hasClaim())
        {
            log.abandon();
            claimedPayload = NO_CLAIM;
        }
        if (hasRecords)
        {
            log.cut(startPosition);
            lastValues.revert(startPosition);
        }
        for (int i = 0; i < advancedCount; i++)
        {
            advancedQueues[i].nextAppendOffset--;
        }
        reset();
    }

    private void reset()
    {
        isOpen = false;
        hasRecords = false;
        advancedCount = 0;
        doneCount = 0;
        doneLength = 0;
    }
}
