package io.perigee.journal.queue;

import io.perigee.journal.storage.JournalException;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Positions of the messages of one queue in the log, by queue offset. Appended to by the dispatcher, read by delivery,
 * written to files by housekeeping; an entry exists for readers once the max offset has passed it.
 * <pre>
 *      files                     pages (off-heap)
 *   ├─────────────────────┼──────────┬──────────┬───┤
 *  min                 written       closed      open max
 * </pre>
 * Every block that is read from a file is verified. Housekeeping rebuilds damaged blocks from the log; they cannot be
 * read until then. A queue without messages has neither files nor pages.
 */
public final class ConsumeQueue
{
    /** Returned by {@link #read(long, ConsumeQueueEntry)}: the entry was read. */
    public static final int FOUND = 1;
    /** Returned by {@link #read(long, ConsumeQueueEntry)}: the queue does not have the message. */
    public static final int ABSENT = 0;
    /**
     * Returned by {@link #read(long, ConsumeQueueEntry)}: housekeeping must open the file or rebuild the block first.
     * Try again when {@link ConsumeQueueStore#readiness()} has changed.
     */
    public static final int NOT_READY = -1;

    /** Pages of one queue that may wait to be written; a power of two. */
    static final int PAGE_SLOTS = 16 * 1024;
    /** Slots of a queue that was never short of them. */
    private static final int FIRST_SLOTS = 16;
    /** Factor by which they grow, so that they reach {@link #PAGE_SLOTS} in two steps. */
    private static final int SLOT_GROWTH = 32;

    private static final long NONE = -1;
    private static final VarHandle MAX_OFFSET;
    private static final VarHandle WRITTEN_OFFSET;
    private static final VarHandle WANTED_OFFSET;

    static
    {
        try
        {
            final MethodHandles.Lookup lookup = MethodHandles.lookup();
            MAX_OFFSET = lookup.findVarHandle(ConsumeQueue.class, "maxOffset", long.class);
            WRITTEN_OFFSET = lookup.findVarHandle(ConsumeQueue.class, "writtenOffset", long.class);
            WANTED_OFFSET = lookup.findVarHandle(ConsumeQueue.class, "wantedOffset", long.class);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new ExceptionInInitializerError(ex);
        }
    }

    private final String name;
    private final int topicId;
    private final int queueId;
    private final ConsumeQueuePagePool pool;
    private final ConsumeQueueFiles files;
    private final ManyToOneConcurrentArrayQueue<ConsumeQueue> requests;

    private boolean isStarted;
    private boolean isFresh = true;
    private ConsumeQueuePage page;
    private volatile AtomicReferenceArray<ConsumeQueuePage> slots;
    private long nextOffset;
    private volatile long minOffset;
    private long maxOffset;
    private long writtenOffset;
    /** Offset of an entry that a reader waits for. */
    private volatile long wantedOffset = NONE;
    /** Log position of the first entry, or of one before it. Housekeeping. */
    private long minPosition;
    /** No message from this position on was removed; 0 before the first trim of this run that finds a removal. */
    private volatile long completePosition;
    /** Whether it was restored with entries that may lie before the start of the log, and was not trimmed since. */
    private volatile boolean isTrimDue;

    ConsumeQueue(
        final String name,
        final int topicId,
        final int queueId,
        final ConsumeQueuePagePool pool,
        final ConsumeQueueFiles files,
        final ManyToOneConcurrentArrayQueue<ConsumeQueue> requests)
    {
        this.name = name;
        this.topicId = topicId;
        this.queueId = queueId;
        this.pool = pool;
        this.files = files;
        this.requests = requests;
    }

    /**
     * Append an entry. Called by the dispatcher only. The first entry of an empty queue may have any offset, which
     * becomes the min offset. An entry that was appended before is left alone, so that replaying the log is harmless.
     *
     * @param queueOffset of the message.
     * @param position    of its record in the log.
     * @param length      of its record in bytes.
     * @param tagHash     of the message.
     * @return true if the entry is there; false if housekeeping is late: try again in a later duty cycle.
     * @throws JournalException of kind INVALID if entries are missing in between.
     */
    public boolean append(final long queueOffset, final long position, final int length, final long tagHash)
    {
        return append(queueOffset, position, length, tagHash, 0);
    }

    /**
     * The same for a message that may be an entry of a batch record.
     *
     * @param distance as of {@link ConsumeQueueEntry#distance()}.
     */
    public boolean append(
        final long queueOffset, final long position, final int length, final long tagHash, final int distance)
    {
        return append(queueOffset, 1, 0, position, length, tagHash, distance);
    }

