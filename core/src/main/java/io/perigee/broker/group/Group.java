package io.perigee.broker.group;

import io.perigee.broker.metadata.IdMap;
import io.perigee.broker.topic.Topic;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.MutableInteger;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A consumer group and its offsets. One owner.
 */
public final class Group implements IdMap.Value
{
    /** Stands for the offset of a queue in which the group has never committed one. */
    public static final long NO_OFFSET = -1;

    private final int id;
    private final String name;
    private final Long2ObjectHashMap<CommittedOffset> byQueue = new Long2ObjectHashMap<>();
    private final List<CommittedOffset> offsets = new ArrayList<>(0);
    private final Collection<CommittedOffset> sharedOffsets = new ConcurrentLinkedQueue<>();
    private final Map<Integer, GroupStart> starts = new TreeMap<>();
    private final MutableInteger offsetCount;
    private final MutableInteger startCount;
    private final TopicReaders readers;

    /**
     * Create.
     *
     * @param offsetCount of all groups together, to be kept up to date.
     * @param startCount  the same for starts.
     */
    Group(
        final int id,
        final String name,
        final MutableInteger offsetCount,
        final MutableInteger startCount,
        final TopicReaders readers)
    {
        this.id = id;
        this.name = name;
        this.offsetCount = offsetCount;
        this.startCount = startCount;
        this.readers = readers;
    }

    @Override
    public int id()
    {
        return id;
    }

    public String name()
    {
        return name;
    }

    /** The offsets of the group, in the order in which its queues first appeared. */
    public List<CommittedOffset> offsets()
    {
        compact();
        return offsets;
    }

    /** The same for other threads, which may iterate while the offsets change. Some may be of deleted topics. */
    public Iterable<CommittedOffset> sharedOffsets()
    {
        return sharedOffsets;
    }

    /**
     * Offset of the group in a queue.
     *
     * @param topicId of the queue.
     * @param queueId of the queue.
     * @return null if it has never committed there.
     */
    public CommittedOffset offset(final int topicId, final int queueId)
    {
        return byQueue.get(key(topicId, queueId));
    }

    /**
     * Offset of the group in a queue, to be moved.
     *
     * @param topicId of the queue.
     * @param queueId of the queue.
     * @return always the same for a queue; created at the first call.
     */
    public CommittedOffset committed(final int topicId, final int queueId)
    {
        final long key = key(topicId, queueId);
        CommittedOffset offset = byQueue.get(key);
        if (null == offset)
        {
            offset = new CommittedOffset(id, topicId, queueId);
            byQueue.put(key, offset);
            offsets.add(offset);
            sharedOffsets.add(offset);
            offsetCount.increment();
            readers.add(topicId, id);
        }

        return offset;
    }

    /** Start of the group in a topic; null if none is stored. */
    public GroupStart start(final int topicId)
    {
        return starts.get(topicId);
    }

    /** The starts in the order of their topics. */
    public Collection<GroupStart> starts()
    {
        return starts.values();
    }

    /** Apply a committed record. It has no effect unless the stored start is the one that it replaces. */
    public void replaceStart(final int replacedId, final GroupStart start)
    {
        final GroupStart stored = starts.get(start.topicId());
        if (replacedId == (null == stored ? GroupStart.NONE : stored.id()))
        {
            starts.put(start.topicId(), start);
            readers.add(start.topicId(), id);
            startCount.addAndGet(null == stored ? 1 : 0);
        }
    }

    /** The starts and offsets keep their age, and the starts stay before the messages that follow. */
    void onClockBack(final long backMs)
    {
        starts.replaceAll((topicId, start) -> start.before(backMs));
        if (backMs > 0)
        {
            offsets.forEach((offset) -> offset.sinceMs = Math.max(0, offset.sinceMs - backMs));
        }
    }

    /** Whether a committed record holds an offset in a topic, which is null if it was deleted. */
    public boolean hasCommittedIn(final Topic topic)
    {
        return committedIn(topic).findAny().isPresent();
    }

    /** The offsets that committed records hold in a topic; none if the topic is null. */
    Stream<CommittedOffset> committedIn(final Topic topic)
    {
        if (null == topic)
        {
            return Stream.empty();
        }

        // Of the group's offsets and the topic's queues, the fewer are searched.
        final Stream<CommittedOffset> candidates = offsets.size() <= topic.storedQueueCount() ? offsets.stream() :
            IntStream.range(0, topic.storedQueueCount()).mapToObj((queueId) -> offset(topic.id(), queueId));
        return candidates.filter((it) -> null != it && topic.id() == it.topicId() && it.isCommitted());
    }

    void removeOffsets(final Topic topic)
    {
        startCount.addAndGet(null == starts.remove(topic.id()) ? 0 : -1);
        for (int queueId = 0; queueId < topic.storedQueueCount(); queueId++)
        {
            offsetCount.addAndGet(null == byQueue.remove(key(topic.id(), queueId)) ? 0 : -1);
        }
        // A pass for each deletion would be quadratic.
        if (offsets.size() - byQueue.size() > offsets.size() / 8)
        {
            compact();
        }
    }

    /** Remove the offsets of deleted topics from the lists. */
    private void compact()
    {
        if (offsets.size() > byQueue.size())
        {
            offsets.removeIf(this::isRemoved);
            sharedOffsets.removeIf(this::isRemoved);
        }
    }

    private boolean isRemoved(final CommittedOffset offset)
    {
        return null == offset(offset.topicId(), offset.queueId());
    }

    private static long key(final int topicId, final int queueId)
    {
        return (long)topicId << 32 | queueId;
    }
}
