package io.perigee.client.internal.subscribe.queue;

import static io.perigee.client.internal.subscribe.queue.QueuePosition.UNKNOWN;

/**
 * The offset that an application commits in a queue, and how much of it the broker has received and stored.
 */
public final class QueueCommit
{
    private long offset = UNKNOWN;
    private long sentOffset = UNKNOWN;
    private long storedOffset = UNKNOWN;
    private long requestSequence;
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
        requestSequence = 0;
    }

    /** The queue is not this member's any more. */
    void forget()
    {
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
        return isDurable ? !isStored() && (0 == requestSequence || !isRequestDurable) :
            UNKNOWN != offset && offset != sentOffset;
    }

    void onSent(final long sequence, final boolean isDurable)
    {
        sentOffset = offset;
        requestSequence = sequence;
        isRequestDurable = isDurable;
    }

    /** The broker has accepted a commit, and stored it if that was requested. */
    void onAccepted(final long sequence)
    {
        if (requestSequence == sequence && isRequestDurable)
        {
            storedOffset = sentOffset;
            requestSequence = 0;
        }
    }

    /**
     * The broker has refused a commit. It is forgotten, unless there is a newer one.
     *
     * @return the offset, {@link QueuePosition#UNKNOWN} if it was not of this queue.
     */
    long onRefused(final long sequence)
    {
        if (requestSequence != sequence)
        {
            return UNKNOWN;
        }

        requestSequence = 0;
        offset = offset == sentOffset ? UNKNOWN : offset;
        return sentOffset;
    }
}
