package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.shared.WindowCopies;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.WindowLayout;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Walks the visible records of a broker's mapped tail window. The broker may overwrite them at any moment, so the
 * reader copies a stretch, checks as {@link WindowLayout} describes, and shows only the copy. It shares such
 * {@link WindowCopies} with the other readers of its thread.
 * <p>
 * Another program may truncate the file. A read then yields any value, and the JVM throws an {@link InternalError} some
 * time later. The epoch is at the end of the file, so every series of reads ends with {@link #hasEpoch()}, which
 * collects that error. The records are then lost.
 */
final class WindowReader
{
    /** No further record is visible. */
    static final int END = -1;
    /** The next record is no longer in the window. */
    static final int LOST = -2;

    private static final int PAGE_LENGTH = 4096;
    /** A burst of up to this length meets no page fault. */
    private static final int TOUCHED_LENGTH = 256 * 1024;

    private final UnsafeBuffer window;
    private final int length;
    private final long epoch;
    private final WindowCopies copies;
    /** For the results of {@link #whole}. Off the heap, like the copies. */
    private final UnsafeBuffer own = new UnsafeBuffer(ByteBuffer.allocateDirect(BatchLayout.MAX_LENGTH));
    /** Lies over the copy, or over the reader's own memory. */
    private final UnsafeBuffer shown = new UnsafeBuffer(own);
    private boolean showsCopy;
    /** Null before the first record. */
    private WindowCopies.Copy copy;
    /** The length of the copy when this reader last checked it. Another thread may have extended it since. */
    private int copyLength;
    private long position;
    private long touchedPosition;
    private boolean mayBeEntry;
    private boolean isClosed;
    private boolean hasFault;

    /**
     * @param window with its header.
     * @param length of the window without its header, a power of two.
     * @param copies of all readers of this window.
     */
    WindowReader(final UnsafeBuffer window, final int length, final long epoch, final WindowCopies copies)
    {
        this.window = window;
        this.length = length;
        this.epoch = epoch;
        this.copies = copies;
        copies.addReader();
    }

    /** Whether the window is that of the broker which has named the epoch. */
    boolean hasEpoch()
    {
        try
        {
            if (!hasFault && epoch == window.getLongAcquire(length + WindowLayout.EPOCH_OFFSET))
            {
                return true;
            }
            throwPendingFault();
        }
        catch (final InternalError ignore)
        {
            onFault();
        }

        return false;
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

    /** The end of the visible records; 0 if they are lost. */
    long visiblePosition()
    {
        try
        {
            final long visiblePosition = window.getLongAcquire(length + WindowLayout.VISIBLE_OFFSET);
            return hasEpoch() ? visiblePosition : 0;
        }
        catch (final InternalError ignore)
        {
            onFault();
            return 0;
        }
    }

    /** Whether a reader that starts at a position has time before the broker overwrites its records. */
    boolean isNearEnd(final long start)
    {
        return visiblePosition() - start <= length / 2;
    }

    /** Holds the current record. Other readers see the same bytes, except after {@link #whole}. */
    UnsafeBuffer buffer()
    {
        return shown;
    }

    /**
     * Find the current record. Of one that is longer than a batch record, only the header need be there.
     *
     * @return its offset in the {@link #buffer()}, {@link #END} or {@link #LOST}.
     */
    int record()
    {
        if (0 != copyLength)
        {
            final long offset = position - copy.position();
            if (offset <= copyLength - RecordLayout.HEADER_LENGTH &&
                RecordView.INVALID != RecordView.check(copy.buffer(), (int)offset, copyLength - (int)offset))
            {
                return show((int)offset);
            }
        }

        try
        {
            return nextStretch();
        }
        catch (final InternalError ignore)
        {
            return onFault();
        }
    }

    /**
     * Copy the current record to memory that no other reader sees. The caller and its handler may change it there.
     *
     * @param offset result of {@link #record()}.
     * @return its offset in the {@link #buffer()} from now on, or {@link #LOST}.
     */
    int whole(final int offset, final int recordLength)
    {
        if (recordLength > own.capacity())
        {
            own.wrap(ByteBuffer.allocateDirect(BitUtil.findNextPositivePowerOfTwo(recordLength)));
        }
        shown.wrap(own);
        showsCopy = false;
        if (recordLength <= copyLength - offset)
        {
            own.putBytes(0, copy.buffer(), offset, recordLength);
            return 0;
        }

        try
        {
            own.putBytes(0, window, offset(), recordLength);
            return isIntact() ? 0 : LOST;
        }
        catch (final InternalError ignore)
        {
            return onFault();
        }
    }

    /** Go to the record after the current one. */
    void pass(final int recordLength)
    {
        position = RecordLayout.nextPosition(position + recordLength, length);
    }

    /** Give up the reader's share of the copies. All records are lost from now on. */
    void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            copies.removeReader(copy);
            copy = null;
            copyLength = 0;
        }
    }

    private int nextStretch()
    {
        if (isClosed || hasFault)
        {
            return LOST;
        }
        final long visiblePosition = window.getLongAcquire(length + WindowLayout.VISIBLE_OFFSET);
        if (position >= visiblePosition)
        {
            touchAhead();
            return hasEpoch() ? END : LOST;
        }
        if (mayBeEntry && BatchLayout.isEntry(window, offset()))
        {
            // If the entry was overwritten, so was every position before it.
            position -= BatchLayout.distance(window, offset());
        }
        mayBeEntry = false;
        if (!hasEpoch())
        {
            // A pending fault must not interrupt the exchange, as other readers share the copies.
            return LOST;
        }

        final WindowCopies.Copy next = copies.exchange(copy, epoch, position);
        if (next != copy)
        {
            copy = next;
            showsCopy = false;
        }
        final int available = (int)Math.min(visiblePosition - position, length - offset());
        final int record = (int)(position - copy.position());
        return extendCopy(record, available) &&
            RecordView.INVALID != RecordView.check(copy.buffer(), record, available) ? show(record) : LOST;
    }

    /** Add the visible bytes that no reader of this thread has copied yet, as far as they fit. */
    private boolean extendCopy(final int record, final int available)
    {
        final UnsafeBuffer buffer = copy.buffer();
        final int start = copy.length();
        final int end = Math.max(start, record + Math.min(available, buffer.capacity() - record));
        if (end > start)
        {
            buffer.putBytes(start, window, offset() + start - record, end - start);
        }
        final boolean isValid = isIntact();
        if (isValid)
        {
            copy.extendTo(end);
        }
        copyLength = isValid ? end : 0;

        return isValid;
    }

    /** Whether all that was read from the position on is valid. */
    private boolean isIntact()
    {
        VarHandle.acquireFence();
        final long reservedPosition = window.getLongAcquire(length + WindowLayout.RESERVED_OFFSET);
        return hasEpoch() && reservedPosition - position <= length;
    }

    private int onFault()
    {
        hasFault = true;
        return LOST;
    }

    /** The JVM throws only after a call into its runtime. Every compiler makes one for an array of such dimensions. */
    private void throwPendingFault()
    {
        Objects.requireNonNull(new byte[length & 1][0]);
    }

    private int show(final int record)
    {
        if (!showsCopy)
        {
            shown.wrap(copy.buffer());
            showsCopy = true;
        }
        return record;
    }

    /** The first read of a page is a fault. A reader that waits takes those of the next pages, one in each poll. */
    private void touchAhead()
    {
        if (touchedPosition - position < TOUCHED_LENGTH)
        {
            touchedPosition = Math.max(touchedPosition, position) + PAGE_LENGTH;
            window.getByteVolatile((int)touchedPosition & length - 1);
        }
    }

    private int offset()
    {
        return (int)position & length - 1;
    }
}
