package io.perigee.journal.upgrade;

import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.record.DurableMark;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.TwoSlotFile;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Writes a data directory of format 1 with the topic {@link #TOPIC}, for lengths and contents that the stored samples
 * do not have.
 */
public final class OldLogWriter
{
    public static final String TOPIC = "orders";
    public static final int QUEUE_COUNT = 4;
    public static final long TIME_MS = 1_790_000_000_000L;

    private static final int HEADER_LENGTH = 136;
    private static final byte[] NONE = {};

    private final StorageIo storageIo;
    private final Path directory;
    private final ByteBuffer segment;
    private final CRC32C crc32c = new CRC32C();
    private final long[] nextOffsets = new long[QUEUE_COUNT];
    private long segmentStart;
    private int crc;
    private boolean isSync = true;

    /** A message as it was written. */
    public record Message(
        long position, int queueId, long queueOffset, long bornMs, byte[] keys, byte[] properties, byte[] body)
    {
    }

    public OldLogWriter(final StorageIo storageIo, final Path directory, final int segmentLength)
    {
        this.storageIo = storageIo;
        this.directory = directory;
        segment = ByteBuffer.allocate(segmentLength).order(ByteOrder.LITTLE_ENDIAN);
        storageIo.createDirectories(directory.resolve("commitlog"), true);
        try (TwoSlotFile identity = TwoSlotFile.create(storageIo, directory.resolve("identity"), LogIdentity.MAGIC, 1))
        {
            final ByteBuffer payload = littleEndian(10).putInt(segmentLength).putInt(2).put(bytes("b0"));
            identity.write(new UnsafeBuffer(payload.array()), 0, payload.capacity());
        }
        record(RecordType.TERM, 0, littleEndian(10).putLong(TIME_MS).put(bytes("b0")).array());
        record(RecordType.TOPIC, 1, littleEndian(14).putInt(QUEUE_COUNT).putInt(6).put(bytes(TOPIC)).array());
    }

    /** End of the last record. */
    public long position()
    {
        return segmentStart + segment.position();
    }

    public Message message(
        final int queueId, final long bornMs, final byte[] keys, final byte[] properties, final byte[] body)
    {
        final int offset = begin(RecordType.MESSAGE, keys, properties, body);
        final long queueOffset = nextOffsets[queueId]++;
        // A message of a batch had its index as the sequence, without a producer id.
        segment.putLong(offset + 48, queueOffset).putLong(offset + 64, bornMs).putLong(offset + 80, queueOffset % 3)
            .putLong(offset + 88, -queueOffset).putInt(offset + 100, 1).putInt(offset + 104, queueId)
            .putInt(offset + 108, body.length);
        end(offset);
        return new Message(segmentStart + offset, queueId, queueOffset, bornMs, keys, properties, body);
    }

    /** Write the last segment and a checkpoint at the end of the log, as a clean stop does. */
    public void stop()
    {
        final long end = position();
        finish(new Checkpoint(end, 0, end, crc, 1, TIME_MS, Checkpoint.NO_TRUNCATION, true));
    }

    /** Write the last segment and this checkpoint. */
    void finish(final Checkpoint checkpoint)
    {
        writeSegment();
        storageIo.forceDirectory(directory.resolve("commitlog"));
        final CheckpointWriter writer = CheckpointWriter.open(storageIo, directory);
        writer.rewrite(checkpoint);
        writer.close();
    }

    /** The next records do not say that those before them are durable. */
    void stopForcing()
    {
        isSync = false;
    }

    void record(final int type, final int topicId, final byte[] body)
    {
        final int offset = begin(type, NONE, NONE, body);
        segment.putLong(offset + 64, TIME_MS).putInt(offset + 100, topicId);
        end(offset);
    }

    private int begin(final int type, final byte[] keys, final byte[] properties, final byte[] body)
    {
        final int length = HEADER_LENGTH + keys.length + properties.length + body.length + 7 & -8;
        if (length > segment.remaining())
        {
            if (segment.remaining() >= HEADER_LENGTH)
            {
                end(putHeader(RecordType.PADDING, segment.remaining()));
            }
            writeSegment();
        }
        final int offset = putHeader(type, length);
        segment.putInt(offset + 116, keys.length).putInt(offset + 120, properties.length)
            .putInt(offset + 124, body.length).put(keys).put(properties).put(body);
        return offset;
    }

    private int putHeader(final int type, final int length)
    {
        final int offset = segment.position();
        segment.putInt(offset, length).put(offset + 16, bytes("PGR1")).put(offset + 20, (byte)1)
            .put(offset + 21, (byte)type).putShort(offset + 22, (short)HEADER_LENGTH).putInt(offset + 28, crc)
            .putLong(offset + 32, 1).putLong(offset + 40, segmentStart + offset).putLong(offset + 56, TIME_MS)
            .position(offset + HEADER_LENGTH);
        return offset;
    }

    private void end(final int offset)
    {
        crc32c.reset();
        crc32c.update(segment.array(), offset + 16, segment.position() - offset - 16);
        crc = (int)crc32c.getValue();
        segment.putInt(offset + 4, crc).putLong(offset + 8, isSync ? DurableMark.encode(segmentStart + offset, crc) : 0)
            .position(offset + segment.getInt(offset));
    }

    private void writeSegment()
    {
        try (StorageFile file = storageIo.create(directory.resolve("commitlog/" + PositionName.of(segmentStart))))
        {
            file.write(0, segment.clear());
            file.force(0, segment.capacity());
        }
        Arrays.fill(segment.clear().array(), (byte)0);
        segmentStart += segment.capacity();
    }

    private static ByteBuffer littleEndian(final int length)
    {
        return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static byte[] bytes(final String text)
    {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
