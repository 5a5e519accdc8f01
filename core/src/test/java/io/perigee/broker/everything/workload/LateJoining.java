package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.common.consumer.ConsumeFromWhere;

/** A new group that starts at the latest message, among the faults. */
final class LateJoining extends ConcurrentPushing
{
    LateJoining(final World world)
    {
        super(world, Selection.ALL);
    }

    @Override
    public void attend()
    {
        if (null == process && (world.isHealed || 0 == random.nextInt(4)))
        {
            super.attend();
            reading.startNow();
        }
    }

    /** A start that no broker has stored ends with its process. */
    @Override
    public boolean mayEnd()
    {
        return false;
    }

    @Override
    void configure(final DefaultMQPushConsumer consumer)
    {
        super.configure(consumer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
    }
}
