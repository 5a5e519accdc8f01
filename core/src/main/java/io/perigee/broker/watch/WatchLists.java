package io.perigee.broker.watch;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.session.User;
import io.perigee.protocol.watch.KeyPattern;
import io.perigee.protocol.watch.WatchList;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayDeque;
import java.util.HashMap;

/** The watch lists of all sessions: enters their patterns in the indexes of the topics, and bounds their memory. */
public final class WatchLists
{
    /** The heap of an empty list. */
    private static final int LIST_BYTES = 1024;
    /** The heap of a pattern without its text: a watcher, and its slots in the tables of list and topic. */
    private static final int PATTERN_BYTES = 128;
    /** The same for each part of a pattern with a star, if it shares none in the two trees. */
    private static final int PART_BYTES = 768;
    /** A long list is taken apart in steps, so that other subscribers do not wait for it. */
    private static final int REMOVALS_PER_CYCLE = 1024;

    private final Int2ObjectHashMap<TopicIndex> indexes = new Int2ObjectHashMap<>();
    private final ArrayDeque<SessionList> released = new ArrayDeque<>();
    private final HashMap<String, SessionList> shared = new HashMap<>();
    private final FilterMemory memory;
    private final AtomicCounter patternCount;
    private final AtomicCounter usedBytes;
    private final long maxBytes;
    private final long seed;
    private long freeBytes;

    public WatchLists(final BrokerContext ctx, final FilterMemory memory)
    {
        this.memory = memory;
        patternCount = ctx.counters().watchPatterns();
        usedBytes = ctx.counters().watchBytes();
        maxBytes = ctx.get(BrokerContext.MAX_WATCH_MEMORY);
        freeBytes = maxBytes;
        seed = ctx.hashSeed();
    }

    /** An empty list, which the caller must {@link #release}; null if there is no room. */
    public SessionList create(final int topicId, final boolean hasTags, final User user)
    {
        if (!hasRoom(user, LIST_BYTES))
        {
            return null;
        }
        final TopicIndex index = indexes.computeIfAbsent(topicId, (id) -> new TopicIndex(id, seed));
        index.listCount++;
        final SessionList list = new SessionList(index, hasTags, user, seed);
        use(list, LIST_BYTES);

        return list;
    }

    /**
     * The same for the few tags of a Pull frame, which are never refused: without room they are not routed. Pulls with
     * equal tags share a list, because a message visits each list that has its tag, whatever queues that serves.
     */
    public SessionList share(final int topicId, final IntHashSet tagHashes, final User user)
    {
        final String name = topicId + " " + tagHashes.stream().sorted().toList();
        if (shared.containsKey(name))
        {
            return retain(shared.get(name));
        }
        // Twice, because the limit of a user falls as it takes memory.
        if (!hasRoom(user, 2 * (LIST_BYTES + tagHashes.size() * (PATTERN_BYTES + Integer.BYTES))))
        {
            final SessionList unrouted = new SessionList(null, true, user, seed);
            tagHashes.forEachInt(unrouted::addTag);
            return unrouted;
        }
        final SessionList list = create(topicId, true, user);
        tagHashes.forEachInt((tagHash) -> tryAddTag(list, tagHash));
        list.sharedName = name;
        shared.put(name, list);

        return list;
    }

    /**
     * Add a pattern, unless the list has it.
     *
     * @param number of the current change.
     * @return false at a {@link #limit}.
     */
    public boolean tryAdd(final SessionList list, final KeyPattern pattern, final int since, final int number)
    {
        if (isFull(list) || !hasRoom(list.user, bytesOf(pattern)))
        {
            return null != list.patterns.get(pattern);
        }

        // Released patterns no longer count, so they must go at least as fast as new ones come.
        removeReleased(2);
        final Watcher watcher = new Watcher(pattern, since, list, number);
        if (list.patterns.add(watcher))
        {
            list.index.add(watcher);
            patternCount.incrementRelease();
            use(list, bytesOf(pattern));
        }

        return true;
    }

    /** The same for a tag. After a refusal the list must be released. */
    public boolean tryAddTag(final SessionList list, final int tagHash)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Integer.BYTES]);
        bytes.putInt(0, tagHash);
        list.addTag(tagHash);

        return tryAdd(list, KeyPattern.exactly(bytes.byteArray()), 0, 0);
    }

    /** The limit that has just refused a pattern of a list, or a new list (null). */
    public String limit(final SessionList list, final User user)
    {
        return null != list && isFull(list) ? "a list may have " + WatchList.MAX_PATTERNS + " patterns" :
            "the broker allows " + maxBytes + " bytes for all watch lists (perigee.broker.max.watch.memory), " +
            "which SQL filters use too, and a pattern takes " + PATTERN_BYTES + " bytes plus its length, " +
            "and with '*' " + PART_BYTES + " more for each part" +
            (null == user ? "" : "; a user may take as much as it leaves free");
    }

    /** Remove a pattern, if the list has it. */
    public void remove(final SessionList list, final KeyPattern pattern)
    {
        final Watcher watcher = list.patterns.get(pattern);
        if (null != watcher)
        {
            unlist(watcher);
            use(list, -bytesOf(watcher));
        }
    }

    /** Remove some patterns of a change that was refused, and return whether the list is as before. */
    public boolean rollBack(final SessionList list)
    {
        for (int i = 0; i < REMOVALS_PER_CYCLE; i++)
        {
            final Watcher newest = list.patterns.before(null);
            if (null == newest || newest.number <= list.number())
            {
                return true;
            }
            remove(list, newest);
        }

        return false;
    }

    /** Add a holder to a list, which may be null. */
    public SessionList retain(final SessionList list)
    {
        if (null != list)
        {
            list.holderCount++;
        }

        return list;
    }

    /** Remove a holder from a list, which may be null. The room of a list without holders is free at once. */
    public void release(final SessionList list)
    {
        if (null != list && 0 == --list.holderCount && null != list.index)
        {
            use(list, -list.countedBytes);
            shared.remove(list.sharedName);
            released.addLast(list);
        }
    }

    /** Take released lists out of the indexes. */
    public int doWork()
    {
        return removeReleased(REMOVALS_PER_CYCLE);
    }

    private int removeReleased(final int limit)
    {
        int workCount = 0;
        for (; workCount < limit && !released.isEmpty(); workCount++)
        {
            final SessionList list = released.peekFirst();
            if (list.patterns.size() > 0)
            {
                unlist(list.patterns.before(null));
            }
            else if (0 == --released.pollFirst().index.listCount)
            {
                indexes.remove(list.index.topicId);
            }
        }

        return workCount;
    }

    private void unlist(final Watcher watcher)
    {
        watcher.list.patterns.remove(watcher);
        watcher.list.index.remove(watcher);
        patternCount.decrementRelease();
    }

    /** A user takes no more than it leaves free. */
    private boolean hasRoom(final User user, final int bytes)
    {
        return bytes <= freeBytes - (null == user ? 0 : user.watchBytes) && memory.hasRoom(bytes);
    }

    private void use(final SessionList list, final long bytes)
    {
        list.countedBytes += bytes;
        freeBytes -= bytes;
        memory.use(bytes);
        usedBytes.setRelease(maxBytes - freeBytes);
        if (null != list.user)
        {
            list.user.watchBytes += bytes;
        }
    }

    private static boolean isFull(final SessionList list)
    {
        return WatchList.MAX_PATTERNS == list.patterns.size();
    }

    private static int bytesOf(final KeyPattern pattern)
    {
        return PATTERN_BYTES + pattern.lengthBytes() + (pattern.hasStar() ? PART_BYTES * pattern.parts().size() : 0);
    }
}
