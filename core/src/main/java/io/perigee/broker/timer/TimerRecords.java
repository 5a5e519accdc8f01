package io.perigee.broker.timer;

import io.perigee.broker.append.RecordFields;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.SenderField;

import static io.perigee.journal.record.RecordTimes.US_PER_MS;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The fields of the records of timers. Times are those of the {@link TimerClock}.
 * <pre>
 *                TIMER                        TIMER_COPY             MESSAGE that delivers
 *   queueOffset  due time                     due time               queue offset
 *   bornDelayMs  delay, unsigned              0                      due time less that of the cursor
 *   producerId   of the producer, or 0        position of the source -1
 *   sequence     of the producer; of a retry  order                  complement of the order
 *                the position that has failed
 *
 *   a recall     TIMER or TIMER_COPY with the topic id 0; tagHash and userFlag are the order of its message, i64;
 *                 a negative born time is the negated id of the only topic whose message it may recall;
 *                 a reconsume count of -1 marks a surplus one, which does not lower the number of waiting messages
 *   a remnant    TIMER_COPY of a recalled message, without its payload and with a reconsume count of -1;
 *                bornDelayMs and producerId are higher by the length that it has dropped
 *   TIMER_MARK   topicId: of a message that is dropped, or 0. Body: due time i64 and order i64 of the cursor,
 *                moved position i64, time i64, offset of the clock i64, dropped recalls i64, dropped bytes i64
 * </pre>
 */
public final class TimerRecords
{
    /** Topic id of a recall. */
    static final int RECALLS = 0;
    /** Of a recall that is not limited to a topic. */
    static final int ANY_TOPIC = 0;
    static final int RECALL_LENGTH = RecordLayout.maxRecordLength(0);

    static final int CURSOR_DUE = 0;
    static final int CURSOR_ORDER = 1;
    static final int MOVED_POSITION = 2;
    static final int TIME = 3;
    static final int CLOCK_OFFSET = 4;
    static final int DROPPED_RECALLS = 5;
    static final int DROPPED_LENGTH = 6;
    static final int MARK_LENGTH = 7 * Long.BYTES;

    private TimerRecords()
    {
    }

    static boolean isTimer(final int type)
    {
        return RecordType.TIMER == type || RecordType.TIMER_COPY == type;
    }

    static boolean isDelivery(final RecordView record)
    {
        return RecordType.MESSAGE == record.type() && TimerTable.PRODUCER_ID == record.producerId() &&
            record.producerSequence() < 0;
    }

    /** Read the key of a timer or of its copy. */
    static TimerKey key(final RecordView timer, final long position, final TimerKey target)
    {
        if (RECALLS == timer.topicId())
        {
            final long order = timer.buffer().getLong(timer.offset() + RecordLayout.TAG_HASH_OFFSET, LITTLE_ENDIAN);
            return target.set(timer.queueOffset(), order, ~position);
        }
        return target.set(
            timer.queueOffset(), RecordType.TIMER == timer.type() ? position : timer.producerSequence(), position);
    }

    static RecordFields timer(final RecordFields fields, final long dueMs, final long timeMs)
    {
        fields.type = RecordType.TIMER;
        fields.queueOffset = dueMs;
        fields.bornDelayMs = dueMs - timeMs;
        return fields;
    }

    /** Make a timer the recall of the message with an order, if that has a topic or for {@link #ANY_TOPIC}. */
    static void recall(final RecordFields timer, final long order, final int topicId)
    {
        timer.topicId = RECALLS;
        timer.tagHash = order;
        timer.userFlag = (int)(order >>> Integer.SIZE);
        timer.bornTimestampUs = ANY_TOPIC == topicId ? Math.max(0, timer.bornTimestampUs) : -topicId * US_PER_MS;
        timer.sender = SenderField.NONE;
    }

    /** Mark a recall whose message may be recalled or deleted already. */
    static void surplus(final RecordFields recall, final boolean isSurplus)
    {
        recall.reconsumeCount = isSurplus ? -1 : 0;
    }

    static boolean isSurplus(final RecordView recall)
    {
        return recall.reconsumeCount() < 0;
    }

    /** The only topic whose message a recall may end, or {@link #ANY_TOPIC}. */
    static int recalledTopicId(final RecordView recall)
    {
        return (int)Math.max(ANY_TOPIC, -recall.bornTimestampMs());
    }

    /** Make the copy of a timer replace the record that ends at a position. */
    static RecordFields copy(final RecordFields fields, final long order, final long sourceEndPosition)
    {
        fields.type = RecordType.TIMER_COPY;
        fields.producerId = sourceEndPosition - fields.recordLength();
        fields.producerSequence = order;
        return fields;
    }

    static long sourceEndPosition(final RecordView copy)
    {
        return copy.producerId() + copy.length();
    }

    /** Make the copy of a recalled message a remnant, before {@link #copy}. */
    static void remnant(final RecordFields fields)
    {
        final int length = fields.recordLength();
        fields.dropPayload();
        fields.bornDelayMs = length - fields.recordLength();
        fields.reconsumeCount = -1;
    }

    static boolean isRemnant(final RecordView timer)
    {
        return RECALLS != timer.topicId() && timer.reconsumeCount() < 0;
    }

    /** By how much a copy is shorter than its source. */
    static long droppedLength(final RecordView copy)
    {
        return delayMs(copy);
    }

    /** Make a message the delivery of a timer, which moves the cursor to its key. */
    static RecordFields delivery(final RecordFields message, final TimerKey key, final TimerKey cursor)
    {
        message.bornDelayMs = key.dueMs - cursor.dueMs;
        message.producerId = TimerTable.PRODUCER_ID;
        message.producerSequence = ~key.order;
        return message;
    }

    static long deliveredOrder(final RecordView delivery)
    {
        return ~delivery.producerSequence();
    }

    /** Position of the message that a retry is a copy of. */
    static long failedPosition(final RecordView retry)
    {
        return retry.producerSequence();
    }

    /** The time in the place of the born delay. */
    static long delayMs(final RecordView record)
    {
        return Integer.toUnsignedLong(
            record.buffer().getInt(record.offset() + RecordLayout.BORN_DELAY_OFFSET, LITTLE_ENDIAN));
    }

    static long field(final RecordView mark, final int index)
    {
        return mark.buffer().getLong(mark.bodyOffset() + index * Long.BYTES, LITTLE_ENDIAN);
    }
}
