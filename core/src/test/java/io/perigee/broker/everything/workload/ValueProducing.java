package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Admin;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Names no queue. Once the topic keeps last values, the client must choose it by the key. */
final class ValueProducing extends AsyncProducing
{
    private static final int KEYS = 6;
    /** In which an undisturbed producer learns of the change. */
    private static final long NOTICE_NS = MILLISECONDS.toNanos(50);

    private boolean isRequested;
    private boolean isKeyed;

    ValueProducing(final World world)
    {
        super(world, "quotes");
        world.operator.requireTopic(topic, World.QUEUES);
        if (random.nextInt(3) > 0)
        {
            world.operator.require("last quotes", this::keepLastValues);
            isKeyed = true;
        }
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
    Sent create()
    {
        final Sent sent = super.create();
        sent.key = "quote" + random.nextInt(KEYS);
        sent.isKeyed = isKeyed;
        return sent;
    }

    private void keepLastValues(final Admin admin)
    {
        isRequested = true;
        admin.keepLastValues(topic, KEYS, 512);
    }
}
