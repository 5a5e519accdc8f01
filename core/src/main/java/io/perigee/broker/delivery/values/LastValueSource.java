package io.perigee.broker.delivery.values;

import io.perigee.broker.delivery.queue.CursorSource;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.delivery.queue.QueuePulls;
import io.perigee.broker.delivery.queue.QueueSource;
import io.perigee.broker.lastvalue.LastValue;
import io.perigee.broker.lastvalue.TopicValues;
import io.perigee.protocol.PullDecoder;

import java.util.BitSet;

/** The last values of a queue, and the progress of a pull in them. The {@link LastValueReader} sends them. */
final class LastValueSource extends CursorSource
{
    static final long NONE = -1;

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

    private final QueueSource messages;
    private final LastValueReader reader;

    /** @param messages follow the snapshot, unless the pull conflates. */
    LastValueSource(
        final QueueSource messages, final QueuePulls pulls, final LastValueReader reader, final PullDecoder frame)
    {
        super(messages.cursor, pulls);
        this.messages = messages;
        this.reader = reader;
        conflates = 1 == frame.conflates();
        isInSnapshot = 1 == frame.isInSnapshot();
        snapshotOffset = Math.max(NONE, frame.snapshotOffset());
        sentOffset = Math.max(0, frame.resumeOffset());
        seenOffset = sentOffset;
    }

    @Override
    public long position()
    {
        return isCaughtUp() ? AT_END : UNKNOWN;
    }

    @Override
    public AddedValues addedValues()
    {
        return AddedValues.ALWAYS;
    }

    @Override
    public void onValueAdded(final LastValue value)
    {
        changedSlots.clear(value.slot());
    }

    @Override
    public boolean hasStarted()
    {
        return NONE != snapshotOffset;
    }

    @Override
    public boolean isBetweenMessages()
    {
        return super.isBetweenMessages() && !isSnapshotEndDue;
    }

    @Override
    public long sentOffset()
    {
        return sentOffset;
    }

    @Override
    public long seenOffset()
    {
        return seenOffset;
    }

    @Override
    public long settledOffset()
    {
        return settledOffset;
    }

    @Override
    protected boolean sendMessages(final long nowNs)
    {
        return reader.send(this);
    }

    @Override
    protected void skipUnwanted()
    {
        if (isCaughtUp() && 0 == cursor.longValueLength)
        {
            cursor.nextOffset = cursor.nextCandidate(sentOffset);
            onCaughtUp(cursor.nextOffset);
        }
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

    /** The client has got the end of the snapshot. */
    void endSnapshot()
    {
        isSnapshotEndDue = false;
        isInSnapshot = false;
        cursor.nextOffset = sentOffset;
        cursor.reportedOffset = QueueCursor.END_REPORTED;
        if (!conflates)
        {
            cursor.pull.turnTo(messages);
        }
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
