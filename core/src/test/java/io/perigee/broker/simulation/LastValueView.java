package io.perigee.broker.simulation;

import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Keeps the value of each key as an application does, and checks the order in which the values arrive. */
final class LastValueView implements ClientProcess.Program, SubscriptionListener
{
    enum Mode
    {
        ALL_MESSAGES, LAST_VALUES, CONFLATED
    }

    /** A message; its body is empty for a deletion. */
    record Change(String key, String body)
    {
        void applyTo(final Map<String, String> values)
        {
            values.compute(key, (name, old) -> body.isEmpty() ? null : body);
        }
    }

    /** The values of a queue at the end of a snapshot. */
    record State(int queueId, long queueOffset, Map<String, String> values)
    {
    }

    private static final class Queue
    {
        final Map<String, String> values = new TreeMap<>();
        final Map<String, Long> offsets = new HashMap<>();
        final List<Change> changes = new ArrayList<>();
        long nextOffset;
        boolean isLive;
    }

    final ClientProcess process;
    final List<State> snapshots = new ArrayList<>();
    /** Whether a reader of all messages has got each of them. */
    boolean isWhole = true;

    private final Mode mode;
    private final Queue[] queues;
    /** Null unless it asks for direct read. */
    private final SimulatedWindowMapper mapper;
    private Subscriber subscriber;

    LastValueView(final SimulatedSet set, final Mode mode)
    {
        final int number = set.nextClient++;
        this.mode = mode;
        queues = Stream.generate(Queue::new).limit(set.swarm.queuesPerTopic()).toArray(Queue[]::new);
        process = new ClientProcess(set.simulation, set.network, set.swarm, "view-" + number, number, this);
        mapper = 0 != process.random().nextInt(3) ? null : new SimulatedWindowMapper(() -> set.replicas.stream()
            .filter((replica) -> replica.address().equals(subscriber.broker().address().host()))
            .map((replica) -> replica.storage).findAny().orElseGet(SimulatedStorageIo::new));
        if (null != mapper)
        {
            set.network.makeLocal(process.address());
        }
    }

    boolean isComplete()
    {
        return null != subscriber && subscriber.isSnapshotComplete();
    }

    Map<String, String> values()
    {
        final Map<String, String> values = new TreeMap<>();
        Stream.of(queues).forEach((queue) -> values.putAll(queue.values));
        return values;
    }

    /** Of a reader of all messages: the values before an offset. */
    Map<String, String> valuesBefore(final int queueId, final long queueOffset)
    {
        final Map<String, String> values = new TreeMap<>();
        queues[queueId].changes.subList(0, (int)queueOffset).forEach((change) -> change.applyTo(values));
        return values;
    }

    long nextOffset(final int queueId)
    {
        return queues[queueId].nextOffset;
    }

    @Override
    public void start(final PerigeeClient client)
    {
        final Subscription subscription =
            new Subscription().topic(LastValueRun.TOPIC).listener(this).directRead(null != mapper).windowMapper(mapper);
        final int creditBytes = 1 << process.random().nextInt(13);
        subscriber = client.addSubscriber(switch (mode)
        {
            case ALL_MESSAGES -> subscription.fromOffset(0);
            case LAST_VALUES -> subscription.fromLastValues().creditBytes(creditBytes);
            case CONFLATED -> subscription.conflate(creditBytes);
        });
    }

    @Override
    public int step()
    {
        if (null != mapper)
        {
            mapper.followRestart();
        }
        return subscriber.poll(this::onMessage, Mode.ALL_MESSAGES == mode ? 100 : process.random().nextInt(3));
    }

    @Override
    public void died()
    {
        subscriber = null;
    }

    @Override
    public void onSnapshotStart(final String topic, final int queueId)
    {
        queues[queueId] = new Queue();
    }

    @Override
    public void onSnapshotEnd(final String topic, final int queueId, final long queueOffset)
    {
        final Queue queue = queues[queueId];
        assertTrue(!queue.isLive, "a snapshot has ended twice");
        queue.isLive = true;
        queue.nextOffset = queueOffset;
        if (Mode.LAST_VALUES == mode)
        {
            snapshots.add(new State(queueId, queueOffset, new TreeMap<>(queue.values)));
        }
    }

    @Override
    public void onOffsetMoved(
        final String topic, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
        isWhole = false;
        queues[queueId].nextOffset = toOffset;
        queues[queueId].offsets.clear();
    }

    @Override
    public String toString()
    {
        return process.actor().name() + " " + mode + " " + values().keySet() +
            (null == subscriber ? "" : " " + subscriber.fault());
    }

    private void onMessage(final RecordView record)
    {
        final Queue queue = queues[record.queueId()];
        final long offset = record.queueOffset();
        final Change change = new Change(
            record.buffer().getStringWithoutLengthAscii(record.keysOffset(), record.keysLength()),
            record.buffer().getStringWithoutLengthAscii(record.bodyOffset(), record.bodyLength()));
        final boolean isInOrder = Mode.CONFLATED == mode ? offset >= queue.offsets.getOrDefault(change.key, 0L) :
            offset == queue.nextOffset || offset > queue.nextOffset && Mode.LAST_VALUES == mode && !queue.isLive;
        assertTrue(isInOrder, () -> this + " received offset " + offset + " of queue " + record.queueId());

        queue.nextOffset = offset + 1;
        queue.offsets.put(change.key, offset);
        queue.changes.add(change);
        change.applyTo(queue.values);
    }
}
