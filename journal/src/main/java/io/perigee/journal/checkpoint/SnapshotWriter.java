package io.perigee.journal.checkpoint;

import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Writes one snapshot, in slices, under a temporary name. There is no snapshot before {@link #complete()} has returned.
 * Every method throws {@link JournalException}; after that only {@link #abandon()} may be called.
 */
public final class SnapshotWriter
{
    private final StorageIo storageIo;
    private final Path path;
    private final Path temporaryPath;
    private final StorageFile file;
    private final ByteBuffer header = ByteBuffer.allocate(Snapshot.HEADER_LENGTH);
    private final UnsafeBuffer headerBuffer = new UnsafeBuffer(header);
    private final CRC32C crc32c = new CRC32C();
    private long contentLength;

    SnapshotWriter(
        final StorageIo storageIo,
        final Path path,
        final long position,
        final int crc,
        final long term,
        final long storeTimestampMs)
    {
        this.storageIo = storageIo;
        this.path = path;
        temporaryPath = path.resolveSibling(path.getFileName() + SnapshotStore.TEMPORARY_SUFFIX);
        storageIo.delete(temporaryPath);
        file = storageIo.create(temporaryPath);
        Snapshot.putHeader(headerBuffer, position, crc, term, storeTimestampMs);
    }

    /**
     * Write the next part of the content.
     *
     * @param slice the remaining bytes of it are written; it is advanced to its limit.
     */
    public void write(final ByteBuffer slice)
    {
        final int length = slice.remaining();
        slice.mark();
        crc32c.update(slice);
        slice.reset();
        file.write(Snapshot.HEADER_LENGTH + contentLength, slice);
        contentLength += length;
    }

    /** Length of the content so far, in bytes. */
    public long contentLength()
    {
        return contentLength;
    }

    /**
     * Check that the content so far is that of the snapshot which is copied.
     *
     * @throws JournalException of kind INVALID if it is not.
     */
    public void verify(final Snapshot original)
    {
        SnapshotStore.verifyContent(path, original, crc32c);
    }

    /** Force the content and rename the file. */
    public void complete()
    {
        Snapshot.putContent(headerBuffer, contentLength, (int)crc32c.getValue());
        crc32c.reset();
        header.limit(Snapshot.HEADER_CRC_OFFSET).position(0);
        crc32c.update(header);
        Snapshot.putHeaderCrc(headerBuffer, (int)crc32c.getValue());
        header.clear();
        file.write(0, header);
        file.force(0, Snapshot.HEADER_LENGTH + contentLength);
        file.close();
        storageIo.rename(temporaryPath, path);
        storageIo.forceDirectory(path.getParent());
    }

    /** Delete the file. */
    public void abandon()
    {
        file.close();
        storageIo.delete(temporaryPath);
    }
}
