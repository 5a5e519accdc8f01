package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.UnsafeApi;

/**
 * Writes the header of a record in stores of eight bytes, after one check of its bounds instead of one for each field:
 * a message's header is a third of what its append costs. The checksum reads eight bytes at a time, soon after they
 * were written; from one store the processor hands them on, for two it has to wait, so neighbours of four bytes are
 * written together. Little-endian hosts only.
 * <p>
 * Each record needs all fields, and the {@link #extension} only if {@link #needsExtension} returns true. A message also
 * needs its {@link #stamp}. One owner.
 */
public final class RecordHeaderEncoder
{
    private static final int TYPE_SHIFT = Byte.SIZE * (RecordLayout.TYPE_OFFSET - RecordLayout.MAGIC_OFFSET);
    private static final int FLAGS_SHIFT = Byte.SIZE * (RecordLayout.FLAGS_OFFSET - RecordLayout.MAGIC_OFFSET);
    private static final int QUEUE_ID_SHIFT =
        Byte.SIZE * (RecordLayout.QUEUE_ID_OFFSET - RecordLayout.STORE_TIMESTAMP_OFFSET);

    private byte[] base;
    private long origin;
    private long lastOffset;
    private long address;
    private long link;

    /**
     * Write to another buffer from now on.
     *
     * @param buffer that records are written to.
     */
    public void wrap(final DirectBuffer buffer)
    {
        base = buffer.byteArray();
        origin = buffer.addressOffset();
        lastOffset = buffer.capacity() - RecordLayout.HEADER_LENGTH;
        address = 0;
    }

    /**
     * Go to a header. The appender's.
     *
     * @param offset       of the record in the buffer, 8-byte aligned.
     * @param unusedLength bytes after the body, 0 to 7.
     * @param prevCrc      of the record before.
     * @throws IndexOutOfBoundsException if the buffer has no room for a header there.
     */
    public void moveTo(final int offset, final int unusedLength, final int prevCrc)
    {
        if (offset < 0 || offset > lastOffset)
        {
            throw new IndexOutOfBoundsException("no room for a header at offset " + offset);
        }
        address = origin + offset;
        link = RecordLayout.MAGIC | (long)unusedLength << FLAGS_SHIFT | (long)prevCrc << Integer.SIZE;
    }

    /**
     * Whether a record needs an extension, which is part of its claimed length.
     *
     * @param producerId       0 if the producer has none.
     * @param producerSequence 0 without a producer id.
     * @param producerEpoch    0 without a producer id.
     * @param reconsumeCount   how often the message was given back.
     * @param bornField        see {@link RecordTimes}.
     * @return true if one of them has no place in the header.
     */
    public static boolean needsExtension(
        final long producerId,
        final long producerSequence,
        final int producerEpoch,
        final int reconsumeCount,
        final long bornField)
    {
        return 0 != (producerId | producerSequence | producerEpoch | reconsumeCount) || (int)bornField != bornField;
    }

    /**
     * Type; with it what never changes from record to record, and the link to the record before.
     *
     * @param type one of the constants of {@link RecordType}.
     * @return this.
     */
    public RecordHeaderEncoder type(final int type)
    {
        return putLong(RecordLayout.MAGIC_OFFSET, link | (long)type << TYPE_SHIFT);
    }

    /**
     * Term and topic.
     *
     * @param term    that the record is appended in.
     * @param topicId of the message.
     * @return this.
     */
    public RecordHeaderEncoder termAndTopic(final long term, final int topicId)
    {
        return putPair(RecordLayout.TERM_OFFSET, (int)term, topicId);
    }

    /**
     * Number of the message in its queue.
     *
     * @param queueOffset counted from 0.
     * @return this.
     */
    public RecordHeaderEncoder queueOffset(final long queueOffset)
    {
        return putLong(RecordLayout.QUEUE_OFFSET_OFFSET, queueOffset);
    }

    /**
     * Store time and queue.
     *
     * @param storeTimestampMs since 1970.
     * @param queueId          within the topic.
     * @return this.
     */
    public RecordHeaderEncoder storeTimestampAndQueue(final long storeTimestampMs, final int queueId)
    {
        return putLong(RecordLayout.STORE_TIMESTAMP_OFFSET,
            storeTimestampMs & RecordLayout.STORE_TIMESTAMP_MASK | (long)queueId << QUEUE_ID_SHIFT);
    }

