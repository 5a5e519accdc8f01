package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.Arrays;

import static io.perigee.journal.record.BatchLayout.DELTA_FLAG;
import static io.perigee.journal.record.BatchLayout.FULL_HEADER_LENGTH;
import static io.perigee.journal.record.BatchLayout.QUEUE_FLAG;
import static io.perigee.journal.record.BatchLayout.QUEUE_OFFSET;
import static io.perigee.journal.record.BatchLayout.SHORT_HEADER_LENGTH;
import static io.perigee.journal.record.BatchLayout.TAG_OFFSET;
import static io.perigee.journal.record.DeltaEntry.MAX_PART_LENGTH;

/**
 * Turns the entries of a batch record into those of a {@linkplain RecordType#PACKED_BATCH packed} one: a message with
 * properties becomes a {@link DeltaEntry} if an earlier one has its topic, tag hash and user flag. One owner.
 */
public final class BatchPacker
{
    private static final int MAX_COUNT = BatchLayout.MAX_LENGTH / SHORT_HEADER_LENGTH;
    private static final int SLOT_BITS = 6;
    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;
    private static final long NO_DELTA = 0;

    /** Of each packed entry. */
    private final long[] heads = new long[MAX_COUNT];
    private final long[] deltas = new long[MAX_COUNT];
    /** Address of the last model for each hash of topic, tag hash and user flag. */
    private final long[] models = new long[1 << SLOT_BITS];
    /** Its distance in the packed record; 0 if there is no model. */
    private final char[] modelDistances = new char[1 << SLOT_BITS];
    private byte[] base;
    private long start;
    private int count;
    private int packedLength;

    /**
     * Decide the form of each entry.
     *
     * @param source  with valid short and full entries, unchanged until they are written.
     * @param topicId of the record's header.
     * @param queueId of the record's header.
     * @return length of the packed entries; the given length if none becomes a delta entry.
     */
    public int plan(final DirectBuffer source, final int offset, final int length, final int topicId, final int queueId)
    {
        base = source.byteArray();
        start = Words.address(source, offset, length);
        Arrays.fill(modelDistances, (char)0);
        boolean isOneQueue = true;
        final int first = BatchLayout.distance(Words.getLong(base, start));
        int distance = first;
        int index = 0;
        for (long entry = start; entry < start + length; index++)
        {
            final long head = Words.getLong(base, entry);
            int form = 0;
            long delta = NO_DELTA;
            if (BatchLayout.isFull(head))
            {
                isOneQueue &= topicId == (int)BatchLayout.topicAndLengths(base, entry) &&
                    queueId == BatchLayout.queueId(Words.getLong(base, entry + QUEUE_OFFSET));
                delta = findDelta(entry, distance);
                form = NO_DELTA == delta ? QUEUE_FLAG : isOneQueue ? DELTA_FLAG : DELTA_FLAG | QUEUE_FLAG;
            }
            deltas[index] = delta;
            heads[index] = BatchLayout.head(distance, form, index,
                BatchLayout.payloadLength(head) - DeltaEntry.sharedLength(delta), BatchLayout.bornOffset(head));
            distance += BatchLayout.entryLength(heads[index]);
            entry += BatchLayout.entryLength(head);
        }
        count = index;
        packedLength = distance - first;

        return packedLength;
    }

    /** Length of an entry that was planned last. */
    int entryLength(final int index)
    {
        return BatchLayout.entryLength(heads[index]);
    }

    /** Write the entries that were planned last. */
    public void write(final MutableDirectBuffer target, final int offset)
    {
        final byte[] from = base;
        final byte[] to = target.byteArray();
        long copy = Words.address(target, offset, packedLength);
        long entry = start;
        for (int i = 0; i < count; i++)
        {
            final long head = heads[i];
            if (BatchLayout.isDelta(head))
            {
                writeDelta(from, entry, head, deltas[i], to, copy);
            }
            else
            {
                Words.copy(from, entry, to, copy, BatchLayout.entryLength(head));
            }
            Words.putLong(to, copy, head);
            copy += BatchLayout.entryLength(head);
            entry += BatchLayout.entryLength(Words.getLong(from, entry));
        }
    }

