package io.perigee.journal.record;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static io.perigee.journal.record.BatchLayout.FULL_HEADER_LENGTH;
import static io.perigee.journal.record.BatchLayout.SHORT_HEADER_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * An excerpt of a batch record, as it is delivered. It has three parts:
 * <ol>
 * <li>The header, with the length of the excerpt, and the position of the record in place of the durable mark.
 * <li>As its properties, the models that its {@linkplain DeltaEntry delta entries} have before the first entry, each
 * up to the aligned end of its properties.
 * <li>As its body, neighbouring entries. Only their gaps to those models are changed, so the distance of an entry still
 * gives its position.
 * </ol>
 * The source may be overwritten during a call. The result is then undefined, but each access stays within its buffer.
 * One owner.
 */
public final class BatchExcerpt
{
    /** The entries that an excerpt may hold. */
    public enum Scope
    {
        /** Short entries, which are consecutive messages of one queue with one tag and no key. */
        SHORT,
        /** Consecutive messages of one queue. */
        QUEUE,
        /** Messages of one topic. */
        TOPIC;

        private boolean admits(final long head, final boolean isNextInQueue)
        {
            return SHORT == this ? BatchLayout.isShort(head) : isNextInQueue || TOPIC == this;
        }
    }

    private static final int MAX_MODELS = 32;

    private final int[] modelDistances = new int[MAX_MODELS];
    /** The offset of each model in the excerpt, followed by that of the first entry. */
    private final int[] modelOffsets = new int[MAX_MODELS + 1];
    private int modelCount;
    private int count;
    private int entriesLength;
    private int expandedLength;

    /** Turn the copy of a header into that of an excerpt, which has this length in all and one type for all entries. */
    private static void putHeader(
        final MutableDirectBuffer buffer, final int offset, final int length, final long recordPosition)
    {
        buffer.putInt(offset + RecordLayout.LENGTH_OFFSET, length, LITTLE_ENDIAN);
        buffer.putByte(offset + RecordLayout.TYPE_OFFSET, (byte)RecordType.BATCH);
        buffer.putLong(offset + RecordLayout.DELIVERED_POSITION_OFFSET, recordPosition, LITTLE_ENDIAN);
    }

    /**
     * Find the longest excerpt that starts at an entry.
     *
     * @param distance  of the entry from the start of the record.
     * @param maxCount  of messages.
     * @param maxLength of the whole excerpt.
     * @param credit    no message follows once the {@link #expandedLength()} has reached it.
     */
    public void measure(
        final DirectBuffer source,
        final int record,
        final int distance,
        final Scope scope,
        final long maxCount,
        final int maxLength,
        final long credit)
    {
        final int end = Math.max(0, Math.min(RecordLayout.length(source, record), source.capacity() - record));
        final byte[] base = source.byteArray();
        final long header = Words.address(source, record, end);
        int entries = 0;
        int expanded = 0;
        int entry = distance;
        int firstTopicId = 0;
        long firstQueue = 0;
        final long compared = BatchLayout.comparedBits(begin(source, record));
        while (entry <= end - SHORT_HEADER_LENGTH && entries < maxCount && expanded < credit)
        {
            final long head = Words.getLong(base, header + entry);
            final int next = entry + BatchLayout.entryLength(head);
            final int room = maxLength - modelOffsets[modelCount] - (next - distance);
            if (next > end || room < 0)
            {
                break;
            }
            final long queue = BatchLayout.offsetAndQueue(base, header, entry, head);
            final long delta = DeltaEntry.readIfDelta(base, header + entry, head);
            final int model = entry - DeltaEntry.modelGap(delta);
            if (BatchLayout.isDelta(head) && !DeltaEntry.hasRoomForModel(entry, delta))
            {
                break;
            }
            final int topicId = BatchLayout.topicId(base, header, model, head);
            if (0 == entries)
            {
                firstTopicId = topicId;
                firstQueue = queue;
            }
            if (topicId != firstTopicId || !scope.admits(head, queue == firstQueue + entries) ||
                model < distance && !tryAddModel(base, header, model, Math.min(room, distance - model)))
            {
                break;
            }
            final int eachLength = BatchLayout.expandedLength(
                base, header, head, BatchLayout.payloadLength(head) + DeltaEntry.sharedLength(delta));
            final int run = !BatchLayout.isShort(head) ? 1 : countAlike(
                base, header + entry, head, compared, Math.min(room, end - next),
                Math.min(maxCount - entries, 1 + (int)Math.min(credit - expanded - 1, Integer.MAX_VALUE) / eachLength));
            expanded += run * eachLength;
            entry += run * (next - entry);
            entries += run;
        }
        count = entries;
        entriesLength = entry - distance;
        expandedLength = expanded;
    }

