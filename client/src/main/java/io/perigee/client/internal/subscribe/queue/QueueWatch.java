package io.perigee.client.internal.subscribe.queue;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.PullWatchEncoder;
import io.perigee.protocol.WatchMarkDecoder;

/**
 * How far a queue has followed the changes of its topic's {@link WatchedKeys}. The broker stores none of this: each
 * pull carries it, so that any replica can continue.
 */
public final class QueueWatch
{
    private final WatchedKeys keys;
    /** As in WatchMark; 0 before the first pull. */
    private int startedNumber;
    private int appliedNumber;
    private int completeNumber;
    /** After the last value that has followed the last mark. */
    private long valuesOffset;

    QueueWatch(final WatchedKeys keys)
    {
        this.keys = keys;
    }

    /** A key counts from the mark of its change on: an earlier message was on its way before the key was removed. */
    public boolean accepts(final RecordView message)
    {
        return keys.since(message) <= startedNumber;
    }

    /** Whether the next records are last values of added keys, which do not move the position. */
    public boolean isInValues()
    {
        return startedNumber > appliedNumber;
    }

    /** Whether the broker has yet to apply a change to this queue. */
    public boolean isBehind()
    {
        return completeNumber < keys.expectedNumber();
    }

    public void onValue(final long queueOffset)
    {
        valuesOffset = queueOffset + 1;
    }

    int completeNumber()
    {
        return completeNumber;
    }

    void onMark(final WatchMarkDecoder mark)
    {
        startedNumber = mark.startedNumber();
        appliedNumber = mark.appliedNumber();
        completeNumber = mark.completeNumber();
        valuesOffset = 0;
        keys.onProgress();
    }

    /** The queue continues elsewhere, so the remaining values no longer precede its position. */
    void onMoved()
    {
        appliedNumber = startedNumber;
        valuesOffset = 0;
        keys.onProgress();
    }

    /** The first pull, and one that starts a snapshot, read with the list as the broker has it. */
    void onPull(final PullWatchEncoder frame, final boolean startsSnapshot)
    {
        if (0 == startedNumber || startsSnapshot)
        {
            startedNumber = keys.acceptedNumber();
            completeNumber = startedNumber;
            onMoved();
        }
        frame.keyListId(keys.listId()).valuesOffset(valuesOffset)
            .startedNumber(startedNumber).appliedNumber(appliedNumber).completeNumber(completeNumber);
    }
}
