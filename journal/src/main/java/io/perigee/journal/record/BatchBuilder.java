package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;

/**
 * Turns messages of one queue into the entries of a batch record, each in its shortest form. The record's header must
 * have the tag hash and user flag of the first message. The lengths depend on the messages alone, so a sender can
 * compute where each one is stored. One owner.
 */
public final class BatchBuilder
{
    /** Longest entries of a record together, before they are packed. */
    public static final int MAX_LENGTH = BatchLayout.MAX_LENGTH - FIRST_ENTRY_OFFSET;

    private final UnsafeBuffer entries = new UnsafeBuffer(new byte[MAX_LENGTH]);
    private final BatchPacker packer = new BatchPacker();
    private int senderLength;
    private int topicId;
    private int queueId;
    private long queueOffset;
    private long firstTagAndFlag;
    private int count;
    private int length;
    private int packedLength;

    /** Start a record whose first message has this place. */
    public void begin(final SenderField sender, final int newTopicId, final int newQueueId, final long firstQueueOffset)
    {
        senderLength = sender.length();
        topicId = newTopicId;
        queueId = newQueueId;
        queueOffset = firstQueueOffset;
        count = 0;
        length = 0;
    }

    /**
     * Copy the next message.
     *
     * @param offset        of its keys, which properties and body follow.
     * @param payloadLength of those three together.
     * @return false if the record has no room for it.
     */
    public boolean add(
        final int tagHash,
        final int userFlag,
        final int keysLength,
        final int propertiesLength,
        final DirectBuffer source,
        final int offset,
        final int payloadLength)
    {
        final long tagAndFlag = Words.pair(tagHash, userFlag);
        firstTagAndFlag = 0 == count ? tagAndFlag : firstTagAndFlag;
        final boolean isFull = keysLength + propertiesLength > 0 || tagAndFlag != firstTagAndFlag;
        final int entryLength = BatchLayout.entryLength(isFull, payloadLength);
        if (entryLength > MAX_LENGTH - senderLength - length)
        {
            return false;
        }

        final int keys = BatchLayout.putEntry(
            entries, length, FIRST_ENTRY_OFFSET + senderLength + length, count, isFull, payloadLength, 0);
        if (isFull)
        {
            BatchLayout.putQueue(entries, length, queueId, queueOffset + count);
            BatchLayout.putFields(entries, length, topicId, tagHash, userFlag, keysLength, propertiesLength);
        }
        entries.putBytes(keys, source, offset, payloadLength);
        length += entryLength;
        count++;

        return true;
    }

    /** Pack the entries after the last message, and return their length. The methods below may follow. */
    public int pack()
    {
        packedLength = packer.plan(entries, 0, length, topicId, queueId);
        return packedLength;
    }

    /** The type of the record. */
    public int type()
    {
        return packedLength < length ? RecordType.PACKED_BATCH : RecordType.BATCH;
    }

    /** Bytes from the entry of a message, counted from 0, to the next one. */
    public int entryLength(final int index)
    {
        return packer.entryLength(index);
    }

    public void write(final MutableDirectBuffer target, final int offset)
    {
        packer.write(target, offset);
    }
}
