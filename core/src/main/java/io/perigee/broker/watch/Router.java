package io.perigee.broker.watch;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.KeyView;
import io.perigee.protocol.watch.PatternTable;
import org.agrona.collections.ArrayListUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.function.Consumer;

/**
 * Matches each new message of a queue once for all pulls that select by key or tag, and wakes those that want it. It
 * reads only what was just written, and never waits: a pull that is too slow, and any message that the router cannot
 * read, are left to the readers of the pulls.
 */
public final class Router
{
    /** More than the dispatcher enters in a cycle. */
    private static final int MESSAGES_PER_CYCLE = 4096;
    /** The matches have a quarter of the length of the tail window, and at most this. */
    private static final int MAX_MATCHES_LENGTH = 16 * 1024 * 1024;

    private final IdentityHashMap<TopicQueue, Route> routes = new IdentityHashMap<>();
    private final ArrayDeque<Route> due = new ArrayDeque<>();
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private final KeyView key = new KeyView();
    private final UnsafeBuffer tag = new UnsafeBuffer(new byte[Integer.BYTES]);
    private final CommitLog log;
    private final WatchLists lists;
    private final Consumer<TopicQueue> announcer;
    private final MatchPool pool;
    private final AtomicCounter routedMessages;
    private final AtomicCounter overflows;

    /** @param announcer has the dispatcher report the new messages of a queue. */
    public Router(
        final BrokerContext ctx, final CommitLog log, final WatchLists lists, final Consumer<TopicQueue> announcer)
    {
        this.log = log;
        this.lists = lists;
        this.announcer = announcer;
        pool = new MatchPool(Math.min(MAX_MATCHES_LENGTH, ctx.journal().get(JournalContext.SEGMENT_LENGTH) / 4));
        routedMessages = ctx.counters().routedMessages();
        overflows = ctx.counters().routerOverflows();
    }

    /**
     * Create the selection of a pull, which holds its lists until it is closed. One of them may be null.
     *
     * @param waker makes the waiting pull ready. It must not call the router.
     */
    public Selection open(final TopicQueue queue, final SessionList keys, final SessionList tags, final Runnable waker)
    {
        return new Selection(queue, lists.retain(keys), lists.retain(tags), pool, waker);
    }

    public void close(final Selection selection)
    {
        detach(selection);
        lists.release(selection.keys());
        lists.release(selection.tags());
    }

    /** A pull needs no message before an offset. From now on the router serves it, if it did not. */
    public void passTo(final Selection selection, final long queueOffset)
    {
        if (!selection.isRouted() && null != selection.routedList().index)
        {
            attach(selection);
        }
        if (selection.isRouted())
        {
            selection.passTo(queueOffset);
        }
    }

    /** Free the matches of a pull that does not wait for one, and serve it no longer. */
    public void detach(final Selection selection)
    {
        final Route route = selection.route;
        if (null == route)
        {
            return;
        }

        selection.forget();
        selection.route = null;
        selection.routedList().unlink(selection);
        route.selections.get(route.selections.size() - 1).routeIndex = selection.routeIndex;
        ArrayListUtil.fastUnorderedRemove(route.selections, selection.routeIndex);
        if (route.selections.isEmpty())
        {
            routes.remove(route.queue);
            route.queue.hasWaiters(0 != route.queue.longPollList);
        }
    }

    /** Whether a pull has matches, and their memory is scarce. */
    public boolean needsMemoryOf(final Selection selection)
    {
        return !selection.matches.isEmpty() && pool.isHalfFull();
    }

    public boolean isRouted(final TopicQueue queue)
    {
        return !routes.isEmpty() && routes.containsKey(queue);
    }

    /** A queue has new messages. */
    public void onMessages(final TopicQueue queue)
    {
        final Route route = routes.isEmpty() ? null : routes.get(queue);
        if (null != route && !route.isDue)
        {
            route.isDue = true;
            due.addLast(route);
        }
    }

