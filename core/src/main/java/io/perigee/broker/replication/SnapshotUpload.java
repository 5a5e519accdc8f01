package io.perigee.broker.replication;

import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;

import java.nio.ByteBuffer;

/**
 * Hands the identity of the log and the newest snapshot to the shipper, one slice at a time. With last values a
 * snapshot is too long for the heap of a running broker. Part of the {@link FetchLoader}.
 */
final class SnapshotUpload implements AutoCloseable
{
    private static final int SLICE_LENGTH = 512 * 1024;

    final FetchSession fetch;
    /** Null without a snapshot. */
    private final StorageFile file;
    private final long fileLength;
    private final ByteBuffer slice;
    private long readLength;

    SnapshotUpload(final FetchSession fetch, final byte[] identity, final SnapshotStore snapshots)
    {
        this.fetch = fetch;
        file = openNewest(snapshots);
        fileLength = null == file ? 0 : file.lengthBytes();
        slice = ByteBuffer.allocate(identity.length + (int)Math.min(fileLength, SLICE_LENGTH)).put(identity);
        fetch.identityLength = identity.length;
        fetch.snapshotLength = Math.toIntExact(identity.length + fileLength);
        fetch.status = readSlice();
    }

    /** Read the next slice if the shipper has sent the last one; returns 1 if so. */
    int doWork()
    {
        if (null != fetch.snapshotSlice || readLength == fileLength || ErrorCode.OK != fetch.status)
        {
            return 0;
        }
        slice.clear();
        fetch.status = readSlice();

        return 1;
    }

    @Override
    public void close()
    {
        CloseHelper.close(file);
    }

    private ErrorCode readSlice()
    {
        final int length = (int)Math.min(slice.remaining(), fileLength - readLength);
        try
        {
            if (length > 0 && length != file.read(readLength, slice.limit(slice.position() + length)))
            {
                return ErrorCode.STORAGE_FAILED;
            }
        }
        catch (final JournalException unreadable)
        {
            return ErrorCode.STORAGE_FAILED;
        }
        readLength += length;
        fetch.snapshotSlice = slice.flip();

        return ErrorCode.OK;
    }

    private static StorageFile openNewest(final SnapshotStore snapshots)
    {
        final long[] positions = snapshots.positions();
        StorageFile newest = null;
        for (int i = positions.length - 1; i >= 0 && null == newest; i--)
        {
            newest = snapshots.tryOpen(positions[i]);
        }

        return newest;
    }
}
