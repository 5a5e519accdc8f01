package io.perigee.journal.record;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static io.perigee.journal.record.BatchLayout.FULL_HEADER_LENGTH;
import static io.perigee.journal.record.BatchLayout.SHORT_HEADER_LENGTH;

/**
 * An entry of a {@linkplain RecordType#PACKED_BATCH packed batch record} that has the topic, tag hash and user flag of
 * an earlier full entry, its model, and the start and end of the model's properties. After the first 8 bytes of the
 * {@linkplain BatchLayout entry}, or 16 if it has a queue, it has these fields, the delta:
 * <pre>
 *    0  modelGap      u16  bytes from the model to this entry
 *    2  keysLength    u8
 *    3  prefixLength  u8   of the properties that are shared
 *    4  middleLength  u8   of the properties that are stored here
 *    5  suffixLength  u8   of the properties that are shared
 *    6  keys, middle, body, then zeros
 * </pre>
 * Entries are given by their {@linkplain Words#address addresses}, and must lie within the buffer.
 */
final class DeltaEntry
{
    /** Length of the fields. */
    static final int LENGTH = 6;
    /** Highest value of each length. */
    static final int MAX_PART_LENGTH = 0xFF;

    private static final int KEYS_SHIFT = 16;
    private static final int PREFIX_SHIFT = 24;
    private static final int MIDDLE_SHIFT = 32;
    private static final int SUFFIX_SHIFT = 40;

    private DeltaEntry()
    {
    }

    static long of(final int modelGap, final int keysLength, final int prefix, final int middle, final int suffix)
    {
        return modelGap | (long)keysLength << KEYS_SHIFT | (long)prefix << PREFIX_SHIFT |
            (long)middle << MIDDLE_SHIFT | (long)suffix << SUFFIX_SHIFT;
    }

    /** Offset of the delta in its entry. */
    static int offset(final long head)
    {
        return BatchLayout.hasQueue(head) ? SHORT_HEADER_LENGTH + Long.BYTES : SHORT_HEADER_LENGTH;
    }

    static long read(final byte[] base, final long entry, final long head)
    {
        return Words.getLong(base, entry + offset(head));
    }

    /** Returns 0 for an entry of another form, which is thus its own model and shares nothing. */
    static long readIfDelta(final byte[] base, final long entry, final long head)
    {
        return BatchLayout.isDelta(head) ? read(base, entry, head) : 0;
    }

    static int modelGap(final long delta)
    {
        return (char)delta;
    }

    static int keysLength(final long delta)
    {
        return (int)(delta >>> KEYS_SHIFT) & MAX_PART_LENGTH;
    }

    static int prefixLength(final long delta)
    {
        return (int)(delta >>> PREFIX_SHIFT) & MAX_PART_LENGTH;
    }

    static int middleLength(final long delta)
    {
        return (int)(delta >>> MIDDLE_SHIFT) & MAX_PART_LENGTH;
    }

    static int suffixLength(final long delta)
    {
        return (int)(delta >>> SUFFIX_SHIFT) & MAX_PART_LENGTH;
    }

    /** Bytes of the properties that only the model stores. */
    static int sharedLength(final long delta)
    {
        return prefixLength(delta) + suffixLength(delta);
    }

    static int propertiesLength(final long delta)
    {
        return sharedLength(delta) + middleLength(delta);
    }

    static long withModelGap(final long delta, final int modelGap)
    {
        return delta - modelGap(delta) | (char)modelGap;
    }

    /** Whether the header of the model lies between that of the record and the entry at this distance. */
    static boolean hasRoomForModel(final int distance, final long delta)
    {
        return modelGap(delta) >= FULL_HEADER_LENGTH && modelGap(delta) <= distance - FIRST_ENTRY_OFFSET;
    }

    /**
     * Whether the parts of an entry lie within it, and within a full entry before it. Safe for arbitrary bytes.
     *
     * @param distance of the entry from the start of the record or excerpt.
     */
    static boolean isReadable(
        final byte[] base, final long entry, final int distance, final long head, final long delta)
    {
        final int gap = modelGap(delta);

        return hasRoomForModel(distance, delta) && 0 == gap % RecordLayout.ALIGNMENT &&
            keysLength(delta) + middleLength(delta) <= BatchLayout.payloadLength(head) &&
            BatchLayout.isFull(Words.getLong(base, entry - gap)) &&
            fitsModel(delta, BatchLayout.topicAndLengths(base, entry - gap));
    }

    /** Whether an entry of a stored record is readable, and its model has its own distance. */
    static boolean isValid(final byte[] base, final long entry, final int distance, final long head, final long delta)
    {
        return isReadable(base, entry, distance, head, delta) &&
            BatchLayout.isFullAt(Words.getLong(base, entry - modelGap(delta)), distance - modelGap(delta));
    }

    /**
     * Write the keys and properties of an entry that was {@linkplain #isReadable readable}.
     *
     * @return false if its model has been overwritten since, and no longer has the shared parts.
     */
    static boolean copyAttributes(
        final byte[] from, final long entry, final long head, final long delta, final byte[] to, final long target)
    {
        final long model = entry - modelGap(delta);
        final long lengths = BatchLayout.topicAndLengths(from, model);
        if (!fitsModel(delta, lengths))
        {
            return false;
        }

        final long own = entry + offset(head) + LENGTH;
        final long shared = model + FULL_HEADER_LENGTH + BatchLayout.keysLength(lengths);
        final int keys = keysLength(delta);
        final int prefix = prefixLength(delta);
        final int middle = middleLength(delta);
        final int suffix = suffixLength(delta);
        Words.copyFew(from, own, to, target, keys);
        Words.copyFew(from, shared, to, target + keys, prefix);
        Words.copyFew(from, own + keys, to, target + keys + prefix, middle);
        Words.copyFew(
            from, shared + BatchLayout.propertiesLength(lengths) - suffix, to, target + keys + prefix + middle, suffix);
        return true;
    }

    /** The same with the body. */
    static boolean copyPayload(
        final byte[] from, final long entry, final long head, final long delta, final byte[] to, final long target)
    {
        final int ownLength = keysLength(delta) + middleLength(delta);
        Words.copy(from, entry + offset(head) + LENGTH + ownLength, to, target + ownLength + sharedLength(delta),
            BatchLayout.payloadLength(head) - ownLength);

        return copyAttributes(from, entry, head, delta, to, target);
    }

    /** Whether an entry of the same form, so many bytes after this one, shares as much with the same model. */
    static boolean areAlike(final byte[] base, final long entry, final long head, final int step)
    {
        final long delta = read(base, entry, head);
        final long other = read(base, entry + step, head);

        return modelGap(delta) + step == modelGap(other) && sharedLength(delta) == sharedLength(other);
    }

    private static boolean fitsModel(final long delta, final long lengths)
    {
        return sharedLength(delta) <= BatchLayout.propertiesLength(lengths) &&
            FULL_HEADER_LENGTH + BatchLayout.attributesLength(lengths) <= modelGap(delta);
    }
}
