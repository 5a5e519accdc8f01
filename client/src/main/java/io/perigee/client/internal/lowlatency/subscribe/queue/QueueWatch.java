package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.WatchMarkDecoder;
import io.perigee.protocol.watch.WatchList;

/**
 * How far a queue has followed the changes of its topic's {@link WatchedKeys}, if it has any. The broker stores none of
 * this: each pull carries it, so that any replica can continue.
 * <p>
 * The broker is ahead of the reader. Without last values, an addition therefore <i>interrupts</i> the pull: its
 * remaining frames are dropped, and the next pull starts at the reader's offset. Additions that follow each other
 * faster than a round trip would stop the queue, so it is then pulled <i>whole</i>, and the client selects.
 */
public final class QueueWatch
{
    /** After so many pulls in a row that were interrupted early, the queue is pulled whole. */
    private static final int MAX_EARLY_INTERRUPTIONS = 4;
    /** A list has settled when the reader has passed so many offsets without an addition. */
    private static final int SETTLING_OFFSETS = 1024;

    /** Null if the queue is read for all keys. */
    private final WatchedKeys keys;
    /** Whether an added key starts with its last value, and not at the offset of the reader. */
    private final boolean takesValues;
    /** As in WatchMark; 0 before the first pull. */
    private int startedNumber;
    private int appliedNumber;
    private int completeNumber;
    /** After the last value that has followed the last mark. */
    private long valuesOffset;
    /** The offset of the reader at the last addition. */
    private long additionOffset;
    private int earlyInterruptions;
    private boolean isWhole;
    /** 0 once the application has moved the queue. */
    private long interruptedPullId;

    QueueWatch(final WatchedKeys keys, final boolean takesValues)
    {
        this.keys = keys;
        this.takesValues = takesValues;
    }

    public boolean isWatchList()
    {
        return null != keys;
    }

    /** Whether keys can be added that start at the offset of the reader, and not with their last values. */
    public boolean addsAtReader()
    {
        return isWatchList() && !takesValues;
    }

    /** Keys were added while a pull is open. Returns whether that pull must be interrupted. */
    public boolean onAddition(final long nextOffset)
    {
        additionOffset = nextOffset;
        if (takesValues || isWhole)
        {
            return false;
        }
        isWhole = ++earlyInterruptions >= MAX_EARLY_INTERRUPTIONS;
        return true;
    }

    /** A frame of messages was read. Returns whether the pull must be interrupted, for the broker to select again. */
    public boolean onProgress(final long nextOffset, final long maxOffset)
    {
        final boolean hasSettled = Math.abs(nextOffset - additionOffset) >= SETTLING_OFFSETS;
        if (hasSettled || nextOffset >= maxOffset)
        {
            earlyInterruptions = 0;
        }
        return hasSettled && selectAtBroker();
    }

    /** Let the next pull name the list. Returns false if it would have done so anyway. */
    public boolean selectAtBroker()
    {
        if (!isWhole)
        {
            return false;
        }
        isWhole = false;
        earlyInterruptions = 0;
        takeAcceptedList();
        return true;
    }

    public void onInterrupted(final long pullId)
    {
        interruptedPullId = pullId;
    }

    /** Whether a pull has ended without a move of its queue. */
    public boolean wasInterrupted(final long pullId)
    {
        return pullId == interruptedPullId;
    }

    /** Returns false while a pull would overtake an addition, and pass the messages of its keys. */
    public boolean mayPull()
    {
        return !addsAtReader() || keys.areAdditionsSent();
    }

    /** With last values a key counts from its mark on: an earlier message was sent before the key was removed. */
    public boolean accepts(final RecordView message)
    {
        return !isWatchList() ||
            (takesValues ? keys.since(message) <= startedNumber : WatchList.NEVER != keys.since(message));
    }

    /** Whether the next records are last values of added keys, which do not move the position. */
    public boolean isInValues()
    {
        return startedNumber > appliedNumber;
    }

    /** Whether the broker has yet to apply a change to this queue. */
    public boolean isBehind()
    {
        return isWatchList() && !isWhole && completeNumber < keys.expectedNumber();
    }

    /** The last value of an added key was read. */
    public void onValue(final long queueOffset)
    {
        valuesOffset = queueOffset + 1;
    }

    /** Whether the queue has completed the change of a number, and all earlier ones. */
    boolean isComplete(final int changeNumber)
    {
        return (isWhole ? keys.acceptedNumber() : completeNumber) >= changeNumber;
    }

    void onMark(final WatchMarkDecoder mark)
    {
        earlyInterruptions = mark.nextQueueOffset() >= mark.maxQueueOffset() ? 0 : earlyInterruptions;
        startedNumber = mark.startedNumber();
        appliedNumber = mark.appliedNumber();
        completeNumber = mark.completeNumber();
        valuesOffset = 0;
        keys.onProgress();
    }

    /** The remaining values no longer precede the position of the queue. */
    void onMoved()
    {
        interruptedPullId = 0;
        appliedNumber = startedNumber;
        valuesOffset = 0;
        if (isWatchList())
        {
            keys.onProgress();
        }
    }

    /** The first pull, and one that starts a snapshot, read with the list as the broker has it. */
    void onPull(final PullEncoder frame, final boolean startsSnapshot)
    {
        if (isWatchList() && (0 == startedNumber || startsSnapshot))
        {
            takeAcceptedList();
        }
        frame.keyListId(isWatchList() && !isWhole ? keys.listId() : 0).takesValues(takesValues ? 1 : 0)
            .startedNumber(startedNumber).appliedNumber(appliedNumber).completeNumber(completeNumber)
            .valuesOffset(valuesOffset);
    }

    private void takeAcceptedList()
    {
        startedNumber = keys.acceptedNumber();
        completeNumber = startedNumber;
        onMoved();
    }
}
