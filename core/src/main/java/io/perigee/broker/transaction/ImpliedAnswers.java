package io.perigee.broker.transaction;

import org.agrona.collections.LongHashSet;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Infers the answers of producers of version 0.3, which send nothing when a listener leaves a transaction open. Their
 * queries name their room for checks, and each check that waits for a listener lowers it. So a query with the full
 * room shows that all earlier checks have reached a listener. Part of the sequencer.
 */
final class ImpliedAnswers
{
    /** The gateway of that version names this room whatever its producers do, so its checks never count. */
    private static final int GATEWAY_ROOM = 16;
    /** Further checks do not count. */
    private static final int MAX_CHECKS = 64 * 1024;

    /** The one with the oldest query first. */
    private final Map<Long, Producer> bySession = new LinkedHashMap<>();
    private final int maxSessions;
    private int checkCount;

    private static final class Producer
    {
        /** Null for none. */
        LongHashSet ids;
        int fullRoom;
    }

    /** @param maxSessions of the broker. Entries beyond that are of ended sessions, which query no more. */
    ImpliedAnswers(final int maxSessions)
    {
        this.maxSessions = maxSessions;
    }

    /** Report the transactions whose checks the producer has answered. */
    void onQuery(final long sessionId, final int room, final LongConsumer onAnswered)
    {
        final Producer producer = bySession.containsKey(sessionId) ? bySession.remove(sessionId) : new Producer();
        bySession.put(sessionId, producer);
        if (room >= producer.fullRoom)
        {
            producer.fullRoom = room;
            release(producer, onAnswered);
        }
        if (bySession.size() > maxSessions || checkCount >= MAX_CHECKS)
        {
            release(bySession.remove(bySession.keySet().iterator().next()), (id) -> {});
        }
    }

    void onCheck(final long sessionId, final long id)
    {
        final Producer producer = bySession.get(sessionId);
        if (null != producer && GATEWAY_ROOM != producer.fullRoom && checkCount < MAX_CHECKS)
        {
            producer.ids = null == producer.ids ? new LongHashSet() : producer.ids;
            checkCount += producer.ids.add(id) ? 1 : 0;
        }
    }

    void clear()
    {
        bySession.clear();
        checkCount = 0;
    }

    private void release(final Producer producer, final LongConsumer action)
    {
        if (null != producer.ids)
        {
            checkCount -= producer.ids.size();
            producer.ids.forEachLong(action);
            producer.ids = null;
        }
    }
}
