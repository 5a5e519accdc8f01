package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.producer.SendCallback;
import io.perigee.common.message.Message;
import io.perigee.sim.SimulatedClock;

/** Sends messages with a time of delivery, which stays among their properties. */
final class TimedProducing extends AsyncProducing
{
    TimedProducing(final World world)
    {
        super(world, World.ORDERS);
    }

    @Override
    void send(final Sent sent, final SendCallback callback, final long timeoutMs) throws Exception
    {
        final Message message = Messages.classic(sent);
        message.setDeliverTimeMs(SimulatedClock.EPOCH_START_MS + world.nowMs() + random.nextInt(300));
        // The clock of the broker decides how long it waits.
        sent.delayMs = 1;
        producer.send(message, callback, timeoutMs);
    }
}
