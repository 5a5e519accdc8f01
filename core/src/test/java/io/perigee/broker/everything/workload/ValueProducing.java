package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Admin;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Names no queue. Once the topic keeps last values, the client must choose it by the key. */
final class ValueProducing extends AsyncProducing
{
    static final String TOPIC = "quotes";

    private static final int KEYS = 6;
    /** In which an undisturbed producer learns of the change. */
    private static final long NOTICE_NS = MILLISECONDS.toNanos(50);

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
