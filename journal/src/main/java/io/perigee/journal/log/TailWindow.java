package io.perigee.journal.log;

import io.perigee.journal.record.WindowLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.MappedRegion;
import io.perigee.journal.storage.StorageErrors;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The newest part of the log, as long as a segment, in one mapped file that is used again and again: each position lies
 * at itself modulo that length. The appender stores records here, the flusher writes them from here to the segments,
 * and only then may the appender overwrite them.
 * <pre>
 *       segments only              here and in the segments        here only         free
 *   ────────────────────────┼────────────────────────────────┼───────────────┼──────────────┼───►
 *                  reserved - length                      written          append        reserved
 * </pre>
 * A process that is killed loses nothing, as the file stays in the page cache. A power loss leaves pages of any age, so
 * recovery takes only records that continue the segments.
 * <p>
 * Other processes can read the file: see {@link WindowLayout}.
 */
public final class TailWindow implements AutoCloseable
{
    /** Written after the pages of the window, so that the window of another log is not used. */
    private static final long MAGIC = 0x574F444E49574750L;
    private static final long NO_LOG = 0;
    /** Linux caches a file in pieces of the length of its writes. A write fault takes longer in a longer piece. */
    private static final int ZEROS_LENGTH = 64 * 1024;
    private static final int RESERVATIONS = 64;
    private static final int MARGIN_DIVISOR = 8;

    private final StorageFile file;
    private final MappedRegion region;
    private final UnsafeBuffer buffer;
    private final MappedRegion headerRegion;
    private final UnsafeBuffer header;
    private final int length;
    /** Of this process, or of the last cut. */
    private volatile long startPosition;
    /** Records before it are read from the segments, because one of them is damaged here. */
    private volatile long intactPosition;
    /** The appender may write up to here. Set before it does, so that readers notice what they have lost. */
    private final AtomicLong reservedPosition = new AtomicLong();
    /** End of the records that are in the segments. The flusher writes the page there again. */
    private final AtomicLong writtenPosition = new AtomicLong();
    /** Up to here the segments are written through the page cache, for readers that are behind. */
    private final AtomicLong cachedPosition = new AtomicLong();
    /** Null if the appender waits for no reader. */
    private WindowReaders readers;
    private boolean overtakesReaders;

    /**
     * Create for a file of zeros.
     *
     * @param file          to map; closed with the window.
     * @param headerRegion  of the file; closed with the window.
     * @param length        of a segment.
     * @param startPosition end of the log; nothing before it can be read here.
     */
    private TailWindow(
        final StorageFile file, final MappedRegion headerRegion, final int length, final long startPosition)
    {
        this.file = file;
        this.headerRegion = headerRegion;
        this.length = length;
        this.startPosition = startPosition;
        region = file.map(0, length);
        buffer = region.buffer();
        header = headerRegion.buffer();
        header.putLongRelease(WindowLayout.RESERVED_OFFSET, startPosition);
        header.putLongRelease(WindowLayout.VISIBLE_OFFSET, 0);
        reservedPosition.set(startPosition);
        writtenPosition.set(startPosition);
    }

    /**
     * Open the window that a process uses or has left.
     *
     * @param storageIo to read with.
     * @param path      of the file.
     * @param length    of a segment.
     * @param identity  of the log.
     * @return the file, or null if there is none of this log.
     */
    public static StorageFile openLast(
        final StorageIo storageIo, final Path path, final int length, final LogIdentity identity)
    {
        // Records that follow a backup do not belong to its copy.
        if (null == identity || identity.isCopy() || !storageIo.exists(path))
        {
            return null;
        }
        final StorageFile file = storageIo.openForReading(path);
        final long logId = logId(file, length);
        if (0 == logId || 0 == identity.lastSharedTerm(logId))
        {
            file.close();
            return null;
        }
        return file;
    }

    /**
     * Create the window of this process. The segments hold all records.
     *
     * @param storageIo     to write with.
     * @param path          of the file; it is used again, so that a full disk prevents no start.
     * @param length        of a segment.
     * @param logId         of the log.
     * @param startPosition end of the log.
     * @return the window, all zeros.
     */
    static TailWindow create(
        final StorageIo storageIo, final Path path, final int length, final long logId, final long startPosition)
    {
        final StorageFile file = open(storageIo, path, length, logId);
        MappedRegion headerRegion = null;
        try
        {
            headerRegion = file.map(length, WindowLayout.HEADER_LENGTH);
            // Readers of the last process may still be there.
            headerRegion.buffer().putLongVolatile(WindowLayout.EPOCH_OFFSET, 0);
            fillWithZeros(file, length);
            return new TailWindow(file, headerRegion, length, startPosition);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.closeAll(headerRegion, file);
            throw ex;
        }
    }

