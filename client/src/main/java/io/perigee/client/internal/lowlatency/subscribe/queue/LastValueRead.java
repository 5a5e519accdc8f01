package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.PullLastValuesEncoder;
import org.agrona.concurrent.NanoClock;

import java.util.function.IntUnaryOperator;

/**
 * The kind of a queue that starts with a snapshot of its last values. Every message follows the snapshot, unless the
 * queue is <i>conflated</i>: the broker then keeps sending last values, in any order, within a {@link PacedCredit}.
 * <p>
 * The broker leaves out replaced values, so all that was received depends on the messages up to the end of the queue at
 * that time, and the next pull has that end confirmed.
 */
final class LastValueRead implements QueueKind
{
    private static final long NONE = -1;

    private final PullCursor cursor;
    private final boolean conflates;
    private final IntUnaryOperator maxCredit;
    private final PacedCredit credit = new PacedCredit();
    /** End of the queue when the last snapshot started. */
    private long snapshotOffset = NONE;
    /** A conflated queue has the last values before this offset, and perhaps some later ones. */
    private long resumeOffset;
    private long endOffset;
    private boolean isSnapshotComplete;

    /** @param maxCredit returns the highest credit of a conflated queue, given the usual credit. */
    LastValueRead(final PullCursor cursor, final boolean conflates, final IntUnaryOperator maxCredit)
    {
        this.cursor = cursor;
        this.conflates = conflates;
        this.maxCredit = maxCredit;
    }

    @Override
    public boolean readsLastValues()
    {
        return conflates || !isSnapshotComplete;
    }

    @Override
    public boolean needsSnapshot()
    {
        return readsLastValues() && NONE == snapshotOffset;
    }

    @Override
    public boolean awaitsSnapshot()
    {
        return !isSnapshotComplete;
    }

    @Override
    public boolean isLastValue(final long queueOffset)
    {
        return conflates || !isSnapshotComplete && queueOffset > cursor.position.nextOffset();
    }

    @Override
    public long resumeOffset(final long nextOffset)
    {
        return conflates ? resumeOffset : nextOffset;
    }

    @Override
    public int creditBytes(final int usualBytes)
    {
        return conflates ? credit.bytes(maxCredit.applyAsInt(usualBytes)) : usualBytes;
    }

    @Override
    public void renewCredit(final int usualBytes, final NanoClock clock)
    {
        if (conflates)
        {
            credit.renew(maxCredit.applyAsInt(usualBytes), clock.nanoTime());
        }
    }

    @Override
    public void onPull(final PullLastValuesEncoder frame)
    {
        frame.snapshotOffset(snapshotOffset)
            .resumeOffset(resumeOffset(cursor.position.nextOffset()))
            .isInSnapshot(isSnapshotComplete ? 0 : 1)
            .conflates(conflates ? 1 : 0);
    }

    @Override
    public void onPull(final PullEncoder frame)
    {
        if (needsSnapshot())
        {
            frame.queueOffset(TopicFilter.LATEST).lastTerm(0).logId(0).positionTerm(0);
        }
        else if (readsLastValues())
        {
            frame.queueOffset(endOffset).lastTerm(0);
        }
    }

    @Override
    public void onRecords(final long queueEndOffset, final long drainCount)
    {
        extendEnd(queueEndOffset);
        credit.onValues(drainCount, cursor.pull.keptBytes() > 0);
    }

    @Override
    public void onReadTo(final long queueOffset)
    {
        if (readsLastValues())
        {
            resumeAt(queueOffset);
            cursor.position.moveTo(queueOffset);
        }
    }

    @Override
    public boolean onSnapshotMark(final boolean isEnd, final long queueOffset)
    {
        if (!readsLastValues())
        {
            return false;
        }

        if (isEnd)
        {
            endSnapshot(queueOffset);
        }
        else
        {
            startSnapshot(queueOffset);
        }
        cursor.position.moveTo(resumeOffset);
        cursor.maxOffset = endOffset;
        return true;
    }

    @Override
    public void onWatchMark()
    {
        extendEnd(cursor.maxOffset);
        // The next session must not reread skipped messages: those of an added key are older than its value.
        cursor.position.moveTo(cursor.position.nextOffset());
    }

    @Override
    public void onSought(final long queueOffset)
    {
        startSnapshot(queueOffset);
        endSnapshot(queueOffset);
    }

    /** The values that were read may be wrong or incomplete, so the next pull starts a snapshot. */
    @Override
    public void onMoved()
    {
        snapshotOffset = NONE;
        isSnapshotComplete = false;
    }

    /** An empty snapshot lets the application drop its values. */
    @Override
    public void onQueueEnded(final SubscriptionListener listener)
    {
        onMoved();
        listener.onSnapshotStart(cursor.selection().name(), cursor.queueId);
        listener.onSnapshotEnd(cursor.selection().name(), cursor.queueId, 0);
    }

    private void startSnapshot(final long queueEndOffset)
    {
        snapshotOffset = queueEndOffset;
        endOffset = queueEndOffset;
        resumeOffset = 0;
        isSnapshotComplete = false;
    }

    private void endSnapshot(final long queueOffset)
    {
        resumeAt(queueOffset);
        isSnapshotComplete = true;
    }

    private void resumeAt(final long queueOffset)
    {
        resumeOffset = queueOffset;
        extendEnd(queueOffset);
    }

    private void extendEnd(final long queueEndOffset)
    {
        endOffset = Math.max(endOffset, queueEndOffset);
    }
}
