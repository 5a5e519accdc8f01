package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;
import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.heartbeat.MessageModel;

import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * A new group that starts at the latest message, among the faults. Its first member reaches brokers late, or leaves
 * some queues or brokers to its successor.
 */
final class LateJoining extends ConcurrentPushing implements AllocateMessageQueueStrategy
{
    private final MessageModel model;
    private boolean leavesQueues;

    /** Whether the successor depends on the stored start, which faults can still remove. */
    private boolean hasInherited;

    LateJoining(final World world, final MessageModel model)
    {
        super(world, Selection.ALL);
        this.model = model;
        leavesQueues = MessageModel.CLUSTERING == model && random.nextInt(3) > 0;
        if (MessageModel.BROADCASTING == model)
        {
            skipsGaps = true;
            reading = new Reading(checker, "new_broadcast", World.ORDERS, Selection.ALL);
        }
    }

    @Override
    public void attend()
    {
        if (null == process && (world.isHealed || 0 == random.nextInt(6)))
        {
            start();
        }
        else if (leavesQueues && (world.isHealed || progress > 0 && checker.risks.isEmpty()))
        {
            leavesQueues = false;
            process.exit();
            // The end of a link may overtake the last frame, and the leases then last as those of a lost member.
            world.takeoverNs = world.simulation.nowNs() + MILLISECONDS.toNanos(Application.SESSION_TIMEOUT_MS);
            hasInherited = progress > 0;
            super.start();
            if (!hasInherited)
            {
                reading.startNow();
            }
        }
        if (hasInherited && world.isHealed)
        {
            hasInherited = false;
            if (checker.mayLoseQueues())
            {
                reading.startNow();
            }
        }
    }

    @Override
    public void start()
    {
        leavesQueues &= !world.isHealed;
        super.start();
        reading.startNow();
    }

    /** A start that no broker stores is converted by the member's monotonic clock, and so is late by that time. */
    @Override
    public void onUnseenTime()
    {
        if (MessageModel.BROADCASTING == model && null != process)
        {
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
        consumer.setMessageModel(model);
        consumer.setAllocateMessageQueueStrategy(this);
        if (!world.isHealed && random.nextBoolean())
        {
            final SimulatedReplica first = world.any(world.cluster.set.replicas);
            final long firstMs = leavesQueues ? 0 : random.nextLong(300, 1_000);
            final long othersMs = leavesQueues && world.cluster.brokers.size() > 1 ? 600_000 : 1_500;
            world.cluster.set.replicas.forEach((replica) -> world.network.partition(
                process.address, replica.address(), MILLISECONDS.toNanos(first == replica ? firstMs : othersMs)));
            if (MessageModel.BROADCASTING == model)
            {
                // Its search for the start meets the next faults.
                first.stall(RaftSet.HOUSEKEEPING, MILLISECONDS.toNanos(firstMs + othersMs));
            }
        }
    }
}
