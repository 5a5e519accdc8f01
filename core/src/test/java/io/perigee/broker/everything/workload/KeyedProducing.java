package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;

/** Sends the messages of each key in order to one queue, which a selector chooses. */
final class KeyedProducing extends AsyncProducing
{
    KeyedProducing(final World world)
    {
        super(world, World.ORDERS);
    }

    @Override
    void send(final Sent sent, final SendCallback callback, final long timeoutMs) throws Exception
    {
        sent.key = "account" + random.nextInt(6);
        sent.isKeyed = true;
        producer.send(Messages.classic(sent), new SelectMessageQueueByHash(), sent.key, callback, timeoutMs);
    }
}
