package io.perigee.protocol;

import org.agrona.DirectBuffer;

import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Validates a frame before it is decoded. The generated codecs do not check lengths; for a valid frame they never read
 * outside it.
 * <p>
 * Frames and blocks of newer peers may be longer, because new fields are appended. Only lengths are checked, not
 * values. The build generates {@code FrameTable} from the schema, with the layout of each frame.
 * <pre>
 *  header (8) | block | groups: size (4) | entries: block | texts ... | texts: length (2) | bytes: length (4)
 * </pre>
 */
public final class FrameGuard
{
    /** The longest text that any field may hold, in UTF-8 bytes. */
    public static final int MAX_TEXT_LENGTH_BYTES = 1024;
    /** Result for a frame with invalid lengths. */
    public static final int INVALID = -2002;
    /** Result for a frame of a version that this build cannot read. */
    public static final int UNSUPPORTED = -2003;

    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int GROUP_HEADER_LENGTH = GroupSizeEncodingDecoder.ENCODED_LENGTH;
    private static final int TEXT_HEADER_LENGTH = 2;
    private static final int BYTES_HEADER_LENGTH = 4;
    private static final int UNSIGNED_SHORT = 0xFFFF;
    private static final int SCHEMA_SHIFT = 32;
    private static final int TEMPLATE_SHIFT = 16;
    private static final int VERSION_SHIFT = 48;
    private static final int FIRST_VERSION = 1;
    private static final int TEMPLATE_LIMIT = 160;
    private static final int NONE = -1;
    private static final int VERSION_COUNT = MessageHeaderDecoder.SCHEMA_VERSION + 1;

    /** Lengths of the fixed blocks by version and template: blocks grow at their end. */
    private static final int[][] BLOCK_LENGTHS = new int[VERSION_COUNT][TEMPLATE_LIMIT];
    /** The same for the blocks of the entries of groups. */
    private static final int[][] GROUP_BLOCK_LENGTHS = new int[VERSION_COUNT][TEMPLATE_LIMIT];
    private static final int[] GROUP_TEXTS = new int[TEMPLATE_LIMIT];
    private static final int[][] TEXTS = new int[VERSION_COUNT][TEMPLATE_LIMIT];
    private static final boolean[] HAS_BYTES = new boolean[TEMPLATE_LIMIT];

    static
    {
        for (int version = 0; version < VERSION_COUNT; version++)
        {
            Arrays.fill(BLOCK_LENGTHS[version], NONE);
            Arrays.fill(GROUP_BLOCK_LENGTHS[version], NONE);
        }

        FrameTable.fill();
    }

    private FrameGuard()
    {
    }

    /**
     * Check one frame.
     *
     * @param buffer that holds the frame.
     * @param offset where it begins.
     * @param length of it in bytes.
     * @return its template id, which is positive, or {@link #INVALID} or {@link #UNSUPPORTED}: the negative status
     * of the {@link ErrorCode} to answer with.
     */
    public static int check(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < HEADER_LENGTH)
        {
            return INVALID;
        }

        final long header = buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
        final int version = (int)(header >>> VERSION_SHIFT);
        final int templateId = (int)(header >>> TEMPLATE_SHIFT) & UNSIGNED_SHORT;
        if (MessageHeaderDecoder.SCHEMA_ID != ((int)(header >>> SCHEMA_SHIFT) & UNSIGNED_SHORT))
        {
            return INVALID;
        }

        if (version < FIRST_VERSION)
        {
            return UNSUPPORTED;
        }

        final int knownVersion = Math.min(version, MessageHeaderDecoder.SCHEMA_VERSION);
        final int[] blockLengths = BLOCK_LENGTHS[knownVersion];
        if (templateId >= TEMPLATE_LIMIT || NONE == blockLengths[templateId])
        {
            return version > MessageHeaderDecoder.SCHEMA_VERSION ? UNSUPPORTED : INVALID;
        }

