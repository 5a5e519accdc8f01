package io.perigee.journal.queue;

import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * A block of a queue that is not in its file yet. The dispatcher takes a page from the pool and fills it, housekeeping
 * writes it and returns it. Readers use the buffer alone, and check afterwards whether the page was still that of their
 * entry.
 */
final class ConsumeQueuePage
{
    /** Entries of a block. */
    static final int ENTRIES = 200;
    /** Length of a block in bytes. */
    static final int LENGTH = ENTRIES * ConsumeQueueEntry.LENGTH;

    private final UnsafeBuffer buffer;
    private final ByteBuffer view;
    private ConsumeQueue queue;
    private long baseOffset;
    private long endOffset;
    private boolean isWhole;

    ConsumeQueuePage(final ByteBuffer memory)
    {
        view = memory;
        buffer = new UnsafeBuffer(memory);
    }

    /**
     * Dispatcher: take the page for a queue.
     *
     * @param newQueue    that it is for.
     * @param queueOffset of the first entry.
     * @param isFirst     whether the queue has no entries before; then the block starts with zeros.
     */
    void open(final ConsumeQueue newQueue, final long queueOffset, final boolean isFirst)
    {
        queue = newQueue;
        baseOffset = queueOffset - queueOffset % ENTRIES;
        endOffset = queueOffset;
        isWhole = isFirst || baseOffset == queueOffset;
        if (isFirst)
        {
            buffer.setMemory(0, offsetOf(queueOffset), (byte)0);
        }
    }

    /** Dispatcher: add entries of messages that lie one stride apart. Returns how many of them fit. */
    int add(
        final int count,
        final int stride,
        final long position,
        final int length,
        final long tagHash,
        final int distance)
    {
        final int index = (int)(endOffset - baseOffset);
        final int added = Math.min(count, ENTRIES - index);
        for (int i = 0; i < added; i++)
        {
            ConsumeQueueEntry.write(buffer, (index + i) * ConsumeQueueEntry.LENGTH,
                position + (long)i * stride, length, tagHash, distance + i * stride);
        }
        endOffset += added;
        return added;
    }

    /** Dispatcher. */
    boolean isFull()
    {
        return endOffset - baseOffset == ENTRIES;
    }

    /** Any agent: copy the entries from an offset on, up to a limit or the end of the block. */
    void read(final ConsumeQueue owner, final long queueOffset, final long limitOffset, final ConsumeQueueEntry entry)
    {
        final int offset = offsetOf(queueOffset);
        entry.keep(owner, queueOffset, buffer, offset,
            (int)Math.min(limitOffset - queueOffset, (LENGTH - offset) / ConsumeQueueEntry.LENGTH));
    }

    /** Housekeeping: the bytes of some entries, by their index in the block. */
    ByteBuffer content(final int from, final int to)
    {
        return view.limit(to * ConsumeQueueEntry.LENGTH).position(from * ConsumeQueueEntry.LENGTH);
    }

    /** Whether the page has its block from the start, and not only the entries that were added. */
    boolean isWhole()
    {
        return isWhole;
    }

    /** Housekeeping: the start of the block was copied into the page. */
    void complete()
    {
        isWhole = true;
    }

    UnsafeBuffer buffer()
    {
        return buffer;
    }

    ConsumeQueue queue()
    {
        return queue;
    }

    long baseOffset()
    {
        return baseOffset;
    }

    long endOffset()
    {
        return endOffset;
    }

    /** Offset of an entry in its block, in bytes. */
    static int offsetOf(final long queueOffset)
    {
        return (int)(queueOffset % ENTRIES) * ConsumeQueueEntry.LENGTH;
    }
}
