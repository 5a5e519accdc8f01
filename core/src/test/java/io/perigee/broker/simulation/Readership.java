package io.perigee.broker.simulation;

import io.perigee.broker.history.MessageContent;
import io.perigee.broker.history.QueueHistory;
import io.perigee.broker.history.SentMessages;
import io.perigee.client.Subscription;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The readers that share one position: the members of a group, or a single reader.
 */
final class Readership
{
    private final String group;
    private final String tag;
    /** Null without a SQL filter. */
    private final SentMessages sqlSubjects;
    private final BitSet readIds = new BitSet();
    private final GroupOffsets offsets;
    private final Map<Integer, Object> owners = new HashMap<>();
    private final Map<Integer, Integer> leaseEras = new HashMap<>();

    private Readership(final String group, final String tag, final SentMessages sqlSubjects, final GroupOffsets offsets)
    {
        this.sqlSubjects = sqlSubjects;
        this.group = group;
        this.tag = tag;
        this.offsets = offsets;
    }

    /** A group that reads everything. */
    static Readership ofGroup(final String group, final GroupOffsets offsets)
    {
        return new Readership(group, null, null, offsets);
    }

    /** A reader alone; with a tag it wants only messages that have it. */
    static Readership alone(final String tag)
    {
        return new Readership(null, tag, null, null);
    }

    /** A reader alone that wants the messages that pass the {@link KeysFilter}. */
    static Readership bySql(final SentMessages sent)
    {
        return new Readership(null, null, sent, null);
    }

    boolean isGroup()
    {
        return null != group;
    }

    String group()
    {
        return group;
    }

    boolean isFiltered()
    {
        return null != tag || null != sqlSubjects;
    }

    /** Filter the topic that a subscription has named last. */
    void filter(final Subscription subscription)
    {
        if (null != tag)
        {
            subscription.tags(tag);
        }
        if (null != sqlSubjects)
        {
            subscription.sql(KeysFilter.SQL);
        }
    }

    GroupOffsets offsets()
    {
        return offsets;
    }

    /** A member of the group has got a queue. */
    void onAcquired(final int queue, final Object member, final int era)
    {
        owners.put(queue, member);
        leaseEras.put(queue, era);
    }

    /** The era in which the owner has got a queue; later than all eras without an owner. */
    int leaseEra(final int queue)
    {
        return leaseEras.getOrDefault(queue, Integer.MAX_VALUE);
    }

    /** The member that has got a queue last. */
    Object owner(final int queue)
    {
        return owners.get(queue);
    }

    void onRead(final long id)
    {
        readIds.set((int)id);
    }

    /** A reader that reads alone begins from the first message in each of its lives. */
    void begins()
    {
        if (!isGroup())
        {
            readIds.clear();
        }
    }

    boolean wants(final long id)
    {
        return (null == tag || tag.hashCode() == MessageContent.tagHash(id)) &&
            (null == sqlSubjects || KeysFilter.passes(sqlSubjects, id));
    }

    /** The first wanted message of a queue that was not read, from an offset on; the queue's end if there is none. */
    long firstMissed(final QueueHistory queue, final long fromOffset)
    {
        long offset = fromOffset;
        while (offset < queue.length() && (!wants(queue.id(offset)) || readIds.get((int)queue.id(offset))))
        {
            offset++;
        }

        return offset;
    }

    @Override
    public String toString()
    {
        return isGroup() ? group + ' ' + offsets : null != tag ? tag : isFiltered() ? "by SQL" : "alone";
    }
}
