package io.perigee.server.command.message;

import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorKind;
import org.agrona.CloseHelper;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Reads a topic at all its brokers, up to an optional end. A group can commit the messages before the end.
 */
public final class TopicReader implements AutoCloseable
{
    /** A time that is never reached. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * A queue of the topic.
     *
     * @param broker  name of its broker.
     * @param queueId at that broker.
     */
    public record Queue(String broker, int queueId)
    {
    }

    private final String topic;
    private final Map<String, Subscriber> subscribers;
    private final Map<Queue, Long> uncommitted = new HashMap<>();
    /** The offsets at which queues have waited, because they would have skipped messages. */
    private final Map<Queue, Long> waits = new HashMap<>();
    private long untilMs = NEVER;
    private Supplier<Map<Queue, Long>> endLookup;
    private Map<Queue, Long> ends;
    private boolean endsAfterSnapshots;
    /** Null for a reader with an end. */
    private GainedBrokers gained;

    /**
     * @param subscribers by broker; closed with the reader.
     */
    public TopicReader(final String topic, final Map<String, Subscriber> subscribers)
    {
        this.topic = topic;
        this.subscribers = subscribers;
    }

    /** Throw if the policy denies the topic. The subscriber outlasts other refusals, such as expired credentials. */
    public static void checkAllowed(final Subscriber subscriber, final String topic)
    {
        final PerigeeException refusal = subscriber.refusal(topic);
        if (null != refusal && ErrorKind.DENIED == refusal.code().kind())
        {
            throw refusal;
        }
    }

    /** Poll and close these too. They add the subscribers of further brokers. */
    public void follow(final GainedBrokers brokers)
    {
        gained = brokers;
    }

    /** End before these offsets. */
    public void endAt(final Map<Queue, Long> offsets)
    {
        ends = offsets;
    }

    /**
     * End before a time.
     *
     * @param lookup of its offsets; called when the time has come.
     */
    public void endAt(final long timeMs, final Supplier<Map<Queue, Long>> lookup)
    {
        untilMs = timeMs;
        endLookup = lookup;
    }

    /** End when each of these queues has had the snapshot of its last values. */
    public void endAfterSnapshots(final Set<Queue> queues)
    {
        ends = new HashMap<>();
        queues.forEach((queue) -> ends.put(queue, Long.MAX_VALUE));
        endsAfterSnapshots = true;
    }

    void watch(final String pattern)
    {
        subscribers.values().forEach((subscriber) -> subscriber.watch(topic, pattern));
    }

    void unwatch(final String pattern)
    {
        subscribers.values().forEach((subscriber) -> subscriber.unwatch(topic, pattern));
    }

    /** Continue a queue at an offset. */
    public void seek(final Queue queue, final long offset)
    {
        final Subscriber subscriber = subscribers.get(queue.broker());
        subscriber.seek(subscriber.topicId(topic), queue.queueId(), offset);
    }

    /**
     * Hand out messages with the name of their broker.
     *
     * @param limit of the messages of the next broker.
     * @return number of messages that were read, including those that are left out.
     */
    public int poll(final BiConsumer<String, RecordView> handler, final IntSupplier limit)
    {
        if (null == ends && System.currentTimeMillis() >= untilMs)
        {
            ends = endLookup.get();
            ends.keySet().forEach(this::pullAgain);
        }

        if (null != gained)
        {
            gained.poll();
        }

        int count = 0;
        for (final Map.Entry<String, Subscriber> entry : subscribers.entrySet())
        {
            count += entry.getValue().poll(
                (message) -> onMessage(entry.getKey(), message, handler), limit.getAsInt());
            checkAllowed(entry.getValue(), topic);
        }
        return count;
    }

    /** In a group, commit the messages that were handed out. Those of a queue that was lost since come again. */
    public void commit()
    {
        uncommitted.forEach((queue, offset) -> subscribers.get(queue.broker()).commit(queue.queueId(), offset));
        uncommitted.clear();
    }

