package io.perigee.broker.replication;

import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.log.LogIdentity;
import io.perigee.protocol.SnapshotPartDecoder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * What a copy of the master's log starts from, as it arrives: the identity of the log, then a snapshot. The
 * owner takes the snapshot's content after each poll, so only the frames of one poll are in memory.
 */
final class Origin
{
    private final ExpandableArrayBuffer parts = new ExpandableArrayBuffer();
    private int partsLength;
    private int identityLength;
    private int totalLength;
    private int skippedLength;
    private long receivedLength;
    private long minPosition;

    /** Returns false if the frame is not valid. */
    boolean onPart(final SnapshotPartDecoder frame)
    {
        if (0 == receivedLength)
        {
            identityLength = frame.identityLengthBytes();
            totalLength = frame.totalLengthBytes();
            skippedLength = frame.skippedLengthBytes();
        }
        final int length = frame.bytesLength();
        if (receivedLength + skippedLength + length > totalLength || skippedLength < 0 || identityLength < 0 ||
            identityLength > totalLength)
        {
            return false;
        }

        parts.putBytes(partsLength, frame.buffer(), frame.limit() + SnapshotPartDecoder.bytesHeaderLength(), length);
        partsLength += length;
        receivedLength += length;
        minPosition = frame.minPosition();
        return true;
    }

    /** Whether the identity and the header of the snapshot have arrived. */
    boolean hasHeaders()
    {
        return receivedLength > 0 && receivedLength >= contentOffset();
    }

    boolean isComplete()
    {
        return receivedLength + skippedLength == totalLength;
    }

    /** Length of the content that the source leaves out, because the copy has it. */
    int skippedLength()
    {
        return skippedLength;
    }

    /** Start of the log when the last part was sent; not validated. */
    long minPosition()
    {
        return minPosition;
    }

    LogIdentity identity()
    {
        return LogIdentity.decode(new UnsafeBuffer(Arrays.copyOf(parts.byteArray(), identityLength)));
    }

    /** Null if the log has none. */
    Snapshot snapshot()
    {
        return identityLength == totalLength ? null : SnapshotStore.decodeHeader(
            Arrays.copyOfRange(parts.byteArray(), identityLength, contentOffset()), totalLength - identityLength);
    }

    /** The content of the snapshot that has arrived since the last call; valid until the next part. */
    ByteBuffer takeContent()
    {
        final ByteBuffer content = ByteBuffer.wrap(parts.byteArray(), contentOffset(), partsLength - contentOffset());
        partsLength = contentOffset();
        return content;
    }

    private int contentOffset()
    {
        return identityLength + Math.min(Snapshot.HEADER_LENGTH, totalLength - identityLength);
    }
}
