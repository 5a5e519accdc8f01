package io.perigee.journal.replica;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The log that an old master has set aside, if there is one. Up to the promotion it equals the log of the new master,
 * so a copy takes from it the bytes that are damaged there. Waits for the disk.
 */
public final class ReplacedLog
{
    private final ByteBuffer bytes = ByteBuffer.allocate(StoragePages.PAGE_LENGTH);
    private final StorageIo storageIo;
    private final Path segments;
    private final LogIdentity master;
    /** The range that was read last; the buffer has as much of it as could be read. */
    private long startPosition;
    private long endPosition;

    public ReplacedLog(final JournalContext context, final LogIdentity master)
    {
        this.master = master;
        storageIo = context.storageIo();
        segments = LogCopy.asideDirectory(context.get(JournalContext.DIRECTORY), master.replacedLogId())
            .resolve(DirectoryLayout.COMMIT_LOG);
    }

    /** Replace the damaged bytes at which a stream stands; false if this log lacks them. Readers verify the result. */
    public boolean replace(final RecordStream damage)
    {
        if (damage.endPosition() > master.promotionPosition())
        {
            return false;
        }
        if (damage.endPosition() > endPosition)
        {
            read(damage.position());
        }

        final boolean isPresent = damage.endPosition() <= startPosition + bytes.position();
        if (isPresent)
        {
            damage.buffer()
                .putBytes(damage.offset(), bytes.array(), (int)(damage.position() - startPosition), damage.length());
        }
        return isPresent;
    }

    private void read(final long position)
    {
        final long segmentStart = position & -master.segmentLength();
        startPosition = position;
        endPosition = Math.min(position + bytes.capacity(), segmentStart + master.segmentLength());
        try (StorageFile file = storageIo.openForReading(segments.resolve(PositionName.of(segmentStart))))
        {
            file.read(position - segmentStart, bytes.clear());
        }
        catch (final JournalException ex)
        {
            // The file is missing or unreadable. The caller reports the damage that remains.
            bytes.clear();
        }
    }
}
