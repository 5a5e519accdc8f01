package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.MessageBatch;

import java.util.List;

/** Publishes batches. */
final class BatchPublishing extends Publishing
{
    private final MessageBatch batch = new MessageBatch(8_192);

    BatchPublishing(final World world)
    {
        super(world, World.ORDERS, world.random.nextBoolean());
    }

    @Override
    void send()
    {
        final Place place = new Place(broker, topic, random.nextInt(World.QUEUES));
        final List<Sent> messages = createBatch();
        batch.clear();
        for (final Sent sent : messages)
        {
            sent.place = place;
            batch.add(Messages.outgoing(sent));
        }
        onOffered(publisher.offerBatch(place.queueId(), batch), messages);
    }
}