    /**
     * The same for consecutive messages that differ only in their place in a batch record.
     *
     * @param stride from the position of one to that of the next.
     * @return false if housekeeping is late; the first entries may be there then.
     */
    public boolean append(
        final long queueOffset,
        final int count,
        final int stride,
        final long position,
        final int length,
        final long tagHash,
        final int distance)
    {
        int done = 0;
        while (done < count)
        {
            final long offset = queueOffset + done;
            if (offset != nextOffset && isAppended(offset))
            {
                done++;
                continue;
            }
            if (null == page && !openPage(offset))
            {
                return false;
            }

            done += page.add(count - done, stride, position + done * stride, length, tagHash, distance + done * stride);
            nextOffset = queueOffset + done;
            MAX_OFFSET.setRelease(this, nextOffset);
            if (page.isFull())
            {
                closePage();
            }
        }
        return true;
    }

    /**
     * Read an entry. Called by any agent, with its own entry.
     *
     * @param queueOffset of the message.
     * @param entry       to fill; undefined if the entry was not read.
     * @return {@link #FOUND}, {@link #ABSENT} or {@link #NOT_READY}.
     */
    public int read(final long queueOffset, final ConsumeQueueEntry entry)
    {
        if (queueOffset >= minOffset && entry.readKept(this, queueOffset))
        {
            return FOUND;
        }
        if (queueOffset >= maxOffset() || queueOffset < minOffset)
        {
            return ABSENT;
        }
        if (queueOffset >= writtenOffset() && readPage(queueOffset, entry))
        {
            return FOUND;
        }
        if (files.read(queueOffset, entry))
        {
            entry.keepBlock(this);
            return FOUND;
        }
        return request(queueOffset);
    }

    /**
     * Whether an entry can be read without a look into a file, which may take as long as a disk does. The record that
     * it points to may lie far back all the same.
     *
     * @param queueOffset of a message.
     * @return true if the entry is in memory still, or if there is none yet.
     */
    public boolean isEntryInMemory(final long queueOffset)
    {
        return queueOffset >= writtenOffset();
    }

    /**
     * Offset that the next message will have.
     *
     * @return one more than the offset of the last entry.
     */
    public long maxOffset()
    {
        return (long)MAX_OFFSET.getAcquire(this);
    }

    /**
     * Offset of the first message that is there.
     *
     * @return the offset; equal to the max offset if the queue is empty.
     */
    public long minOffset()
    {
        return minOffset;
    }

    /**
     * Whether the log is known to hold all messages of this queue from a position on. Of the removals before this run,
     * only the start of the log is known. Any agent.
     */
    public boolean isCompleteFrom(final long position)
    {
        return !isTrimDue && (0 == completePosition ? 0 == minOffset : position >= completePosition);
    }

    @Override
    public String toString()
    {
        return "ConsumeQueue{" + name + ", minOffset=" + minOffset + ", maxOffset=" + maxOffset() +
            ", writtenOffset=" + writtenOffset() + '}';
    }

    /** Dispatcher: hand a page over to be written, full or not, if it is the open one. */
    void closePage(final ConsumeQueuePage openPage)
    {
        if (null != openPage && openPage == page)
        {
            pool.close(page);
            page = null;
        }
    }

    /** Hand over the open page after all agents have stopped. */
    void closePage()
    {
        closePage(page);
    }

    /** Restore the state as of the checkpoint, before any agent runs. */
    void restore(final long restoredMinOffset, final long restoredNextOffset)
    {
        if (isStarted || restoredMinOffset < 0 || restoredNextOffset < restoredMinOffset)
        {
            throw new IllegalStateException("queue " + name + " cannot be restored from " + restoredMinOffset +
                " to " + restoredNextOffset + (isStarted ? ": it has started" : ""));
        }

        begin(restoredNextOffset);
        if (restoredMinOffset < restoredNextOffset)
        {
            isFresh = false;
            isTrimDue = true;
            minOffset = restoredMinOffset;
            files.restore(restoredMinOffset, restoredNextOffset);
        }
    }

    /** Housekeeping: write a page of this queue. */
    void write(final ConsumeQueuePage closedPage)
    {
        appendToFiles(closedPage, closedPage.endOffset());
        WRITTEN_OFFSET.setRelease(this, closedPage.endOffset());
    }

    /**
     * Housekeeping: write all entries that can be read, also those of the page that is being filled. Readers go on to
     * read them in the page.
     */
    void writeOpen()
    {
        final long end = maxOffset();
        for (long next = Math.max(files.endOffset(), writtenOffset()); next < end; next = files.endOffset())
        {
            final long blockEnd = next - next % ConsumeQueuePage.ENTRIES + ConsumeQueuePage.ENTRIES;
            appendToFiles(pageOf(next), Math.min(end, blockEnd));
        }
    }

    /** Housekeeping: forget the entries before an offset, and delete the files that hold nothing else. */
    void trim(final long newMinOffset, final long newMinPosition)
    {
        minPosition = newMinPosition;
        if (newMinOffset > minOffset)
        {
            minOffset = newMinOffset;
            files.trim(newMinOffset);
        }
    }

    /** Housekeeping: messages before this position may be removed. */
    void onRemoval(final long position)
    {
        completePosition = Math.max(completePosition, position);
    }

