package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.Bookmark;
import io.perigee.client.PerigeeException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The message that completes a snapshot. Its body has the fields in their order, {@link #FORMAT}, and a CRC32C of all
 * that, little-endian.
 *
 * @param bookmark    after which the inputs continue.
 * @param progressEnd queue offset of the first progress message that concerns later inputs.
 * @param firstChunk  queue offset. Chunks of other snapshots can lie before the last one.
 * @param lastChunk   queue offset.
 * @param id          random; the flag of its chunks.
 * @param length      of all chunks.
 * @param crc         CRC32C of all chunks.
 * @param topicsHash  of the names of the input topics.
 */
record Manifest(
    Bookmark bookmark, long progressEnd, long firstChunk, long lastChunk, int id, int length, int crc, int topicsHash)
{
    /** In the flag of its message: the service gets its inputs decompressed. Version 0.4 neither sets nor reads it. */
    static final int DECOMPRESSES = 1;

    /** "PGM" and the version. */
    private static final int FORMAT = 0x50474D01;
    private static final int LENGTH = Bookmark.LENGTH + 3 * Long.BYTES + 6 * Integer.BYTES;
    private static final int CRC_OFFSET = LENGTH - Integer.BYTES;

    /** Safe for arbitrary input: returns null unless it is intact. */
    static Manifest decode(final DirectBuffer buffer, final int offset, final int bodyLength)
    {
        if (LENGTH != bodyLength)
        {
            return null;
        }
        final ByteBuffer in = ByteBuffer.allocate(LENGTH).order(LITTLE_ENDIAN).position(Bookmark.LENGTH);
        buffer.getBytes(offset, in.array());
        if (in.getInt(CRC_OFFSET) != crcOf(in.array(), CRC_OFFSET))
        {
            return null;
        }

        try
        {
            final Manifest manifest = new Manifest(Bookmark.decode(buffer, offset),
                in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getInt(), in.getInt());
            return FORMAT == in.getInt() && manifest.isPlausible() ? manifest : null;
        }
        catch (final PerigeeException invalidBookmark)
        {
            return null;
        }
    }

    static int crcOf(final byte[] bytes, final int byteCount)
    {
        final CRC32C sum = new CRC32C();
        sum.update(bytes, 0, byteCount);
        return (int)sum.getValue();
    }

    UnsafeBuffer encode()
    {
        final ByteBuffer out = ByteBuffer.allocate(LENGTH).order(LITTLE_ENDIAN).position(Bookmark.LENGTH);
        final UnsafeBuffer body = new UnsafeBuffer(out.array());
        bookmark.encode(body, 0);
        out.putLong(progressEnd).putLong(firstChunk).putLong(lastChunk)
            .putInt(id).putInt(length).putInt(crc).putInt(topicsHash).putInt(FORMAT)
            .putInt(crcOf(out.array(), CRC_OFFSET));
        return body;
    }

    private boolean isPlausible()
    {
        return progressEnd >= 0 && firstChunk >= 0 && lastChunk >= firstChunk &&
            length > 0 && length <= SavedState.MAX_LENGTH;
    }
}
