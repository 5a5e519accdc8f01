package io.perigee.journal.log;

import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StoragePages;

import java.nio.ByteBuffer;

/**
 * Ends the log at a position: fills the rest with zeros and forces it. After a crash in the middle old records with
 * durable marks are left between zeros; so the checkpoint names the truncation first
 * ({@link Checkpoint#truncatePosition()}), and the next start completes it.
 */
final class LogTruncation
{
    private static final int SLICE_LENGTH = 64 * StoragePages.PAGE_LENGTH;

    private final ByteBuffer content = ByteBuffer.allocateDirect(SLICE_LENGTH);
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(StoragePages.PAGE_LENGTH);

    /**
     * Fill a range of the log with zeros, and force it. Pages that are zero already are not written.
     *
     * @param files    of the log, in order.
     * @param position new end of the log.
     */
    void truncate(final LogSegment[] files, final long position, final long endPosition)
    {
        for (final LogSegment segment : files)
        {
            if (segment.endPosition() > position && segment.startPosition() < endPosition)
            {
                truncate(segment.fileForWriting(), Math.max(0, position - segment.startPosition()),
                    Math.min(segment.file().lengthBytes(), endPosition - segment.startPosition()));
            }
        }
    }

    private void truncate(final StorageFile file, final long from, final long length)
    {
        long begin = from;
        while (begin < length)
        {
            final long end = Math.min(length, StoragePages.alignDown(begin) + SLICE_LENGTH);
            content.clear().limit((int)(end - begin));
            final boolean isReadable = read(file, begin);
            while (content.hasRemaining())
            {
                final long pageEnd = Math.min(end, StoragePages.alignDown(begin) + StoragePages.PAGE_LENGTH);
                final int pageLength = (int)(pageEnd - begin);
                if (!isZero(pageLength) || !isReadable)
                {
                    zeros.clear().limit(pageLength);
                    file.write(begin, zeros);
                }
                begin = pageEnd;
            }
        }

        if (from < length)
        {
            file.force(from, length - from);
        }
    }

    /** Read into the content, for {@link #isZero(int)}; false if the device cannot read all of it. */
    private boolean read(final StorageFile file, final long begin)
    {
        try
        {
            file.read(begin, content);
            content.flip();
            return true;
        }
        catch (final JournalException ignore)
        {
            // Then all of it is written.
            content.position(0);
            return false;
        }
    }

    private boolean isZero(final int length)
    {
        boolean isZero = true;
        for (int i = 0; i < length; i++)
        {
            isZero &= 0 == content.get();
        }
        return isZero;
    }
}
