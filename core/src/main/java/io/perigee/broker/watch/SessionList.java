package io.perigee.broker.watch;

import io.perigee.broker.session.User;
import io.perigee.protocol.watch.KeyPattern;
import io.perigee.protocol.watch.WatchList;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;

import java.util.Arrays;

/** The keys or the tags that some pulls select in a topic. {@link WatchLists} creates and changes it. */
public final class SessionList
{
    /** Returned by {@link #addedKeys}. */
    public static final int UNLISTED = -1;

    private static final Selection[] NO_SELECTIONS = {};

    final WatchList<Watcher> patterns;
    /** Null for tags that have found no room, and are not routed. */
    final TopicIndex index;
    /** Null without access control. */
    final User user;
    /** Its session, and its pulls. */
    int holderCount = 1;
    long countedBytes;
    /** Its topic and tags, if pulls of any session share it; otherwise null. */
    String sharedName;

    /** Null in a list of keys. Other agents read it, so it does not change once a pull has it. */
    private final IntHashSet tagHashes;
    /** Odd, so that different tags stay different. Chosen ones would otherwise collide in the set. */
    private final int tagMultiplier;
    /** By queue id: the first of the selections that are routed by this list. */
    private Selection[] selections = NO_SELECTIONS;
    private int number;

    SessionList(final TopicIndex index, final boolean hasTags, final User user, final long seed)
    {
        this.index = index;
        this.user = user;
        patterns = new WatchList<>(seed);
        tagHashes = hasTags ? new IntHashSet() : null;
        tagMultiplier = (int)seed | 1;
    }

    public boolean hasTags()
    {
        return null != tagHashes;
    }

    /** Of a list that a session has defined. */
    public int topicId()
    {
        return index.topicId;
    }

    /** Of its last complete change. */
    public int number()
    {
        return number;
    }

    /** A change is complete, and its patterns count from now on. */
    public void commit(final int newNumber)
    {
        number = newNumber;
    }

    /** As {@link WatchList#since}. */
    public int since(final DirectBuffer key, final int offset, final int length)
    {
        return patterns.since(key, offset, length);
    }

    /**
     * Collect the patterns that were added after a change.
     *
     * @return their count; {@link #UNLISTED} if the array is too short, or one of them has a wildcard.
     */
    public int addedKeys(final int afterNumber, final KeyPattern[] keys)
    {
        int count = 0;
        for (Watcher key = patterns.before(null); null != key && key.number > afterNumber; key = patterns.before(key))
        {
            if (!key.isExact() || keys.length == count)
            {
                return UNLISTED;
            }
            keys[count++] = key;
        }

        return count;
    }

    void addTag(final int tagHash)
    {
        tagHashes.add(tagHash * tagMultiplier);
    }

    boolean hasTag(final int tagHash)
    {
        return tagHashes.contains(tagHash * tagMultiplier);
    }

    Selection firstSelection(final int queueId)
    {
        return queueId < selections.length ? selections[queueId] : null;
    }

    void link(final Selection selection)
    {
        final int queueId = selection.queue.queueId();
        if (queueId >= selections.length)
        {
            selections = Arrays.copyOf(selections, queueId + 1);
        }
        selection.previousOfList = null;
        selection.nextOfList = selections[queueId];
        if (null != selection.nextOfList)
        {
            selection.nextOfList.previousOfList = selection;
        }
        selections[queueId] = selection;
    }

    void unlink(final Selection selection)
    {
        if (null != selection.nextOfList)
        {
            selection.nextOfList.previousOfList = selection.previousOfList;
        }

        if (null == selection.previousOfList)
        {
            selections[selection.queue.queueId()] = selection.nextOfList;
        }
        else
        {
            selection.previousOfList.nextOfList = selection.nextOfList;
        }
    }
}
