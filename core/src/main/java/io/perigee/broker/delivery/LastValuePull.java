package io.perigee.broker.delivery;

import io.perigee.broker.lastvalue.TopicValues;
import io.perigee.protocol.PullLastValuesDecoder;

import java.util.BitSet;

/** The state of a pull that reads last values instead of the log. Owned by the delivery agent. */
final class LastValuePull
{
    static final long NONE = -1;

    final long pullId;
    final boolean conflates;
    /** Slots whose values are still to be sent in a sweep. */
    final BitSet changedSlots = new BitSet(0);

    /** Null before its first turn. */
    TopicValues topic;
    /** End of the queue when the snapshot started, or {@link #NONE}. The client needs no earlier markers. */
    long snapshotOffset;
    boolean isInSnapshot;
    boolean isSnapshotEndDue;
    /** The last values before this offset were sent. A later pull resumes here. */
    long sentOffset;
    /** The last values before this offset were sent, or are among the changed slots. */
    long seenOffset;
    /** Each key that had a value before this offset was sent. An unfinished pass lacks the keys that moved on. */
    long settledOffset;
    /** End of the queue when the current pass or sweep started; {@link #NONE} if the pull has caught up. */
    long passEndOffset = NONE;
    boolean isSweeping;
    int nextSlot;

    LastValuePull(final PullLastValuesDecoder frame)
    {
        pullId = frame.pullId();
        conflates = 1 == frame.conflates();
        isInSnapshot = 1 == frame.isInSnapshot();
        snapshotOffset = Math.max(NONE, frame.snapshotOffset());
        sentOffset = Math.max(0, frame.resumeOffset());
        seenOffset = sentOffset;
    }

    /** Whether the client has no snapshot, or may have a key whose marker was dropped. */
    boolean needsSnapshot(final long completeOffset)
    {
        return NONE == snapshotOffset || completeOffset > Math.max(sentOffset, snapshotOffset);
    }

    void startSnapshot(final long endOffset)
    {
        snapshotOffset = endOffset;
        isInSnapshot = true;
        sentOffset = 0;
        seenOffset = 0;
        settledOffset = 0;
        passEndOffset = NONE;
        isSweeping = false;
        nextSlot = 0;
        changedSlots.clear();
    }

    /** Whether it has its snapshot, and is between two passes. */
    boolean isCaughtUp()
    {
        return NONE != snapshotOffset && !isInSnapshot && NONE == passEndOffset;
    }

    /** All last values were sent, as they are at the end of the queue. */
    void onCaughtUp(final long endOffset)
    {
        sentOffset = endOffset;
        seenOffset = endOffset;
        settledOffset = endOffset;
        passEndOffset = NONE;
        isSweeping = false;
        isSnapshotEndDue = isInSnapshot;
    }
}
