package io.perigee.broker.replication;

import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.storage.JournalException;
import io.perigee.protocol.ErrorCode;

import java.nio.ByteBuffer;

/**
 * Hands the identity of the log and a snapshot to the shipper, one slice at a time. With last values a
 * snapshot is too long for the heap of a running broker. Part of the {@link FetchLoader}.
 */
final class SnapshotUpload
{
    private static final int SLICE_LENGTH = 512 * 1024;

    final FetchSession fetch;
    /** Null without a snapshot. */
    final ServedSnapshots.Served served;
    private final long fileLength;
    private final ByteBuffer slice;
    private long readLength;

    SnapshotUpload(final FetchSession fetch, final byte[] identity, final ServedSnapshots snapshots)
    {
        this.fetch = fetch;
        served = StoredPart.WHOLE.equals(fetch.storedPart) ? null : snapshots.acquire(fetch.storedPart);
        fileLength = null == served ? 0 : Snapshot.HEADER_LENGTH + served.header.contentLength();
        slice = ByteBuffer.allocate(identity.length + (int)Math.min(fileLength, SLICE_LENGTH)).put(identity);
        fetch.identityLength = identity.length;
        fetch.snapshotLength = Math.toIntExact(identity.length + fileLength);
        fetch.skippedLength =
            null != served && fetch.storedPart.isPartOf(served.header) ? fetch.storedPart.length() : 0;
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

    private ErrorCode readSlice()
    {
        final int skippedLength = 0 == readLength ? fetch.skippedLength : 0;
        final int length =
            skippedLength > 0 ? Snapshot.HEADER_LENGTH : (int)Math.min(slice.remaining(), fileLength - readLength);
        try
        {
            if (length > 0 && length != served.file.read(readLength, slice.limit(slice.position() + length)))
            {
                return ErrorCode.STORAGE_FAILED;
            }
        }
        catch (final JournalException unreadable)
        {
            return ErrorCode.STORAGE_FAILED;
        }
        readLength += length + skippedLength;
        fetch.snapshotSlice = slice.flip();

        return ErrorCode.OK;
    }
}
