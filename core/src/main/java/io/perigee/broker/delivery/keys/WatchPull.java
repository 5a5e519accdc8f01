package io.perigee.broker.delivery.keys;

import io.perigee.broker.delivery.queue.KeyChanges;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.watch.SessionList;
import io.perigee.protocol.PullWatchDecoder;

/**
 * The state of a pull that names watch lists. A change of its keys is <i>due</i> at the offset where the queue ended
 * when it arrived; it is <i>started</i> while the last values of the added keys are sent, then <i>applied</i> by the
 * selection, and <i>complete</i> when the pull has also passed the newer values. Owned by the delivery agent.
 */
final class WatchPull implements KeyChanges
{
    final long pullId;
    final int keyListId;
    final int tagListId;
    final int firstAppliedNumber;
    final boolean takesValues;

    /** The oldest change that is not started. Later ones do not postpone it. */
    int dueNumber;
    long dueOffset;
    /** Where the newest change is due. */
    long newestOffset;
    int startedNumber;
    /** Whether the client has the mark of that start. */
    boolean isStartMarked = true;
    /** The values of the added keys before this offset were sent. */
    long valuesOffset;
    /** The oldest change that is applied and not complete. */
    int completingNumber;
    long completingOffset;
    int completeNumber;
    /** Null until the pull is opened. */
    QueueCursor cursor;

    private final WatchReader reader;

    WatchPull(final PullWatchDecoder frame, final WatchReader reader)
    {
        this.reader = reader;
        pullId = frame.pullId();
        keyListId = frame.keyListId();
        tagListId = frame.tagListId();
        firstAppliedNumber = frame.appliedNumber();
        takesValues = 1 == frame.takesValues();
        startedNumber = frame.startedNumber();
        completeNumber = frame.completeNumber();
        valuesOffset = frame.valuesOffset();
    }

    @Override
    public void onKeysChanged()
    {
        cursor.selection.onKeysChanged();
        onChanged(cursor.selection.keys().number(), cursor.entries().maxOffset());
    }

    @Override
    public boolean isChanging()
    {
        return completeNumber < cursor.selection.keys().number();
    }

    @Override
    public boolean isFrameDue()
    {
        return reader.isDue(this);
    }

    @Override
    public boolean send()
    {
        return reader.send(this);
    }

    /** Serve a new pull whose selection has keys. */
    void open(final QueueCursor newCursor)
    {
        cursor = newCursor;
        cursor.changes = this;
        cursor.selection.appliedNumber(firstAppliedNumber);
        onKeysChanged();
        onApplied(firstAppliedNumber, takesValues ? newestOffset : 0);
    }

    /** Whether its lists were found, and the keys can have led to the numbers of the client. */
    boolean fits(final SessionList keys, final SessionList tags)
    {
        final boolean areInOrder =
            0 <= completeNumber && completeNumber <= firstAppliedNumber && firstAppliedNumber <= startedNumber;

        return (0 == tagListId || null != tags) &&
            (0 == keyListId || null != keys && areInOrder && startedNumber <= keys.number());
    }

    void onChanged(final int number, final long endOffset)
    {
        newestOffset = endOffset;
        if (dueNumber <= startedNumber)
        {
            dueNumber = number;
            dueOffset = endOffset;
        }
    }

    void start(final int number, final int newestNumber)
    {
        startedNumber = number;
        isStartMarked = false;
        valuesOffset = 0;
        onChanged(newestNumber, newestOffset);
    }

    void onApplied(final int number, final long endOffset)
    {
        if (completingNumber <= completeNumber)
        {
            completingNumber = number;
            completingOffset = endOffset;
        }
    }

    /** The last change that is complete when the pull has reached an offset. */
    int completeNumberAt(final long queueOffset)
    {
        return queueOffset >= completingOffset ? Math.max(completingNumber, completeNumber) : completeNumber;
    }
}
