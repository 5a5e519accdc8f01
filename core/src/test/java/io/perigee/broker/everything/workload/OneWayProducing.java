package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;

import java.util.ArrayList;
import java.util.List;

/** Sends without answers. Such a message may be lost among faults, but is stored at most once. */
final class OneWayProducing extends Producing
{
    private final List<Sent> unseen = new ArrayList<>();

    OneWayProducing(final World world)
    {
        super(world, World.ORDERS);
    }

    @Override
    void sendAndWait()
    {
        unseen.stream().filter(Sent::isStored).forEach(this::onSuccess);
        unseen.removeIf(Sent::isStored);
        final Sent sent = create();
        unseen.add(sent);
        call(List.of(), () -> producer.sendOneway(Messages.classic(sent)));
    }
}
