package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Admin;
import io.perigee.protocol.ErrorCode;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Names no queue. Once the topic keeps last values, the client must choose it by the key. */
final class ValueProducing extends AsyncProducing
{
    static final String TOPIC = "quotes";

    private static final int KEYS = 6;
    /** In which an undisturbed producer learns of the change. */
    private static final long NOTICE_NS = MILLISECONDS.toNanos(50);

    /** The messages of batches with several keys. */
    private final Set<Sent> mixed = new HashSet<>();
    private boolean isRequested;
    private boolean isKeyed;

    ValueProducing(final World world, final boolean isKeyedAtOnce)
    {
        super(world, TOPIC);
        world.operator.requireTopic(topic, World.QUEUES);
        if (isKeyedAtOnce || random.nextInt(3) > 0)
        {
            world.operator.require("last quotes", this::keepLastValues);
            isKeyed = true;
        }
    }

    static String key(final int number)
    {
        return "quote" + number % KEYS;
    }

    @Override
    void act()
    {
        if (!isRequested)
        {
            final boolean isDone =
                world.cluster.brokers.stream().allMatch((each) -> world.operator.attempt(each, this::keepLastValues));
            world.pass(NOTICE_NS);
            isKeyed = isDone && checker.risks.isEmpty();
        }
        if (isActive() && 0 == random.nextInt(4))
        {
            sendAndWait();
        }
    }

    /** A batch must put each key into its queue, or be refused. */
    @Override
    void sendAndWait()
    {
        final List<Sent> batch = List.of(create(), create());
        if (!batch.get(0).key.equals(batch.get(1).key))
        {
            mixed.addAll(batch);
        }
        call(batch, () -> onResult(batch, producer.send(batch.stream().map(Messages::classic).toList())));
    }

    @Override
    void onAnswer(final Sent sent, final ErrorCode code, final long offset)
    {
        if (ErrorCode.REQUEST_INVALID == code && mixed.contains(sent))
        {
            unanswered.remove(sent);
            checker.sends.onRefused(sent, code);
        }
        else
        {
            super.onAnswer(sent, code, offset);
        }
    }

    @Override
    boolean allowsLongMessages()
    {
        return false;
    }

    @Override
    Sent create()
    {
        final Sent sent = super.create();
        sent.key = key(random.nextInt(KEYS));
        sent.isKeyed = isKeyed;
        return sent;
    }

    private void keepLastValues(final Admin admin)
    {
        isRequested = true;
        admin.keepLastValues(topic, KEYS, 512);
    }
}
