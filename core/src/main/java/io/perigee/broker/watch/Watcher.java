package io.perigee.broker.watch;

import io.perigee.protocol.watch.KeyPattern;
import io.perigee.protocol.watch.WatchedPattern;

/** A pattern of a list, linked to the equal patterns of the topic's other lists. */
final class Watcher extends WatchedPattern
{
    final SessionList list;
    /** Of the change that brought it to this broker; not less than {@link #since()}. */
    final int number;
    Watcher previous;
    Watcher next;

    Watcher(final KeyPattern pattern, final int since, final SessionList list, final int number)
    {
        super(pattern, since);
        this.list = list;
        this.number = number;
    }
}