    /**
     * Write an excerpt that was measured at any time before. The results of the last measurement are lost.
     *
     * @param position of the record in the log.
     * @param length   the {@link #length()} that was measured.
     * @return false if the source has no such excerpt any more.
     */
    public boolean copy(
        final DirectBuffer source,
        final int record,
        final int distance,
        final long position,
        final MutableDirectBuffer target,
        final int offset,
        final int length)
    {
        begin(source, record);
        entriesLength = length - modelOffsets[0];
        if (distance > modelOffsets[0] && RecordType.PACKED_BATCH == RecordLayout.type(source, record))
        {
            measure(source, record, distance, Scope.TOPIC, Long.MAX_VALUE, length, Long.MAX_VALUE);
        }
        if (length != length() || distance < modelOffsets[0] || entriesLength < 0 ||
            distance + entriesLength > source.capacity() - record)
        {
            return false;
        }

        target.putBytes(offset, source, record, modelOffsets[0]);
        putHeader(target, offset, length, position);
        target.putBytes(offset + modelOffsets[modelCount], source, record + distance, entriesLength);
        if (modelCount > 0)
        {
            copyModels(source, record, target, offset);
            linkModels(target.byteArray(), Words.address(target, offset, length), distance);
        }
        return true;
    }

    /** Number of messages; 0 if the first entry is out of scope, or does not fit. */
    public int count()
    {
        return count;
    }

    /** Length with the header and the models. */
    public int length()
    {
        return modelOffsets[modelCount] + entriesLength;
    }

    /** Bytes of the record from the first entry of the excerpt to the end of the last. */
    public int entriesLength()
    {
        return entriesLength;
    }

    /** Length of the messages as records of their own, which is what they take of a pull's credit. */
    public int expandedLength()
    {
        return expandedLength;
    }

    /** Start an excerpt without models. Returns the flags of the record. */
    private int begin(final DirectBuffer source, final int record)
    {
        final int flags = RecordLayout.flags(source, record);
        modelCount = 0;
        modelOffsets[0] = FIRST_ENTRY_OFFSET + SenderField.length(flags);
        return flags;
    }

    /** Count a short entry, and the next ones that differ only in their times and bodies and fit the room after it. */
    private static int countAlike(
        final byte[] base, final long entry, final long head, final long compared, final int room, final long maxCount)
    {
        final int step = BatchLayout.entryLength(head);
        final long headStep = BatchLayout.nextAlike(head, step) - head;
        int run = 1;
        while (run < maxCount && run * step <= room &&
            0 == ((head + run * headStep ^ Words.getLong(base, entry + run * step)) & compared))
        {
            run++;
        }
        return run;
    }

    private boolean tryAddModel(final byte[] base, final long header, final int model, final int room)
    {
        if (indexOf(model) < modelCount)
        {
            return true;
        }
        final int attributesLength = BatchLayout.attributesLength(BatchLayout.topicAndLengths(base, header + model));
        final int length = FULL_HEADER_LENGTH + BitUtil.align(attributesLength, RecordLayout.ALIGNMENT);
        if (MAX_MODELS == modelCount || length > room)
        {
            return false;
        }
        modelDistances[modelCount] = model;
        modelOffsets[modelCount + 1] = modelOffsets[modelCount] + length;
        modelCount++;
        return true;
    }

    /** Returns the number of models if none has this distance. */
    private int indexOf(final int model)
    {
        int index = 0;
        while (index < modelCount && model != modelDistances[index])
        {
            index++;
        }
        return index;
    }

    private void copyModels(
        final DirectBuffer source, final int record, final MutableDirectBuffer target, final int offset)
    {
        target.putShort(offset + RecordLayout.PROPERTIES_LENGTH_OFFSET,
            (short)(modelOffsets[modelCount] - modelOffsets[0]), LITTLE_ENDIAN);
        for (int i = 0; i < modelCount; i++)
        {
            target.putBytes(
                offset + modelOffsets[i], source, record + modelDistances[i], modelOffsets[i + 1] - modelOffsets[i]);
        }
    }

    /** Point the copied delta entries to the copied models. */
    private void linkModels(final byte[] base, final long excerpt, final int distance)
    {
        final int first = modelOffsets[modelCount];
        final int end = length();
        int entry = first;
        while (entry < end)
        {
            final long head = Words.getLong(base, excerpt + entry);
            final int next = entry + BatchLayout.entryLength(head);
            if (BatchLayout.isDelta(head) && next <= end)
            {
                final long delta = DeltaEntry.read(base, excerpt + entry, head);
                final int model = distance + entry - first - DeltaEntry.modelGap(delta);
                if (model < distance)
                {
                    Words.putLong(base, excerpt + entry + DeltaEntry.offset(head),
                        DeltaEntry.withModelGap(delta, entry - modelOffsets[indexOf(model)]));
                }
            }
            entry = next;
        }
    }
}
