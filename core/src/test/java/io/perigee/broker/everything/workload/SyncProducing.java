package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.common.message.Message;

import java.util.List;

/** Sends single messages or batches, and waits for each result. */
final class SyncProducing extends Producing
{
    private final boolean isBatched;

    SyncProducing(final World world, final boolean isBatched)
    {
        super(world, World.ORDERS);
        this.isBatched = isBatched;
    }

    @Override
    void sendAndWait()
    {
        final List<Sent> sent = isBatched ? createBatch() : List.of(create());
        final List<Message> messages = sent.stream().map(Messages::classic).toList();
        call(sent, () -> onResult(sent, isBatched ? producer.send(messages) : producer.send(messages.get(0))));
    }
}
