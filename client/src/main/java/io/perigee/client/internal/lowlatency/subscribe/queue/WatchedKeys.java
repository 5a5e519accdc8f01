package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.PerigeeException;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.shared.KeyPatterns;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.watch.KeyPattern;
import io.perigee.protocol.watch.WatchAction;
import io.perigee.protocol.watch.WatchList;
import io.perigee.protocol.watch.WatchedPattern;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The watch list of a topic. A change counts here at once and gets a number; the broker accepts or refuses it, and each
 * queue then applies it at its own pace. Each session starts with the whole list.
 * <p>
 * The broker sends no last value for a key that an older pattern matches. So a removed pattern stays while a newer one
 * that may share keys with it is incomplete. If no other pattern has all its keys, it is <i>hidden</i>: the client
 * drops the messages that only it matches. An addition waits until it is gone, as its keys could lack such messages,
 * and so do the calls after that.
 */
public final class WatchedKeys
{
    private static final int FIRST_NUMBER = 1;
    /** Leaves numbers for the removals that may follow. */
    private static final int MAX_CHANGES = 2_000_000_000;
    /** Enough to define a full list, and to replace it. */
    private static final int MAX_UNSENT_PATTERNS = 3 * WatchList.MAX_PATTERNS;

    private final TopicSubscription topic;
    private final WatchList<Entry> list = new WatchList<>();
    private final ArrayDeque<WatchChange> unsent = new ArrayDeque<>();
    /** For {@link SubscriptionListener#onWatching}, in the order of the calls. */
    private final Set<Entry> awaited = new LinkedHashSet<>();
    /** Removed patterns that stay until a newer one has taken their keys over in all queues. */
    private final Set<Entry> replaced = new LinkedHashSet<>();
    private final PostponedCalls postponed = new PostponedCalls();
    private final Predicate<Entry> isStaying = (entry) -> !replaced.contains(entry) && !postponed.has(entry);
    private int hiddenCount;
    /** Of the last changes that have added a pattern with any wildcard, and one with a star. */
    private int wildcardNumber;
    private int starNumber;
    /** 0 without a session. */
    private int listId;
    private Consumer<QueueSubscription> additionHandler;
    /** The last change of this session that adds patterns; null for none. */
    private WatchChange lastAddition;
    private int unsentCount;
    private int number = FIRST_NUMBER;
    private int acceptedNumber = FIRST_NUMBER;
    private int refusedNumber;
    private boolean hasProgress;
    private boolean isDenied;

    WatchedKeys(final TopicSubscription topic, final Collection<KeyPattern> patterns)
    {
        this.topic = topic;
        patterns.forEach((pattern) -> list.add(new Entry(pattern, FIRST_NUMBER)));
    }

    public WatchList<?> list()
    {
        return list;
    }

    /** Set the handler that gets each queue as soon as patterns are added. */
    public void additionHandler(final Consumer<QueueSubscription> handler)
    {
        additionHandler = handler;
    }

    public void watch(final String... texts)
    {
        final Set<KeyPattern> patterns = KeyPatterns.parseAdded(
            texts, list.size() + postponed.growth(),
            (it) -> postponed.has(it) ? postponed.adds(it) : null != list.get(it));
        if (number > MAX_CHANGES || unsentCount + postponed.size() > MAX_UNSENT_PATTERNS)
        {
            throw new PerigeeException(ErrorCode.TOO_MANY_PATTERNS, number > MAX_CHANGES ?
                "it has had " + MAX_CHANGES + " changes: open a new subscriber" :
                MAX_UNSENT_PATTERNS + " changed patterns wait to be sent: poll the subscriber");
        }

        for (final KeyPattern pattern : patterns)
        {
            if (0 == hiddenCount || isStaying(pattern))
            {
                watch(pattern);
            }
            else if (!postponed.adds(pattern))
            {
                postponed.add(pattern, true);
            }
        }
    }

    public void unwatch(final String... texts)
    {
        boolean hasWildcard = false;
        for (final KeyPattern pattern : KeyPatterns.parse(texts))
        {
            awaited.remove(list.get(pattern));
            if (0 == postponed.size())
            {
                hasWildcard |= !pattern.isExact();
                unwatch(pattern);
            }
            else if (isStaying(pattern) || postponed.adds(pattern))
            {
                postponed.add(pattern, false);
            }
        }
        if (hasWildcard)
        {
            removeReplaced();
        }
    }

