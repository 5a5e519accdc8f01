package io.perigee.broker.service;

import io.perigee.journal.log.LogReader;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.MessageCursor;

/** Reads single messages by their queue offset. Waits for the disk. */
final class QueueReader
{
    /** Of the last offset that was located or read. */
    final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    /** At the last message that was read, until {@link #release()}. */
    final MessageCursor message = new MessageCursor();
    final LogReader reader;

    QueueReader(final LogReader reader)
    {
        this.reader = reader;
    }

    /** Returns false if the entry is removed, or its file is not open yet. */
    boolean locate(final ConsumeQueue queue, final long offset)
    {
        return ConsumeQueue.FOUND == queue.read(offset, entry);
    }

    /** Also returns false if the record is damaged, or is being written. */
    boolean read(final ConsumeQueue queue, final long offset)
    {
        return locate(queue, offset) && !entry.isLost() && reader.verifiedAt(entry.recordPosition()) > 0 &&
            reader.loadBody() &&
            message.wrap(reader.buffer(), reader.offset(), entry.recordPosition()).seek(entry.position());
    }

    void release()
    {
        reader.release();
    }
}
