package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.WatchMarkDecoder;
import io.perigee.protocol.watch.WatchList;

/**
 * How far a queue has followed the changes of its topic's {@link WatchedKeys}. The broker stores none of this: each
 * pull carries it, so that any replica can continue.
 * <p>
 * The broker is ahead of the reader. Without last values, an addition therefore <i>interrupts</i> the pull: its
 * remaining frames are dropped, and the next pull starts at the reader's offset. Additions that follow each other
 * faster than a round trip would stop the queue, so it is then pulled <i>whole</i>, and the client selects.
 */
final class QueueWatch implements QueueKeys
{
    /** After so many pulls in a row that were interrupted early, the queue is pulled whole. */
    private static final int MAX_EARLY_INTERRUPTIONS = 4;
    /** A list has settled when the reader has passed so many offsets without an addition. */
    private static final int SETTLING_OFFSETS = 1024;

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

    @Override
    public boolean isWatchList()
    {
        return true;
    }

    @Override
    public boolean addsAtReader()
    {
        return !takesValues;
    }

    @Override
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

    @Override
    public boolean onProgress(final long nextOffset, final long maxOffset)
    {
        final boolean hasSettled = Math.abs(nextOffset - additionOffset) >= SETTLING_OFFSETS;
        if (hasSettled || nextOffset >= maxOffset)
        {
            earlyInterruptions = 0;
        }
        return hasSettled && selectAtBroker();
    }

    @Override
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

    @Override
    public void onInterrupted(final long pullId)
    {
        interruptedPullId = pullId;
    }

    @Override
    public boolean wasInterrupted(final long pullId)
    {
        return pullId == interruptedPullId;
    }

    @Override
    public boolean mayPull()
    {
        return takesValues || keys.areAdditionsSent();
    }

    /** With last values a key counts from its mark on: an earlier message was sent before the key was removed. */
    @Override
    public boolean accepts(final RecordView message)
    {
        return takesValues ? keys.since(message) <= startedNumber : WatchList.NEVER != keys.since(message);
    }

    @Override
    public boolean isInValues()
    {
        return startedNumber > appliedNumber;
    }

    @Override
    public boolean isBehind()
    {
        return !isWhole && completeNumber < keys.expectedNumber();
    }

    @Override
    public void onValue(final long queueOffset)
    {
        valuesOffset = queueOffset + 1;
    }

    @Override
    public boolean isComplete(final int changeNumber)
    {
        return (isWhole ? keys.acceptedNumber() : completeNumber) >= changeNumber;
    }

    @Override
    public void onMark(final WatchMarkDecoder mark)
    {
        earlyInterruptions = mark.nextQueueOffset() >= mark.maxQueueOffset() ? 0 : earlyInterruptions;
        startedNumber = mark.startedNumber();
        appliedNumber = mark.appliedNumber();
        completeNumber = mark.completeNumber();
        valuesOffset = 0;
        keys.onProgress();
    }

    /** The remaining values no longer precede the position of the queue. */
    @Override
    public void onMoved()
    {
        interruptedPullId = 0;
        appliedNumber = startedNumber;
        valuesOffset = 0;
        keys.onProgress();
    }

    /** The first pull, and one that starts a snapshot, read with the list as the broker has it. */
    @Override
    public void onPull(final PullEncoder frame, final boolean startsSnapshot)
    {
        if (0 == startedNumber || startsSnapshot)
        {
            takeAcceptedList();
        }
        frame.keyListId(isWhole ? 0 : keys.listId()).valuesOffset(valuesOffset).takesValues(takesValues ? 1 : 0)
            .startedNumber(startedNumber).appliedNumber(appliedNumber).completeNumber(completeNumber);
    }

    private void takeAcceptedList()
    {
        startedNumber = keys.acceptedNumber();
        completeNumber = startedNumber;
        onMoved();
    }
}
