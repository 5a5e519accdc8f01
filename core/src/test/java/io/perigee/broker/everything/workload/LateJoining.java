package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.MessageQueue;

import java.util.List;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * A new group that starts at the latest message, among the faults. Its first member reaches one broker late, or leaves
 * some queues to its successor.
 */
final class LateJoining extends ConcurrentPushing implements AllocateMessageQueueStrategy
{
    private boolean leavesQueues;

    LateJoining(final World world)
    {
        super(world, Selection.ALL);
        leavesQueues = 0 == random.nextInt(3);
    }

    @Override
    public void attend()
    {
        if (null == process && (world.isHealed || 0 == random.nextInt(4)))
        {
            leavesQueues &= !world.isHealed;
            super.attend();
            reading.startNow();
        }
        else if (leavesQueues && world.isHealed)
        {
            process.exit();
            leavesQueues = false;
            super.attend();
            // The stored start goes with its topic, or with the end of its log.
            if (0 == progress || checker.mayChangeQueues())
            {
                reading.startNow();
            }
        }
    }

    /** A start that no broker has stored ends with its process. */
    @Override
    public boolean mayEnd()
    {
        return false;
    }

    @Override
    public List<MessageQueue> allocate(
        final String group, final String member, final List<MessageQueue> queues, final List<String> members)
    {
        return queues.stream().filter((queue) -> !leavesQueues || 0 == queue.getQueueId()).toList();
    }

    @Override
    public String getName()
    {
        return name;
    }

    @Override
    void configure(final DefaultMQPushConsumer consumer)
    {
        super.configure(consumer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.setAllocateMessageQueueStrategy(this);
        if (!world.isHealed && random.nextBoolean())
        {
            world.network.partition(process.address, world.any(world.cluster.set.replicas).address(),
                SECONDS.toNanos(1));
        }
    }
}
