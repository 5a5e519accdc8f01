package io.perigee.broker.session;

import java.util.Collection;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/** The open sessions of clients on all lanes, in the order of their connects. Thread-safe. */
public final class OpenSessions
{
    public final SilentReaders silent = new SilentReaders();

    private final NavigableMap<Long, Session> byKey = new ConcurrentSkipListMap<>();
    private final AtomicLong lastKey = new AtomicLong();

    /** The sessions whose {@link Session#listKey} is greater. They may change during an iteration. */
    public Collection<Session> after(final long key)
    {
        return byKey.tailMap(key, false).values();
    }

    public boolean contains(final long key)
    {
        return byKey.containsKey(key);
    }

    void add(final Session session)
    {
        session.listKey = lastKey.incrementAndGet();
        byKey.put(session.listKey, session);
    }

    void remove(final Session session)
    {
        byKey.remove(session.listKey);
    }
}
