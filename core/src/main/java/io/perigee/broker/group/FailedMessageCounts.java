package io.perigee.broker.group;

import io.perigee.broker.topic.Topic;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.protocol.access.SystemTopics;

import java.util.function.IntToLongFunction;

/**
 * Counts the messages that a group has failed on, which are not part of its lag. Any agent.
 */
public final class FailedMessageCounts
{
    public static final String RETRY_TOPIC_PREFIX = SystemTopics.RETRY_PREFIX;
    public static final String DEAD_LETTER_TOPIC_PREFIX = SystemTopics.DEAD_LETTER_PREFIX;

    private FailedMessageCounts()
    {
    }

    /**
     * Retries that are not due yet. Those that are due count as the lag of the retry topic, but only once the group has
     * an offset there: until then they count here.
     *
     * @param topic of the group's retries; null if there is none.
     */
    public static long waitingRetries(final IntToLongFunction delayed, final Group group, final Topic topic)
    {
        if (null == topic)
        {
            return 0;
        }

        return delayed.applyAsLong(topic.id()) +
            (Group.NO_OFFSET == offset(group, topic) ? countFrom(topic, 0) : 0);
    }

    /**
     * Dead letters from the group's offset in their topic on, which a resend moves.
     *
     * @param topic of the group's dead letters; null if there is none.
     */
    public static long deadLetters(final Group group, final Topic topic)
    {
        return null == topic ? 0 : countFrom(topic, offset(group, topic));
    }

    /** Dead letters after the last resent one that retention has removed; 0 if the topic is null. */
    public static long expiredDeadLetters(final Group group, final Topic topic)
    {
        return null == topic ? 0 :
            Math.max(0, topic.queue(0).consumeQueue().minOffset() - Math.max(0, offset(group, topic)));
    }

    /** Whether an offset only marks how far the dead letters of its group were resent: no member has read them. */
    public static boolean isResendMark(final Group group, final Topic topic, final CommittedOffset offset)
    {
        final String name = topic.name();

        return null == offset.owner && name.startsWith(DEAD_LETTER_TOPIC_PREFIX) && name.endsWith(group.name()) &&
            name.length() == DEAD_LETTER_TOPIC_PREFIX.length() + group.name().length();
    }

    /** The broker stores retries and dead letters in queue 0. */
    private static long offset(final Group group, final Topic topic)
    {
        for (final CommittedOffset offset : group.sharedOffsets())
        {
            if (topic.id() == offset.topicId() && 0 == offset.queueId())
            {
                return offset.currentOffset();
            }
        }

        return Group.NO_OFFSET;
    }

    private static long countFrom(final Topic topic, final long queueOffset)
    {
        final ConsumeQueue queue = topic.queue(0).consumeQueue();
        final long first = Math.max(queue.minOffset(), queueOffset);

        return Math.max(0, queue.maxOffset() - first);
    }
}
