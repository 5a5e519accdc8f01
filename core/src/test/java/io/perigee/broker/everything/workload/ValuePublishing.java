package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.protocol.ErrorCode;

import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Sets and deletes the keys of a topic that keeps last values. */
final class ValuePublishing extends Publishing
{
    static final int KEYS = 12;
    /** More than the markers that a topic of this size keeps. */
    private static final int FLEETING_KEYS = 30;

    ValuePublishing(final World world)
    {
        super(world, World.PRICES, true);
        world.operator.requireTopic(topic, World.QUEUES);
        world.operator.require("last values", (admin) -> admin.keepLastValues(topic, KEYS + 2, 512));
        checker.explain(ErrorCode.TOO_MANY_KEYS);
    }

    static String key(final int number)
    {
        return "px." + number % 3 + "." + number;
    }

    @Override
    void act()
    {
        // A reader that is busy meanwhile misses deletions.
        for (int i = !world.isHealed && 0 == random.nextInt(6) ? FLEETING_KEYS : 0; i > 0; i--)
        {
            for (final Sent sent : List.of(create(Long.BYTES), create(0)))
            {
                sent.key = "fleeting" + i;
                offer(sent, i % World.QUEUES);
            }
            process.actor.wake();
            world.await(() -> 0 == publisher.inFlight(), MILLISECONDS.toNanos(2));
        }
    }

    @Override
    boolean allowsLongMessages()
    {
        return false;
    }

    @Override
    void send()
    {
        // Rare keys outlive the retention.
        final int key = random.nextInt(1 + random.nextInt(KEYS));
        final Sent sent = 0 == random.nextInt(5) ? create(0) : create();
        sent.key = key(key);
        offer(sent, key % World.QUEUES);
    }
}
