package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Admin;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A relay that starts late, and creates its target. Before and after that the operator changes the source's topic. */
final class ChangedRelaying extends TopicRelaying
{
    private static final String TOPIC = "rates";
    private static final int KEYS = 6;
    private static final List<Consumer<Admin>> CHANGES = List.of(
        (admin) -> admin.keepLastValues(TOPIC, KEYS, 512),
        (admin) -> admin.keepLastValues(TOPIC, KEYS / 2, 512),
        (admin) -> admin.keepLastValues(TOPIC, KEYS, 128),
        (admin) -> admin.keepLastValues(TOPIC, 0, 0),
        (admin) -> admin.forceAlterTopic(TOPIC, 1, 1, Admin.UNCHANGED));

    private ChangedRelaying(final World world, final String source)
    {
        super(world, source, world.any(world.cluster.brokers), new RelaySetup.Topic(TOPIC, TOPIC + "-copy"));
        world.operator.requireTopic(TOPIC, World.QUEUES);
        checker.explain(
            ErrorCode.KEY_MISSING, ErrorCode.TOO_MANY_KEYS, ErrorCode.VALUE_TOO_LARGE, ErrorCode.QUEUE_NOT_FOUND);
    }

    static List<Workload> withPublisher(final World world)
    {
        final Publishing publisher = new Rates(world);
        return List.of(new ChangedRelaying(world, publisher.broker), publisher);
    }

    @Override
    public void attend()
    {
        if (!world.isHealed && 0 == random.nextInt(3))
        {
            world.operator.attempt(source.broker, world.any(CHANGES));
        }
        if (null != process || world.isHealed || 0 == random.nextInt(5))
        {
            super.attend();
        }
    }

    @Override
    public void onSettled()
    {
        if (!mayLackData())
        {
            final List<Sent> originals = lastValues(source, topic.source());
            final List<Sent> copies = lastValues(target, topic.target());
            checker.require(originals.equals(copies), Verdict.STALE,
                () -> "the relay's target has the values " + copies + ", and its source " + originals);
        }
    }

    private List<Sent> lastValues(final BrokerLog log, final String topicName)
    {
        final List<Sent> values = new ArrayList<>();
        world.operator.insist(log.broker, (admin) ->
        {
            values.clear();
            final int keyCount = admin.describeLastValues(topicName).maxKeys() > 0 ? KEYS : 0;
            IntStream.range(0, keyCount).mapToObj((key) -> admin.lastValue(topicName, TOPIC + key))
                .filter((value) -> null != value).map(StoredMessage::record)
                .forEach((value) -> values.add(checker.sends.identify(value)));
        });
        return values;
    }

    /** Sends with and without keys, whatever the topic allows at that time. */
    private static final class Rates extends Publishing
    {
        Rates(final World world)
        {
            super(world, TOPIC, true);
        }

        @Override
        void send()
        {
            final int key = random.nextInt(KEYS + 1);
            final Sent sent = create(random.nextInt(Long.BYTES, 200));
            sent.key = KEYS == key ? "" : TOPIC + key;
            offer(sent, key % World.QUEUES);
        }
    }
}
