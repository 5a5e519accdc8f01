package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.watch.KeyPattern;
import io.perigee.protocol.watch.WatchList;
import io.perigee.protocol.watch.WatchedPattern;
import org.agrona.collections.IntArrayList;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The additions and removals that wait, in their order, until a {@link WatchedKeys} has no hidden pattern. */
final class PostponedCalls
{
    private final WatchList<Calls> patterns = new WatchList<>();
    private final ArrayDeque<Calls> order = new ArrayDeque<>();
    private final Predicate<Calls> extendsWatch = this::extendsWatch;
    private int lastNumber;
    private int growth;
    /** The first call after which no pattern that was found so far matches the key in question. */
    private int watchedUntil;

    int size()
    {
        return order.size();
    }

    /** The additions less the removals. */
    int growth()
    {
        return growth;
    }

    boolean has(final KeyPattern pattern)
    {
        return null != patterns.get(pattern);
    }

    /** Whether the last call for a pattern adds it. */
    boolean adds(final KeyPattern pattern)
    {
        final Calls calls = patterns.get(pattern);
        return null != calls && calls.isListed == (0 == calls.numbers.size() % 2);
    }

    /** The calls for one pattern must alternate. */
    void add(final KeyPattern pattern, final boolean isAddition)
    {
        if (!has(pattern))
        {
            patterns.add(new Calls(pattern, !isAddition));
        }
        lastNumber = order.isEmpty() ? 1 : lastNumber + 1;
        growth += isAddition ? 1 : -1;
        order.add(patterns.get(pattern));
        order.getLast().numbers.addInt(lastNumber);
    }

    /** Make the first calls, as long as they are of one kind. */
    void makeNext(final Consumer<KeyPattern> addition, final Consumer<KeyPattern> removal)
    {
        final boolean isRemoval = order.getFirst().isListed;
        while (!order.isEmpty() && isRemoval == order.getFirst().isListed)
        {
            final Calls calls = order.remove();
            calls.isListed = !isRemoval;
            calls.numbers.removeAt(0);
            growth += isRemoval ? 1 : -1;
            if (calls.numbers.isEmpty())
            {
                patterns.remove(calls);
            }
            (isRemoval ? removal : addition).accept(calls);
        }
    }

    /** Whether their patterns match the key of a message before the first call, and after each. Does not allocate. */
    boolean keep(final RecordView message)
    {
        watchedUntil = 0;
        boolean isExtended = true;
        while (isExtended && WatchList.NEVER != watchedUntil)
        {
            isExtended = patterns.anyMatch(message.buffer(), message.keysOffset(), message.keysLength(), extendsWatch);
        }
        return isExtended;
    }

    private boolean extendsWatch(final Calls calls)
    {
        int made = 0;
        while (made < calls.numbers.size() && calls.numbers.getInt(made) <= watchedUntil)
        {
            made++;
        }

        final boolean isListed = calls.isListed == (0 == made % 2);
        if (isListed)
        {
            watchedUntil = made < calls.numbers.size() ? calls.numbers.getInt(made) : WatchList.NEVER;
        }
        return isListed;
    }

    /** Those for one pattern. */
    private static final class Calls extends WatchedPattern
    {
        private final IntArrayList numbers = new IntArrayList();
        /** Before the first of them. */
        private boolean isListed;

        Calls(final KeyPattern pattern, final boolean isListed)
        {
            super(pattern, 0);
            this.isListed = isListed;
        }
    }
}
