package io.perigee.client.internal.lowlatency.subscribe.queue;

import static io.perigee.client.internal.lowlatency.subscribe.queue.QueuePosition.UNKNOWN;

/**
 * The offset that an application commits in a queue, and how much of it the broker has received and stored.
 */
public final class QueueCommit
{
    /** The progress of a processor that owns the queue. It takes the place of the offsets of this class. */
    interface Steps
    {
        /** No processor owns the queue. */
        Steps NONE = () -> false;

        /** Whether the queue is not pulled, because its next input has failed. */
        boolean isWaiting();
    }

    Steps steps = Steps.NONE;

    private long offset = UNKNOWN;
    private long sentOffset = UNKNOWN;
    private long storedOffset = UNKNOWN;
    private boolean isRequested;
    private boolean isRequestDurable;
    private boolean isHeld;

    long offset()
    {
        return offset;
    }

    void offset(final long newOffset)
    {
        offset = newOffset;
    }

    /**
     * @param mustConfirm whether to hold the commit until the broker has confirmed the position: a crash may have taken
     *                    back the messages that it covers.
     */
    void onSessionOpen(final boolean mustConfirm)
    {
        isHeld |= mustConfirm;
        sentOffset = UNKNOWN;
        storedOffset = UNKNOWN;
        isRequested = false;
    }

    /** The queue is not this member's any more. */
    void forget()
    {
        steps = Steps.NONE;
        offset = UNKNOWN;
        isHeld = false;
        onSessionOpen(false);
    }

    public boolean isHeld()
    {
        return isHeld;
    }

    void release()
    {
        isHeld = false;
    }

    /** The queue goes on here: a higher commit would leave out messages. */
    void moveBackTo(final long queueOffset)
    {
        offset = Math.min(offset, queueOffset);
        isHeld = false;
    }

    boolean isStored()
    {
        return UNKNOWN == offset || offset == storedOffset;
    }

    boolean isDue(final boolean isDurable)
    {
        return isDurable ? !isStored() && (!isRequested || !isRequestDurable) :
            UNKNOWN != offset && offset != sentOffset;
    }

    void onSent(final boolean isDurable)
    {
        sentOffset = offset;
        isRequested = true;
        isRequestDurable = isDurable;
    }

    /** The broker has accepted the last commit, and stored it if that was requested. */
    void onAccepted()
    {
        if (isRequested && isRequestDurable)
        {
            storedOffset = sentOffset;
            isRequested = false;
        }
    }

    /**
     * The broker has refused the last commit. It is forgotten, unless there is a newer one.
     *
     * @return the offset, {@link QueuePosition#UNKNOWN} if the queue was given up since.
     */
    long onRefused()
    {
        if (!isRequested)
        {
            return UNKNOWN;
        }

        isRequested = false;
        offset = offset == sentOffset ? UNKNOWN : offset;
        return sentOffset;
    }
}
