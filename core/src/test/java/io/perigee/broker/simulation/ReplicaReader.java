package io.perigee.broker.simulation;

import io.perigee.broker.history.History;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Reads all topics from whichever replica serves them. Alone it must get each message once and in order; as a member of
 * a group it may get one again, but the group must not skip any.
 */
final class ReplicaReader implements ClientProcess.Program, SubscriptionListener
{
    private final BrokerSwarm swarm;
    private final History history;
    private final ClientProcess process;
    private final boolean isMember;
    /** Of this life, or of the whole group. */
    private final long[] nextOffsets;
    private Subscriber subscriber;
    private long readCount;

    /**
     * @param groupOffsets that the members of a group share; null for a reader without one.
     */
    ReplicaReader(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final History history,
        final long[] groupOffsets,
        final int number)
    {
        this.swarm = swarm;
        this.history = history;
        isMember = null != groupOffsets;
        nextOffsets = isMember ? groupOffsets : new long[swarm.queueCount()];
        process = new ClientProcess(simulation, network, swarm, "reader-" + number, number, this);
    }

    ClientProcess process()
    {
        return process;
    }

    Subscriber subscriber()
    {
        return subscriber;
    }

    long readCount()
    {
        return readCount;
    }

    /** Whether it has read all messages that any client has observed. */
    boolean isAtEnd()
    {
        return IntStream.range(0, nextOffsets.length)
            .allMatch((queue) -> nextOffsets[queue] >= history.queue(queue).length());
    }

    @Override
    public void start(final PerigeeClient client)
    {
        final Subscription subscription = new Subscription().listener(this);
        for (int topic = 0; topic < swarm.topicCount(); topic++)
        {
            subscription.topic(BrokerSwarm.topicName(topic));
            if (!isMember)
            {
                subscription.fromOffset(0);
                Arrays.fill(nextOffsets, 0);
            }
        }
        subscriber = client.addSubscriber(isMember ? subscription.group("group").commitsDelivered(true) : subscription);
    }

    @Override
    public int step()
    {
        return subscriber.poll(this::onMessage, process.random().nextInt(1, 8));
    }

    @Override
    public void died()
    {
    }

    @Override
    public void onGroupStarted(final String topic, final int queueId, final long queueOffset, final long olderCount)
    {
        if (queueOffset > 0)
        {
            onOffsetMoved(topic, queueId, 0, queueOffset, ErrorCode.OFFSET_TOO_SMALL);
        }
    }

    @Override
    public void onOffsetMoved(
        final String topic, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
        if (ErrorCode.OFFSET_TOO_SMALL != code || !swarm.hasRetention())
        {
            throw new AssertionError(this + " was sent from " + fromOffset + " to " + toOffset + ": " + code);
        }
        final int queue = queue(topic, queueId);
        nextOffsets[queue] = Math.max(nextOffsets[queue], toOffset);
        history.queue(queue).removedBelow(toOffset);
    }

    @Override
    public void onMessageDamaged(
        final String topic, final int queueId, final long queueOffset, final long position, final String file)
    {
        throw new AssertionError(this + " has skipped the message at " + position + ", which the master has");
    }

    @Override
    public String toString()
    {
        return process.actor().name() + (isMember ? " member at " : " at ") + Arrays.toString(nextOffsets) +
            (null == subscriber ? "" : " " + subscriber.fault() + " " + subscriber.broker());
    }

    private void onMessage(final RecordView record)
    {
        final int queue = queue(subscriber.topic(record.topicId()), record.queueId());
        final long offset = record.queueOffset();
        if (offset > nextOffsets[queue] || !isMember && offset < nextOffsets[queue])
        {
            throw new AssertionError(this + " received offset " + offset + " of queue " + queue);
        }
        history.onRead(queue, record, history.era());
        nextOffsets[queue] = Math.max(nextOffsets[queue], offset + 1);
        readCount++;
    }

    private int queue(final String topic, final int queueId)
    {
        return Integer.parseInt(topic.substring(topic.indexOf('-') + 1)) * swarm.queuesPerTopic() + queueId;
    }
}
