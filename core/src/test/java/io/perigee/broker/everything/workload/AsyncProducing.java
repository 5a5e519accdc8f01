package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;
import io.perigee.common.message.MessageQueue;

import java.util.List;

/** Sends with callbacks: to any queue, or in order to the queue of a key. */
final class AsyncProducing extends Producing
{
    private final boolean isKeyed;

    AsyncProducing(final World world, final boolean isKeyed)
    {
        super(world, World.ORDERS);
        this.isKeyed = isKeyed;
    }

    @Override
    void send()
    {
        final Sent sent = create();
        final Callback callback = new Callback(this, List.of(sent));
        final MessageQueueSelector selector = (queues, message, key) ->
        {
            final MessageQueue queue = new SelectMessageQueueByHash().select(queues, message, key);
            sent.place = Place.of(queue);
            return queue;
        };
        final long timeoutMs = random.nextLong(200, 2_000);
        call(callback.messages, isKeyed ?
            () -> producer.send(Messages.classic(sent), selector, random.nextInt(6), callback, timeoutMs) :
            () -> producer.send(Messages.classic(sent), callback, timeoutMs));
    }

    private record Callback(Producing sender, List<Sent> messages) implements SendCallback
    {
        @Override
        public void onSuccess(final SendResult result)
        {
            sender.onResult(messages, result);
        }

        @Override
        public void onException(final Throwable failure)
        {
            sender.onFailure(messages, failure);
        }
    }
}
