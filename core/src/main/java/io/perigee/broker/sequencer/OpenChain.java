package io.perigee.broker.sequencer;

import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.log.LogAppender;
import io.perigee.platform.invariant.Invariant;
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
    /**
     * The queue of each message that got an offset from {@link #takeOffset} in the current send, so that these offsets
     * can be taken back if the send is undone.
     */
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

    /**
     * The end of the log without the records of a partly appended send. Readers and the flusher stop at this position.
     */
    long endPosition()
    {
        return isOpen ? startPosition : log.appendPosition();
    }

    /**
     * Mark a send as partly appended, after the space for its first record was claimed. The position is where the log
     * ended before that claim; undoing the send truncates the log there.
     */
    void open(final long position)
    {
        Invariant.check(!isOpen, "only one chain is open at a time");
        isOpen = true;
        startPosition = position;
    }

    /** Whether log space is claimed for a record whose payload is not completely copied yet. */
    boolean hasClaim()
    {
        return NO_CLAIM != claimedPayload;
    }

    /**
     * The offset in the log's buffer at which the payload (keys, properties and body) of the record that is being
     * written starts.
     */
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

    /** How many messages of the current multi-message send are appended already; 0 if no send is in progress. */
    int doneCount()
    {
        return doneCount;
    }

    /** How many payload bytes of the current multi-message send belong to messages that are appended already. */
    int doneLength()
    {
        return doneLength;
    }

    void onMessageDone(final int entryLength)
    {
        doneCount++;
        doneLength += entryLength;
    }

    /**
     * Assign the next offset of a queue to a message of the atomic send that is being appended. {@link #takeBack()}
     * undoes the assignment.
     */
    void takeOffset(final TopicQueue queue)
    {
        advancedQueues[advancedCount++] = queue;
        queue.nextAppendOffset++;
    }

    /** Note that a send is still incomplete at the end of a duty cycle, and where the log ends at that moment. */
    void suspend(final BrokerEvent send)
    {
        suspendedSend = send;
        suspendedPosition = log.appendPosition();
    }

    /**
     * Continue a send that an earlier duty cycle has left partly appended. Checks that it is the same send, and that
     * nothing else was appended since.
     */
    void resume(final BrokerEvent send)
    {
        Invariant.check(send == suspendedSend, "only the send that has opened a chain continues it");
        Invariant.checkEqual(log.appendPosition(), suspendedPosition, "no other record is appended inside a chain");
    }

    /** End the current send after its last record was appended, so that other records may follow. */
    void close()
    {
        Invariant.check(hasRecords && !hasClaim(), "a chain ends with a complete record");
        reset();
    }

    /**
     * Undo a partly appended send, if there is one: remove its records from the log, and revert its changes to the
     * queue offsets and to the keys of topics that keep the last value of each key.
     */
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