        final int blockLength = (int)header & UNSIGNED_SHORT;
        final int position = HEADER_LENGTH + blockLength;
        if (blockLength < blockLengths[templateId] || position > length)
        {
            return INVALID;
        }

        return checkRest(buffer, offset, length, knownVersion, templateId, position) ? templateId : INVALID;
    }

    /** Least length of the fixed block of a frame in a version of the schema. */
    static int leastBlockLength(final int version, final int templateId)
    {
        return BLOCK_LENGTHS[version][templateId];
    }

    private static boolean checkRest(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int version,
        final int templateId,
        final int start)
    {
        if (HAS_BYTES[templateId])
        {
            return start + BYTES_HEADER_LENGTH <= length &&
                bytesLength(buffer, offset + start) <= length - start - BYTES_HEADER_LENGTH;
        }

        int position = start;
        final int groupBlockLength = GROUP_BLOCK_LENGTHS[version][templateId];
        if (NONE != groupBlockLength)
        {
            position = skipGroup(buffer, offset, length, position, groupBlockLength, GROUP_TEXTS[templateId]);
        }

        return NONE != skipTexts(buffer, offset, length, position, TEXTS[version][templateId]);
    }

    /** An unsigned length, which an int cannot hold. */
    private static long bytesLength(final DirectBuffer buffer, final int index)
    {
        return buffer.getInt(index, ByteOrder.LITTLE_ENDIAN) & 0xFFFF_FFFFL;
    }

    private static int skipGroup(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int start,
        final int leastBlockLength,
        final int textCount)
    {
        if (start + GROUP_HEADER_LENGTH > length)
        {
            return NONE;
        }

        final int blockLength = buffer.getShort(offset + start, ByteOrder.LITTLE_ENDIAN) & UNSIGNED_SHORT;
        final int count = buffer.getShort(offset + start + Short.BYTES, ByteOrder.LITTLE_ENDIAN) & UNSIGNED_SHORT;
        if (blockLength < leastBlockLength)
        {
            return NONE;
        }

        int position = start + GROUP_HEADER_LENGTH;
        if (0 == textCount)
        {
            final long end = position + (long)blockLength * count;
            return end <= length ? (int)end : NONE;
        }

        for (int i = 0; i < count && NONE != position; i++)
        {
            position += blockLength;
            position = skipTexts(buffer, offset, length, position, textCount);
        }

        return position;
    }

    private static int skipTexts(
        final DirectBuffer buffer, final int offset, final int length, final int start, final int count)
    {
        int position = start;
        for (int i = 0; i < count; i++)
        {
            if (NONE == position || position + TEXT_HEADER_LENGTH > length)
            {
                return NONE;
            }

            final int textLength = buffer.getShort(offset + position, ByteOrder.LITTLE_ENDIAN) & UNSIGNED_SHORT;
            position += TEXT_HEADER_LENGTH + textLength;
            if (textLength > MAX_TEXT_LENGTH_BYTES || position > length)
            {
                return NONE;
            }
        }

        return position;
    }

    static void block(final int templateId, final int versionLimit, final int length)
    {
        blockLength(BLOCK_LENGTHS, versionLimit, templateId, length);
    }

    static void groupBlock(final int templateId, final int versionLimit, final int length)
    {
        blockLength(GROUP_BLOCK_LENGTHS, versionLimit, templateId, length);
    }

    static void groupText(final int templateId)
    {
        GROUP_TEXTS[templateId]++;
    }

    static void text(final int templateId, final int firstVersion)
    {
        for (int version = firstVersion; version < VERSION_COUNT; version++)
        {
            TEXTS[version][templateId]++;
        }
    }

    static void bytes(final int templateId)
    {
        HAS_BYTES[templateId] = true;
    }

    /** Set the length for all versions below a limit. */
    private static void blockLength(
        final int[][] lengths, final int versionLimit, final int templateId, final int blockLength)
    {
        for (int version = 0; version < Math.min(versionLimit, VERSION_COUNT); version++)
        {
            lengths[version][templateId] = blockLength;
        }
    }
}
