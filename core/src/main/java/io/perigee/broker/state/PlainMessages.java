package io.perigee.broker.state;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The newest part of the dispatched log in which all records are plain messages. They stand in no index, and have
 * changed nothing but the offsets of their queues, so housekeeping does not have to read them again. Written by the
 * dispatcher, before it publishes its position.
 */
public final class PlainMessages
{
    private final AtomicLong startPosition = new AtomicLong();
    private final AtomicLong lastPosition = new AtomicLong();

    /**
     * Records from here on were plain messages when {@link #lastPosition()} or the dispatch position was read before.
     *
     * @return end of the last other record.
     */
    public long startPosition()
    {
        return startPosition.getAcquire();
    }

    /** The position of a background reader, or the largest number if only plain messages follow it. */
    public long neededPosition(final long position)
    {
        return position < startPosition() ? position : Long.MAX_VALUE;
    }

    /** Start of the last record that was dispatched. */
    public long lastPosition()
    {
        return lastPosition.getAcquire();
    }

    /**
     * Publish both.
     *
     * @param newStartPosition end of the last other record.
     * @param newLastPosition  start of the last record.
     */
    public void set(final long newStartPosition, final long newLastPosition)
    {
        startPosition.setRelease(newStartPosition);
        lastPosition.setRelease(newLastPosition);
    }
}
