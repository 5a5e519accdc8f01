package io.perigee.broker.delivery.keys;

import io.perigee.broker.delivery.queue.KeyChanges;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.protocol.PullDecoder;

/**
 * The state of a pull with a watch list. A change of its keys is <i>due</i> at the offset where the queue ended
 * when it arrived; it is <i>started</i> while the last values of the added keys are sent, then <i>applied</i> by the
 * selection, and <i>complete</i> when the pull has also passed the newer values. Owned by the delivery agent.
 */
final class WatchPull implements KeyChanges
{
    final QueueCursor cursor;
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

    private final WatchReader reader;

    /** For a new pull whose selection has keys. */
    WatchPull(final QueueCursor cursor, final PullDecoder frame, final WatchReader reader)
    {
        this.cursor = cursor;
        this.reader = reader;
        takesValues = 1 == frame.takesValues();
        startedNumber = frame.startedNumber();
        completeNumber = frame.completeNumber();
        valuesOffset = frame.valuesOffset();
        cursor.selection.appliedNumber(frame.appliedNumber());
        onKeysChanged();
        onApplied(frame.appliedNumber(), takesValues ? newestOffset : 0);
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
