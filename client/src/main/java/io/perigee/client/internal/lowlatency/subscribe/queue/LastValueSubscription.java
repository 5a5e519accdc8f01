package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.Subscriber;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.WatchMarkDecoder;
import org.agrona.concurrent.NanoClock;

/**
 * A queue that starts with a snapshot of its last values. Every message follows the snapshot, unless the queue is
 * <i>conflated</i>: the broker then keeps sending last values, in any order, within a {@link PacedCredit}.
 * <p>
 * The broker leaves out replaced values, so all that was received depends on the messages up to the end of the queue at
 * that time, and the next pull has that end confirmed.
 */
final class LastValueSubscription extends QueueSubscription
{
    private static final long NONE = -1;

    private final boolean conflates;
    private final PacedCredit credit = new PacedCredit();
    /** End of the queue when the last snapshot started. */
    private long snapshotOffset = NONE;
    /** A conflated queue has the last values before this offset, and perhaps some later ones. */
    private long resumeOffset;
    private long endOffset;
    private boolean isSnapshotComplete;
    private boolean endsAfterSnapshot;

    LastValueSubscription(final TopicSubscription topic, final int queueId, final boolean conflates)
    {
        super(topic, queueId);
        this.conflates = conflates;
    }

    @Override
    public boolean readsLastValues()
    {
        return conflates || !isSnapshotComplete;
    }

    @Override
    public boolean awaitsSnapshot()
    {
        return !isSnapshotComplete && State.NOT_OWNED != state();
    }

    @Override
    public boolean isAtEnd()
    {
        return endsAfterSnapshot && isSnapshotComplete;
    }

    @Override
    public void endAfterSnapshot()
    {
        endsAfterSnapshot = true;
    }

    @Override
    public boolean isLastValue(final long queueOffset)
    {
        return conflates || !isSnapshotComplete && queueOffset > position.nextOffset();
    }

    @Override
    public int creditBytes(final int usualBytes)
    {
        return conflates ? credit.bytes(topic().creditBytes(usualBytes)) : usualBytes;
    }

    @Override
    public int renewCredit(final int usualBytes, final NanoClock clock)
    {
        if (conflates)
        {
            credit.renew(topic().creditBytes(usualBytes), clock.nanoTime());
        }
        return creditBytes(usualBytes);
    }

    @Override
    public void onRecords(final long queueEndOffset, final long drainCount)
    {
        onConfirmed();
        extendEnd(queueEndOffset);
        credit.onValues(drainCount, pull.keptBytes() > 0);
    }

    @Override
    public void onReadTo(final long queueOffset)
    {
        if (readsLastValues())
        {
            resumeAt(queueOffset);
            position.moveTo(queueOffset);
        }
        super.onReadTo(queueOffset);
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
        position.moveTo(resumeOffset);
        maxOffset = endOffset;
        onConfirmed();
        keys.onMoved();
        return true;
    }

    @Override
    public void onWatchMark(final WatchMarkDecoder mark)
    {
        super.onWatchMark(mark);
        extendEnd(maxOffset);
        // The next session must not reread skipped messages: those of an added key are older than its value.
        position.moveTo(position.nextOffset());
    }

    /** The application has all messages before the new position. */
    @Override
    public void seek(final Subscriber.Position newPosition)
    {
        super.seek(newPosition);
        startSnapshot(newPosition.queueOffset());
        endSnapshot(newPosition.queueOffset());
    }

    @Override
    long resumeOffset()
    {
        return conflates ? resumeOffset : position.nextOffset();
    }

    @Override
    void onPull(final PullEncoder frame)
    {
        final boolean startsSnapshot = readsLastValues() && NONE == snapshotOffset;
        keys.onPull(frame, startsSnapshot);
        frame.snapshotOffset(snapshotOffset)
            .resumeOffset(resumeOffset())
            .isInSnapshot(isSnapshotComplete ? 0 : 1)
            .conflates(conflates ? 1 : 0);
        if (startsSnapshot)
        {
            frame.queueOffset(TopicFilter.LATEST).lastTerm(0).logId(0).positionTerm(0);
        }
        else if (readsLastValues())
        {
            frame.queueOffset(endOffset).lastTerm(0);
        }
    }

    @Override
    void moveTo(final long queueOffset)
    {
        super.moveTo(queueOffset);
        dropSnapshot();
    }

    /** An empty snapshot lets the application drop its values. */
    @Override
    void end(final ErrorCode code, final SubscriptionListener listener)
    {
        if (State.NOT_OWNED != state())
        {
            dropSnapshot();
            listener.onSnapshotStart(topic().name(), queueId);
            listener.onSnapshotEnd(topic().name(), queueId, 0);
        }
        super.end(code, listener);
    }

    /** The values that were read may be wrong or incomplete, so the next pull starts a snapshot. */
    private void dropSnapshot()
    {
        snapshotOffset = NONE;
        isSnapshotComplete = false;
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
