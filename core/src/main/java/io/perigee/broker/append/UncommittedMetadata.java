package io.perigee.broker.append;

import io.perigee.broker.metadata.Metadata;
import io.perigee.journal.log.LogReader;
import org.agrona.collections.LongArrayQueue;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Records of topics, groups and offsets that the sequencer has appended and that are not committed yet. Each is applied
 * to the metadata when the commit position is about to pass it; until then only the sequencer knows the names and ids
 * that it gives away. Owned by the sequencer.
 */
public final class UncommittedMetadata
{
    private final Metadata metadata;
    private final LogReader reader;
    private final LongArrayQueue positions = new LongArrayQueue(Long.MAX_VALUE);
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private final Map<String, Entry> topics = new HashMap<>();
    private final Map<String, Entry> groups = new HashMap<>();
    private int queueCount;
    /** End of the last record of {@link #onChange(long)}; 0 once it is committed. */
    private long changeEndPosition;

    /**
     * Create.
     *
     * @param metadata to apply records to.
     * @param reader   at the first record that the metadata lacks.
     */
    public UncommittedMetadata(final Metadata metadata, final LogReader reader)
    {
        this.metadata = metadata;
        this.reader = reader;
    }

    /**
     * Apply all records that recovery has kept, messages too, in steps.
     *
     * @param limit       end of the last of them.
     * @param recordLimit most records that are applied.
     * @return how many were applied.
     */
    public int replay(final long limit, final int recordLimit)
    {
        int count = 0;
        while (count < recordLimit && reader.next(limit) > 0)
        {
            metadata.apply(reader.buffer(), reader.offset(), reader.position());
            count++;
        }
        if (0 == count)
        {
            reader.release();
        }

        return count;
    }

    public Metadata committed()
    {
        return metadata;
    }

    /** How far records were replayed. */
    public long replayPosition()
    {
        return reader.cursor();
    }

    /**
     * A record was appended.
     *
     * @param position of the record.
     */
    public void onAppended(final long position)
    {
        positions.addLong(position);
    }

    /**
     * A record creates a topic.
     *
     * @param name        of the topic.
     * @param queues      of the topic.
     * @param endPosition of the record.
     */
    public void addTopic(final String name, final int queues, final long endPosition)
    {
        add(topics, new Entry(name, lastTopicId() + 1, queues, endPosition));
    }

    /**
     * A record creates a group.
     *
     * @param name        of the group.
     * @param endPosition of the record.
     */
    public void addGroup(final String name, final long endPosition)
    {
        add(groups, new Entry(name, lastGroupId() + 1, 0, endPosition));
    }

    /** A topic by its name; null if no record here creates it. */
    public Entry topic(final String name)
    {
        return topics.get(name);
    }

    /** A group by its name; null if no record here creates it. */
    public Entry group(final String name)
    {
        return groups.get(name);
    }

    /**
     * A record changes or deletes a topic, deletes a group, or changes the broker.
     *
     * @param endPosition of the record.
     */
    public void onChange(final long endPosition)
    {
        changeEndPosition = endPosition;
    }

    /** Whether such a record is not committed yet. */
    public boolean isChanging()
    {
        return changeEndPosition > 0;
    }

    /** The highest id of a topic. */
    public int lastTopicId()
    {
        return metadata.topics().lastId() + topics.size();
    }

    /** How many topics there will be. */
    public int topicCount()
    {
        return metadata.topics().count() + topics.size();
    }

    /** The highest id of a group. */
    public int lastGroupId()
    {
        return metadata.groups().lastId() + groups.size();
    }

    /** How many groups there will be. */
    public int groupCount()
    {
        return metadata.groups().count() + groups.size();
    }

    /** How many queues all topics will have together. */
    public int queueCount()
    {
        return metadata.topics().queueCount() + queueCount;
    }

    /**
     * Apply what is about to be committed.
     *
     * @param commitPosition that is published next.
     */
    public void apply(final long commitPosition)
    {
        if (positions.peekLong() >= commitPosition)
        {
            return;
        }
        while (positions.peekLong() < commitPosition)
        {
            reader.at(positions.pollLong());
            metadata.apply(reader.buffer(), reader.offset(), reader.position());
        }
        reader.release();
        changeEndPosition = changeEndPosition > commitPosition ? changeEndPosition : 0;
        while (!entries.isEmpty() && entries.peekFirst().endPosition <= commitPosition)
        {
            remove(entries.pollFirst());
        }
    }

    /**
     * Take back what the sequencer knows of records that are about to be cut off.
     *
     * @param endPosition    where the log will end.
     * @param appendPosition where it ends now.
     */
    public void cut(final long endPosition, final long appendPosition)
    {
        reader.seek(endPosition);
        while (reader.next(appendPosition) > 0)
        {
            metadata.revertMessages(reader.buffer(), reader.offset());
        }
        reader.release();
        metadata.producers().cut(endPosition);
        metadata.versions().onCut(endPosition);
        for (int i = positions.size(); i > 0; i--)
        {
            final long position = positions.pollLong();
            if (position < endPosition)
            {
                positions.addLong(position);
            }
        }
        changeEndPosition = changeEndPosition > endPosition ? 0 : changeEndPosition;
        while (!entries.isEmpty() && entries.peekLast().endPosition > endPosition)
        {
            remove(entries.pollLast());
        }
    }

    /** Take back all records after the commit position, and continue with {@link #replay} from there. */
    public void rewind(final long commitPosition, final long appendPosition)
    {
        cut(commitPosition, appendPosition);
        reader.seek(commitPosition);
    }

    private void add(final Map<String, Entry> table, final Entry entry)
    {
        table.put(entry.name, entry);
        entries.addLast(entry);
        queueCount += entry.queueCount;
    }

    private void remove(final Entry entry)
    {
        (entry.queueCount > 0 ? topics : groups).remove(entry.name);
        queueCount -= entry.queueCount;
    }

    /**
     * A topic or group that is created.
     *
     * @param name        of it.
     * @param id          that it gets.
     * @param queueCount  of a topic, 0 for a group.
     * @param endPosition of the record.
     */
    public record Entry(String name, int id, int queueCount, long endPosition)
    {
    }
}