    /** A full entry with properties that has no delta becomes a model. */
    private long findDelta(final long entry, final int distance)
    {
        final long fields = BatchLayout.topicAndLengths(base, entry);
        if (0 == BatchLayout.propertiesLength(fields))
        {
            return NO_DELTA;
        }

        final long tagAndFlag = Words.getLong(base, entry + TAG_OFFSET);
        final int slot = (int)((tagAndFlag + (fields << Integer.SIZE)) * GOLDEN_RATIO >>> Long.SIZE - SLOT_BITS);
        final long model = models[slot];
        final boolean hasModel = 0 != modelDistances[slot] && tagAndFlag == Words.getLong(base, model + TAG_OFFSET) &&
            (int)fields == (int)BatchLayout.topicAndLengths(base, model);
        final long delta = hasModel ? compare(entry, fields, model, distance - modelDistances[slot]) : NO_DELTA;
        if (NO_DELTA == delta)
        {
            models[slot] = entry;
            modelDistances[slot] = (char)distance;
        }
        return delta;
    }

    private long compare(final long entry, final long fields, final long model, final int modelGap)
    {
        final long modelFields = BatchLayout.topicAndLengths(base, model);
        final int keysLength = BatchLayout.keysLength(fields);
        final int length = BatchLayout.propertiesLength(fields);
        final int modelLength = BatchLayout.propertiesLength(modelFields);
        final long own = entry + FULL_HEADER_LENGTH + keysLength;
        final long other = model + FULL_HEADER_LENGTH + BatchLayout.keysLength(modelFields);
        final int common = Math.min(length, modelLength);
        final int prefix = equalPrefix(own, other, Math.min(common, MAX_PART_LENGTH));
        final int suffix = equalSuffix(own + length, other + modelLength, Math.min(common - prefix, MAX_PART_LENGTH));
        final int middle = length - prefix - suffix;

        return Math.max(keysLength, middle) > MAX_PART_LENGTH ?
            NO_DELTA : DeltaEntry.of(modelGap, keysLength, prefix, middle, suffix);
    }

    /** The last word ends at the limit, so it may start in the header of the entry, but never passes its end. */
    private int equalPrefix(final long left, final long right, final int limit)
    {
        for (int i = 0; i < limit; i += Long.BYTES)
        {
            final int word = Math.min(i, limit - Long.BYTES);
            final long difference =
                (Words.getLong(base, left + word) ^ Words.getLong(base, right + word)) >>> Byte.SIZE * (i - word);
            if (0 != difference)
            {
                return i + Long.numberOfTrailingZeros(difference) / Byte.SIZE;
            }
        }
        return limit;
    }

    private int equalSuffix(final long leftEnd, final long rightEnd, final int limit)
    {
        for (int i = 0; i < limit; i += Long.BYTES)
        {
            final long difference =
                Words.getLong(base, leftEnd - i - Long.BYTES) ^ Words.getLong(base, rightEnd - i - Long.BYTES);
            if (0 != difference)
            {
                return Math.min(limit, i + Long.numberOfLeadingZeros(difference) / Byte.SIZE);
            }
        }
        return limit;
    }

    private static void writeDelta(
        final byte[] from, final long entry, final long head, final long delta, final byte[] to, final long copy)
    {
        Words.putLong(to, copy + BatchLayout.entryLength(head) - Long.BYTES, 0L);
        if (BatchLayout.hasQueue(head))
        {
            Words.putLong(to, copy + QUEUE_OFFSET, Words.getLong(from, entry + QUEUE_OFFSET));
        }
        Words.putLong(to, copy + DeltaEntry.offset(head), delta);

        final int keys = DeltaEntry.keysLength(delta);
        final int middle = DeltaEntry.middleLength(delta);
        final long payload = copy + BatchLayout.headerLength(head);
        final long properties = entry + FULL_HEADER_LENGTH + keys;
        Words.copyFew(from, entry + FULL_HEADER_LENGTH, to, payload, keys);
        Words.copyFew(from, properties + DeltaEntry.prefixLength(delta), to, payload + keys, middle);
        Words.copy(from, properties + DeltaEntry.propertiesLength(delta), to, payload + keys + middle,
            BatchLayout.payloadLength(head) - keys - middle);
    }
}
