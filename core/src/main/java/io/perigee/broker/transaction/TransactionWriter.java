package io.perigee.broker.transaction;

import io.perigee.broker.append.LoadedMessage;
import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.LogAppender;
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
 * or a negative result of the {@link RecordWriter} or the {@link RecordLoader}. Part of the sequencer.
 */
final class TransactionWriter
{
    private static final String TOPIC_PROPERTY = "REAL_TOPIC";

    private final RecordFields fields = new RecordFields();
    private final UnsafeBuffer added = new UnsafeBuffer(new byte[RecordView.MAX_ORIGIN_LENGTH]);
    private final RecordWriter writer;
    private final LogAppender log;
    private final TransactionTable table;
    private final TopicTable topics;
    private final LoadedMessage message;
    private final TransactionCounters counters;
    private final int maxPayloadLength;

    /**
     * @param maxPayloadLength of a record.
     */
    TransactionWriter(
        final RecordWriter writer,
        final TransactionTable table,
        final TopicTable topics,
        final LoadedMessage message,
        final TransactionCounters counters,
        final int maxPayloadLength)
    {
        this.writer = writer;
        this.log = writer.appender();
        this.table = table;
        this.topics = topics;
        this.message = message;
        this.counters = counters;
        this.maxPayloadLength = maxPayloadLength;
    }

    long commit(final Transaction open)
    {
        return copy(open, topics.byId(open.topicId).queueForWaiting(open.queueId), TransactionOutcome.COMMITTED);
    }

    long rollBack(final Transaction open)
    {
        message.abandon(open.position);
        return end(open, TransactionOutcome.ROLLED_BACK);
    }

    /** Append the message to another queue than its own, with the name of its topic. */
    long giveUp(final Transaction open, final TopicQueue queue)
    {
        return copy(open, queue, TransactionOutcome.GIVEN_UP);
    }

    /** Append the half message again, so that the segment of its record can be deleted. */
    long move(final Transaction open)
    {
        return copy(open, null, TransactionOutcome.NONE);
    }

    /**
     * Fill a buffer with a part of the record of a half message. The first part has the record's position.
     *
     * @return 0; or as the other methods, if the record is not in memory or is damaged.
     */
    long read(final Transaction open, final int offset, final MutableDirectBuffer part)
    {
        int result = 0 == offset ? message.read(open.load(), open.position, false) : prefetch(open);
        if (0 == result && !message.copy(open.position + offset, part))
        {
            result = RecordLoader.LOADING;
        }
        message.release();
        if (0 == result && 0 == offset)
        {
            part.putLong(RecordLayout.DELIVERED_POSITION_OFFSET, open.position, LITTLE_ENDIAN);
        }

        return RecordLoader.LOST == result ? end(open, TransactionOutcome.LOST) : result;
    }

    /** End a transaction if its half message is lost; returns 0 if that is intact. */
    long endIfLost(final Transaction open)
    {
        final int result = message.read(open.load(), open.position, false);
        message.release();

        return RecordLoader.LOST == result ? end(open, TransactionOutcome.LOST) : result;
    }

    /** Have a half message brought into memory; returns 0 if it is there. */
    int prefetch(final Transaction open)
    {
        return message.prefetch(open.load(), open.position);
    }

    /**
     * @param queue that gets the message; null to keep it a half message.
     */
    private long copy(final Transaction open, final TopicQueue queue, final TransactionOutcome outcome)
    {
        final int read = writer.hasRoomForWaiting(open.lengthBytes) ?
            message.read(open.load(), open.position, false) : RecordWriter.STORAGE_FULL;
        final long end = 0 == read ? append(open, queue, outcome) : read;
        message.release();
        if (end < 0)
        {
            return RecordLoader.LOST == end ? end(open, TransactionOutcome.LOST) : end;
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
        TransactionRecords.copy(fields.copyOf(message.view()), open.id, outcome);
        if (null != queue)
        {
            fields.inQueue(queue.topicId(), queue.queueId(), queue.nextAppendOffset);
        }
        if (TransactionOutcome.GIVEN_UP == outcome)
        {
            fields.addProperties(added, encodeTopic(open, message.view()), 0);
        }

        return writer.appendCopy(message, fields);
    }

    /** Returns the length of the property; 0 if the message has no room for it. */
    private int encodeTopic(final Transaction open, final RecordView half)
    {
        final int length = PropertiesCodec.append(added, 0, 0, TOPIC_PROPERTY, topics.byId(open.topicId).name());
        final int propertiesLength = half.propertiesLength() + length;

        return propertiesLength <= PropertiesCodec.MAX_LENGTH &&
            half.senderLength() + half.keysLength() + propertiesLength + half.bodyLength() <= maxPayloadLength ?
            length : 0;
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
