package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;

/** Names no queue. In a topic that keeps last values, the client must choose it by the key. */
final class ValueProducing extends AsyncProducing
{
    private static final int KEYS = 6;

    ValueProducing(final World world)
    {
        super(world, "quotes");
        world.operator.requireTopic(topic, World.QUEUES);
        world.operator.require("last quotes", (admin) -> admin.keepLastValues(topic, KEYS, 512));
    }

    @Override
    Sent create()
    {
        final Sent sent = super.create();
        sent.key = "quote" + random.nextInt(KEYS);
        sent.isKeyed = true;
        return sent;
    }
}
