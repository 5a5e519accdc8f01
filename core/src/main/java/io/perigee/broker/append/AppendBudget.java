package io.perigee.broker.append;

/**
 * Space that is left for the log. Written by the preparer, read by the sequencer, which refuses messages that would
 * wait for space instead of blocking all clients.
 * <pre>
 *    records          prepared: on the disk, zero
 *  ──────────┼──────────────────────────┬─────────────┼ ─ ─ ─ what the disk may have no room for
 *          append                     limit        prepared
 *               messages may go here   │ offsets only
 * </pre>
 * The limit exists only while the disk is full: it reserves the rest of the prepared part for consumer offsets.
 */
public final class AppendBudget
{
    /** The limit while the disk has room. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private volatile boolean isExhausted;
    private volatile long messageLimit = UNLIMITED;
    private volatile long spaceLimit = UNLIMITED;
    private volatile long preparedPosition;

    /**
     * Whether no record can be appended any more.
     *
     * @return true if the disk is full and all that was prepared is in use.
     */
    public boolean isExhausted()
    {
        return isExhausted;
    }

    public void isExhausted(final boolean isExhausted)
    {
        if (this.isExhausted != isExhausted)
        {
            this.isExhausted = isExhausted;
        }
    }

    /**
     * Position that messages must not pass.
     *
     * @return log position in bytes, {@link #UNLIMITED} while the disk has room.
     */
    public long messageLimit()
    {
        return messageLimit;
    }

    public void messageLimit(final long messageLimit)
    {
        if (this.messageLimit != messageLimit)
        {
            this.messageLimit = messageLimit;
        }
    }

    /** The same without a refusal that only keeps a share of the disk free: the limit of a follower. */
    public long spaceLimit()
    {
        return spaceLimit;
    }

    public void spaceLimit(final long spaceLimit)
    {
        if (this.spaceLimit != spaceLimit)
        {
            this.spaceLimit = spaceLimit;
        }
    }

    /**
     * End of the prepared part of the log: appends up to it need no more space on the disk.
     *
     * @return log position in bytes.
     */
    public long preparedPosition()
    {
        return preparedPosition;
    }

    public void preparedPosition(final long preparedPosition)
    {
        if (this.preparedPosition != preparedPosition)
        {
            this.preparedPosition = preparedPosition;
        }
    }
}
