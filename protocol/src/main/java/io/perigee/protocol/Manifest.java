package io.perigee.protocol;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The message that completes a snapshot of a service. An instance writes it, and the broker writes it again when it
 * moves the snapshot to the end of the log. Its body is little-endian: the fields in their order, {@link #FORMAT}, the
 * optional {@link Inputs}, and a CRC32C of all that.
 * <p>
 * The chunks hold the saved state, and can continue with a <i>tail</i> of records as they are delivered. A service that
 * starts from last values has them in the tail of its first snapshot, in the order of the log. Each move adds the last
 * progress message, and then the inputs that the service had applied since. A move that skips missed inputs adds all
 * intact inputs before the last damage. If the service had applied a missed input, that move repeats its progress
 * message at the gap: the later outputs up to that message count as stored, and are not compared.
 *
 * @param bookmark    after which the inputs continue.
 * @param progressEnd queue offset of the first progress message that concerns later inputs.
 * @param firstChunk  queue offset. Chunks of other snapshots can lie before the last one.
 * @param lastChunk   queue offset.
 * @param id          random; the flag of its chunks.
 * @param length      of all chunks.
 * @param crc         CRC32C of all chunks.
 * @param topicsHash  of the names of the input topics.
 * @param inputs      {@link Inputs#UNKNOWN} in a manifest of version 0.6 or older.
 */
public record Manifest(
    Mark bookmark,
    long progressEnd,
    long firstChunk,
    long lastChunk,
    int id,
    int length,
    int crc,
    int topicsHash,
    Inputs inputs)
{
    /** In the flag of its message: the service gets its inputs decompressed. Version 0.4 neither sets nor reads it. */
    public static final int DECOMPRESSES = 1;
    /** In that flag: the move could not follow the inputs, so the snapshot passes no gap, even after a skip. */
    public static final int PASSES_NO_GAP = 2;
    /** Of all chunks. */
    public static final int MAX_LENGTH = 2047 * 1024 * 1024;

    /** "PGM" and the version. */
    private static final int FORMAT = 0x50474D01;
    private static final int MIN_BODY_LENGTH = 6 * Long.BYTES + 7 * Integer.BYTES;

    /**
     * The fields of a bookmark in log order.
     *
     * @param logId       of the broker.
     * @param term        of the record at the position; 0 at the start of the log.
     * @param position    of the last message that was read.
     * @param lastTopicId the highest id of the topics that were read.
     */
    public record Mark(long logId, long term, long position, int lastTopicId)
    {
        /** Of the first message that follows. A bookmark without a term does not include the record at its position. */
        public long nextPosition()
        {
            return 0 == term ? position : position + 1;
        }
    }

    /**
     * The selected messages of an input topic. Stored as topicId i32 and the two lists, each an i32 count and i32s.
     *
     * @param topicId   at the broker.
     * @param queueIds  empty for all.
     * @param tagHashes empty for all.
     */
    public record Topic(int topicId, List<Integer> queueIds, List<Integer> tagHashes)
    {
    }

    /**
     * Stored as two i32, and the topics up to the CRC.
     *
     * @param tailLength of the last bytes of the chunks.
     * @param areWaiting whether a move has left the bookmark before an input, which retention may remove.
     * @param topics     by name, and then that of the ticks.
     */
    public record Inputs(int tailLength, boolean areWaiting, List<Topic> topics)
    {
        public static final Inputs UNKNOWN = new Inputs(0, false, List.of());
    }

    /** Safe for arbitrary input: returns null unless it is intact. */
    public static Manifest decode(final DirectBuffer buffer, final int offset, final int bodyLength)
    {
        if (bodyLength < MIN_BODY_LENGTH)
        {
            return null;
        }
        final int crcOffset = bodyLength - Integer.BYTES;
        final ByteBuffer in = ByteBuffer.allocate(bodyLength).order(LITTLE_ENDIAN);
        buffer.getBytes(offset, in.array());
        if (in.getInt(crcOffset) != crcOf(in.array(), crcOffset))
        {
            return null;
        }

        try
        {
            in.limit(crcOffset);
            final Manifest manifest = new Manifest(new Mark(in.getLong(), in.getLong(), in.getLong(), in.getInt()),
                in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getInt(), in.getInt(),
                FORMAT == in.getInt() ? getInputs(in) : null);

            return manifest.isPlausible() ? manifest : null;
        }
        catch (final BufferUnderflowException cutOff)
        {
            return null;
        }
    }

    public static int crcOf(final byte[] bytes, final int byteCount)
    {
        final CRC32C sum = new CRC32C();
        sum.update(bytes, 0, byteCount);

        return (int)sum.getValue();
    }

    public UnsafeBuffer encode()
    {
        final List<Integer> section = new ArrayList<>();
        if (!inputs.topics.isEmpty())
        {
            section.addAll(List.of(inputs.tailLength, inputs.areWaiting ? 1 : 0));
        }
        for (final Topic topic : inputs.topics)
        {
            section.addAll(List.of(topic.topicId, topic.queueIds.size()));
            section.addAll(topic.queueIds);
            section.add(topic.tagHashes.size());
            section.addAll(topic.tagHashes);
        }

        final ByteBuffer out =
            ByteBuffer.allocate(MIN_BODY_LENGTH + section.size() * Integer.BYTES).order(LITTLE_ENDIAN);
        out.putLong(bookmark.logId).putLong(bookmark.term).putLong(bookmark.position).putInt(bookmark.lastTopicId)
            .putLong(progressEnd).putLong(firstChunk).putLong(lastChunk)
            .putInt(id).putInt(length).putInt(crc).putInt(topicsHash).putInt(FORMAT);
        section.forEach(out::putInt);
        out.putInt(crcOf(out.array(), out.position()));

        return new UnsafeBuffer(out.array());
    }

    /** Of the saved state, with which the chunks start. */
    public int stateLength()
    {
        return length - inputs.tailLength;
    }

    private static Inputs getInputs(final ByteBuffer in)
    {
        if (!in.hasRemaining())
        {
            return Inputs.UNKNOWN;
        }

        final Inputs inputs = new Inputs(in.getInt(), 0 != in.getInt(), new ArrayList<>());
        while (in.hasRemaining())
        {
            inputs.topics.add(new Topic(in.getInt(), getList(in), getList(in)));
        }

        return inputs;
    }

    private static List<Integer> getList(final ByteBuffer in)
    {
        final List<Integer> values = new ArrayList<>();
        for (int i = in.getInt(); i > 0; i--)
        {
            values.add(in.getInt());
        }

        return values;
    }

    private boolean isPlausible()
    {
        return null != inputs && inputs.topics.size() <= FilterLimits.MAX_LOG_ORDER_TOPICS &&
            bookmark.logId > 0 && bookmark.term >= 0 && bookmark.position >= 0 && bookmark.lastTopicId >= 0 &&
            progressEnd >= 0 && firstChunk >= 0 && lastChunk >= firstChunk &&
            inputs.tailLength >= 0 && length > inputs.tailLength && length <= MAX_LENGTH;
    }
}
