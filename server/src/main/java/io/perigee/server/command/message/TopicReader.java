package io.perigee.server.command.message;

import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorKind;
import org.agrona.CloseHelper;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Reads a topic at all its brokers, or several topics in log order. A group can commit the messages that were read.
 */
public final class TopicReader implements AutoCloseable
{
    /** A sleep can last this much too long. */
    private static final long SPIN_NS = TimeUnit.MILLISECONDS.toNanos(3);

    /**
     * A queue of the topic.
     *
     * @param broker  name of its broker.
     * @param queueId at that broker.
     */
    public record Queue(String broker, int queueId)
    {
    }

    /** Gets the messages. */
    public interface Handler
    {
        void onMessage(String topic, String broker, RecordView message);
    }

    private final List<String> topics;
    /** The only one, except in log order, which has no group and no queue that waits. */
    private final String topic;
    private final boolean hasEnd;
    private final Map<String, Subscriber> subscribers = new TreeMap<>();
    /** The brokers whose subscribers have reached the end. They may lose their sessions afterwards. */
    private final Set<String> ended = new HashSet<>();
    private final Map<Queue, Long> uncommitted = new HashMap<>();
    /** The offsets at which queues have waited, because they would have skipped messages. */
    private final Map<Queue, Long> waits = new HashMap<>();
    /** Null for a reader that gains no brokers. */
    private GainedBrokers gained;

    public TopicReader(final List<String> topics, final boolean hasEnd)
    {
        this.topics = topics;
        this.topic = topics.getFirst();
        this.hasEnd = hasEnd;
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

    /** @param subscriber is closed with the reader. */
    public void add(final String broker, final Subscriber subscriber)
    {
        subscribers.put(broker, subscriber);
    }

    public Set<String> brokers()
    {
        return subscribers.keySet();
    }

    public Collection<Subscriber> subscribers()
    {
        return subscribers.values();
    }

    /** Poll and close these too. They add the subscribers of further brokers. */
    public void follow(final GainedBrokers brokers)
    {
        gained = brokers;
    }

    void watch(final String pattern)
    {
        subscribers.values().forEach((subscriber) -> subscriber.watch(topic, pattern));
    }

    void unwatch(final String pattern)
    {
        subscribers.values().forEach((subscriber) -> subscriber.unwatch(topic, pattern));
    }

    /**
     * Hand out messages, and return their number.
     *
     * @param limit of the messages of the next broker.
     */
    public int poll(final Handler handler, final IntSupplier limit)
    {
        if (null != gained)
        {
            gained.poll();
        }

        int count = 0;
        for (final Map.Entry<String, Subscriber> entry : subscribers.entrySet())
        {
            final String broker = entry.getKey();
            final Subscriber subscriber = entry.getValue();
            count += subscriber.poll((message) ->
            {
                handler.onMessage(1 == topics.size() ? topic : subscriber.topic(message.topicId()), broker, message);
                uncommitted.put(new Queue(broker, message.queueId()), message.queueOffset() + 1);
            }, limit.getAsInt());
            checkAllowed(subscriber, topic);
            if (subscriber.isAtEnd())
            {
                ended.add(broker);
            }
        }

        return count;
    }

    /** The time for which the thread may sleep before a paced message is due; the highest number if none waits. */
    public long sleepNs()
    {
        long sleepNs = Long.MAX_VALUE;
        for (final Subscriber subscriber : subscribers.values())
        {
            final long dueInNs = subscriber.dueInNs();
            sleepNs = 0 == dueInNs ? sleepNs : Math.min(sleepNs, Math.max(0, dueInNs - SPIN_NS));
        }

        return sleepNs;
    }

    /** In a group, commit the messages that were handed out. Those of a queue that was lost since come again. */
    public void commit()
    {
        uncommitted.forEach((queue, offset) -> subscribers.get(queue.broker()).commit(queue.queueId(), offset));
        uncommitted.clear();
    }

    /** In a group, commit also the messages that a filter has left out. */
    public void commitExamined()
    {
        for (final Subscriber subscriber : subscribers.values())
        {
            for (int queueId = 0; queueId < subscriber.queueCount(topic); queueId++)
            {
                subscriber.commit(queueId, subscriber.nextOffset(subscriber.topicId(topic), queueId));
            }
        }
    }

    public boolean hasEnd()
    {
        return hasEnd;
    }

    /** Whether each queue is at its end, or waits before it. */
    public boolean isAtEnd()
    {
        return hasEnd && (ended.size() == subscribers.size() ||
            !waits.isEmpty() && brokers().stream().allMatch((broker) -> ended.contains(broker) || isStopped(broker)));
    }

    /** Whether a queue waits at missing messages. */
    public boolean isWaiting()
    {
        return waits.keySet().stream().anyMatch(this::isWaiting);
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

    /** A broker that is not read before its end; null if there is none. */
    String stalledBroker()
    {
        for (final Map.Entry<String, Subscriber> entry : subscribers.entrySet())
        {
            if (!entry.getValue().isConnected() && !ended.contains(entry.getKey()))
            {
                return entry.getKey();
            }
        }

        return null;
    }

    Subscriber subscriber(final String broker)
    {
        return subscribers.get(broker);
    }

    private boolean isStopped(final String broker)
    {
        final Subscriber subscriber = subscribers.get(broker);
        boolean isStopped = subscriber.isConnected();
        for (int queueId = 0; isStopped && queueId < subscriber.queueCount(topic); queueId++)
        {
            isStopped = subscriber.isAtEnd(subscriber.topicId(topic), queueId) || isWaiting(new Queue(broker, queueId));
        }

        return isStopped;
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
}