    /** In a group, commit also the messages before the end that a filter has left out. */
    public void commitExamined()
    {
        // Until the offsets of the end are known, messages after its time may have been dropped.
        if (null != ends || NEVER == untilMs)
        {
            subscribers.forEach(this::commitExamined);
        }
    }

    /** Whether each queue is at its end, or waits before it. */
    public boolean isAtEnd()
    {
        return null != ends && ends.keySet().stream().allMatch((queue) -> isAtEnd(queue) || isWaiting(queue));
    }

    /** Whether a queue waits at missing messages before its end. */
    public boolean isWaiting()
    {
        return waits.keySet().stream()
            .anyMatch((queue) -> isWaiting(queue) && (null == ends || ends.containsKey(queue) && !isAtEnd(queue)));
    }

    @Override
    public void close()
    {
        CloseHelper.close(gained);
        CloseHelper.closeAll(subscribers.values());
    }

    void onWait(final Queue queue)
    {
        waits.put(queue, nextOffset(queue));
    }

    /** The offsets that were read in a queue mean nothing any more. */
    void onMoved(final Queue queue)
    {
        uncommitted.remove(queue);
        waits.remove(queue);
    }

    /** The queues, once their ends are known. */
    Set<Queue> queues()
    {
        return ends.keySet();
    }

    boolean isAtEnd(final Queue queue)
    {
        final Subscriber subscriber = subscribers.get(queue.broker());
        if (endsAfterSnapshots)
        {
            return subscriber.isSnapshotComplete();
        }

        final long nextOffset = nextOffset(queue);
        // Another member of the group reads the queue if there is no offset.
        return nextOffset >= ends.get(queue) || nextOffset < 0 && subscriber.isConnected();
    }

    /** Why a broker delivers nothing. */
    ErrorCode fault(final String broker)
    {
        final ErrorCode fault = subscribers.get(broker).fault();
        return ErrorCode.OK == fault ? ErrorCode.BROKER_UNREACHABLE : fault;
    }

    /** Make room for further messages, if the subscriptions leave that to the application. */
    void release(final String broker, final RecordView message)
    {
        subscribers.get(broker).returnCredit(message.topicId(), message.queueId(), message.length());
    }

    private boolean isWaiting(final Queue queue)
    {
        return waits.containsKey(queue) && waits.get(queue) == nextOffset(queue);
    }

    private long nextOffset(final Queue queue)
    {
        final Subscriber subscriber = subscribers.get(queue.broker());
        return subscriber.nextOffset(subscriber.topicId(topic), queue.queueId());
    }

    /** A waiting pull skips other keys in silence; a new one reports the end of its queue. */
    private void pullAgain(final Queue queue)
    {
        final Subscriber subscriber = subscribers.get(queue.broker());
        final Subscriber.Position position = subscriber.position(subscriber.topicId(topic), queue.queueId());
        if (null != position && !isAtEnd(queue))
        {
            subscriber.seek(subscriber.topicId(topic), queue.queueId(), position);
        }
    }

    private void commitExamined(final String broker, final Subscriber subscriber)
    {
        for (int queueId = 0; queueId < subscriber.queueCount(topic); queueId++)
        {
            final long endOffset = null == ends ? Long.MAX_VALUE : ends.getOrDefault(new Queue(broker, queueId), -1L);
            subscriber.commit(queueId, Math.min(endOffset, subscriber.nextOffset(subscriber.topicId(topic), queueId)));
        }
    }

    private void onMessage(final String broker, final RecordView message, final BiConsumer<String, RecordView> handler)
    {
        final boolean isPastEnd = null == ends ? message.storeTimestampMs() >= untilMs :
            message.queueOffset() >= ends.getOrDefault(new Queue(broker, message.queueId()), 0L);
        if (isPastEnd)
        {
            return;
        }

        handler.accept(broker, message);
        uncommitted.put(new Queue(broker, message.queueId()), message.queueOffset() + 1);
    }
}
