package io.perigee.protocol;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The payload of a SendStep frame: its messages, then its conditions, then its inputs. Each row starts with its queue,
 * and is little-endian and a multiple of 8 bytes long.
 * <pre>
 *   message     topicId i32, queueId i32, a {@link BatchEntry}
 *   condition   topicId i32, queueId i32, expected end i64
 *   input       topicId i32, queueId i32, expected offset i64, next offset i64, generation i64, resetEpoch i32, 0 i32
 * </pre>
 */
public final class StepLayout
{
    public static final int MAX_MESSAGES = 4096;
    public static final int MAX_CONDITIONS = 1024;
    public static final int MAX_INPUTS = 1024;
    /** The epoch of a step that follows a refused one. The broker only reports whether it is stored already. */
    public static final int REFUSED_EPOCH = -1;

    /** Offset of the {@link BatchEntry} in the row of a message. */
    public static final int ENTRY_OFFSET = 8;
    /** Offset of the keys in the row of a message. */
    public static final int PAYLOAD_OFFSET = ENTRY_OFFSET + BatchEntry.HEADER_LENGTH;
    public static final int CONDITION_LENGTH = 16;
    public static final int INPUT_LENGTH = 40;

    private static final int QUEUE_ID_OFFSET = 4;
    private static final int EXPECTED_OFFSET = 8;
    private static final int NEXT_OFFSET = 16;
    private static final int GENERATION_OFFSET = 24;
    private static final int RESET_EPOCH_OFFSET = 32;

    private StepLayout()
    {
    }

    /** Length of the conditions and inputs at the end of a payload. */
    public static int trailerLength(final int conditionCount, final int inputCount)
    {
        return conditionCount * CONDITION_LENGTH + inputCount * INPUT_LENGTH;
    }

    /** Whether a step has a message or an input, and no more rows than it may. */
    public static boolean hasValidCounts(final int messageCount, final int conditionCount, final int inputCount)
    {
        return (messageCount | conditionCount | inputCount) >= 0 && 0 != (messageCount | inputCount) &&
            messageCount <= MAX_MESSAGES && conditionCount <= MAX_CONDITIONS && inputCount <= MAX_INPUTS;
    }

    /**
     * Check that the messages fill their part of a payload exactly. Safe for arbitrary bytes.
     *
     * @param length of the payload less its {@link #trailerLength}; may be negative.
     * @return {@link ErrorCode#OK}, {@link ErrorCode#FRAME_INVALID} or {@link ErrorCode#MESSAGE_TOO_LARGE}.
     */
    public static ErrorCode checkMessages(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int messageCount,
        final int maxAttributesLength)
    {
        int row = offset;
        for (int i = 0; i < messageCount; i++)
        {
            final int entryLength = BatchEntry.check(buffer, row + ENTRY_OFFSET, offset + length);
            if (BatchEntry.INVALID == entryLength)
            {
                return ErrorCode.FRAME_INVALID;
            }
            if (attributesLength(buffer, row) > maxAttributesLength)
            {
                return ErrorCode.MESSAGE_TOO_LARGE;
            }
            row += ENTRY_OFFSET + entryLength;
        }

        return offset + length == row ? ErrorCode.OK : ErrorCode.FRAME_INVALID;
    }

    /** Length of the row of a message that was checked. */
    public static int messageLength(final DirectBuffer buffer, final int row)
    {
        return ENTRY_OFFSET + BatchEntry.entryLength(BatchEntry.payloadLength(buffer, row + ENTRY_OFFSET));
    }

    /** Length of the keys and properties of a message. */
    public static int attributesLength(final DirectBuffer buffer, final int row)
    {
        final int entry = row + ENTRY_OFFSET;
        return BatchEntry.keysLength(buffer, entry) + BatchEntry.propertiesLength(buffer, entry);
    }

    public static void putQueue(final MutableDirectBuffer buffer, final int row, final int topicId, final int queueId)
    {
        buffer.putInt(row, topicId, LITTLE_ENDIAN);
        buffer.putInt(row + QUEUE_ID_OFFSET, queueId, LITTLE_ENDIAN);
    }

    /** Write the expected end of a condition, or the expected offset of an input. */
    public static void putExpected(final MutableDirectBuffer buffer, final int row, final long queueOffset)
    {
        buffer.putLong(row + EXPECTED_OFFSET, queueOffset, LITTLE_ENDIAN);
    }

    /** Write the other fields of an input. */
    public static void putInput(
        final MutableDirectBuffer buffer,
        final int row,
        final long nextOffset,
        final long generation,
        final int resetEpoch)
    {
        buffer.putLong(row + NEXT_OFFSET, nextOffset, LITTLE_ENDIAN);
        buffer.putLong(row + GENERATION_OFFSET, generation, LITTLE_ENDIAN);
        buffer.putLong(row + RESET_EPOCH_OFFSET, Integer.toUnsignedLong(resetEpoch), LITTLE_ENDIAN);
    }

    public static int topicId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row, LITTLE_ENDIAN);
    }

    public static int queueId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row + QUEUE_ID_OFFSET, LITTLE_ENDIAN);
    }

    /** The expected end of a condition, or the expected offset of an input: -1 if the group is to have none. */
    public static long expected(final DirectBuffer buffer, final int row)
    {
        return buffer.getLong(row + EXPECTED_OFFSET, LITTLE_ENDIAN);
    }

    public static long nextOffset(final DirectBuffer buffer, final int row)
    {
        return buffer.getLong(row + NEXT_OFFSET, LITTLE_ENDIAN);
    }

    /** Of the lease, or of the membership if the group has no leases. */
    public static long generation(final DirectBuffer buffer, final int row)
    {
        return buffer.getLong(row + GENERATION_OFFSET, LITTLE_ENDIAN);
    }

    public static int resetEpoch(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row + RESET_EPOCH_OFFSET, LITTLE_ENDIAN);
    }
}
