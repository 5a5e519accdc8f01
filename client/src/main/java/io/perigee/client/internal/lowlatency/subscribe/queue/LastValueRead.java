package io.perigee.client.internal.lowlatency.subscribe.queue;

/**
 * How far a subscriber has read the last values of a queue. The broker leaves out replaced values, so all that was
 * received depends on the messages up to the end of the queue at that time, and the next pull has that end confirmed.
 */
public final class LastValueRead
{
    private static final long NONE = -1;

    private final boolean conflates;
    /** End of the queue when the last snapshot started. */
    private long snapshotOffset = NONE;
    private long resumeOffset;
    private long endOffset;
    private boolean isSnapshotComplete;

    LastValueRead(final boolean conflates)
    {
        this.conflates = conflates;
    }

    public boolean conflates()
    {
        return conflates;
    }

    public boolean isSnapshotComplete()
    {
        return isSnapshotComplete;
    }

    /** Whether the broker sends last values, and not all messages. */
    public boolean isActive()
    {
        return conflates || !isSnapshotComplete;
    }

    boolean needsSnapshot()
    {
        return NONE == snapshotOffset;
    }

    long snapshotOffset()
    {
        return snapshotOffset;
    }

    /** Of a subscriber that conflates: it has the last values before this offset, and perhaps some later ones. */
    long resumeOffset()
    {
        return resumeOffset;
    }

    long endOffset()
    {
        return endOffset;
    }

    /** The values that were read may be wrong or incomplete. */
    void restart()
    {
        snapshotOffset = NONE;
        isSnapshotComplete = false;
    }

    /** The application has the values before an offset. */
    void seek(final long queueOffset)
    {
        onSnapshotStart(queueOffset);
        onSnapshotEnd(queueOffset);
    }

    void onSnapshotStart(final long queueEndOffset)
    {
        snapshotOffset = queueEndOffset;
        endOffset = queueEndOffset;
        resumeOffset = 0;
        isSnapshotComplete = false;
    }

    void onSnapshotEnd(final long queueOffset)
    {
        onReadTo(queueOffset);
        isSnapshotComplete = true;
    }

    /** Called before the values of a frame are handed out. */
    void onQueueEnd(final long queueEndOffset)
    {
        endOffset = Math.max(endOffset, queueEndOffset);
    }

    void onReadTo(final long queueOffset)
    {
        resumeOffset = queueOffset;
        onQueueEnd(queueOffset);
    }
}
