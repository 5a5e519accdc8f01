package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.WindowLayout;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;

/**
 * Walks the visible records of a broker's mapped tail window. The broker may overwrite them at any moment, so the
 * reader copies a stretch, checks as {@link WindowLayout} describes, and shows only the copy.
 */
final class WindowReader
{
    /** No further record is visible. */
    static final int END = -1;
    /** The next record is no longer in the window. */
    static final int LOST = -2;

    /** Holds any batch record, and stays in the cache. */
    private static final int STRETCH_LENGTH = 2 * BatchLayout.MAX_LENGTH;

    private final UnsafeBuffer window;
    private final int length;
    private final long epoch;
    /** Off the heap, like frames: an accessor that meets both kinds of buffer is compiled to slower code. */
    private final UnsafeBuffer copy = new UnsafeBuffer(ByteBuffer.allocateDirect(STRETCH_LENGTH));
    private long copyPosition;
    private int copyLength;
    private long position;
    private boolean mayBeEntry;

    /**
     * @param window with its header.
     * @param length of the window without its header, a power of two.
     */
    WindowReader(final UnsafeBuffer window, final int length, final long epoch)
    {
        this.window = window;
        this.length = length;
        this.epoch = epoch;
    }

    /** Whether the window is that of the broker which has named the epoch. */
    boolean hasEpoch()
    {
        return epoch == window.getLongAcquire(length + WindowLayout.EPOCH_OFFSET);
    }

    /** Go on at a record, or at the batch record that has an entry at this position. */
    void seek(final long newPosition)
    {
        position = newPosition;
        mayBeEntry = true;
        copyLength = 0;
    }

    /** Position of the current record. */
    long position()
    {
        return position;
    }

    /** Holds the current record; the caller may change it. */
    UnsafeBuffer buffer()
    {
        return copy;
    }

    /**
     * Find the current record. Of one that is longer than a stretch, only the header is there before {@link #whole}.
     *
     * @return its offset in the {@link #buffer()}, {@link #END} or {@link #LOST}.
     */
    int record()
    {
        final long offset = position - copyPosition;
        if (0 != copyLength && offset <= copyLength - RecordLayout.HEADER_LENGTH)
        {
            final int recordLength = RecordView.check(copy, (int)offset, copyLength - (int)offset);
            if (RecordView.INVALID != recordLength)
            {
                return (int)offset;
            }
        }

        return nextStretch();
    }

    /**
     * Complete the current record.
     *
     * @param offset result of {@link #record()}.
     * @return its offset from now on, or {@link #LOST}.
     */
    int whole(final int offset, final int recordLength)
    {
        if (recordLength <= copyLength - offset)
        {
            return offset;
        }
        if (recordLength > copy.capacity())
        {
            copy.wrap(ByteBuffer.allocateDirect(BitUtil.findNextPositivePowerOfTwo(recordLength)));
        }

        return copy(recordLength) ? 0 : LOST;
    }

    /** Go to the record after the current one. */
    void pass(final int recordLength)
    {
        position = RecordLayout.nextPosition(position + recordLength, length);
    }

    private int nextStretch()
    {
        final long visiblePosition = window.getLongAcquire(length + WindowLayout.VISIBLE_OFFSET);
        if (position >= visiblePosition)
        {
            return END;
        }
        if (mayBeEntry && BatchLayout.isEntry(window, offset()))
        {
            // If the entry was overwritten, so was every position before it.
            position -= BatchLayout.distance(window, offset());
        }
        mayBeEntry = false;

        final int available = (int)Math.min(visiblePosition - position, length - offset());
        return copy(Math.min(available, STRETCH_LENGTH)) && RecordView.INVALID != RecordView.check(copy, 0, available) ?
            0 : LOST;
    }

    private boolean copy(final int stretchLength)
    {
        copy.putBytes(0, window, offset(), stretchLength);
        VarHandle.acquireFence();
        final long reservedPosition = window.getLongAcquire(length + WindowLayout.RESERVED_OFFSET);
        // A broker of version 0.2 keeps the epoch. It erases the window in ascending order.
        final boolean isErased = window.getLong(offset()) != copy.getLong(0);
        final boolean isValid = reservedPosition - position <= length && hasEpoch() && !isErased;
        copyPosition = position;
        copyLength = isValid ? stretchLength : 0;

        return isValid;
    }

    private int offset()
    {
        return (int)position & length - 1;
    }
}
