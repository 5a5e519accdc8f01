package io.perigee.broker.watch;

import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import org.agrona.DirectBuffer;

/**
 * The keys and tags of one pull, and the matches that the router has found for it.
 * <pre>
 *     the pull scans     the matches cover these offsets     not routed yet; after an overflow the pull scans
 *   ─────────────────┼───────────────────────────────────┼──────────────────────────────────────────────────
 *               fromOffset                          endOffset()
 * </pre>
 */
public final class Selection
{
    /** Selects all messages. The router never serves it, so it never changes. */
    public static final Selection ALL = new Selection(null, null, null, null, null);

    final TopicQueue queue;
    final Matches matches;
    /** Null while the router does not serve it. */
    Route route;
    int routeIndex;
    Selection previousOfList;
    Selection nextOfList;

    private final SessionList keys;
    private final SessionList tags;
    private final Runnable waker;
    /** Whether the router adds matches. */
    private boolean isJoined;
    private boolean isWaiting;
    private long fromOffset;
    private long overflowOffset;
    /** Matches before this offset were found with an older list of keys. */
    private long changeOffset;
    private int appliedNumber;

    Selection(
        final TopicQueue queue,
        final SessionList keys,
        final SessionList tags,
        final MatchPool pool,
        final Runnable waker)
    {
        this.queue = queue;
        this.keys = keys;
        this.tags = tags;
        this.waker = waker;
        matches = new Matches(pool);
    }

    /** Null for all keys. */
    public SessionList keys()
    {
        return keys;
    }

    /** Null for all tags. */
    public SessionList tags()
    {
        return tags;
    }

    /** Of the last change of the keys that counts for this pull. */
    public int appliedNumber()
    {
        return appliedNumber;
    }

    public void appliedNumber(final int number)
    {
        appliedNumber = number;
    }

    /** Any agent. */
    public boolean wantsTag(final long tagHash)
    {
        return null == tags || tags.hasTag((int)tagHash);
    }

    public boolean wantsKey(final DirectBuffer key, final int offset, final int length)
    {
        return null == keys || keys.since(key, offset, length) <= appliedNumber;
    }

    /** The first offset from this one on that the router has not ruled out. */
    public long next(final long queueOffset)
    {
        return covers(queueOffset) ? Math.min(matches.next(queueOffset), endOffset()) : queueOffset;
    }

    /** Whether the router has examined a message. If {@link #next} has returned it, its tag is wanted. */
    public boolean covers(final long queueOffset)
    {
        return queueOffset >= fromOffset && queueOffset < endOffset();
    }

    /** Whether the key of a message that {@link #next} has returned is wanted, without a lookup. */
    public boolean isKeyMatched(final long queueOffset)
    {
        return null == keys || covers(queueOffset) && queueOffset >= changeOffset && appliedNumber == keys.number();
    }

    /** The end of the messages, from one that {@link #next} has returned on, that are wanted without a lookup. */
    public long matchedEnd(final long queueOffset)
    {
        return covers(queueOffset) && isKeyMatched(queueOffset) ?
            Math.min(matches.rangeEnd(), endOffset()) : queueOffset;
    }

    /** Read the entry, without the tag, of the message that {@link #next} has returned; false if it was not kept. */
    public boolean tryRead(final long queueOffset, final ConsumeQueueEntry entry)
    {
        return covers(queueOffset) && matches.tryRead(queueOffset, entry);
    }

    /** The offset from which the pull leaves the messages to the router. */
    public long limitOffset()
    {
        return isJoined ? route.nextOffset : Long.MAX_VALUE;
    }

    /** Whether the router wakes the pull, so that it needs no long poll of its queue. */
    public boolean isRouted()
    {
        return null != route;
    }

    /** Have the pull woken at its next match; false if it has something to read at this offset. */
    public boolean tryAwait(final long queueOffset)
    {
        isWaiting = queueOffset >= limitOffset();
        return isWaiting;
    }

    public void stopWaiting()
    {
        isWaiting = false;
    }

    public void onKeysChanged()
    {
        changeOffset = endOffset();
    }

    void join()
    {
        forget();
        isJoined = true;
        fromOffset = route.nextOffset;
    }

    void forget()
    {
        matches.clear();
        isJoined = false;
        overflowOffset = 0;
    }

    void passTo(final long queueOffset)
    {
        if (!isJoined && queueOffset >= overflowOffset)
        {
            join();
        }
        matches.removeBefore(queueOffset);
        fromOffset = Math.max(fromOffset, queueOffset);
    }

    /** The list in whose patterns the router finds it. */
    SessionList routedList()
    {
        return null == keys ? tags : keys;
    }

    /** Returns false if the matches overflow. */
    boolean onMatch(final long queueOffset, final int count, final ConsumeQueueEntry first)
    {
        if (isJoined && !matches.tryAdd(queueOffset, count, first))
        {
            overflow(queueOffset);
            return false;
        }
        wake();

        return true;
    }

    /** The pull must scan from an offset on. It joins again when it gets there. */
    void overflow(final long queueOffset)
    {
        if (isJoined)
        {
            isJoined = false;
            overflowOffset = queueOffset;
            wake();
        }
    }

    private long endOffset()
    {
        return isJoined ? route.nextOffset : overflowOffset;
    }

    private void wake()
    {
        if (isWaiting)
        {
            isWaiting = false;
            waker.run();
        }
    }
}
