package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.EntryReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;

/**
 * Hands out the messages of the records that any source of a pass brings, in the order of the log. Queue offsets decide
 * which message is next, so a record may be passed twice. A queue that has missed a message returns its pull.
 */
final class PassRecords
{
    /** What became of a record. */
    enum Result
    {
        DONE,
        /** The next poll continues in it. */
        PAUSED,
        /** It is not valid, or not there any more. */
        LOST
    }

    private static final long NO_SAMPLE = Long.MAX_VALUE;
    /** Longest wait for the application to make room, while it has work on each queue. */
    private static final long MAX_ROOM_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Distance of the next entry from the start of the current record, if that is a batch record. */
    int distance;
    /** Messages that were handed out. */
    long messageCount;
    /** Of the current poll. */
    long nowNs;

    private final QueueStream delivery;
    private final HandlerInvoker invoker;
    private final SubscriberTopics topics;
    private final DirectPulls pulls;
    /** Topic of the last message; null if the subscriber does not read it. */
    private TopicSubscription topic;
    private int topicId;
    private boolean isWaiting;
    private long waitEndNs;
    /** The next message whose latency is sampled, and when the broker has shown it. */
    private long samplePosition = NO_SAMPLE;
    private long sampleSentNs;

    PassRecords(final QueueStream delivery, final SubscriberTopics topics, final DirectPulls pulls)
    {
        this.delivery = delivery;
        this.invoker = delivery.invoker();
        this.topics = topics;
        this.pulls = pulls;
    }

    /** A pull has joined, perhaps of a topic that has a new id. */
    void forgetTopic()
    {
        topicId = 0;
        topic = null;
    }

    /** The source continues at another record. */
    void restart()
    {
        distance = 0;
        samplePosition = NO_SAMPLE;
    }

    /** The broker names a sampled message that the source has yet to bring. While another one waits, it is omitted. */
    void onSample(final long position, final long sentNs)
    {
        if (NO_SAMPLE == samplePosition)
        {
            samplePosition = position;
            sampleSentNs = sentNs;
        }
    }

    /** Whether a record of its own is to be handed out. If only its pull can bring it, that is returned. */
    boolean takes(final DirectBuffer buffer, final int record, final int length)
    {
        final QueueSubscription queue = reader(buffer, record);
        // As in a pull, the limit applies to records that need a buffer of their own.
        final boolean isForPull = RecordType.PADDING == RecordLayout.type(buffer, record) ||
            length > BatchLayout.MAX_LENGTH && length > delivery.maxRecordLength();
        if (null != queue && isForPull)
        {
            pulls.giveBack(queue);
        }
        return null != queue && !isForPull;
    }

    /**
     * Hand out a message, or the entries of a batch record or an excerpt from the {@link #distance} on.
     *
     * @param position of the record in the log. A record of its own holds it too.
     */
    Result onRecord(final DirectBuffer buffer, final int record, final int length, final long position)
    {
        if (samplePosition < position + length)
        {
            delivery.session().tracer().onSample(samplePosition, sampleSentNs);
            samplePosition = NO_SAMPLE;
        }

        final int deliveredBefore = invoker.delivered();
        final Result result = RecordType.MESSAGE == RecordLayout.type(buffer, record) ?
            onMessage(buffer, record) : onBatch(buffer, record, length, position);
        messageCount += invoker.delivered() - deliveredBefore;
        distance = Result.PAUSED == result ? distance : 0;
        return result;
    }

    private Result onMessage(final DirectBuffer buffer, final int record)
    {
        final QueueSubscription queue = reader(buffer, record);
        if (null == queue || !admits(queue, RecordLayout.queueOffset(buffer, record)))
        {
            return null != queue && isWaiting ? Result.PAUSED : Result.DONE;
        }
        final int before = invoker.delivered();
        final boolean isDone = invoker.onRecord(queue, buffer, record);
        queue.pull().direct().messageCount += invoker.delivered() - before;
        return isDone ? Result.DONE : Result.PAUSED;
    }

    private Result onBatch(final DirectBuffer buffer, final int record, final int length, final long position)
    {
        final EntryReader entry = delivery.entries();
        if (!entry.wrap(buffer, record, length, position))
        {
            return Result.LOST;
        }
        distance = Math.max(distance, entry.firstOffset());
        while (distance < length)
        {
            if (!entry.moveTo(distance))
            {
                return Result.LOST;
            }
            final QueueSubscription queue = reader(entry.topicId(), entry.queueId(), entry.queueOffset());
            if (null != queue && admits(queue, entry.queueOffset()))
            {
                final int before = invoker.delivered();
                final boolean isDone = invoker.onEntries(queue, entry);
                queue.pull().direct().messageCount += invoker.delivered() - before;
                if (!isDone)
                {
                    distance = entry.offset();
                    return Result.PAUSED;
                }
            }
            else if (null != queue && isWaiting)
            {
                return Result.PAUSED;
            }
            distance = entry.endOffset();
        }
        return Result.DONE;
    }

    /** Whether a queue takes a message now. If not, the pass {@link #isWaiting}, or the pull is returned. */
    private boolean admits(final QueueSubscription queue, final long queueOffset)
    {
        final boolean isNext = queueOffset == queue.position().nextOffset();
        if (isNext && pulls.hasCredit(queue))
        {
            isWaiting = false;
            return true;
        }
        waitEndNs = isWaiting ? waitEndNs : nowNs + MAX_ROOM_WAIT_NS;
        isWaiting = isNext && nowNs - waitEndNs < 0 && hasWorkOnEachQueue();
        if (!isWaiting)
        {
            pulls.giveBack(queue);
        }
        return false;
    }

    /** An application that is slower than the pass loses nothing by a wait. One with a slow queue would. */
    private boolean hasWorkOnEachQueue()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            final boolean isExpected = queue.pull().direct().isInPass() || queue.lag() > 0;
            if (0 != queue.pull().id() && isExpected && queue.pull().keptBytes() <= 0)
            {
                return false;
            }
        }
        return true;
    }

    private QueueSubscription reader(final DirectBuffer buffer, final int record)
    {
        return reader(RecordLayout.topicId(buffer, record), RecordLayout.queueId(buffer, record),
            RecordLayout.queueOffset(buffer, record));
    }

    /** The queue that is read in the pass, and has not had a message yet; otherwise null. */
    private QueueSubscription reader(final int messageTopicId, final int queueId, final long queueOffset)
    {
        if (messageTopicId != topicId)
        {
            topicId = messageTopicId;
            topic = topics.topic(messageTopicId);
        }
        final QueueSubscription queue = null == topic ? null : topic.queue(queueId);
        return null != queue && pulls.reads(queue) && queueOffset >= queue.position().nextOffset() ? queue : null;
    }
}
