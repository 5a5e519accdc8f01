package io.perigee.broker.everything.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One life of a topic at one broker. */
final class StoredTopic
{
    static final long NEVER = Long.MAX_VALUE;

    final BrokerLog log;
    final String name;
    final Map<Integer, List<Stored>> queues = new TreeMap<>();
    long createPosition;
    long deletePosition = NEVER;
    long lastValuesPosition = NEVER;

    StoredTopic(final BrokerLog log, final String name, final long createPosition)
    {
        this.log = log;
        this.name = name;
        this.createPosition = createPosition;
    }

    boolean exists()
    {
        return NEVER != createPosition && NEVER == deletePosition;
    }

    List<Stored> queue(final int queueId)
    {
        return queues.computeIfAbsent(queueId, (id) -> new ArrayList<>());
    }

    void takeBack(final long position)
    {
        createPosition = createPosition < position ? createPosition : NEVER;
        final boolean isRevived = NEVER != deletePosition && deletePosition >= position;
        queues.values().forEach((queue) -> queue.forEach((record) -> record.isRevived |= isRevived));
        deletePosition = deletePosition < position ? deletePosition : NEVER;
        lastValuesPosition = lastValuesPosition < position ? lastValuesPosition : NEVER;
        queues.values().forEach((queue) -> queue.removeIf((record) -> record.isTakenBack));
    }
}
