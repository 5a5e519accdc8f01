package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Sends single messages or batches, and waits for each result. */
final class SyncProducing extends Producing
{
    private final boolean isBatched;
    private final Set<String> usedBrokers = new HashSet<>();

    SyncProducing(final World world, final boolean isBatched)
    {
        super(world, World.ORDERS);
        this.isBatched = isBatched;
    }

    /** A producer has recovered when it uses all brokers again. */
    @Override
    void onResult(final List<Sent> messages, final SendResult result)
    {
        if (world.isHealed)
        {
            usedBrokers.add(result.getMessageQueue().getBrokerName());
        }
        super.onResult(messages, result);
    }

    @Override
    void onSuccess(final Sent sent)
    {
        if (!world.isHealed || usedBrokers.containsAll(world.cluster.brokers))
        {
            super.onSuccess(sent);
        }
    }

    @Override
    void sendAndWait()
    {
        final List<Sent> sent = isBatched ? createBatch() : List.of(create());
        final List<Message> messages = sent.stream().map(Messages::classic).toList();
        call(sent, () -> onResult(sent, isBatched ? producer.send(messages) : producer.send(messages.get(0))));
    }
}
