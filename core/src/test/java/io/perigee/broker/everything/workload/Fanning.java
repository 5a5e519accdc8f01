package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;

import java.util.List;

/** Sends to all queues of a wide topic at once, so that one cycle of the dispatcher has many readers to wake. */
public final class Fanning extends Publishing
{
    private static final String TOPIC = "ticks";
    private static final int QUEUES = 4;

    private Fanning(final World world)
    {
        super(world, TOPIC, true);
        name = "fan";
    }

    /** Create the topic at brokers that run, a publisher and a reader. */
    public static List<Workload> withReader(final World world)
    {
        world.cluster.brokers.forEach(
            (broker) -> world.operator.insist(broker, (admin) -> admin.createTopic(TOPIC, QUEUES)));
        final Subscribing reader = new Subscribing(world, Selection.ALL, false);
        reader.name = "fan_reader";
        reader.topics.set(0, TOPIC);
        return List.of(new Fanning(world), reader);
    }

    @Override
    void send()
    {
        for (int queueId = 0; queueId < QUEUES; queueId++)
        {
            offer(create(Long.BYTES), queueId);
        }
    }
}