    /** Make the window that a process has left belong to no log, durably. The file keeps its space. */
    static void disown(final StorageIo storageIo, final Path path, final int length)
    {
        if (storageIo.exists(path))
        {
            try (StorageFile file = storageIo.open(path))
            {
                writeHeader(file, length, NO_LOG);
            }
        }
    }

    /** Open the file for this log. A header must never become durable over another log's pages. */
    private static StorageFile open(final StorageIo storageIo, final Path path, final int length, final long logId)
    {
        if (storageIo.exists(path))
        {
            final StorageFile last = storageIo.open(path);
            if (logId == logId(last, length))
            {
                return last;
            }
            try (last)
            {
                if (last.lengthBytes() == (long)length + WindowLayout.HEADER_LENGTH)
                {
                    writeHeader(last, length, NO_LOG);
                    fillWithZeros(last, length);
                    last.force(0, length);
                    writeHeader(last, length, logId);
                    return storageIo.open(path);
                }
            }
            storageIo.delete(path);
            storageIo.forceDirectory(path.getParent());
        }
        final StorageFile file = storageIo.create(path);
        writeHeader(file, length, logId);
        storageIo.forceDirectory(path.getParent());
        return file;
    }

    /** This also clears the epoch, so that other processes stop reading the window. */
    private static void writeHeader(final StorageFile file, final int length, final long logId)
    {
        final ByteBuffer header = ByteBuffer.allocate(WindowLayout.HEADER_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        file.write(length, header.putLong(0, logId).putLong(Long.BYTES, logId ^ MAGIC));
        file.force(length, WindowLayout.HEADER_LENGTH);
    }

    private static void fillWithZeros(final StorageFile file, final int length)
    {
        final ByteBuffer zeros = ByteBuffer.allocateDirect(Math.min(ZEROS_LENGTH, length));
        for (long position = 0; position < length; position += zeros.capacity())
        {
            file.write(position, zeros.clear());
        }
    }

    /** Id of the log that a window belongs to, 0 if it cannot be read. */
    private static long logId(final StorageFile file, final int length)
    {
        final ByteBuffer header = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try
        {
            file.read(length, header);
        }
        catch (final JournalException ex)
        {
            if (StorageErrors.isClosed(ex))
            {
                throw ex;
            }
            return 0;
        }
        final long logId = header.getLong(0);
        return (logId ^ MAGIC) == header.getLong(Long.BYTES) ? logId : 0;
    }

    /** Copy the records in the page that the appender continues, as the flusher will write all of it. */
    void copyPage(final LogSegment segment)
    {
        final long page = StoragePages.alignDown(startPosition);
        if (page < startPosition)
        {
            segment.file().read(offset(page), newView().position(offset(page)).limit(offset(startPosition)));
        }
    }

    /** Start again at a position, and erase the records from there on durably. The segments hold all before it. */
    void restart(final long position, final long endPosition, final LogSegment segment)
    {
        startPosition = position;
        reservedPosition.set(position);
        writtenPosition.set(position);
        erase(position, endPosition);
        copyPage(segment);
        force();
    }

    /** Fill a range with zeros. */
    void erase(final long position, final long endPosition)
    {
        final int erasedLength = (int)Math.min(length, endPosition - position);
        final int lengthToEnd = Math.min(erasedLength, length - offset(position));
        buffer.setMemory(offset(position), lengthToEnd, (byte)0);
        buffer.setMemory(0, erasedLength - lengthToEnd, (byte)0);
    }

    void readers(final WindowReaders awaited)
    {
        readers = awaited;
    }

    void overtakesReaders(final boolean overtakes)
    {
        overtakesReaders = overtakes;
    }

    StorageFile file()
    {
        return file;
    }

    /** The buffer of all positions. */
    UnsafeBuffer buffer()
    {
        return buffer;
    }

    ByteBuffer newView()
    {
        return region.newView();
    }

    /** Offset of a position in the {@link #buffer()}. */
    int offset(final long position)
    {
        return (int)(position & length - 1);
    }

    /**
     * Take space for the appender. What was a length before is lost here.
     *
     * @param endPosition that is needed.
     * @param limit       that the segments are prepared up to.
     * @return position up to which the appender may write, or 0 if it must wait for the flusher or a reader.
     */
    long reserve(final long endPosition, final long limit)
    {
        final long available = Math.min(limit, StoragePages.alignDown(writtenPosition.getAcquire()) + length);
        if (endPosition > available)
        {
            return 0;
        }
        final long reserved = Math.min(available, endPosition + length / RESERVATIONS);
        if (null != readers && !overtakesReaders && !readers.mayOverwrite(startPosition, reserved - length))
        {
            return 0;
        }
        reservedPosition.setRelease(reserved);
        // A cut lowers the reservation, but does not bring back what was overwritten.
        header.putLongRelease(
            WindowLayout.RESERVED_OFFSET, Math.max(reserved, header.getLong(WindowLayout.RESERVED_OFFSET)));
        // Before anything is overwritten; the counterpart is in holds().
        VarHandle.fullFence();
        return reserved;
    }

    /** Let other processes read the window for as long as it has this epoch. */
    void share(final long epoch)
    {
        header.putLongRelease(WindowLayout.EPOCH_OFFSET, epoch);
    }

    /** Let other processes read the records before a position. */
    void show(final long position)
    {
        header.putLongRelease(WindowLayout.VISIBLE_OFFSET, position);
    }

    /** Let the appender overwrite whole pages before the end of a record. For the flusher. */
    void written(final long position)
    {
        writtenPosition.setRelease(position);
    }

    /** End of the records that are in the segments. */
    long writtenPosition()
    {
        return writtenPosition.getAcquire();
    }

    void bypass(final long endPosition)
    {
        intactPosition = endPosition;
    }

    /** A reader is behind the window: keep in memory what is written until it may have caught up. */
    void cacheForReaders()
    {
        cachedPosition.setRelease(reservedPosition.getAcquire() + length);
    }

    /** Whether a reader that is behind will read what is written now. */
    boolean isCached(final long position)
    {
        return position < cachedPosition.getAcquire();
    }

    /**
     * Whether a position is here. To be called again after reading, as the appender may have overwritten it meanwhile;
     * then it is in its segment.
     */
    boolean holds(final long position)
    {
        VarHandle.acquireFence();
        final long distance = reservedPosition.getAcquire() - position;
        return distance > 0 && distance <= length && position >= startPosition && position >= intactPosition;
    }

    /** First position that is here, and stays long enough for a reader that starts now. */
    long firstPosition()
    {
        return Math.max(
            Math.max(startPosition, intactPosition), reservedPosition.getAcquire() - length + length / MARGIN_DIVISOR);
    }

    /** End of the records that are not here, or leave soon and are in the segments. */
    long prefetchLimit()
    {
        final long leavingPosition = reservedPosition.getAcquire() - length + 3L * length / MARGIN_DIVISOR;
        return Math.max(firstPosition(), Math.min(leavingPosition, StoragePages.alignDown(writtenPosition())));
    }

    /** Bring pages of the first lap into memory, so that the appender meets no page fault. */
    void touch(final long fromPosition, final long toPosition)
    {
        final long end = Math.min(toPosition, StoragePages.alignDown(startPosition) + length);
        for (long page = fromPosition; page < end; page += StoragePages.PAGE_LENGTH)
        {
            // Changes nothing: after a cut the page may be in use.
            buffer.getAndAddInt(offset(page), 0);
        }
    }

    /** Let the next record meet no page fault: the system protects each page that it has written back. */
    void touchTail(final long position)
    {
        buffer.getAndAddInt(offset(StoragePages.alignDown(position)), 0);
        buffer.getAndAddInt(offset(StoragePages.alignDown(position) + StoragePages.PAGE_LENGTH), 0);
        header.getAndAddLong(WindowLayout.VISIBLE_OFFSET, 0);
    }

    /** Make zeros durable that replace records, so that no power loss brings these back. */
    void force()
    {
        file.force(0, length);
    }

    @Override
    public void close()
    {
        region.close();
        headerRegion.close();
        file.close();
    }
}
