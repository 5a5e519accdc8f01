package io.perigee.broker.metadata;

import java.util.HashMap;
import java.util.Map;

/** The topics or groups that uncommitted records create. Only the sequencer knows them, and the ids that they get. */
public final class CreatedNames
{
    private final Map<String, Entry> entries = new HashMap<>();
    private int queueCount;

    /**
     * A topic or group that is created.
     *
     * @param id          that it gets.
     * @param queueCount  of a topic, 0 for a group.
     * @param endPosition of the record.
     */
    public record Entry(int id, int queueCount, long endPosition)
    {
    }

    /** Null if no uncommitted record creates it. */
    public Entry get(final String name)
    {
        return entries.get(name);
    }

    public int count()
    {
        return entries.size();
    }

    public int queueCount()
    {
        return queueCount;
    }

    public void add(final String name, final Entry entry)
    {
        entries.put(name, entry);
        queueCount += entry.queueCount;
    }

    /** A record with this name is committed or reverted. */
    public void remove(final String name)
    {
        final Entry removed = entries.remove(name);
        queueCount -= null == removed ? 0 : removed.queueCount;
    }
}
