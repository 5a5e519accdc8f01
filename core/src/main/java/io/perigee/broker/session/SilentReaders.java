package io.perigee.broker.session;

import io.perigee.protocol.ClientName;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MINUTES;

/**
 * The readers whose sessions have expired, and have not been replaced. A subscriber that is stuck in its handler sends
 * no keep-alive, and would otherwise leave the list of clients. Delivery adds entries; any agent may read and
 * remove them.
 */
public final class SilentReaders
{
    private static final int MAX_COUNT = 256;
    private static final long LIFE_MS = MINUTES.toMillis(10);

    private final NavigableMap<Long, Entry> byKey = new ConcurrentSkipListMap<>();
    private long lastKey;

    /**
     * What remains of a session.
     *
     * @param key       orders the entries by their age, from 1.
     * @param listKey   of the session.
     * @param info      of the client.
     * @param activity  as of the last sample.
     * @param endMs     when the session has expired, since the epoch.
     */
    public record Entry(long key, long listKey, ConnectInfo info, Activity activity, long endMs)
    {
        private boolean isReplacedBy(final Session session)
        {
            return session.listKey > listKey && session.activity.topicIds().intersects(activity.topicIds());
        }
    }

    public Collection<Entry> after(final long key)
    {
        return byKey.tailMap(key, false).values();
    }

    /** Returns false if the client has no entry. */
    public boolean remove(final ClientName client)
    {
        return byKey.values().removeIf((entry) -> client.equals(entry.info.client()));
    }

    void add(final Session session, final long nowMs)
    {
        lastKey++;
        byKey.put(lastKey, new Entry(lastKey, session.listKey, session.info, session.activity, nowMs));
        byKey.headMap(lastKey - MAX_COUNT, true).clear();
    }

    /** Remove the entries whose time is over, and those that one of the open sessions of readers has replaced. */
    public void prune(final Stream<Session> open, final long nowMs)
    {
        byKey.values().removeIf((entry) -> nowMs - entry.endMs > LIFE_MS);
        final Map<ClientName, List<Entry>> byClient =
            byKey.values().stream().collect(Collectors.groupingBy((entry) -> entry.info.client()));
        if (!byClient.isEmpty())
        {
            open.forEach((session) -> byClient.getOrDefault(session.info.client(), List.of()).stream()
                .filter((entry) -> entry.isReplacedBy(session)).forEach((entry) -> byKey.remove(entry.key)));
        }
    }
}
