package io.perigee.broker.delay;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The messages that wait for their time, as the committed records of the log say. One owner.
 * <p>
 * The time of a record is by a wall clock that may have been wrong. So the leader takes each message once to read its
 * delay, and then {@linkplain #schedule schedules} it by its own {@link SteadyClock}.
 */
public final class DelayedMessages
{
    /**
     * Producer id of a record that takes the place of a delayed message. Its producer sequence is the position of that
     * message: the one record that delivers a message also ends its delay, so no crash can come in between.
     */
    public static final long PRODUCER_ID = -1;
    /** Result of {@link #dueMs}. */
    public static final long UNSCHEDULED = Long.MIN_VALUE;

    private final TreeMap<Long, DelayedMessage> byPosition = new TreeMap<>();
    /** Copies that have the steady time, by position. */
    private final Map<Long, DelayedMessage> scheduled = new HashMap<>();
    /** Those copies that were not taken. */
    private final TreeSet<DelayedMessage> waiting = new TreeSet<>();
    /** Messages that are neither scheduled nor taken. */
    private final TreeSet<DelayedMessage> unscheduled = new TreeSet<>();
    private final Set<Source> sources = new HashSet<>();
    private volatile int[] countByTopic = {};
    private long lengthBytes;

    public int count()
    {
        return byPosition.size();
    }

    /** Messages that wait for a topic. Any thread; others than the owner may read an older value. */
    public int count(final int topicId)
    {
        final int[] counts = countByTopic;

        return topicId < counts.length ? counts[topicId] : 0;
    }

    /** Length of all messages together. */
    public long lengthBytes()
    {
        return lengthBytes;
    }

    /** All messages in the order of their positions. */
    public Collection<DelayedMessage> all()
    {
        return byPosition.values();
    }

    /** Position of the first message, which the log must keep; the largest number without one. */
    public long firstPosition()
    {
        return byPosition.isEmpty() ? Long.MAX_VALUE : byPosition.firstKey();
    }

    public boolean contains(final DelayedMessage message)
    {
        return byPosition.containsKey(message.position());
    }

    /** Whether a copy of the message at a position already waits for a topic. */
    public boolean hasCopyOf(final long sourcePosition, final int topicId)
    {
        return sources.contains(new Source(sourcePosition, topicId));
    }

    /** A committed record holds a message. */
    public void add(final DelayedMessage message)
    {
        if (null == byPosition.put(message.position(), message))
        {
            lengthBytes += message.lengthBytes();
            if (message.topicId() >= countByTopic.length)
            {
                countByTopic = Arrays.copyOf(countByTopic, 2 * message.topicId() + 1);
            }
            countByTopic[message.topicId()]++;
        }
        sources.add(Source.of(message));
        putBack(message.position());
    }

    /**
     * A committed record has taken the place of the message at a position.
     *
     * @return position of the message that it was a copy of.
     */
    public long remove(final long position)
    {
        final DelayedMessage removed = byPosition.remove(position);
        if (null == removed)
        {
            return position;
        }
        lengthBytes -= removed.lengthBytes();
        countByTopic[removed.topicId()]--;
        withdraw(removed);
        scheduled.remove(position);
        sources.remove(Source.of(removed));

        return removed.sourcePosition();
    }

    /** Forget the messages of a topic, which is deleted. */
    public void removeTopic(final int topicId)
    {
        final List<DelayedMessage> ofTopic =
            byPosition.values().stream().filter((message) -> topicId == message.topicId()).toList();
        ofTopic.forEach((message) -> remove(message.position()));
    }

    /**
     * Take a message, to schedule it or to append it again. It stays in the list until that record is committed.
     *
     * @param timeMs       steady time up to which messages are due.
     * @param keptPosition before which the log should not have to keep messages, due or not.
     * @return null if there is none.
     */
    public DelayedMessage take(final long timeMs, final long keptPosition)
    {
        for (final DelayedMessage message : byPosition.headMap(keptPosition).values())
        {
            if (withdraw(message))
            {
                return message;
            }
        }

        return waiting.isEmpty() || waiting.first().timeMs() > timeMs ? unscheduled.pollFirst() : waiting.pollFirst();
    }

    /** When a message is due by the steady clock; {@link #UNSCHEDULED} before it is scheduled. */
    public long dueMs(final DelayedMessage message)
    {
        final DelayedMessage copy = scheduled.get(message.position());

        return null == copy ? UNSCHEDULED : copy.timeMs();
    }

    /** When the next scheduled message is due by the steady clock; the largest number without one. */
    public long nextDueMs()
    {
        return waiting.isEmpty() ? Long.MAX_VALUE : waiting.first().timeMs();
    }

    /** Let an unscheduled message that was taken wait until a steady time. */
    public void schedule(final DelayedMessage message, final long dueMs)
    {
        withdraw(message);
        scheduled.put(message.position(), new DelayedMessage(
            message.position(), message.lengthBytes(), dueMs, message.topicId(), message.sourcePosition()));
        putBack(message.position());
    }

    /** The record that has taken the place of a message is cut off the log: the message waits again. */
    public void putBack(final long position)
    {
        if (scheduled.containsKey(position))
        {
            waiting.add(scheduled.get(position));
        }
        else if (byPosition.containsKey(position))
        {
            unscheduled.add(byPosition.get(position));
        }
    }

    /** Returns false if the message was taken already. */
    private boolean withdraw(final DelayedMessage message)
    {
        final DelayedMessage copy = scheduled.get(message.position());

        return null == copy ? unscheduled.remove(message) : waiting.remove(copy);
    }

    /**
     * What a message is a copy of. Several groups can fail on one message, and each has topics of its own.
     *
     * @param position of the message that was copied.
     * @param topicId  of the topic that gets the copy.
     */
    private record Source(long position, int topicId)
    {
        static Source of(final DelayedMessage message)
        {
            return new Source(message.sourcePosition(), message.topicId());
        }
    }
}
