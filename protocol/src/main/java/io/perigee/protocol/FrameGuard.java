package io.perigee.protocol;

import org.agrona.DirectBuffer;

import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Validates a frame before it is decoded. The generated codecs do not check lengths; for a valid frame they never read
 * outside it.
 * <p>
 * Only the header and the lengths are checked, not values. The build generates {@code FrameTable} from the schema, with
 * the layout of each frame.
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
    /** Result for a frame of another protocol. */
    public static final int UNSUPPORTED = -2003;

    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int GROUP_HEADER_LENGTH = GroupSizeEncodingDecoder.ENCODED_LENGTH;
    private static final int TEXT_HEADER_LENGTH = 2;
    private static final int BYTES_HEADER_LENGTH = 4;
    private static final int UNSIGNED_SHORT = 0xFFFF;
    private static final int SCHEMA_SHIFT = 32;
    private static final int TEMPLATE_SHIFT = 16;
    private static final int VERSION_SHIFT = 48;
    private static final int TEMPLATE_LIMIT = 200;
    private static final int NONE = -1;

    /** Lengths of the fixed blocks by template. */
    private static final int[] BLOCK_LENGTHS = new int[TEMPLATE_LIMIT];
    /** The same for the blocks of the entries of groups. */
    private static final int[] GROUP_BLOCK_LENGTHS = new int[TEMPLATE_LIMIT];
    private static final int[] GROUP_TEXTS = new int[TEMPLATE_LIMIT];
    private static final int[] TEXTS = new int[TEMPLATE_LIMIT];
    private static final boolean[] HAS_BYTES = new boolean[TEMPLATE_LIMIT];

    static
    {
        Arrays.fill(BLOCK_LENGTHS, NONE);
        Arrays.fill(GROUP_BLOCK_LENGTHS, NONE);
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
        if (MessageHeaderDecoder.SCHEMA_ID != ((int)(header >>> SCHEMA_SHIFT) & UNSIGNED_SHORT))
        {
            return INVALID;
        }

        return MessageHeaderDecoder.SCHEMA_VERSION == header >>> VERSION_SHIFT ?
            checkLayout(buffer, offset, length, (int)header) : UNSUPPORTED;
    }

    /** Whether an {@link #UNSUPPORTED} frame can be read as a frame of this protocol with a template. */
    public static boolean hasLayoutOf(
        final int templateId, final DirectBuffer buffer, final int offset, final int length)
    {
        return templateId == checkLayout(buffer, offset, length, buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN));
    }

    private static int checkLayout(
        final DirectBuffer buffer, final int offset, final int length, final int blockAndTemplate)
    {
        final int templateId = blockAndTemplate >>> TEMPLATE_SHIFT;
        final int blockLength = blockAndTemplate & UNSIGNED_SHORT;
        final int position = HEADER_LENGTH + blockLength;

        return templateId < TEMPLATE_LIMIT && BLOCK_LENGTHS[templateId] == blockLength && position <= length &&
            checkRest(buffer, offset, length, templateId, position) ? templateId : INVALID;
    }

    private static boolean checkRest(
        final DirectBuffer buffer, final int offset, final int length, final int templateId, final int start)
    {
        if (HAS_BYTES[templateId])
        {
            return start + BYTES_HEADER_LENGTH <= length &&
                bytesLength(buffer, offset + start) <= length - start - BYTES_HEADER_LENGTH;
        }

        final int position =
            NONE == GROUP_BLOCK_LENGTHS[templateId] ? start : skipGroup(buffer, offset, length, start, templateId);

        return NONE != skipTexts(buffer, offset, length, position, TEXTS[templateId]);
    }

    /** An unsigned length, which an int cannot hold. */
    private static long bytesLength(final DirectBuffer buffer, final int index)
    {
        return buffer.getInt(index, ByteOrder.LITTLE_ENDIAN) & 0xFFFF_FFFFL;
    }

    private static int skipGroup(
        final DirectBuffer buffer, final int offset, final int length, final int start, final int templateId)
    {
        if (start + GROUP_HEADER_LENGTH > length)
        {
            return NONE;
        }

        final int blockLength = buffer.getShort(offset + start, ByteOrder.LITTLE_ENDIAN) & UNSIGNED_SHORT;
        final int count = buffer.getShort(offset + start + Short.BYTES, ByteOrder.LITTLE_ENDIAN) & UNSIGNED_SHORT;
        if (blockLength != GROUP_BLOCK_LENGTHS[templateId])
        {
            return NONE;
        }

        final int textCount = GROUP_TEXTS[templateId];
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

    /** @param groupBlockLength -1 for a frame without a group. */
    static void layout(
        final int templateId,
        final int blockLength,
        final int groupBlockLength,
        final int groupTextCount,
        final int textCount,
        final boolean hasBytes)
    {
        BLOCK_LENGTHS[templateId] = blockLength;
        GROUP_BLOCK_LENGTHS[templateId] = groupBlockLength;
        GROUP_TEXTS[templateId] = groupTextCount;
        TEXTS[templateId] = textCount;
        HAS_BYTES[templateId] = hasBytes;
    }
}