    /** Match new messages, and return their number. */
    public int doWork()
    {
        int count = 0;
        for (int turns = due.size(); turns > 0 && count < MESSAGES_PER_CYCLE; turns--)
        {
            final Route route = due.pollFirst();
            final int routed = route.selections.isEmpty() ? 0 : route(route);
            route.isDue = MESSAGES_PER_CYCLE == routed;
            if (route.isDue)
            {
                due.addLast(route);
            }
            count += routed;
        }

        return count;
    }

    private void attach(final Selection selection)
    {
        Route route = routes.get(selection.queue);
        if (null == route)
        {
            announcer.accept(selection.queue);
            route = new Route(selection.queue, selection.routedList().index);
            routes.put(selection.queue, route);
        }
        selection.route = route;
        selection.routeIndex = route.selections.size();
        route.selections.add(selection);
        selection.routedList().link(selection);
    }

    private int route(final Route route)
    {
        final long maxOffset = route.queue.consumeQueue().maxOffset();
        final int count = (int)Math.min(maxOffset - route.nextOffset, MESSAGES_PER_CYCLE);
        final long endOffset = route.nextOffset + count;
        if ((0 == route.index.tags.size() || matchTags(route, endOffset)) &&
            (0 == route.index.keys.size() || matchKeys(route, endOffset)))
        {
            route.nextOffset = endOffset;
            routedMessages.getAndAddRelease(count);
            return count;
        }

        for (int i = 0; i < route.selections.size(); i++)
        {
            route.selections.get(i).overflow(route.nextOffset);
        }
        route.nextOffset = maxOffset;
        overflows.getAndAddRelease(route.selections.size());

        return count;
    }

    /** Neighbours with the same tag are matched together. Returns false if a message cannot be read. */
    private boolean matchTags(final Route route, final long endOffset)
    {
        final PatternTable<Watcher> tags = route.index.tags;
        long offset = route.nextOffset;
        while (offset < endOffset && read(route, offset))
        {
            final long tagHash = entry.tagHash();
            final long position = entry.position();
            final int length = entry.length();
            final int distance = entry.distance();
            int count = 1;
            while (offset + count < endOffset && read(route, offset + count) && tagHash == entry.tagHash())
            {
                count++;
            }

            tag.putInt(0, (int)tagHash);
            if (tags.match(tag, 0, Integer.BYTES) > 0)
            {
                entry.set(position, length, distance);
                onMatch(route, tags.matched(0), offset, count, tagHash);
            }
            offset += count;
        }

        return endOffset == offset;
    }

    /** Returns false if a message cannot be read, or has left the tail window. */
    private boolean matchKeys(final Route route, final long endOffset)
    {
        final PatternTable<Watcher> keys = route.index.keys;
        for (long offset = route.nextOffset; offset < endOffset; offset++)
        {
            if (!read(route, offset))
            {
                return false;
            }
            log.findKeyInWindow(key, entry.position(), entry.distance());
            final int patternCount = keys.match(key.buffer(), key.offset(), key.length());
            if (!log.isInWindow(entry.recordPosition()))
            {
                return false;
            }

            for (int i = 0; i < patternCount; i++)
            {
                onMatch(route, keys.matched(i), offset, 1, entry.tagHash());
            }
        }

        return true;
    }

    private boolean read(final Route route, final long queueOffset)
    {
        return ConsumeQueue.FOUND == route.queue.consumeQueue().read(queueOffset, entry) && !entry.isLost();
    }

    private void onMatch(
        final Route route, final Watcher first, final long queueOffset, final int count, final long tagHash)
    {
        for (Watcher watcher = first; null != watcher; watcher = watcher.next)
        {
            final SessionList list = watcher.list;
            Selection selection = watcher.number > list.number() ? null : list.firstSelection(route.queue.queueId());
            for (; null != selection; selection = selection.nextOfList)
            {
                if ((list.hasTags() || selection.wantsTag(tagHash)) && !selection.onMatch(queueOffset, count, entry))
                {
                    overflows.incrementRelease();
                }
            }
        }
    }
}