    /**
     * Hash of the tag, and the user's flag.
     *
     * @param tagHash  0 without a tag.
     * @param userFlag any.
     * @return this.
     */
    public RecordHeaderEncoder tagHashAndUserFlag(final long tagHash, final int userFlag)
    {
        return putPair(RecordLayout.TAG_HASH_OFFSET, (int)tagHash, userFlag);
    }

    /**
     * Born time, and the lengths of the parts before the body, which takes the rest of the claimed length.
     *
     * @param bornField        see {@link RecordTimes}; of no use with an extension.
     * @param keysLength       in bytes.
     * @param propertiesLength in bytes.
     * @return this.
     */
    public RecordHeaderEncoder bornDelayAndLengths(
        final long bornField, final int keysLength, final int propertiesLength)
    {
        return putPair(RecordLayout.BORN_DELAY_OFFSET, (int)bornField, keysLength | propertiesLength << Short.SIZE);
    }

    /** Mark the record as part of a batch that continues with the next one, after the type. */
    public void continueBatch()
    {
        putFlag(RecordLayout.BATCH_FLAG);
    }

    /**
     * Write the extension, after the type.
     *
     * @param producerId       of the producer.
     * @param producerSequence of the message.
     * @param producerEpoch    of the producer.
     * @param reconsumeCount   how often the message was given back.
     * @param bornField        see {@link RecordTimes}.
     * @return this.
     */
    public RecordHeaderEncoder extension(
        final long producerId,
        final long producerSequence,
        final int producerEpoch,
        final int reconsumeCount,
        final long bornField)
    {
        putFlag(RecordLayout.EXTENSION_FLAG);
        putLong(RecordLayout.PRODUCER_ID_OFFSET, producerId);
        putLong(RecordLayout.PRODUCER_SEQUENCE_OFFSET, producerSequence);
        putPair(RecordLayout.PRODUCER_EPOCH_OFFSET, producerEpoch, reconsumeCount);
        return putLong(RecordLayout.BORN_TIMESTAMP_OFFSET, bornField);
    }

    /** Mark the times as microseconds, and write the sender, whose length is part of the claim. It is the last call. */
    public void stamp(final SenderField sender)
    {
        if (0 != sender.flags())
        {
            final int flags = (int)(getLong(RecordLayout.MAGIC_OFFSET) >>> FLAGS_SHIFT) & RecordLayout.EXTENSION_FLAG;
            sender.write(base, address + RecordLayout.headerLength(flags));
        }
        putFlag(RecordLayout.FINE_FLAG | sender.flags());
    }

    /**
     * Length of keys and properties together. They are taken from eight bytes, as they were written: right after that,
     * two of them could not be read yet.
     *
     * @return length in bytes.
     */
    public int attributesLength()
    {
        final int lengths = (int)(getLong(RecordLayout.BORN_DELAY_OFFSET) >>> Integer.SIZE);
        return (lengths & RecordLayout.U16_MAX) + (lengths >>> Short.SIZE);
    }

    /**
     * Let readers see the record, with release. The appender's.
     *
     * @param length      of the record in bytes.
     * @param crc         of the record.
     * @param durableMark of this node.
     */
    public void publish(final int length, final int crc, final long durableMark)
    {
        putLong(RecordLayout.DURABLE_MARK_OFFSET, durableMark);
        UnsafeApi.putLongRelease(base, address, length | (long)crc << Integer.SIZE);
    }

    private long getLong(final int fieldOffset)
    {
        return Words.getLong(base, address + fieldOffset);
    }

    private void putFlag(final int flag)
    {
        putLong(RecordLayout.MAGIC_OFFSET, getLong(RecordLayout.MAGIC_OFFSET) | (long)flag << FLAGS_SHIFT);
    }

    private RecordHeaderEncoder putPair(final int fieldOffset, final int first, final int second)
    {
        return putLong(fieldOffset, Words.pair(first, second));
    }

    private RecordHeaderEncoder putLong(final int fieldOffset, final long value)
    {
        Words.putLong(base, address + fieldOffset, value);
        return this;
    }
}
