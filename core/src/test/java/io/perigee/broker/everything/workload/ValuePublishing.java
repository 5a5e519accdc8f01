package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;

/** Sets and deletes the keys of a topic that keeps last values. */
final class ValuePublishing extends Publishing
{
    private static final int KEYS = 24;

    ValuePublishing(final World world)
    {
        super(world, World.PRICES, true);
        world.operator.requireTopic(topic, World.QUEUES);
        world.operator.require("last values", (admin) -> admin.keepLastValues(topic, KEYS, 512));
    }

    @Override
    void send()
    {
        // Rare keys outlive the retention.
        final int key = random.nextInt(1 + random.nextInt(KEYS));
        final Sent sent = 0 == random.nextInt(5) ? create(0) : create();
        sent.key = "price" + key;
        offer(sent, key % World.QUEUES);
    }
}
