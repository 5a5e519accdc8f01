package io.perigee.broker.delivery;

import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.MessageReader;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordLayout;

/**
 * Reads messages by queue offset, and verifies each record that does not lie in the {@link HotTail}.
 * One owner.
 */
final class VerifiedRecordReader
{
    static final int VALID = 1;
    /** The message has left the log. */
    static final int REMOVED = 0;
    static final int DAMAGED = -1;
    /** A part of the queue has to be opened or rebuilt first, or the record to be repaired. */
    static final int UNREADABLE = -2;

    private final HotTail hotTail;
    private final LogReader reader;
    private final MessageReader messages;
    /** Null if the owner is not delivery. */
    private final DamagedRecordReporter damaged;
    private final MessageCursor single = new MessageCursor();
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();

    VerifiedRecordReader(final HotTail hotTail, final LogReader reader, final DamagedRecordReporter damaged)
    {
        this.hotTail = hotTail;
        this.reader = reader;
        this.messages = new MessageReader(reader);
        this.damaged = damaged;
    }

    /** The entry that was read last. */
    ConsumeQueueEntry entry()
    {
        return entry;
    }

    /** Read the entry of a message. */
    int readEntry(final TopicQueue queue, final long queueOffset)
    {
        final int result = queue.consumeQueue().read(queueOffset, entry);
        if (ConsumeQueue.FOUND == result)
        {
            return entry.isLost() ? DAMAGED : VALID;
        }
        return ConsumeQueue.NOT_READY == result ? UNREADABLE : REMOVED;
    }

    /** Verify the record of the entry that was read last. */
    int verify(final TopicQueue queue, final long queueOffset)
    {
        final long position = entry.recordPosition();
        if (0 == entry.distance() && position >= hotTail.startPosition())
        {
            return LogReader.NO_RECORD == reader.at(position) ? REMOVED : VALID;
        }

        final int length = messages.verifiedAt(entry.position(), entry.distance());
        if (LogReader.NO_RECORD == length)
        {
            return REMOVED;
        }

        if (LogReader.DAMAGED == length || !isAt(queue, queueOffset))
        {
            final boolean isRepairable =
                null != damaged && damaged.add(position, reader.fileName(position), messages.defect());
            return isRepairable && !messages.isRecordValid() ? UNREADABLE : DAMAGED;
        }
        return entry.length() == length ? VALID : DAMAGED;
    }

    /** Read the entry of a message, and verify its record if the pull wants its tag. */
    int read(final PullSession pull, final long queueOffset)
    {
        final int result = readEntry(pull.queue(), queueOffset);
        return VALID == result && pull.wants(entry.tagHash()) ? verify(pull.queue(), queueOffset) : result;
    }

    /** The message that was verified last. It may lack the body. */
    MessageCursor message()
    {
        if (0 != entry.distance())
        {
            return messages.message();
        }
        single.wrap(reader.buffer(), reader.offset(), entry.position()).next();
        return single;
    }

    /**
     * A message that directly follows the last one in a verified batch record; otherwise null. This needs no entry, and
     * leaves {@link #entry()} as it is.
     */
    MessageCursor nextOfBatch(final TopicQueue queue, final long queueOffset)
    {
        return messages.nextOfBatch() && isAt(queue, queueOffset) ? messages.message() : null;
    }

    /** Term of the record that was verified last. */
    long term()
    {
        return 0 == entry.distance() ? RecordLayout.term(reader.buffer(), reader.offset()) : messages.message().term();
    }

    /** Begin a series of reads. A batch record is verified once in it. */
    void begin()
    {
        messages.forget();
    }

    /**
     * Whether a message can be served from memory without verification.
     *
     * @param queue            that holds it.
     * @param queueOffset      of the message.
     * @param prefetchedOffset up to which entries are in memory, even if they have to be read from a file.
     */
    boolean isHot(final TopicQueue queue, final long queueOffset, final long prefetchedOffset)
    {
        return (queueOffset < prefetchedOffset || queue.consumeQueue().isEntryInMemory(queueOffset)) &&
            VALID == readEntry(queue, queueOffset) && entry.recordPosition() >= hotTail.startPosition() &&
            !reader.isRemoved(entry.position());
    }

    boolean isRemoved(final TopicQueue queue, final long queueOffset)
    {
        return VALID == readEntry(queue, queueOffset) && reader.isRemoved(entry.position());
    }

    /** Release the files that were read last. */
    void release()
    {
        reader.release();
    }

    private boolean isAt(final TopicQueue queue, final long queueOffset)
    {
        final MessageCursor message = messages.message();
        return queueOffset == message.queueOffset() && queue.queueId() == message.queueId() &&
            queue.topicId() == message.topicId();
    }
}
