package io.perigee.protocol;

/**
 * The kinds of MessageQuery that find records which no pull can fetch by an offset. The parts of their RecordsReply
 * frames join to rows, little-endian:
 * <pre>
 *    0  dueTimestampMs  i64  of a delayed message, by the broker's wall clock; otherwise 0
 *    8  bodyLength      i32  as stored; a list has only the start of a long body
 *   12  zero            i32
 *   16  the record, as it is delivered
 * </pre>
 */
public final class RecordSearch
{
    /** The last value of one key. */
    public static final int LAST_VALUE = 6;
    /** The last values whose keys contain a text, in the order of their keys. */
    public static final int LAST_VALUES = 7;
    /** The waiting delayed messages whose keys contain a text, in the order of their delivery. */
    public static final int DELAYED = 8;
    /** The whole last values from an offset of a queue on, by queue and offset. Removed queues are included. */
    public static final int QUEUE_VALUES = 9;

    public static final int MAX_ROWS = 100;
    /** Of the text that a list is searched for, in bytes. */
    public static final int MAX_TEXT_LENGTH = Long.SIZE;
    /** In the place of the next due time, if the search has reached the last delayed message. */
    public static final long COMPLETE = -1;

    public static final int BODY_LENGTH_OFFSET = 8;
    public static final int RECORD_OFFSET = 16;

    private RecordSearch()
    {
    }

    public static boolean isKind(final int kind)
    {
        return kind >= LAST_VALUE && kind <= QUEUE_VALUES;
    }
}
