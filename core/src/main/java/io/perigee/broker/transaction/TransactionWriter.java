package io.perigee.broker.transaction;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.TransactionOutcome;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Reads half messages, and appends the records that end or move them. Methods return the end of the record,
 * {@link #LOADING}, or a negative result of the {@link RecordWriter}. Part of the sequencer.
 */
final class TransactionWriter
{
    /** The half message is being read from the disk. */
    static final int LOADING = RecordWriter.TOO_OLD - 1;

    private static final int DAMAGED = LOADING - 1;
    private static final String TOPIC_PROPERTY = "REAL_TOPIC";

    private final RecordView half = new RecordView();
    private final UnsafeBuffer added = new UnsafeBuffer(new byte[RecordView.MAX_ORIGIN_LENGTH]);
    private final RecordWriter writer;
    private final LogAppender log;
    private final TransactionTable table;
    private final TopicTable topics;
    private final HalfMessageLoader loader;
    private final LogReader reader;
    private final TransactionCounters counters;
    private final int maxPayloadLength;

    /**
     * @param maxPayloadLength of a record.
     */
    TransactionWriter(
        final RecordWriter writer,
        final TransactionTable table,
        final TopicTable topics,
        final HalfMessageLoader loader,
        final LogReader reader,
        final TransactionCounters counters,
        final int maxPayloadLength)
    {
        this.writer = writer;
        this.log = writer.appender();
        this.table = table;
        this.topics = topics;
        this.loader = loader;
        this.reader = reader;
        this.counters = counters;
        this.maxPayloadLength = maxPayloadLength;
    }

    long commit(final Transaction open, final long nowMs)
    {
        return copy(open, topics.byId(open.topicId).queueForWaiting(open.queueId), TransactionOutcome.COMMITTED, nowMs);
    }

    long rollBack(final Transaction open)
    {
        return end(open, TransactionOutcome.ROLLED_BACK);
    }

    /** Append the message to another queue than its own, with the name of its topic. */
    long giveUp(final Transaction open, final TopicQueue queue, final long nowMs)
    {
        return copy(open, queue, TransactionOutcome.GIVEN_UP, nowMs);
    }

    /** Append the half message again, so that the segment of its record can be deleted. */
    long move(final Transaction open, final long nowMs)
    {
        return copy(open, null, TransactionOutcome.NONE, nowMs);
    }

    /**
     * Fill a buffer with a part of the record of a half message. The first part has the record's position.
     *
     * @return 0; or as the other methods, if the record is not in memory or is damaged.
     */
    long read(final Transaction open, final int offset, final MutableDirectBuffer part, final long nowMs)
    {
        int result = 0 == offset ? verify(open, nowMs) : isInMemory(open, nowMs) ? 0 : LOADING;
        if (0 == result && !reader.copy(open.position + offset, part.capacity(), part, 0))
        {
            result = LOADING;
        }
        reader.release();
        if (0 == result && 0 == offset)
        {
            part.putLong(RecordLayout.DELIVERED_POSITION_OFFSET, open.position, LITTLE_ENDIAN);
        }

        return DAMAGED == result ? end(open, TransactionOutcome.LOST) : result;
    }

    /** Whether a half message can be read without the disk; if not, it is loaded. */
    boolean isInMemory(final Transaction open, final long nowMs)
    {
        return reader.isInWindow(open.position) || loader.isLoaded(open, nowMs);
    }

    /** Returns 0 with the record in {@link #half}. Damage counts only once the loader has reported it. */
    private int verify(final Transaction open, final long nowMs)
    {
        if (!isInMemory(open, nowMs))
        {
            return LOADING;
        }
        if (reader.verifiedAt(open.position) <= 0)
        {
            return loader.isLoaded(open, nowMs) ? DAMAGED : LOADING;
        }
        half.wrap(reader.buffer(), reader.offset());

        return 0;
    }

    /**
     * @param queue that gets the message; null to keep it a half message.
     */
    private long copy(
        final Transaction open, final TopicQueue queue, final TransactionOutcome outcome, final long nowMs)
    {
        final int read = writer.hasRoomForWaiting(open.lengthBytes) ? verify(open, nowMs) : RecordWriter.STORAGE_FULL;
        final long end = 0 == read ? append(open, queue, outcome) : read;
        reader.release();
        if (end < 0)
        {
            return DAMAGED == end ? end(open, TransactionOutcome.LOST) : end;
        }

        if (null == queue)
        {
            open.isMoving = true;
            return end;
        }
        queue.nextAppendOffset++;

        return onEnd(open, outcome, end);
    }

    private long append(final Transaction open, final TopicQueue queue, final TransactionOutcome outcome)
    {
        final int attributesLength = half.keysLength() + half.propertiesLength();
        final int addedLength = TransactionOutcome.GIVEN_UP == outcome ? encodeTopic(open) : 0;
        final int record =
            writer.claim(RecordLayout.EXTENSION_LENGTH + attributesLength + addedLength + half.bodyLength());
        if (record < 0)
        {
            return record;
        }

        log.header().type(null == queue ? RecordType.HALF : RecordType.MESSAGE)
            .termAndTopic(writer.term(), null == queue ? open.topicId : queue.topicId())
            .queueOffset(null == queue ? open.id : queue.nextAppendOffset)
            .storeTimestampAndQueue(writer.storeTimestampMs(), null == queue ? open.queueId : queue.queueId())
            .tagHashAndUserFlag(half.tagHash(), half.userFlag())
            .bornDelayAndLengths(0, half.keysLength(), half.propertiesLength() + addedLength)
            .extension(TransactionTable.PRODUCER_ID, open.id, outcome.ordinal(), 0, half.bornTimestampMs());
        final int payload = record + RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH;
        log.buffer().putBytes(payload, half.buffer(), half.keysOffset(), attributesLength);
        log.buffer().putBytes(payload + attributesLength, added, 0, addedLength);
        if (half.bodyLength() > 0 && !reader.copy(open.position + half.bodyOffset() - half.offset(),
            half.bodyLength(), log.buffer(), payload + attributesLength + addedLength))
        {
            log.abandon();
            return LOADING;
        }

        return writer.publishMetadata();
    }

    /** Returns the length of the property; 0 if the message has no room for it. */
    private int encodeTopic(final Transaction open)
    {
        final int length = PropertiesCodec.append(added, 0, 0, TOPIC_PROPERTY, topics.byId(open.topicId).name());
        final int propertiesLength = half.propertiesLength() + length;

        return propertiesLength <= PropertiesCodec.MAX_LENGTH &&
            half.keysLength() + propertiesLength + half.bodyLength() <= maxPayloadLength ? length : 0;
    }

    private long end(final Transaction open, final TransactionOutcome outcome)
    {
        final int record = writer.claim(0);
        if (record < 0)
        {
            return record;
        }
        log.header().type(RecordType.TRANSACTION_END)
            .termAndTopic(writer.term(), open.topicId)
            .queueOffset(open.id)
            .storeTimestampAndQueue(writer.storeTimestampMs(), open.queueId)
            .tagHashAndUserFlag(0, outcome.ordinal())
            .bornDelayAndLengths(0, 0, 0);

        return onEnd(open, outcome, writer.publishMetadata());
    }

    private long onEnd(final Transaction open, final TransactionOutcome outcome, final long endPosition)
    {
        open.outcome = outcome;
        open.endPosition = endPosition;
        table.schedule(open, Transaction.NEVER);
        counters.onEnd(open, outcome);

        return endPosition;
    }
}