    public boolean isWatching(final String text)
    {
        final Entry entry = null == KeyPattern.defect(text) ? list.get(KeyPattern.parse(text)) : null;
        return null != entry && isStaying.test(entry) && isComplete(entry.number);
    }

    /** Send the whole list, in place of its changes so far. */
    public void define(final int newListId)
    {
        onSessionEnded();
        listId = newListId;
        refusedNumber = 0;
        unsent.add(new WatchChange(listId, topic.topicId(), number, WatchAction.DEFINE_KEYS));
        for (Entry entry = list.after(null); null != entry; entry = list.after(entry))
        {
            send(entry);
        }
    }

    public void onSessionEnded()
    {
        listId = 0;
        isDenied = false;
        dropUnsent();
    }

    /** The session may not read the topic, so the changes merge into the list that the next session defines. */
    public void onDenied()
    {
        isDenied = true;
        dropUnsent();
    }

    public boolean isDenied()
    {
        return isDenied;
    }

    /** The next change for the broker; null if there is none. */
    public WatchChange takeChange()
    {
        final WatchChange change = unsent.poll();
        unsentCount -= null == change ? 0 : change.size();
        return change;
    }

    public void onAccepted(final int changeNumber)
    {
        acceptedNumber = changeNumber;
        onProgress();
    }

    /**
     * Undo the additions that the broker has not accepted, up to a change.
     *
     * @return false if there are none.
     */
    public boolean onRefused(
        final int changeNumber, final ErrorCode code, final String explanation, final SubscriptionListener listener)
    {
        final List<Entry> refused = new ArrayList<>();
        final List<Entry> inheriting = new ArrayList<>();
        for (Entry it = list.before(null); null != it && it.number > acceptedNumber; it = list.before(it))
        {
            if (it.number <= changeNumber)
            {
                refused.add(it);
            }
            else if (it.since() > acceptedNumber && it.since() <= changeNumber)
            {
                inheriting.add(it);
            }
        }

        refusedNumber = changeNumber;
        Collections.reverse(refused);
        refused.forEach(list::remove);
        refused.forEach(this::forget);
        // These have the number of a prefix that the broker never had.
        inheriting.forEach(this::remove);
        inheriting.stream().filter(awaited::remove).forEach((entry) -> awaited.add(add(entry)));
        removeReplaced();
        onProgress();
        refused.stream().filter(awaited::remove).toList()
            .forEach((entry) -> listener.onWatchRefused(topic.name(), entry.toString(), code, explanation));
        return !refused.isEmpty();
    }

    /** Report the patterns that all queues have completed. */
    public void report(final SubscriptionListener listener)
    {
        if (!hasProgress)
        {
            return;
        }

        hasProgress = false;
        removeReplaced();
        // The listener may change the list.
        for (int count = awaited.size(); count > 0 && !awaited.isEmpty(); count--)
        {
            final Entry entry = awaited.iterator().next();
            if (!isComplete(entry.number))
            {
                break;
            }
            awaited.remove(entry);
            listener.onWatching(topic.name(), entry.toString());
        }
    }

    /** A pattern may have become complete. */
    void onProgress()
    {
        hasProgress = true;
    }

    /** As {@link WatchList#since}. */
    public int since(final RecordView message)
    {
        final boolean isHidden = hiddenCount > 0 && !postponed.keep(message) &&
            !list.anyMatch(message.buffer(), message.keysOffset(), message.keysLength(), isStaying);

        return isHidden ? WatchList.NEVER : list.since(message.buffer(), message.keysOffset(), message.keysLength());
    }

    boolean areAdditionsSent()
    {
        return null == lastAddition || lastAddition.sentCount == lastAddition.size();
    }

    int listId()
    {
        return listId;
    }

    int acceptedNumber()
    {
        return acceptedNumber;
    }

    /** Of the last change that the broker has not refused. */
    int expectedNumber()
    {
        return refusedNumber == number ? acceptedNumber : number;
    }

