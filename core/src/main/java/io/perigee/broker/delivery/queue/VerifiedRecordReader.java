package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.DamagedRecordReporter;
import io.perigee.broker.delivery.pull.HotTail;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.log.BatchCache;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordLayout;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.journal.log.BatchCache.NOT_COPIED;

/**
 * Reads messages by queue offset. It verifies each record of its own that does not lie in the {@link HotTail}, and
 * takes batch records from a {@link BatchCache}. One owner.
 */
public final class VerifiedRecordReader
{
    public static final int VALID = 1;
    /** The message has left the log. */
    static final int REMOVED = 0;
    static final int DAMAGED = -1;
    /** A part of the queue has to be opened or rebuilt first, or the record to be repaired. */
    static final int UNREADABLE = -2;

    /** Divides the entries of a block of a consume queue. */
    private static final int TOUCHED_TOGETHER = 20;

    private final HotTail hotTail;
    private final LogReader reader;
    private final BatchCache cache;
    /** Null if the owner is not delivery. */
    private final DamagedRecordReporter damaged;
    private final MessageCursor message = new MessageCursor();
    private final ConsumeQueueEntry entry;

    public VerifiedRecordReader(
        final HotTail hotTail, final LogReader reader, final BatchCache cache, final DamagedRecordReporter damaged)
    {
        this.hotTail = hotTail;
        this.entry = hotTail.newSharedEntry();
        this.reader = reader;
        this.cache = cache;
        this.damaged = damaged;
    }

    /** The entry that was read last. */
    public ConsumeQueueEntry entry()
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
            if (LogReader.NO_RECORD == reader.at(position))
            {
                return REMOVED;
            }
            message.wrap(buffer(), offset(), position).next();
            return VALID;
        }

        if (0 == queueOffset % TOUCHED_TOGETHER && entry.distance() > 0)
        {
            entry.touch(cache, queueOffset, TOUCHED_TOGETHER);
        }
        final int length = cache.verifiedAt(reader, position);
        if (LogReader.NO_RECORD == length)
        {
            return REMOVED;
        }

        if (LogReader.DAMAGED == length)
        {
            return report(position, reader.defect()) ? UNREADABLE : DAMAGED;
        }
        if (!isAt(queue, queueOffset))
        {
            report(position, "is that of another message");
            return DAMAGED;
        }
        return entry.length() == message.length() ? VALID : DAMAGED;
    }

    /** Read the entry of a message, and verify its record if the pull wants its tag. */
    public int read(final QueueCursor cursor, final long queueOffset)
    {
        final int result = readEntry(cursor.queue, queueOffset);
        return VALID == result && cursor.selection.wantsTag(entry.tagHash()) ?
            verify(cursor.queue, queueOffset) : result;
    }

    /** The message that was verified last. It may lack the body. */
    public MessageCursor message()
    {
        return message;
    }

    /** Holds the record that was verified last. */
    public UnsafeBuffer buffer()
    {
        return 0 == entry.distance() ? reader.buffer() : cache.buffer();
    }

    /** Start of that record in the {@link #buffer()}. */
    public int offset()
    {
        return 0 == entry.distance() ? reader.offset() : cache.offset();
    }

    /** Term of the record that was verified last. */
    public long term()
    {
        return RecordLayout.term(buffer(), offset());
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
    public void release()
    {
        reader.release();
    }

    /** Returns whether a replica may repair the record. */
    private boolean report(final long position, final String defect)
    {
        return null != damaged && damaged.add(position, reader.fileName(position), defect);
    }

    /** Whether the verified record has the message that the entry describes. */
    private boolean isAt(final TopicQueue queue, final long queueOffset)
    {
        return (0 == entry.distance()) == (NOT_COPIED == cache.offset()) &&
            message.wrap(buffer(), offset(), entry.recordPosition()).moveTo(entry.distance()) &&
            queueOffset == message.queueOffset() && queue.queueId() == message.queueId() &&
            queue.topicId() == message.topicId();
    }
}
