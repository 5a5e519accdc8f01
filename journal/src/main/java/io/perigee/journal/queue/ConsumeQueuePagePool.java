package io.perigee.journal.queue;

import io.perigee.journal.storage.StoragePages;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;

/**
 * The pages of all queues, bounded, and the two queues through which dispatcher and housekeeping exchange them. Memory
 * is allocated by housekeeping alone, in chunks, as it is needed.
 */
final class ConsumeQueuePagePool
{
    /** Pages that are allocated together. */
    static final int CHUNK_PAGES = 64;

    /** Fewest pages that are kept free: housekeeping may wait for the disk until the dispatcher has filled them. */
    private static final int FREE_PAGES = 2048;
    /** Pages that one eviction checks. */
    private static final int EVICTION_BATCH = 64;

    private final ConsumeQueuePage[] pages;
    private final OneToOneConcurrentArrayQueue<ConsumeQueuePage> freePages;
    private final OneToOneConcurrentArrayQueue<ConsumeQueuePage> closedPages;
    private volatile int count;
    private int nextToEvict;
    private int freeTarget = FREE_PAGES;
    private Runnable signal = () -> {};
    /** Of the dispatcher. */
    private boolean wasShort;

    ConsumeQueuePagePool(final long lengthBytes)
    {
        pages = new ConsumeQueuePage[(int)(lengthBytes / StoragePages.PAGE_LENGTH)];
        freePages = new OneToOneConcurrentArrayQueue<>(pages.length);
        closedPages = new OneToOneConcurrentArrayQueue<>(pages.length);
        int allocated = replenish();
        while (allocated > 0)
        {
            allocated = replenish();
        }
    }

    /** Set the action that wakes housekeeping, before any agent runs. */
    void signal(final Runnable action)
    {
        signal = action;
    }

    /** Any agent: housekeeping has a request. */
    void wakeHousekeeping()
    {
        signal.run();
    }

    /** Dispatcher: take a page for a queue; null if housekeeping has none ready. */
    ConsumeQueuePage open(final ConsumeQueue queue, final long queueOffset, final boolean isFirst)
    {
        final ConsumeQueuePage page = freePages.poll();
        if (wasShort != isShort())
        {
            wasShort = !wasShort;
            signal.run();
        }
        if (null == page)
        {
            if (count == pages.length && closedPages.isEmpty())
            {
                evict();
            }
            return null;
        }
        // A reader that sees what is stored into the page from here on also sees that the old content was written.
        VarHandle.releaseFence();
        page.open(queue, queueOffset, isFirst);
        return page;
    }

    /** Dispatcher: hand over a page to be written. */
    void close(final ConsumeQueuePage page)
    {
        closedPages.offer(page);
    }

    /** Housekeeping: the next page to write, or null. */
    ConsumeQueuePage pollClosed()
    {
        return closedPages.poll();
    }

    /** Housekeeping: return a page that was written. */
    void release(final ConsumeQueuePage page)
    {
        freePages.offer(page);
    }

    /** Housekeeping: pages that wait to be written. */
    int closedCount()
    {
        return closedPages.size();
    }

    /** Whether so few pages are free that closed ones must not wait. */
    boolean isShort()
    {
        return freePages.size() < FREE_PAGES / 2;
    }

    /** Housekeeping: keep this many pages free, within the bound of the pool. */
    void keepFree(final int pageCount)
    {
        freeTarget = Math.max(FREE_PAGES, pageCount);
    }

    /** Housekeeping: allocate pages if few are free; the number of new ones. */
    int replenish()
    {
        final int newPages = freePages.size() < freeTarget ? Math.min(CHUNK_PAGES, pages.length - count) : 0;
        if (newPages > 0)
        {
            final ByteBuffer chunk = ByteBuffer.allocateDirect(newPages * StoragePages.PAGE_LENGTH);
            for (int i = 0; i < newPages; i++)
            {
                final ConsumeQueuePage page =
                    new ConsumeQueuePage(chunk.slice(i * StoragePages.PAGE_LENGTH, ConsumeQueuePage.LENGTH));
                pages[count + i] = page;
                freePages.offer(page);
            }
            count += newPages;
        }
        return newPages;
    }

    /** More queues are in use than there are pages: close some that are not full, in turn. */
    private void evict()
    {
        for (int i = 0; i < EVICTION_BATCH; i++)
        {
            final ConsumeQueuePage page = pages[nextToEvict];
            page.queue().closePage(page);
            nextToEvict = (nextToEvict + 1) % pages.length;
        }
    }
}
