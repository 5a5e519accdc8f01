package io.perigee.server.command.message;

import io.perigee.client.KeyQueues;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The queues that a command publishes to, numbered through all their topics and brokers.
 */
public final class TargetQueues implements AutoCloseable
{
    /**
     * The topic at one broker.
     *
     * @param name       of the broker.
     * @param publisher  to the broker.
     * @param topic      at that publisher.
     * @param firstIndex number of its queue 0.
     * @param queueCount at the broker.
     * @param accepts    whether it is present and takes messages.
     */
    record Broker(
        String name, Publisher publisher, PublishedTopic topic, int firstIndex, int queueCount, boolean accepts)
    {
    }

    private final List<Broker> brokers = new ArrayList<>();
    private final boolean areSeveralBrokers;
    private int count;
    /** These two are set when the queues are appended to others. */
    private int appendedIndex;
    private boolean keepsLastValues;
    private int turn = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);

    /**
     * @param areSeveralBrokers whether more than one broker has the topic, published to or not.
     */
    public TargetQueues(final boolean areSeveralBrokers)
    {
        this.areSeveralBrokers = areSeveralBrokers;
    }

    /** Add the queues of a broker, in the order of the names. Its publisher is closed with this. */
    public void add(final String name, final Publisher publisher, final int queueCount, final boolean accepts)
    {
        brokers.add(new Broker(name, publisher, publisher.topic(), count, queueCount, accepts));
        count += queueCount;
    }

    /** Take over the queues of a further topic. A broker gets all topics in one session, which keeps their order. */
    public TargetQueues append(final TargetQueues other)
    {
        other.appendedIndex = count;
        other.keepsLastValues = other.brokers.stream().anyMatch((broker) -> broker.topic.keepsLastValues());
        for (final Broker added : other.brokers)
        {
            final Publisher publisher = brokers.stream().filter((known) -> known.name.equals(added.name))
                .map(Broker::publisher).findFirst().orElse(added.publisher);
            final PublishedTopic topic =
                publisher == added.publisher ? added.topic : publisher.addTopic(added.topic.name());
            if (publisher != added.publisher)
            {
                added.publisher.closeNow();
            }
            brokers.add(new Broker(added.name, publisher, topic, count, added.queueCount, added.accepts));
            count += added.queueCount;
        }

        return other;
    }

    public int count()
    {
        return count;
    }

    /** A publisher that is connected; null if none is. */
    public Publisher connected()
    {
        return brokers.stream().map(Broker::publisher).filter(Publisher::isConnected).findFirst().orElse(null);
    }

    public int poll()
    {
        int workCount = 0;
        for (int i = 0; i < brokers.size(); i++)
        {
            workCount += brokers.get(i).publisher.poll();
        }
        return workCount;
    }

    @Override
    public void close()
    {
        // The run has waited for the results already.
        brokers.forEach((broker) -> broker.publisher.closeNow());
    }

    boolean areSeveralBrokers()
    {
        return areSeveralBrokers;
    }

    List<Broker> brokers()
    {
        return brokers;
    }

    Broker brokerOf(final int index)
    {
        int i = brokers.size() - 1;
        while (brokers.get(i).firstIndex > index)
        {
            i--;
        }
        return brokers.get(i);
    }

    /** The queue for a message that may go anywhere: the next one of a broker that accepts messages, if any does. */
    int nextIndex()
    {
        for (int i = 0; i < count; i++)
        {
            turn = (turn + 1) % count;
            if (brokerOf(turn).accepts)
            {
                break;
            }
        }
        return turn;
    }

    /**
     * The queue for the copy of a message, among those that these were appended to. A last value goes to the queue of
     * its key, where later values and its tombstone go too.
     */
    int indexFor(final String sourceBroker, final int sourceQueueId, final DirectBuffer key)
    {
        return appendedIndex + (keepsLastValues && key.capacity() > 0 ?
            KeyQueues.indexOf(key, 0, key.capacity(), count) : indexFor(sourceBroker, sourceQueueId));
    }

    /** The queue for the copy of another topic's queue: at the broker of the same name, if there is one. */
    private int indexFor(final String sourceBroker, final int sourceQueueId)
    {
        Broker target = brokers.get(Math.floorMod(sourceBroker.hashCode(), brokers.size()));
        for (int i = 0; i < brokers.size(); i++)
        {
            target = brokers.get(i).name.equals(sourceBroker) ? brokers.get(i) : target;
        }
        return target.firstIndex + sourceQueueId % target.queueCount;
    }
}