    private boolean isComplete(final int changeNumber)
    {
        for (final QueueSubscription queue : topic.queues())
        {
            if (QueueSubscription.State.NOT_OWNED != queue.state() &&
                (queue.awaitsSnapshot() || !queue.keys().isComplete(changeNumber)))
            {
                return false;
            }
        }
        return topic.isDescribed();
    }

    private void watch(final KeyPattern pattern)
    {
        final Entry known = list.get(pattern);
        final Entry entry = null == known ? add(pattern) : known;
        replaced.remove(entry);
        if (!postponed.has(entry))
        {
            awaited.add(entry);
        }
        onProgress();
    }

    private void unwatch(final KeyPattern pattern)
    {
        final Entry entry = list.get(pattern);
        if (null != entry)
        {
            removeUnlessNeeded(entry);
        }
    }

    private boolean isStaying(final KeyPattern pattern)
    {
        final Entry entry = list.get(pattern);
        return null != entry && isStaying.test(entry);
    }

    /** Without a star, two patterns share keys only if one covers the other. */
    private boolean mayShareAddedKeys(final Entry entry)
    {
        final int added = Math.min(entry.hasStar() ? wildcardNumber : starNumber, expectedNumber());
        return topic.readsLastValues() && !entry.isExact() && added > entry.since() && !isComplete(added);
    }

    private Entry add(final KeyPattern pattern)
    {
        begin(WatchAction.ADD);
        final Entry entry = new Entry(pattern, number);
        list.add(entry);
        wildcardNumber = pattern.isExact() ? wildcardNumber : number;
        starNumber = pattern.hasStar() ? number : starNumber;
        send(entry);
        // No queue is pulled while an addition is unsent, so the first pattern of a change stands for all.
        if (sendsChanges() && lastAddition != unsent.getLast())
        {
            lastAddition = unsent.getLast();
            Arrays.stream(topic.queues()).forEach(additionHandler);
        }
        return entry;
    }

    private void remove(final Entry entry)
    {
        begin(WatchAction.REMOVE);
        list.remove(entry);
        forget(entry);
        send(entry);
    }

    private void forget(final Entry entry)
    {
        replaced.remove(entry);
        hiddenCount -= entry.isHidden ? 1 : 0;
    }

    private void removeUnlessNeeded(final Entry entry)
    {
        final int coveredSince = list.coveredSince(entry);
        if (WatchList.NEVER != coveredSince && coveredSince > entry.since() && !isComplete(coveredSince))
        {
            replaced.add(entry);
        }
        else if (mayShareAddedKeys(entry))
        {
            replaced.add(entry);
            hiddenCount += entry.isHidden ? 0 : 1;
            entry.isHidden = true;
        }
        else
        {
            remove(entry);
        }
    }

    /** A replaced pattern may be the only reason for which another pattern stays. */
    private void removeReplaced()
    {
        int count = 0;
        while (count != replaced.size() || 0 == hiddenCount && postponed.size() > 0)
        {
            if (count == replaced.size())
            {
                postponed.makeNext(this::watch, this::unwatch);
            }
            count = replaced.size();
            List.copyOf(replaced).forEach(this::removeUnlessNeeded);
        }
    }

    private boolean sendsChanges()
    {
        return 0 != listId && !isDenied;
    }

    private void dropUnsent()
    {
        unsent.clear();
        unsentCount = 0;
        lastAddition = null;
    }

    /** Calls between two polls share a change, as long as they have the same action. */
    private void begin(final int action)
    {
        if (!sendsChanges())
        {
            number++;
        }
        else if (unsent.isEmpty() || action != unsent.getLast().action)
        {
            unsent.add(new WatchChange(listId, topic.topicId(), ++number, action));
        }
    }

    private void send(final Entry entry)
    {
        if (sendsChanges())
        {
            unsent.getLast().patterns.add(entry);
            unsentCount++;
        }
    }

    private static final class Entry extends WatchedPattern
    {
        /** Of the change that has added it. */
        private final int number;
        private boolean isHidden;

        Entry(final KeyPattern pattern, final int number)
        {
            super(pattern, number);
            this.number = number;
        }
    }
}