    /** Housekeeping: all removals before this start of the log are noted, except those of an earlier run. */
    void onTrimmed(final long startPosition)
    {
        if (0 == completePosition && minOffset > 0)
        {
            completePosition = startPosition;
        }
        isTrimDue &= 0 == startPosition;
    }

    /** Housekeeping: delete all files. The dispatcher appends no more entries, and readers find the queue empty. */
    void delete()
    {
        minOffset = maxOffset();
        files.delete();
    }

    /** Housekeeping: offset that a reader waits for. */
    long wantedOffset()
    {
        return wantedOffset;
    }

    /** Housekeeping: the reader may try again. */
    void served()
    {
        wantedOffset = NONE;
    }

    /** Housekeeping: position in the log before which no entry of the queue points. */
    long minPosition()
    {
        return minPosition;
    }

    ConsumeQueueFiles files()
    {
        return files;
    }

    String name()
    {
        return name;
    }

    int topicId()
    {
        return topicId;
    }

    int queueId()
    {
        return queueId;
    }

    long writtenOffset()
    {
        return (long)WRITTEN_OFFSET.getAcquire(this);
    }

    private boolean readPage(final long queueOffset, final ConsumeQueueEntry entry)
    {
        final long limitOffset = maxOffset();
        pageOf(queueOffset).read(this, queueOffset, limitOffset, entry);
        // The page may have been written, taken back and used again meanwhile. If its entry counts as not written even
        // now, after it was read, then it was not.
        VarHandle.acquireFence();
        if (queueOffset < writtenOffset())
        {
            entry.forget();
        }
        return entry.readKept(this, queueOffset);
    }

    /** Is an entry that is not the next one already there? If the queue is empty, make it the next one. */
    private boolean isAppended(final long queueOffset)
    {
        if (!isStarted)
        {
            begin(queueOffset);
            return false;
        }
        if (queueOffset > nextOffset)
        {
            throw new JournalException(JournalException.Kind.INVALID, "queue " + name + " is at offset " + nextOffset +
                " and cannot continue at " + queueOffset + ": its entries must be rebuilt from the log");
        }
        return true;
    }

    private void appendToFiles(final ConsumeQueuePage newPage, final long toOffset)
    {
        if (files.endOffset() == newPage.baseOffset())
        {
            files.appendBlocks(this);
        }
        if (!files.append(newPage, toOffset, minOffset))
        {
            // A later start must not find it like this, even if no reader needs it.
            request(toOffset - 1);
        }
    }

    private int request(final long queueOffset)
    {
        if (queueOffset < minOffset)
        {
            return ABSENT;
        }
        if (WANTED_OFFSET.compareAndSet(this, NONE, queueOffset))
        {
            if (!requests.offer(this))
            {
                wantedOffset = NONE;
            }
            pool.wakeHousekeeping();
        }
        return NOT_READY;
    }

    private void begin(final long queueOffset)
    {
        isStarted = true;
        nextOffset = queueOffset;
        minOffset = queueOffset;
        WRITTEN_OFFSET.setRelease(this, queueOffset);
        MAX_OFFSET.setRelease(this, queueOffset);
    }

    private boolean openPage(final long queueOffset)
    {
        if (null == slots)
        {
            isStarted = true;
            slots = new AtomicReferenceArray<>(FIRST_SLOTS);
        }

        // The slot still serves readers of the page before: of another round, or of the first part of this one.
        final long pageStart = queueOffset - queueOffset % ConsumeQueuePage.ENTRIES;
        final long roundStart = pageStart - (PAGE_SLOTS - 1) * (long)ConsumeQueuePage.ENTRIES;
        if (writtenOffset() < (pageStart == queueOffset ? roundStart : queueOffset))
        {
            return false;
        }

        final ConsumeQueuePage newPage = pool.open(this, queueOffset, isFresh);
        if (null == newPage)
        {
            return false;
        }
        if (writtenOffset() < pageStart - (slots.length() - 1) * (long)ConsumeQueuePage.ENTRIES)
        {
            addSlots();
        }
        slots.setRelease(slot(queueOffset, slots.length()), newPage);
        page = newPage;
        isFresh = false;
        return true;
    }

    private void addSlots()
    {
        final AtomicReferenceArray<ConsumeQueuePage> all = new AtomicReferenceArray<>(slots.length() * SLOT_GROWTH);
        for (int i = 0; i < all.length(); i++)
        {
            all.setPlain(i, slots.getPlain(i % slots.length()));
        }
        slots = all;
    }

    /** Any agent: the page of an entry that is not written yet. */
    ConsumeQueuePage pageOf(final long queueOffset)
    {
        final AtomicReferenceArray<ConsumeQueuePage> current = slots;
        return current.getAcquire(slot(queueOffset, current.length()));
    }

    private static int slot(final long queueOffset, final int slotCount)
    {
        return (int)(queueOffset / ConsumeQueuePage.ENTRIES) & slotCount - 1;
    }
}
