package io.perigee.broker.simulation;

import io.perigee.broker.history.History;
import io.perigee.broker.history.MessageContent;
import io.perigee.broker.history.QueueHistory;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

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
    private final SimulatedWindowMapper mapper;
    private final boolean isDirect;
    /** For each queue the offsets that were read in this life, with the {@link KeysFilter}; null without it. */
    private BitSet[] readOffsets;
    private SimulatedReplica mapped;
    private Subscriber subscriber;
    private boolean isFromEarliest;
    private boolean isUntilLatest;
    private long readCount;
    private long lastPosition;

    /**
     * @param groupOffsets that the members of a group share; null for a reader without one.
     * @param replicas     whose windows a direct reader maps.
     */
    ReplicaReader(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final History history,
        final long[] groupOffsets,
        final List<SimulatedReplica> replicas,
        final int number)
    {
        this.swarm = swarm;
        this.history = history;
        isMember = null != groupOffsets;
        nextOffsets = isMember ? groupOffsets : new long[swarm.queueCount()];
        process = new ClientProcess(simulation, network, swarm, "reader-" + number, number, this);
        mapper = new SimulatedWindowMapper(() -> storageOfBroker(replicas));
        isDirect = 0 == simulation.random("direct-" + number).nextInt(3);
        if (isDirect)
        {
            network.makeLocal(process.address());
        }
    }

    /** Read only the messages that pass the {@link KeysFilter}. To be called before the start of a lone reader. */
    ReplicaReader bySql()
    {
        readOffsets = Stream.generate(BitSet::new).limit(nextOffsets.length).toArray(BitSet[]::new);
        return this;
    }

    /** Let the broker name the first offset. To be called before the start of a lone reader. */
    ReplicaReader fromEarliest()
    {
        isFromEarliest = true;
        return this;
    }

    /** End after the stored messages. To be called before the start of a lone reader. */
    ReplicaReader untilLatest()
    {
        isUntilLatest = true;
        return this;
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
            .allMatch((queue) -> null == readOffsets ? nextOffsets[queue] >= history.queue(queue).length() :
            hasAllMatches(history.queue(queue), readOffsets[queue]));
    }

    private boolean hasAllMatches(final QueueHistory queue, final BitSet read)
    {
        return LongStream.range(queue.minOffset(), queue.length())
            .allMatch((offset) -> read.get((int)offset) || !KeysFilter.passes(history.sent(), queue.id(offset)));
    }

    @Override
    public void start(final PerigeeClient client)
    {
        final Subscription subscription = new Subscription().listener(this).directRead(isDirect).windowMapper(mapper);
        for (int topic = 0; topic < swarm.topicCount(); topic++)
        {
            subscription.topic(BrokerSwarm.topicName(topic));
            if (!isMember && !isFromEarliest)
            {
                subscription.fromOffset(0);
            }
            if (!isMember)
            {
                Arrays.fill(nextOffsets, 0);
            }
            if (null != readOffsets)
            {
                subscription.sql(KeysFilter.SQL);
                Stream.of(readOffsets).forEach(BitSet::clear);
            }
        }
        if (isUntilLatest)
        {
            subscription.untilLatest();
        }
        subscriber = client.addSubscriber(isMember ? subscription.group("group").commitsDelivered(true) : subscription);
    }

    @Override
    public int step()
    {
        mapper.followRestart();
        final long directBefore = subscriber.directMessages();
        final int count = subscriber.poll(this::onMessage, process.random().nextInt(1, 8));
        if (count > 0 && count == subscriber.directMessages() - directBefore && null != mapped.broker())
        {
            mapper.checkCommitted(lastPosition, mapped.broker()::commitPosition);
        }
        return count;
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

    private SimulatedStorageIo storageOfBroker(final List<SimulatedReplica> replicas)
    {
        final String host = subscriber.broker().address().host();
        mapped = replicas.stream().filter((replica) -> replica.address().equals(host)).findAny().orElse(null);
        return null == mapped ? new SimulatedStorageIo() : mapped.storage;
    }

    private void onMessage(final RecordView record)
    {
        lastPosition = record.position();
        final int queue = queue(subscriber.topic(record.topicId()), record.queueId());
        final long offset = record.queueOffset();
        if (null != readOffsets)
        {
            readOffsets[queue].set((int)offset);
        }
        final boolean isWrong = null == readOffsets ?
            offset > nextOffsets[queue] : !KeysFilter.passes(history.sent(), MessageContent.idOf(record));
        if (isWrong || !isMember && offset < nextOffsets[queue])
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
